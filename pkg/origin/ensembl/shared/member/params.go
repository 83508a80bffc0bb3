// Package member holds the code that the homology and gene tree modules share: their common parameters, the search for
// a gene, and parts of OrthoXML. A member is a gene as a compara database knows it.
package member

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

// Group is the documentation heading of the modules.
const Group = "Comparative Genomics"

// The common parameters.
var (
	Species = spec.Path("species", "Species name or alias", "homo_sapiens", "human")
	Symbol  = spec.Path("symbol", "Gene symbol or synonym", "BRCA2")
	// Compara declares no default, because the default depends on the species.
	Compara = apispec.Param{Name: "compara", In: apispec.InQuery, Type: apispec.String, CaseBlind: true,
		Description: "Comparative genomics database, as listed by /info/comparas. " +
			"Defaults to that of the species' division", Examples: []string{"vertebrates"}}
	ExternalDB = spec.Query("external_db", "Search for the symbol only in this external database", "HGNC")
	Sequence   = Choice("sequence", "Type of sequence. Non-coding genes have cDNA instead of a protein",
		"protein", "cdna", "none")
)

// Flag declares a boolean parameter with the default "0" or "1".
func Flag(name, byDefault, description string) apispec.Param {
	p := spec.Query(name, description)
	p.Type, p.Default = apispec.Boolean, byDefault
	return p
}

// Choice declares an enumeration whose first value is the default. The handler receives invalid values too.
func Choice(name, description string, values ...string) apispec.Param {
	p := spec.Query(name, description)
	p.Type = apispec.Enum
	p.Allowed = values
	p.Default = values[0]
	p.Lenient = true
	return p
}

// Option returns a parameter or its default. "0" counts as absent, as in the Perl server.
func Option(c ensembl.Call, name string) string {
	if !c.Query.Bool(name) {
		c.Query = nil
	}
	return c.Value(name)
}

// Enabled returns a flag whose default is true. An empty value is false, as in the Perl server.
func Enabled(c ensembl.Call, name string) bool { return !c.Query.Has(name) || c.Query.Bool(name) }

// GenomeParams declares the filters prefix_species and prefix_taxon.
func GenomeParams(prefix string) []apispec.Param {
	species := spec.Query(prefix+"_species", "Keep only the genes of these species", "mouse", "homo_sapiens")
	taxon := spec.Query(prefix+"_taxon", "Keep only the genes within these NCBI taxa, and those of "+species.Name, "10090")
	species.Repeated = true
	taxon.Repeated = true
	taxon.Type = apispec.Integer
	return []apispec.Param{species, taxon}
}

// Genomes returns the IDs of the genomes that the [GenomeParams] select, or nil if they are absent.
func Genomes(ctx context.Context, c ensembl.Call, db *compara.DB, prefix string) (map[int64]bool, error) {
	values := func(name string) []string {
		return slices.DeleteFunc(c.Query.All(name), func(v string) bool { return v == "" || v == "0" })
	}
	return db.Select(ctx, values(prefix+"_species"), values(prefix+"_taxon"))
}

// Examples returns examples for a path. The targets of queries hold only a query, which may be empty. The fallbacks
// send the same queries to another path and to the Perl server's test database.
func Examples(path, fallback string, queries []apispec.Example) (examples, fallbacks []apispec.Example) {
	for _, x := range queries {
		examples = append(examples, ensembl.Examples(x.ContentType, path+x.Target)...)
		fallbacks = append(fallbacks, ensembl.Examples(x.ContentType,
			fallback+"?compara=homology"+strings.Replace(x.Target, "?", ";", 1))...)
	}
	return examples, fallbacks
}
