// Package genetree reads gene trees, their alignments and their gene gain and loss (CAFE) trees from a compara
// database. Trees are cached whole and shared between requests, so callers must not modify them.
package genetree

import (
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara"
)

// Node is a node of a gene tree.
type Node = phylo.Node[*Gene]

// Gene is a present-day gene at a leaf, or an ancestral gene at an internal node. Unknown values are nil or empty.
type Gene struct {
	NodeID int64
	Clade  *compara.Clade // the species that has or had the gene

	Event                 string // speciation, sub-speciation, duplication, dubious or gene_split
	Bootstrap, Confidence *float64

	Member *compara.Member // leaves only
	Cigar  string          // the member's row in the tree's alignment

	length float64 // before pruning
}

// Duplication reports whether the node's event is other than a speciation.
func (g *Gene) Duplication() bool { return g.Event != "" && !strings.HasSuffix(g.Event, "speciation") }

// Tree is a gene tree, or a part of it.
type Tree struct {
	Entry
	Root  *Node // sorted
	whole *Node
}

// Subtree returns the part of t below a node.
func (t Tree) Subtree(node int64) (Tree, error) {
	for n := range t.Root.All() {
		if n.Data.NodeID == node {
			t.Root = n
			return t, nil
		}
	}
	return t, genomedb.Refuse("subtree_node_id %d is not a node of this tree. nh_format=int_node_id shows the IDs", node)
}

// Prune returns the part of t that belongs to some genomes, given by ID.
func (t Tree) Prune(genomes map[int64]bool) (Tree, error) {
	drop := func(n *Node) bool { return n.Data.Member != nil && !genomes[n.Data.Member.Genome.ID] }
	if !slices.ContainsFunc(t.Root.Leaves(), drop) {
		return t, nil
	}
	t.Root = t.Root.Prune(func(n *Node) bool { return !drop(n) })
	if t.Root == nil {
		return t, genomedb.Refuse("All the leaves are lost after pruning the tree !\n")
	}
	t.Root.Length = t.Root.Data.length // the branches above a new root are dropped, not added
	t.Root.Sort()
	return t, nil
}

// Check returns a [genomedb.Refusal] if a leaf's genome is missing from the species tree.
func (t Tree) Check() error {
	for _, g := range t.Genes() {
		if g.Clade == nil {
			return genomedb.Refuse("The species tree of this gene tree lacks %s. Select other species with "+
				"prune_species or prune_taxon", g.Member.Genome.Name)
		}
	}
	return nil
}

// Genes returns the leaves that have a member, from left to right.
func (t Tree) Genes() (genes []*Gene) {
	for n := range t.Root.All() {
		if n.Data.Member != nil {
			genes = append(genes, n.Data)
		}
	}
	return genes
}
