// Package all lists the API modules. pkg/ensembl/README.md tells how to add one.
package all

import (
	"slices"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/alignment"
	"mirrornet/pkg/ensembl/archive"
	"mirrornet/pkg/ensembl/beacon"
	"mirrornet/pkg/ensembl/biomart"
	"mirrornet/pkg/ensembl/ga4gh"
	"mirrornet/pkg/ensembl/genetree"
	"mirrornet/pkg/ensembl/genevariants"
	"mirrornet/pkg/ensembl/haplotypes"
	"mirrornet/pkg/ensembl/homology"
	"mirrornet/pkg/ensembl/info"
	"mirrornet/pkg/ensembl/ld"
	"mirrornet/pkg/ensembl/lookup"
	"mirrornet/pkg/ensembl/mapping"
	"mirrornet/pkg/ensembl/ontology"
	"mirrornet/pkg/ensembl/overlap"
	"mirrornet/pkg/ensembl/phenotype"
	"mirrornet/pkg/ensembl/regulation"
	"mirrornet/pkg/ensembl/search"
	"mirrornet/pkg/ensembl/sequence"
	"mirrornet/pkg/ensembl/table"
	"mirrornet/pkg/ensembl/taxonomy"
	"mirrornet/pkg/ensembl/variation"
	"mirrornet/pkg/ensembl/vep"
	"mirrornet/pkg/ensembl/xrefs"
	"mirrornet/pkg/genomedb/scores"
)

// Modules returns all modules, in documentation order.
func Modules() []ensembl.Module {
	return []ensembl.Module{
		archive.Module(),
		homology.Module(),
		genetree.Module(),
		alignment.Module(),
		xrefs.Module(),
		info.Module(),
		ld.Module(),
		lookup.Module(),
		search.Module(),
		mapping.Module(),
		overlap.Module(),
		ontology.Module(),
		taxonomy.Module(),
		phenotype.Module(),
		regulation.Module(),
		sequence.Module(),
		table.Module(),
		biomart.Module(),
		haplotypes.Module(),
		variation.Module(),
		genevariants.Module(),
		vep.Module(),
		beacon.Module(),
		ga4gh.Module(),
	}
}

// WithScores is like Modules, but adds a /vep parameter for each score source. The beacon uses CADD scores.
func WithScores(sources []*scores.Source) ([]ensembl.Module, error) {
	modules := Modules()
	index := func(name string) int {
		return slices.IndexFunc(modules, func(m ensembl.Module) bool { return m.Name == name })
	}
	modules[index("beacon")] = beacon.Module(sources...)
	var err error
	modules[index("vep")], err = vep.WithScores(sources)
	return modules, err
}
