package vepflags

import (
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/vepcache"
)

// Missing returns the kinds of data that a species lacks. cache describes the VEP cache that serves it, or is nil.
func Missing(species *genomedb.Species, cache *vepcache.Info) (missing []Data) {
	variants, variation := species.Database("variation")
	fromDump := variation && !variants.FromAnnotation()
	_, funcgen := species.Database("funcgen")
	_, otherFeatures := species.Database("otherfeatures")
	fromEnsembl := !species.Core().FromAnnotation()

	has := map[Data]bool{KnownVariants: variation, Predictions: fromDump, Phenotypes: fromDump, Regulation: funcgen,
		ProteinFeatures: fromEnsembl, CrossReferences: fromEnsembl, RefSeq: otherFeatures}
	if cache != nil {
		has = map[Data]bool{KnownVariants: cache.Variants, Predictions: cache.SIFT || cache.PolyPhen, Phenotypes: true,
			Regulation: cache.Regulation, ProteinFeatures: true, CrossReferences: true, RefSeq: true}
	}

	for data := KnownVariants; data <= RefSeq; data++ {
		if !has[data] {
			missing = append(missing, data)
		}
	}
	if cache != nil && cache.SIFT && !cache.PolyPhen {
		missing = append(missing, polyPhenScores)
	}
	return missing
}
