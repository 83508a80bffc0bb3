package genetree

import (
	"strconv"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/reader/compara/genetree"
	"mirrornet/pkg/origin/ensembl/shared/member"
)

func (c content) phyloXML(t genetree.Tree) []byte {
	x := phylo.NewPhyloXML()
	x.StartPhylogeny("gene tree")
	phylo.Clades(x, t.Root, true, func(n *genetree.Node) {
		writeEvent(x, n.Data)
		if n.Data.Member != nil {
			c.writeMember(x, n.Data)
		}
	})
	x.Property("Compara:gene_tree_stable_id", "xsd:string", t.StableID)
	return x.Finish()
}

func writeEvent(x phylo.PhyloXML, g *genetree.Gene) {
	if orZero(g.Bootstrap) != 0 {
		x.Text("confidence", member.Score(g.Bootstrap), "type", "bootstrap")
	}
	if g.Duplication() {
		x.Text("confidence", member.Score(g.Confidence), "type", "duplication_confidence_score")
	}
	if g.Member == nil && g.Clade != nil {
		x.Taxonomy(g.Clade.Taxonomy)
	}
	if g.Duplication() {
		x.Duplication()
	}
	if g.Event == "dubious" {
		x.Property("Compara:dubious_duplication", "xsd:int", "dubious_duplication")
	}
}

func (c content) writeMember(x phylo.PhyloXML, g *genetree.Gene) {
	m := g.Member
	x.Text("name", m.GeneID)
	x.Taxonomy(m.Genome.Taxonomy)
	x.Start("sequence")
	x.Text("accession", m.StableID, "source", "Ensembl")
	if m.Label != "" {
		x.Text("name", m.Label)
	}
	x.Text("location", m.Location)
	if text, ok := c.sequences[g]; ok {
		x.Text("mol_seq", text, "is_aligned", strconv.Itoa(c.aligned))
	}
	x.End()
	x.Property("Compara:genome_db_name", "xsd:string", m.Genome.Name)
}

func orthoXML(t genetree.Tree) []byte {
	var genes []phylo.Gene
	for _, g := range t.Genes() {
		genes = append(genes, member.OrthoGene(g.Member))
	}
	x := phylo.NewOrthoXML("Unknown") // the Perl server states the release only for homologies
	x.Genes(genes)
	writeTopGroups(x, t.Root)
	return x.Finish()
}

// writeTopGroups splits the tree at its oldest duplications, because OrthoXML allows only orthologues at the top level.
func writeTopGroups(x phylo.OrthoXML, n *genetree.Node) {
	if !n.IsLeaf() && !n.Data.Duplication() {
		writeGroup(x, n)
		return
	}
	for _, child := range n.Children {
		writeTopGroups(x, child)
	}
}

func writeGroup(x phylo.OrthoXML, n *genetree.Node) {
	g := n.Data
	if g.Member != nil {
		x.Empty("geneRef", "id", strconv.FormatInt(g.Member.ID, 10))
		return
	}
	x.StartGroup(g.NodeID, g.Duplication())
	x.Score("duplication_confidence_score", member.Score(g.Confidence))
	x.Score("bootstrap", member.Score(g.Bootstrap))
	member.WriteClade(x, g.Clade)
	if g.Event == "dubious" {
		x.Property("dubious_duplication", "1")
	}
	for _, child := range n.Children {
		writeGroup(x, child)
	}
	x.End()
}
