package spec

import (
	"context"

	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

// UsesCollections returns [ensembl.Endpoint.Uses] for an endpoint that computes from the genotypes of VCF collections.
func UsesCollections(named ...ensembl.Data) func(ensembl.Call) ensembl.Uses {
	return ensembl.Uses{Named: named, From: ensembl.Dumps, Essential: datakind.Variation,
		Check: checkCollections, ServerFiles: true}.Always
}

// checkCollections returns the refusal of an origin without VCF collections, and nil for any other.
func checkCollections(_ context.Context, c ensembl.Call) error {
	if ensembl.HasVariantFiles(c) {
		return nil
	}
	return vcf.RefuseFor(c.Genome.Advice(c.Path["species"]))
}
