package alignment

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/reader/compara/alignment"
)

// alignmentBlock describes the output of writeJSON for OpenAPI.
type alignmentBlock struct {
	Tree       string            `json:"tree"`
	Alignments []alignedSequence `json:"alignments"`
}

type alignedSequence struct {
	Species     string `json:"species"`
	SeqRegion   string `json:"seq_region"`
	Start       int64  `json:"start"`
	End         int64  `json:"end"`
	Strand      int    `json:"strand"`
	Description string `json:"description"`
	Seq         string `json:"seq"`
}

// response writes a query's blocks. It holds one sequence in memory at a time.
type response struct {
	*alignment.Query
	aligned, compact, lengths bool
	callback                  string // of JSONP
}

// sequencesOf groups a node's fragments into the sequences of the response.
func (r *response) sequencesOf(n *alignment.Node) iter.Seq[[]alignment.Fragment] {
	size := 1
	if r.compact {
		size = max(len(n.Data.Fragments), 1)
	}
	return slices.Chunk(n.Data.Fragments, size)
}

func (r *response) writeJSON(ctx context.Context, w io.Writer) error {
	before, end := "[", "]}]"
	if r.callback != "" {
		before, end = r.callback+"([", "]}]);"
	}
	err := r.Each(ctx, func(b *alignment.Block) error {
		tree, _ := json.Marshal(r.newick(b.Root)) // encoding a string cannot fail
		before += `{"tree":` + string(tree) + `,"alignments":[`
		for _, n := range inOrder(nil, b.Root) {
			for fragments := range r.sequencesOf(n) {
				text, err := r.encode(ctx, b, n, fragments)
				if err != nil {
					return err
				}
				if _, err := fmt.Fprintf(w, "%s%s", before, text); err != nil {
					return err
				}
				before = ","
			}
		}
		before = "]},"
		return nil
	})
	if err == nil {
		_, err = io.WriteString(w, end)
	}
	return err
}

// inOrder appends the nodes of a tree, with each ancestor after its first subtree.
func inOrder(list []*alignment.Node, n *alignment.Node) []*alignment.Node {
	if n.IsLeaf() {
		return append(list, n)
	}
	list = append(inOrder(list, n.Children[0]), n)
	for _, c := range n.Children[1:] {
		list = inOrder(list, c)
	}
	return list
}

func (r *response) encode(ctx context.Context, b *alignment.Block, n *alignment.Node,
	fragments []alignment.Fragment) (text []byte, err error) {
	f := fragments[0]
	s := alignedSequence{Species: f.Genome.Name, SeqRegion: f.Sequence, Start: f.Start, End: f.End, Strand: f.Strand}
	if f.Ancestral() {
		s.Species = n.Data.Name
	}
	if len(fragments) > 1 {
		names := make([]string, len(fragments))
		for i, f := range fragments {
			_, slice, err := r.Locate(ctx, f)
			if err != nil {
				return nil, err
			}
			names[i] = slice.Name()
		}
		s.SeqRegion = alignment.Composite
		s.Start, s.End = 1, int64(b.Columns)
		s.Strand = b.Strand
		s.Description = alignment.Composite + " is: " + strings.Join(names, " + ")
	}
	if s.Seq, err = r.Sequence(ctx, fragments, r.aligned); err != nil {
		return nil, err
	}
	return json.Marshal(s)
}

func (r *response) newick(root *alignment.Node) string {
	var text []byte
	if root.IsLeaf() { // the Perl server writes a single leaf as its own child
		text = []byte("(" + root.Data.Name + ")")
	}
	nameAll := r.lengths && r.Set.InfersAncestors()
	return string(phylo.AppendNewick(text, root, r.lengths, func(n *alignment.Node) string {
		if nameAll || (n.IsLeaf() && n != root) {
			return n.Data.Name
		}
		return ""
	}))
}
