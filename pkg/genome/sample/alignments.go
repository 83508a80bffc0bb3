package sample

import (
	_ "embed"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/cigar"
)

//go:embed alignments.sql
var alignmentSchema string

// conservedColumns is the length of the sample's alignment. Each row starts at the first sequenced base of a
// chromosome and ends before the first gene.
const conservedColumns = 3000

// alignedRow is one row of the sample's alignment.
type alignedRow struct {
	species, chromosome, text string
	distance                  float64
}

// conservedRows returns the start of human chromosome 7 and two diverged copies of it in the mouse.
func conservedRows(human *annotator) []alignedRow {
	r, bases := newRandom(19), human.firstContig("7")[1].(string)
	var aligned []byte
	for len(aligned) < conservedColumns {
		n := r.between(30, 120)
		aligned, bases = append(aligned, bases[:n]+"----"[r.below(4):]...), bases[n:]
	}
	aligned = aligned[:conservedColumns]
	diverge := func() string {
		row := slices.Clone(aligned)
		for i := 0; i < len(row); i++ {
			switch chance := r.below(100); {
			case row[i] == '-' || chance < 15:
				row[i] = "ACGT"[r.below(4)]
			case chance == 99:
				for end := min(i+r.between(1, 6), len(row)); i < end && row[i] != '-'; i++ {
					row[i] = '-'
				}
				i--
			}
		}
		return string(row)
	}
	return []alignedRow{{human.name, "7", string(aligned), 0.05},
		{"mus_musculus", "6", diverge(), 0.04}, {"mus_musculus", "5", diverge(), 0.06}}
}

// firstContig returns the row of the dna table at the start of a chromosome: its ID and its sequence.
func (a *annotator) firstContig(chromosome string) []any {
	return a.values["dna"][a.find("dna", "seq_region_id", a.regions[chromosome]+1)-1]
}

// conserve writes the species' rows of the alignment into its chromosomes.
func (a *annotator) conserve(human *annotator) {
	for _, row := range conservedRows(human) {
		if row.species == a.name {
			contig, bases := a.firstContig(row.chromosome), strings.ReplaceAll(row.text, "-", "")
			contig[1] = bases + contig[1].(string)[len(bases):]
		}
	}
}

// alignments adds an EPO block with a duplication in the mouse, and a pairwise block of its first two rows.
func alignments(r *rows, human *annotator) {
	conserved := conservedRows(human)
	root := r.add("genomic_align_tree", "root_id", 1, "distance_to_parent", 0.0)
	node := func(parent int, distance float64) int {
		return r.add("genomic_align_tree", "root_id", root, "parent_id", parent, "distance_to_parent", distance)
	}
	mice := node(root, 0.03)
	var leaves []any
	for i, parent := range []int{root, mice, mice} {
		leaves = append(leaves, node(parent, conserved[i].distance))
	}
	epo := r.find("method_link", "type", "EPO")
	addBlock(r, r.find("method_link_species_set", "method_link_id", epo), conserved, leaves)

	lastz := r.add("method_link", "type", "LASTZ_NET", "class", "GenomicAlignBlock.pairwise_alignment")
	pair := r.add("method_link_species_set", "method_link_id", lastz, "name", "2 species LASTZ_NET",
		"species_set_id", r.find("species_set_header", "name", "collection-mammals"))
	addBlock(r, pair, conserved[:2], []any{nil, nil})
}

func addBlock(r *rows, set int, list []alignedRow, nodes []any) {
	r.add("method_link_species_set_tag", "method_link_species_set_id", set, "tag", "max_align",
		"value", strconv.Itoa(conservedColumns))
	block := r.add("genomic_align_block", "length", conservedColumns)
	for i, row := range list {
		line := cigar.FromAligned(row.text)
		sequence := r.find("dnafrag", "genome_db_id", r.find("genome_db", "name", row.species), "name", row.chromosome)
		r.add("genomic_align", "genomic_align_block_id", block, "method_link_species_set_id", set, "node_id", nodes[i],
			"dnafrag_id", sequence, "dnafrag_start", ends+1, "dnafrag_end", ends+line.Residues(), "dnafrag_strand", 1,
			"cigar_line", line.String())
	}
}
