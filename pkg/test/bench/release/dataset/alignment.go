package dataset

import (
	"fmt"

	"mirrornet/pkg/test/bench/internal/dumps"
)

// UnalignedEnd is the most bases at the end of chromosome 1 that no block covers.
const UnalignedEnd = blockColumns

const (
	blockColumns   = 30_000
	alignedGenomes = 8
)

// block is a block of the alignment while its rows are written.
type block struct {
	analysis, id, root int
	humanStart         int
	humanEnd           int // set with the human row
}

// addAlignment covers human chromosome 1 with EPO blocks. The rows of the small genomes lie at random positions, and
// their bases are unrelated.
func (db *compara) addAlignment() {
	var genomeIDs []int
	for i := range min(alignedGenomes, len(db.genomes)) {
		genomeIDs = append(genomeIDs, i+1)
	}

	method := db.addMethod("EPO", "GenomicAlignTree.ancestral_alignment")
	analysis := db.addAnalysis(method, "collection-mammals", genomeIDs)
	db.Add("method_link_species_set_tag", "method_link_species_set_id tag value", analysis, "max_align", blockColumns)

	for start := 1; start+blockColumns < db.layout.length(1); {
		b := &block{analysis: analysis, root: db.Rows("genomic_align_tree") + 1, humanStart: start}
		b.id = db.Add("genomic_align_block", "method_link_species_set_id length", analysis, blockColumns)
		db.addAlignedNode(b, 0, 0, len(genomeIDs))
		start = b.humanEnd + 1
	}
}

// addAlignedNode adds a balanced tree of the genomes from first up to, but not including, end.
func (db *compara) addAlignedNode(b *block, parent, first, end int) {
	node := db.Add("genomic_align_tree", "parent_id root_id distance_to_parent", dumps.Optional(parent), b.root, 0.05)
	if end-first > 1 {
		db.addAlignedNode(b, node, first, (first+end)/2)
		db.addAlignedNode(b, node, (first+end)/2, end)
		return
	}

	cigar, bases := db.alignedRow()
	dnafrag, start := db.dnafrag(first), 1+db.random.IntN(smallGenomeBases-blockColumns)
	if db.genomes[first] == human {
		dnafrag, start = 1, b.humanStart
		b.humanEnd = start + bases - 1
	}

	db.Add("genomic_align", "genomic_align_block_id method_link_species_set_id dnafrag_id dnafrag_start dnafrag_end "+
		"dnafrag_strand cigar_line node_id", b.id, b.analysis, dnafrag, start, start+bases-1, 1, cigar, node)
}

// alignedRow returns a CIGAR line with a gap in about 100 columns, and its number of bases.
func (db *compara) alignedRow() (cigar []byte, bases int) {
	left := blockColumns
	for left > 300 {
		matched, gap := 2+db.random.IntN(200), 2+db.random.IntN(10)
		cigar = fmt.Appendf(cigar, "%dM%dD", matched, gap)
		bases, left = bases+matched, left-matched-gap
	}
	return fmt.Appendf(cigar, "%dM", left), bases + left
}
