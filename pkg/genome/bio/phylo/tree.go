// Package phylo holds phylogenetic trees, prunes them, and writes them as Newick, PhyloXML and OrthoXML. It knows
// neither databases nor HTTP. The output has the layout of Ensembl Compara's writers.
package phylo

import (
	"cmp"
	"iter"
	"slices"
)

// Node is a rooted tree. Only Sort modifies a tree, so requests can share a sorted one.
type Node[T any] struct {
	Data     T
	Length   float64 // of the branch to the parent
	Children []*Node[T]
}

// IsLeaf reports whether n has no children.
func (n *Node[T]) IsLeaf() bool { return len(n.Children) == 0 }

// All iterates over the nodes in preorder.
func (n *Node[T]) All() iter.Seq[*Node[T]] {
	return func(yield func(*Node[T]) bool) { n.walk(yield) }
}

func (n *Node[T]) walk(yield func(*Node[T]) bool) bool {
	if !yield(n) {
		return false
	}
	for _, c := range n.Children {
		if !c.walk(yield) {
			return false
		}
	}
	return true
}

// Leaves returns the leaves from left to right.
func (n *Node[T]) Leaves() (leaves []*Node[T]) {
	for m := range n.All() {
		if m.IsLeaf() {
			leaves = append(leaves, m)
		}
	}
	return leaves
}

// Sort orders the children of every node as Ensembl does: internal nodes before leaves, then by number of children,
// then by branch length. The sort is stable.
func (n *Node[T]) Sort() {
	for m := range n.All() {
		slices.SortStableFunc(m.Children, func(a, b *Node[T]) int {
			if a.IsLeaf() != b.IsLeaf() {
				return len(b.Children) - len(a.Children)
			}
			return cmp.Or(len(a.Children)-len(b.Children), cmp.Compare(a.Length, b.Length))
		})
	}
}

// Prune returns a copy with only the leaves that keep accepts, or nil if it accepts no leaf. A node with one remaining
// child is replaced by that child, and their branch lengths are added. This applies to the root too.
func (n *Node[T]) Prune(keep func(leaf *Node[T]) bool) *Node[T] {
	if n.IsLeaf() && keep(n) {
		return &Node[T]{Data: n.Data, Length: n.Length}
	}
	var children []*Node[T]
	for _, c := range n.Children {
		c = c.Prune(keep)
		if c != nil {
			children = append(children, c)
		}
	}
	switch len(children) {
	case 0:
		return nil
	case 1:
		children[0].Length += n.Length
		return children[0]
	}
	return &Node[T]{Data: n.Data, Length: n.Length, Children: children}
}

// Row is a node of a tree that is stored as a table.
type Row[T any] struct {
	ID, Parent int64
	Length     float64
	Data       T
}

// Build joins rows into the tree below root, with children in the order of rows. It returns nil if root is missing.
// It ignores rows that do not descend from root, so the result has no cycle.
func Build[T any](rows []Row[T], root int64) *Node[T] {
	nodes := make([]Node[T], len(rows))
	byID := make(map[int64]*Node[T], len(rows))
	for i, r := range rows {
		nodes[i] = Node[T]{Data: r.Data, Length: r.Length}
		byID[r.ID] = &nodes[i]
	}
	for i, r := range rows {
		if parent := byID[r.Parent]; parent != nil && r.ID != root {
			parent.Children = append(parent.Children, &nodes[i])
		}
	}
	return byID[root]
}
