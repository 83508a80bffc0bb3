package genetree

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/genetree"
	"mirrornet/pkg/origin/ensembl"
)

type leaf = *compara.Member

// pattern is a way to name the nodes of a Newick tree.
type pattern struct {
	name         string
	leaf         func(leaf) string
	internal     func(*genetree.Gene) string // nil leaves internal nodes unnamed
	topologyOnly bool                        // omit branch lengths
	unnamedRoot  bool                        // if the root is a leaf, it has no name either
}

// patterns are the values of nh_format. The first is the default.
var patterns = []pattern{
	{name: "simple", leaf: product, unnamedRoot: true},
	{name: "full", leaf: product},
	{name: "display_label_composite",
		leaf: func(m leaf) string { return join("_", m.GeneLabel, m.StableID, m.Genome.ShortName) }},
	{name: "species", leaf: func(m leaf) string { return m.Genome.Name }, topologyOnly: true, unnamedRoot: true},
	{name: "species_short_name", leaf: func(m leaf) string { return m.Genome.ShortName }, topologyOnly: true,
		unnamedRoot: true},
	{name: "ncbi_taxon", leaf: func(m leaf) string { return decimal(m.TaxonID) }, topologyOnly: true,
		internal: ofClade(func(c *compara.Clade) string { return decimal(c.TaxonID) })},
	{name: "ncbi_name", leaf: func(m leaf) string { return phylo.JoinWords(m.Genome.Taxon.Name, "_") },
		internal:     ofClade(func(c *compara.Clade) string { return phylo.JoinWords(c.Taxon.Name, "_") }),
		topologyOnly: true},
	{name: "phylip", leaf: func(m leaf) string { return fmt.Sprintf("%.21s", m.StableID) }},
	{name: "gene_stable_id", leaf: func(m leaf) string { return m.GeneID }},
	{name: "genome_gene_stable_id", leaf: func(m leaf) string { return m.Genome.Name + "|" + m.GeneID }},
	{name: "genome_product_stable_id", leaf: func(m leaf) string { return m.Genome.Name + "|" + m.StableID }},
	{name: "gene_stable_id_composite",
		leaf: func(m leaf) string { return join("_", m.GeneID, m.StableID, m.Genome.ShortName) }},
	{name: "full_common", leaf: func(m leaf) string { return m.StableID + "." + decimal(m.Genome.ID) }},
	{name: "full_web", leaf: func(m leaf) string { return m.StableID + "_" + m.Genome.ShortName }},
	{name: "otu_id", leaf: func(m leaf) string { return join("|", m.Genome.ShortName, m.GeneLabel, m.StableID) }},
	{name: "int_node_id", leaf: product, internal: func(g *genetree.Gene) string { return decimal(g.NodeID) }},
	{name: "member_id", leaf: func(m leaf) string { return decimal(m.ID) }, unnamedRoot: true},
	{name: "member_id_taxon_id", leaf: func(m leaf) string { return decimal(m.ID) + "_" + decimal(m.TaxonID) }},
}

func patternNames() (names []string) {
	for _, p := range patterns {
		names = append(names, p.name)
	}
	return names
}

func product(m leaf) string { return m.StableID }

// decimal formats an ID. It returns "" for 0, which means unknown.
func decimal(id int64) string {
	if id == 0 {
		return ""
	}
	return strconv.FormatInt(id, 10)
}

// join joins the parts that are not empty.
func join(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), separator)
}

func ofClade(name func(*compara.Clade) string) func(*genetree.Gene) string {
	return func(g *genetree.Gene) string {
		if g.Clade == nil {
			return ""
		}
		return name(g.Clade)
	}
}

func newick(root *genetree.Node, format string) ([]byte, error) {
	i := slices.IndexFunc(patterns, func(p pattern) bool { return p.name == format })
	if i < 0 {
		return nil, ensembl.BadRequest("Unknown nh_format '%s'. Write one of %s", format,
			strings.Join(patternNames(), ", "))
	}
	p := patterns[i]
	var b []byte
	if m := root.Data.Member; m != nil { // the Perl server wraps a single gene in parentheses
		b = fmt.Appendf(b, "(%s)", phylo.JoinWords(m.StableID, ""))
	}
	return phylo.AppendNewick(b, root, !p.topologyOnly, func(n *genetree.Node) string {
		switch {
		case n == root && p.unnamedRoot:
			return ""
		case n.Data.Member != nil:
			return p.leaf(n.Data.Member)
		case p.internal != nil:
			return p.internal(n.Data)
		}
		return ""
	}), nil
}
