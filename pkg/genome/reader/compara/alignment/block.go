package alignment

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/cigar"
	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/reader/compara"
)

// Block is a part of an alignment without rearrangements.
type Block struct {
	Root    *Node
	Columns int
	Strand  int // -1 if the block is the reverse complement of the stored one, otherwise 1
}

// Node is a node of a block's tree.
type Node = phylo.Node[Row]

// Row is the aligned sequence of a species or an ancestor.
type Row struct {
	Name string
	// Fragments has several elements for a low-coverage genome. It is empty for an ancestor without a sequence.
	Fragments   []Fragment
	Duplication bool

	id     int64   // node_id, or 0
	length float64 // stored branch length
}

// Fragment is an aligned interval of a genome: a row of genomic_align.
type Fragment struct {
	Genome     *compara.Genome
	Sequence   string
	Start, End int64 // End is Start-1 if there are only gaps
	Strand     int

	id      int64
	system  string // coordinate system
	cigar   string
	padding int // columns before the fragment; set by restrict
}

// Ancestral reports whether the fragment is an inferred sequence.
func (f *Fragment) Ancestral() bool { return f.Genome.Name == ancestral }

// ancestral is the name of the genome that holds all inferred sequences.
const ancestral = "ancestral_sequences"

// parse returns a fragment's CIGAR line, which is valid until the next call.
func (q *Query) parse(f *Fragment) (cigar.Line, error) {
	line, err := cigar.AppendParsed(q.parsed[:0], f.cigar)
	q.parsed = line
	if err != nil {
		return nil, fmt.Errorf("genomic_align %d: %w", f.id, err)
	}
	if n := int64(line.Residues()); n != f.End-f.Start+1 {
		return nil, fmt.Errorf("genomic_align %d: the CIGAR line has %d bases, but the interval has %d", f.id, n,
			f.End-f.Start+1)
	}
	return line, nil
}

// window selects the columns [from, to) of a stored block.
type window struct {
	from, to int
	strand   int
	minBases int64 // a leaf's fragment with fewer bases is dropped
}

// windowOf returns the columns in which ref covers the interval of h.
func (q *Query) windowOf(ref *Fragment, h hit) (window, error) {
	line, err := q.parse(ref)
	w := window{to: line.Columns(), strand: ref.Strand * h.strand}
	head, tail := int(h.start-ref.Start), int(ref.End-h.end)
	if err != nil || (head < 0 && tail < 0 && !strings.Contains(ref.cigar, "X")) {
		return w, err // a block inside the interval keeps the gaps at its ends
	}
	if ref.Strand < 0 {
		head, tail = tail, head
	}
	if from, to := line.Span(head, line.Residues()-tail); to-from < w.to {
		w.from, w.to = from, to
		w.minBases = 1
		if q.Set.storesTrees() {
			w.minBases = 2 // as on the Perl server
		}
	}
	return w, nil
}

// restrict cuts f to the window and turns it to the window's strand.
func (q *Query) restrict(f Fragment, w window) (Fragment, error) {
	line, err := q.parse(&f)
	part, before := line.Restrict(w.from, w.to)
	if f.Strand > 0 {
		f.Start += int64(before)
		f.End = f.Start + int64(part.Residues()) - 1
	} else {
		f.End -= int64(before)
		f.Start = f.End - int64(part.Residues()) + 1
	}
	if w.strand < 0 {
		part, f.Strand = part.Reverse(), -f.Strand
	}
	f.cigar = part.String()
	if len(part) > 0 && part[0].Kind == cigar.Padding {
		f.padding = part[0].Len
	}
	return f, err
}

// restrictTree returns a copy of a stored tree with restricted fragments.
func (q *Query) restrictTree(stored *Node, w window) (*Node, error) {
	n := &Node{Data: stored.Data, Length: stored.Length}
	n.Data.Fragments = nil
	for _, f := range stored.Data.Fragments {
		f, err := q.restrict(f, w)
		if err != nil {
			return nil, err
		}
		if !stored.IsLeaf() || f.End-f.Start+1 >= w.minBases {
			n.Data.Fragments = append(n.Data.Fragments, f)
		}
	}
	for _, c := range stored.Children {
		c, err := q.restrictTree(c, w)
		if err != nil {
			return nil, err
		}
		n.Children = append(n.Children, c)
	}
	return n, nil
}

// cut returns the part of a stored block that q and h select, or nil if no alignment remains.
func (q *Query) cut(stored *Node, h hit) (*Block, error) {
	ref := findFragment(stored, h.fragment)
	if ref == nil {
		return nil, nil
	}

	w, err := q.windowOf(ref, h)
	if err != nil {
		return nil, err
	}
	all, err := q.restrictTree(stored, w)
	if err != nil {
		return nil, err
	}

	all = all.Prune(func(n *Node) bool { return len(n.Data.Fragments) > 0 })
	if all == nil || all.IsLeaf() {
		return nil, nil
	}
	if q.Set.storesTrees() {
		markDuplications(all)
	}

	root := all.Prune(func(n *Node) bool { return q.shows(n.Data.Fragments[0].Genome) })
	if root == nil {
		return nil, nil
	}
	root.Length = root.Data.length
	first := h.fragment
	if root.Data.id != all.Data.id {
		first = 0 // the Perl server stores the queried row in the root, and so loses it with the root
	}

	b := &Block{Root: root, Columns: w.to - w.from, Strand: w.strand}
	b.arrange(root, first)
	return b, nil
}

func findFragment(root *Node, id int64) *Fragment {
	if root == nil {
		return nil
	}
	for _, n := range root.Leaves() {
		if i := slices.IndexFunc(n.Data.Fragments, func(f Fragment) bool { return f.id == id }); i >= 0 {
			return &n.Data.Fragments[i]
		}
	}
	return nil
}

// markDuplications marks the nodes whose subtrees share a genome. It returns the IDs of the genomes below n.
func markDuplications(n *Node) (genomes []int64) {
	if n.IsLeaf() {
		return []int64{n.Data.Fragments[0].Genome.ID}
	}
	for _, c := range n.Children {
		for _, g := range markDuplications(c) {
			if slices.Contains(genomes, g) {
				n.Data.Duplication = true
			} else {
				genomes = append(genomes, g)
			}
		}
	}
	return genomes
}
