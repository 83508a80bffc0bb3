package genetree

import (
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/genetree"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/optional"
)

type geneTree struct {
	Type   string       `json:"type"`
	Rooted int          `json:"rooted"`
	ID     *string      `json:"id"`
	Tree   geneTreeNode `json:"tree"`
}

type geneTreeNode struct {
	ID         *memberID       `json:"id,omitempty"`
	Length     ensembl.Number  `json:"branch_length"`
	Taxonomy   *nodeTaxon      `json:"taxonomy,omitempty"`
	Events     *nodeEvent      `json:"events,omitempty"`
	Confidence nodeConfidence  `json:"confidence"`
	Sequence   *memberSequence `json:"sequence,omitempty"`
	Children   []geneTreeNode  `json:"children,omitempty"`
}

type nodeTaxon struct {
	ID             int64    `json:"id"`
	ScientificName string   `json:"scientific_name"`
	CommonName     string   `json:"common_name,omitempty"`
	Age            *float64 `json:"timetree_mya,omitempty"`
}

type nodeEvent struct {
	Type string `json:"type"`
}

type nodeConfidence struct {
	Bootstrap   float64 `json:"bootstrap,omitempty"`
	Duplication float64 `json:"duplication_confidence_score,omitempty"`
}

type memberID struct {
	Source    string `json:"source"`
	Accession string `json:"accession"`
}

type memberSequence struct {
	ID       []memberID `json:"id"`
	Name     string     `json:"name,omitempty"`
	Location string     `json:"location"`
	Residues *residues  `json:"mol_seq,omitempty"`
}

type residues struct {
	Aligned  int      `json:"is_aligned"`
	Sequence string   `json:"seq"`
	Cigar    **string `json:"cigar_line,omitempty"` // null if it is requested but unknown
}

func (c content) node(n *genetree.Node) geneTreeNode {
	g := n.Data
	out := geneTreeNode{Length: ensembl.Number(n.Length), Taxonomy: taxonOf(g.Clade),
		Confidence: nodeConfidence{orZero(g.Bootstrap), orZero(g.Confidence)},
		Children:   make([]geneTreeNode, len(n.Children))}
	if g.Event != "" {
		out.Events = &nodeEvent{g.Event}
	}
	if m := g.Member; m != nil {
		out.ID = &memberID{"EnsEMBL", m.GeneID}
		out.Sequence = &memberSequence{ID: []memberID{{"EnsEMBL", m.StableID}}, Name: m.Label, Location: m.Location}
	}
	if text, ok := c.sequences[g]; ok {
		out.Sequence.Residues = &residues{Aligned: c.aligned, Sequence: text}
		if c.cigar {
			out.Sequence.Residues.Cigar = new(optional.NonZero(g.Cigar))
		}
	}
	for i, child := range n.Children {
		out.Children[i] = c.node(child)
	}
	return out
}

func orZero(v *float64) float64 {
	if v == nil {
		return 0
	}
	return *v
}

func taxonOf(c *compara.Clade) *nodeTaxon {
	if c == nil {
		return nil
	}
	t := &nodeTaxon{ID: c.TaxonID, ScientificName: c.ScientificName, CommonName: c.CommonName}
	// The Perl server names mouse strains after their nodes. It recognises the reference strain by this genome ID.
	const mouse, grcm38 = 10090, 134
	if c.TaxonID == mouse && (c.Genome == nil || c.Genome.ID != grcm38) {
		t.CommonName = strings.Replace(c.Name, "Mus musculus", "Mouse", 1)
	}
	if c.Taxon.Age != "" {
		if age, err := strconv.ParseFloat(c.Taxon.Age, 64); err == nil {
			t.Age = &age
		}
	}
	return t
}
