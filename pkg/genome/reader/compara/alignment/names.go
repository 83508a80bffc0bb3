package alignment

import (
	"fmt"
	"slices"
	"strings"
)

// Composite is the sequence name of a row that joins several fragments.
const Composite = "Composite"

// subtree holds the facts that name and order a node.
type subtree struct {
	node    *Node
	species []string // abbreviation of each leaf
	least   string   // smallest location of a leaf
	key     string   // orders siblings
	first   bool
}

// arrange names the nodes and sorts their children. The subtree with the fragment first precedes its siblings, which
// are sorted by species and location.
func (b *Block) arrange(n *Node, first int64) subtree {
	if n.IsLeaf() {
		return b.arrangeLeaf(n, first)
	}
	children := make([]subtree, len(n.Children))
	for i, c := range n.Children {
		children[i] = b.arrange(c, first)
	}
	slices.SortStableFunc(children, func(x, y subtree) int {
		switch {
		case x.first:
			return -1
		case y.first:
			return 1
		}
		return strings.Compare(x.key, y.key)
	})
	t := subtree{node: n, least: children[0].least, first: children[0].first}
	for i, c := range children {
		n.Children[i] = c.node
		t.species = append(t.species, c.species...)
		t.least = min(t.least, c.least)
	}
	slices.Sort(t.species)
	t.key, n.Data.Name = t.least, fmt.Sprintf("%s[%d]", strings.Join(t.species, "-"), len(t.species))
	return t
}

func (b *Block) arrangeLeaf(n *Node, first int64) subtree {
	all, sign := n.Data.Fragments[0], '-'
	t := subtree{node: n, species: []string{abbreviate(all.Genome.Name)}}
	for _, f := range n.Data.Fragments {
		all.Start, all.End = min(all.Start, f.Start), max(all.End, f.End)
		if f.Sequence != all.Sequence {
			all.Sequence = Composite
			all.Start, all.End = 1, int64(b.Columns)
		}
		if f.Strand > 0 {
			sign = '+'
		}
		t.first = t.first || f.id == first
	}
	if n.Data.Name == "" {
		n.Data.Name = fmt.Sprintf("%s_%s_%d_%d[%c]", all.Genome.Name, all.Sequence, all.Start, all.End, sign)
	}
	t.least = fmt.Sprintf("%s.%s.%020d", all.Genome.Name, all.Sequence, all.Start)
	t.key = fmt.Sprintf("%s.%s.%d.%020d", all.Genome.Name, all.Sequence, n.Data.id, all.Start)
	return t
}

// abbreviate turns canis_lupus_familiaris into Cfam. Gene trees use another rule.
func abbreviate(name string) string {
	if i := strings.LastIndexByte(name[:max(len(name)-3, 0)], '_'); i >= 2 {
		name = name[:1] + name[i+1:i+4]
	}
	initial := min(len(name), 1)
	return strings.ToUpper(name[:initial]) + name[initial:]
}
