package member

import (
	"strconv"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/reader/compara"
)

// OrthoGene returns the OrthoXML declaration of a member.
func OrthoGene(m *compara.Member) phylo.Gene {
	g := m.Genome
	return phylo.Gene{ID: m.ID, GeneID: m.GeneID, ProductID: m.StableID, Coding: m.Coding,
		Species: phylo.Species{TaxonID: g.TaxonID, Name: g.Name, Version: g.Assembly + "/" + g.Genebuild}}
}

// WriteClade writes the taxon of an OrthoXML group. c may be nil.
func WriteClade(x phylo.OrthoXML, c *compara.Clade) {
	if c == nil {
		return
	}
	x.Property("taxon_name", c.Name)
	if c.TaxonID == 0 {
		return
	}
	x.Property("taxon_id", strconv.FormatInt(c.TaxonID, 10))
	x.Property("common_name", c.CommonName)
	x.Property("timetree_mya", c.Taxon.Age)
}

// Score formats an optional number. It returns "" for nil.
func Score(v *float64) string {
	if v == nil {
		return ""
	}
	return phylo.FormatNumber(*v)
}
