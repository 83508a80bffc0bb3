package homology

import (
	"strconv"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/reader/compara/homology"
	"mirrornet/pkg/origin/ensembl/shared/member"
)

// orthoXML returns a document with one group for each homology.
func orthoXML(genes []gene, release int) []byte {
	var all []*homology.Homology
	var declared []phylo.Gene
	for _, g := range genes {
		for _, h := range g.list {
			all = append(all, h)
			declared = append(declared, member.OrthoGene(h.Source.Member), member.OrthoGene(h.Target.Member))
		}
	}
	x := phylo.NewOrthoXML(strconv.Itoa(release))
	if len(all) > 0 {
		x.Genes(declared)
	}
	for _, h := range all {
		writeGroup(x, h)
	}
	return x.Finish()
}

func writeGroup(x phylo.OrthoXML, h *homology.Homology) {
	x.StartGroup(h.ID, h.Method == homology.Paralogues)
	x.Score("n", member.Score(h.N))
	x.Score("s", member.Score(h.S))
	x.Score("dn", member.Score(h.DN))
	x.Score("ds", member.Score(h.DS))
	x.Score("lnl", member.Score(h.LogLikelihood))
	x.Score("dnds_ratio", ratio(h))
	x.Score("goc_score", member.Score(h.GeneOrder))
	if h.GenomeCoverage != nil {
		x.Score("wga_coverage", strconv.FormatFloat(*h.GenomeCoverage, 'f', 2, 64))
	}
	member.WriteClade(x, h.Ancestor)
	x.Property("description", h.Type)
	x.Property("is_tree_compliant", member.Score(h.TreeCompliant))
	x.Property("is_high_confidence", member.Score(h.HighConfidence))
	for _, s := range []homology.Side{h.Source, h.Target} {
		x.Start("geneRef", "id", strconv.FormatInt(s.ID, 10))
		x.Score("perc_identity", phylo.FormatNumber(s.Identity))
		x.End()
	}
	x.End()
}
