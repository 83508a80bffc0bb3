package overlap

import (
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

// geneModels lists the features that a GFF3 file holds.
var geneModels = []string{"gene", "transcript", "cds", "exon", "residue_overlap", "translation_exon"}

// dataOf maps the values of the "feature" parameter, except geneModels, to their data.
var dataOf = map[string]ensembl.Data{
	"mane": datakind.MANE, "repeat": datakind.Repeats, "simple": datakind.SimpleFeatures, "band": datakind.Bands,
	"misc": datakind.MiscFeatures, "protein_feature": datakind.Domains,

	"variation": datakind.Variation, "somatic_variation": datakind.SomaticVariants,
	"structural_variation": datakind.StructuralVariants, "somatic_structural_variation": datakind.SomaticVariants,
	"transcript_variation": datakind.Variation, "somatic_transcript_variation": datakind.SomaticVariants,

	"regulatory": datakind.Regulation, "motif": datakind.Motifs,
	"constrained": datakind.Compara,
}

// consultedFor has the further data that a feature is made from.
var consultedFor = map[string][]ensembl.Data{
	"exon": {datakind.Exons, datakind.CCDS}, "mane": {datakind.CCDS},
	"transcript": {datakind.Exons, datakind.CCDS}, "cds": {datakind.Exons, datakind.CCDS},
	"residue_overlap": {datakind.DNA}, "transcript_variation": {datakind.DNA},
	"somatic_transcript_variation": {datakind.DNA},
}

// uses returns the data of the requested features.
func uses(c ensembl.Call) ensembl.Uses {
	features := c.Query.All("feature")
	u := ensembl.Uses{From: ensembl.Files}
	u.NameIf(len(features) == 0 && c.Endpoint.ID == getTranslation.ID, datakind.Domains)

	for _, name := range features {
		data := dataOf[strings.ToLower(name)]
		u.NameIf(data != "" && !slices.Contains(u.Named, data), data)
		u.Consulted = append(u.Consulted, consultedFor[strings.ToLower(name)]...)
	}
	u.NameIf(c.Query.Bool("variant_set") && slices.Contains(u.Named, datakind.Variation), datakind.VariantSets)

	needsDump := func(name string) bool { return !slices.Contains(geneModels, strings.ToLower(name)) }
	if len(features) == 0 || slices.ContainsFunc(features, needsDump) {
		u.From = ensembl.Dumps
	}
	if c.Query.Has("so_term") {
		u.Consulted = append(u.Consulted, datakind.Ontology)
	}
	return u
}
