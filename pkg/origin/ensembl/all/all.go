// Package all lists the API modules. pkg/origin/ensembl/README.md tells how to add one.
package all

import (
	"slices"

	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/alignment"
	"mirrornet/pkg/origin/ensembl/archive"
	"mirrornet/pkg/origin/ensembl/beacon"
	"mirrornet/pkg/origin/ensembl/biomart"
	"mirrornet/pkg/origin/ensembl/ga4gh"
	"mirrornet/pkg/origin/ensembl/genetree"
	"mirrornet/pkg/origin/ensembl/genevariants"
	"mirrornet/pkg/origin/ensembl/haplotypes"
	"mirrornet/pkg/origin/ensembl/homology"
	"mirrornet/pkg/origin/ensembl/info"
	"mirrornet/pkg/origin/ensembl/ld"
	"mirrornet/pkg/origin/ensembl/lookup"
	"mirrornet/pkg/origin/ensembl/mapping"
	"mirrornet/pkg/origin/ensembl/ontology"
	"mirrornet/pkg/origin/ensembl/overlap"
	"mirrornet/pkg/origin/ensembl/phenotype"
	"mirrornet/pkg/origin/ensembl/regulation"
	"mirrornet/pkg/origin/ensembl/search"
	"mirrornet/pkg/origin/ensembl/sequence"
	"mirrornet/pkg/origin/ensembl/table"
	"mirrornet/pkg/origin/ensembl/taxonomy"
	"mirrornet/pkg/origin/ensembl/variation"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/origin/ensembl/xrefs"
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
