// Package haplotypes serves the coding and protein sequences of a transcript that occur in the samples of VCF files.
//
// # Decisions
//
// Chromosome copies are grouped by their alleles before any sequence is built. A sequence is kept only if the client
// requests it. Memory therefore does not grow with the product of samples and transcript length.
package haplotypes

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/reader/cohort"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

// dedicatedPrefix starts the IDs of collections that are meant for this endpoint. If a species has any, its other
// collections are ignored. The Perl server has a separate settings file for the same purpose.
const dedicatedPrefix = "haplotypes"

// module holds the caches that requests share.
type module struct {
	populations *memory.LRU[any]
}

// Module returns the module's endpoint.
func Module() ensembl.Module {
	m := &module{populations: new(memory.LRU[any])}
	include := func(name, what string) apispec.Param {
		return apispec.Param{Name: name, In: apispec.InQuery, Type: apispec.Boolean, Default: "0",
			Description: "Include " + what}
	}
	return ensembl.NewModule("haplotypes", []ensembl.Endpoint{{
		Spec: apispec.Endpoint{ID: "transcript_haplotypes_get", Group: "Transcript Haplotypes", Method: "GET",
			Path: "/transcript_haplotypes/{species}/{id}", Aliases: []string{"/transcript_haplotypes/{species}/{id}/{rest}"},
			Summary: "List a transcript's coding and protein haplotypes in phased genotypes",
			Params: []apispec.Param{
				spec.Path("species", "Species name or alias", "homo_sapiens"),
				spec.Path("id", "Stable ID of a coding transcript", "ENST00000288602"),
				spec.Rest, include("aligned_sequences", "each haplotype's alignment with the reference"),
				include("samples", "the samples that carry each haplotype"), include("sequence", "each haplotype's sequence")},
			Formats:   []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML},
			Freshness: spec.PerRelease, Tags: []string{"haplotypes", "species:{species}"},
			Examples: ensembl.Examples(apispec.JSON, "/transcript_haplotypes/homo_sapiens/ENST00000288602")},
		Handle: m.get, Uses: spec.UsesCollections(datakind.Variation, datakind.DNA), Answer: transcriptHaplotypes{},
		Elsewhere: ensembl.Examples(apispec.JSON, "/transcript_haplotypes/homo_sapiens/ENST00000314040"),
	}})
}

func (m *module) get(ctx context.Context, c ensembl.Call) (a ensembl.Answer, err error) {
	core, err := c.Finder().Reader(ctx, c.Path["species"], "core")
	if err != nil {
		return a, err
	}
	ref, err := readReference(ctx, core, c.Path["id"])
	if err != nil {
		return a, err
	}

	species, _ := c.Genome.Resolve(c.Path["species"])
	db, ok := species.Database("variation")
	if !ok {
		return a, c.Genome.RefuseWithoutVariants(species.Name)
	}

	r := &cohort.Reader{Core: core.DB, Variation: &variation.Reader{DB: db, Assembly: core.Assembly},
		Collections: selectCollections(c.VariantFiles.Of(species)), Cache: m.populations}
	g, err := readGenotypes(ctx, r, ref)
	if err != nil {
		return a, err
	}

	b := builder{genotypes: g, withSamples: c.Query.Bool("samples"), withSequence: c.Query.Bool("sequence"),
		withAlignment: c.Query.Bool("aligned_sequences")}
	if b.predictions, err = r.Variation.Predictions(ctx, digest(strings.TrimSuffix(ref.protein, "*"))); err != nil {
		return a, err
	}

	a.Tags = []string{"species:" + species.Name}
	a.Value, err = b.build(ctx)
	return a, err
}

func selectCollections(all vcf.Collections) (dedicated vcf.Collections) {
	for _, c := range all {
		if strings.HasPrefix(c.ID, dedicatedPrefix) {
			dedicated = append(dedicated, c)
		}
	}
	if dedicated == nil {
		return all
	}
	return dedicated
}
