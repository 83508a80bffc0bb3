package oracle

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestPropertiesOnGeneratedGenome needs no reference data, and runs under -short.
func TestPropertiesOnGeneratedGenome(t *testing.T) {
	const alleles, records = 500, 1000

	found := newReport()

	set := generateGenome(t)
	r := newRound(t, set, 0, alleles, records)
	r.mirror = mirrorOf(t, set, 115)
	r.run(t, found, r.alleles)
	r.runRecords(t, found, r.records)

	found.print(t)
	for _, term := range []string{
		"missense_variant", "synonymous_variant", "stop_gained", "stop_lost", "stop_retained_variant", "start_lost",
		"frameshift_variant", "inframe_insertion", "inframe_deletion",
	} {
		found.require(t, []string{termLabel(term)})
	}
}

// generateGenome writes a chromosome and a mitochondrion with genes of each shape on both strands.
func generateGenome(t *testing.T) dataSet {
	random := rand.New(rand.NewPCG(*seed, 0))

	var fasta, gtf strings.Builder
	for _, name := range []string{"I", "Mito"} {
		c := &draft{Rand: random, name: name, code: newChromosome(name, "").code, gtf: &gtf}
		c.bases = c.randomBases(1000)
		for _, shape := range geneShapes {
			c.addGene(shape, "+")
			c.addGene(shape, "-")
		}
		fmt.Fprintf(&fasta, ">%s\n%s\n", name, c.bases+c.randomBases(1000))
	}

	folder := t.TempDir()
	return dataSet{
		annotation: writeFile(t, filepath.Join(folder, "genes.gtf"), gtf.String()),
		fasta:      writeFile(t, filepath.Join(folder, "genome.fa"), fasta.String()),
		gtf:        gtf.String(),
		genome:     readGTF(t, fasta.String(), gtf.String()),
		codes:      map[string]int{"Mito": 3},
	}
}

// geneShape describes a gene with one transcript.
type geneShape struct {
	utr5, codons, utr3 int   // the codons include start and stop; a non-coding gene has none
	introns            []int // their offsets in the cDNA
}

var geneShapes = []geneShape{
	{0, 40, 0, nil},
	{30, 50, 60, nil},
	{30, 60, 60, []int{60, 106, 152}}, // an intron of each phase
	{60, 40, 90, []int{25, 100, 220}}, // introns in both UTRs
	{30, 40, 60, []int{31}},           // split start codons
	{30, 40, 60, []int{32}},
	{30, 40, 60, []int{148}}, // split stop codons
	{30, 40, 60, []int{149}},
	{30, 40, 60, []int{30, 150}}, // the CDS is a whole exon
	{200, 0, 0, []int{70, 140}},
}

// draft is a chromosome to which genes are appended.
type draft struct {
	*rand.Rand
	name, bases string
	code        *geneticCode
	gtf         *strings.Builder
}

// randomBases often repeats a base, so that insertions and deletions can shift.
func (c *draft) randomBases(n int) string {
	var bases string
	for len(bases) < n {
		bases += strings.Repeat(string("ACGT"[c.IntN(4)]), 1+c.IntN(4)/3)
	}
	return bases[:n]
}

func (c *draft) randomCDS(codons int) string {
	if codons == 0 {
		return ""
	}

	cds := "ATG"
	for len(cds) < 3*codons {
		codon := c.randomBases(3)
		isStop, isLast := c.code.residue(codon) == '*', len(cds) == 3*(codons-1)
		if isStop == isLast {
			cds += codon
		}
	}
	return cds
}

func (c *draft) addGene(shape geneShape, strand string) {
	cdna := c.randomBases(shape.utr5) + c.randomCDS(shape.codons) + c.randomBases(shape.utr3)

	var gene string
	var exons []span // in the cDNA
	var shifts []int // from the cDNA to the gene
	start := 0
	for _, end := range append(slices.Clone(shape.introns), len(cdna)) {
		if start > 0 {
			gene += "GT" + c.randomBases(60+c.IntN(40)) + "AG"
		}
		exons, shifts = append(exons, span{start, end}), append(shifts, len(gene)-start)
		gene += cdna[start:end]
		start = end
	}

	biotype := "protein_coding"
	if shape.codons == 0 {
		biotype = "lncRNA"
	}
	offset := len(c.bases)
	attributes := fmt.Sprintf(`gene_id "G%[1]s%[2]d"; transcript_id "T%[1]s%[2]d"; gene_biotype %[3]q; `+
		`transcript_biotype %[3]q;`, c.name, offset, biotype)

	// addRows writes a row for each exon's share of a part of the cDNA.
	addRows := func(kind string, part span, more string) {
		for i, exon := range exons {
			from, to := max(exon.start, part.start), min(exon.end, part.end)
			if from >= to {
				continue
			}

			phase := "."
			if kind != "exon" {
				phase = fmt.Sprint((3 - (from-part.start)%3) % 3)
			}
			from, to = from+shifts[i], to+shifts[i]
			if strand == "-" {
				from, to = len(gene)-to, len(gene)-from
			}
			fmt.Fprintf(c.gtf, "%s\ttest\t%s\t%d\t%d\t.\t%s\t%s\t%s%s\n",
				c.name, kind, offset+from+1, offset+to, strand, phase, attributes, more)
		}
	}

	addRows("exon", span{0, len(cdna)}, "")
	if shape.codons > 0 {
		stop := shape.utr5 + 3*(shape.codons-1)
		addRows("CDS", span{shape.utr5, stop}, fmt.Sprintf(` protein_id "P%s%d";`, c.name, offset))
		addRows("start_codon", span{shape.utr5, shape.utr5 + 3}, "")
		addRows("stop_codon", span{stop, stop + 3}, "")
	}

	if strand == "-" {
		gene = reverseComplement(gene)
	}
	c.bases += gene + c.randomBases(600)
}
