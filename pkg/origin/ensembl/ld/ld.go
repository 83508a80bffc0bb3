// Package ld serves linkage disequilibrium (LD) between variants, computed from the genotypes in VCF files.
package ld

import (
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

// The populations of the examples.
const (
	samplePopulation = "1000GENOMES:phase_3:ASW"
	humanPopulation  = "1000GENOMES:phase_3:KHV"
	testPopulation   = "1000GENOMES:phase_1_ASW"
)

// module holds the caches that the handlers share.
type module struct {
	genotypes *memory.LRU[any]
}

// Module returns the module's endpoints.
func Module() ensembl.Module {
	m := &module{genotypes: new(memory.LRU[any])}
	endpoints := []ensembl.Endpoint{
		{Spec: getWindow, Handle: m.window, Answer: ensembl.Either{[]linkedPair{}, []linkedVariant{}},
			Elsewhere: ensembl.Examples(apispec.JSON, "/ld/human/rs1042779/"+humanPopulation+"?window_size=50",
				"/ld/human/rs1333047/"+testPopulation, "/ld/human/rs1333047/"+testPopulation+"?attribs=1")},
		{Spec: getPairwise, Handle: m.pairwise, Answer: []linkedPair{}, Elsewhere: ensembl.Examples(apispec.JSON,
			"/ld/human/pairwise/rs6792369/rs1042779", "/ld/human/pairwise/rs1333047/rs1333049")},
		{Spec: getRegion, Handle: m.region, Answer: []linkedPair{}, Elsewhere: ensembl.Examples(apispec.JSON,
			"/ld/human/region/6:25837556..25843455/"+humanPopulation, "/ld/human/region/6:31066000..31070000/"+testPopulation)},
	}
	for i := range endpoints {
		e := &endpoints[i]
		e.Uses = spec.UsesCollections(datakind.Variation)
		e.Spec.Group = "Linkage Disequilibrium"
		e.Spec.Method = "GET"
		e.Spec.Freshness = spec.PerRelease
		e.Spec.Formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}
		e.Spec.Tags = []string{"ld", "species:{species}"}
	}
	return ensembl.NewModule("ld", endpoints)
}

func segment(name, description, example string) apispec.Param {
	p := option(name, apispec.String, description, example)
	p.In, p.Required = apispec.InPath, true
	return p
}

func option(name string, t apispec.Type, description, example string) apispec.Param {
	return apispec.Param{Name: name, In: apispec.InQuery, Type: t, Description: description, Examples: []string{example}}
}

const omitted = "Pairs with r² below 0.05 or with fewer than 20 genotyped samples are omitted."

var (
	species    = segment("species", "Species name or alias", "homo_sapiens")
	population = segment("population_name", "Population, as listed by /info/variation/populations with filter=LD",
		samplePopulation)
	minDPrime = option("d_prime", apispec.Float, "Return only pairs with at least this D′", "1.0")
	minR2     = option("r2", apispec.Float, "Return only pairs with at least this r²", "0.85")

	// The aliases with fewer segments exist so that the error can name the missing segment.
	getWindow = apispec.Endpoint{
		ID: "ld_id_get", Path: "/ld/{species}/{id}/{population_name}",
		Aliases: []string{"/ld/{species}", "/ld/{species}/{id}", "/ld/{species}/{id}/{population_name}/{rest}"},
		Summary: "Compute LD between a variant and its neighbours", Description: omitted,
		Params: []apispec.Param{species, segment("id", "Variant name", "rs900000001"), population, spec.Rest,
			option("attribs", apispec.Boolean, "Include each neighbour's location, consequence and clinical significance", "1"),
			minDPrime, minR2, option("window_size", apispec.Integer,
				"Width in kb of the window centred on the variant; the default and maximum is 500", "50")},
		Examples: ensembl.Examples(apispec.JSON, "/ld/human/rs900000001/"+samplePopulation,
			"/ld/human/rs900000001/"+samplePopulation+"?attribs=1"),
	}
	getPairwise = apispec.Endpoint{
		ID: "ld_pairwise_get", Path: "/ld/{species}/pairwise/{id1}/{id2}",
		Aliases: []string{"/ld/{species}/pairwise", "/ld/{species}/pairwise/{id1}",
			"/ld/{species}/pairwise/{id1}/{id2}/{rest}"},
		Summary: "Compute LD between two variants", Description: omitted,
		Params: []apispec.Param{species, segment("id1", "Name of the first variant", "rs900000001"),
			segment("id2", "Name of the second variant", "rs900000002"), spec.Rest, minDPrime, minR2,
			option("population_name", apispec.String, "Population; the default is all with LD data", samplePopulation)},
		Examples: ensembl.Examples(apispec.JSON, "/ld/human/pairwise/rs900000001/rs900000002"),
	}
	getRegion = apispec.Endpoint{
		ID: "ld_region_get", Path: "/ld/{species}/region/{region}/{population_name}",
		Aliases: []string{"/ld/{species}/region", "/ld/{species}/region/{region}",
			"/ld/{species}/region/{region}/{population_name}/{rest}"},
		Summary:     "Compute LD between the variants in a region",
		Description: "Variants are paired if they are at most 100 kb apart. " + omitted,
		Params: []apispec.Param{species, segment("region",
			"Genomic region as name:start..end, at most 500 kb, or 10 kb in the human MHC", "7:100000..200000"),
			population, spec.Rest, minDPrime, minR2},
		Examples: ensembl.Examples(apispec.JSON, "/ld/human/region/7:100000..200000/"+samplePopulation),
	}
)
