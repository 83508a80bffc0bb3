// Package genevariants serves GET /variation/:species/gene/:gene, the table of a gene's known variants. The Perl server
// has no such endpoint.
//
// # Decisions
//
// The table and its count hold the variants that /overlap shows with feature=variation. Somatic and structural variants
// are not among them.
//
// Consequences are predicted, even if the database stores some. A stored one is the most severe of all alleles in all
// genes.
//
// A symbol that several genes have means the gene that /lookup/symbol returns. A note names the others. A mirror
// has no such note, because /lookup does not tell of them.
package genevariants

import (
	"strconv"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

const (
	// flank is the number of bases on each side of an exon whose variants are listed, as in gnomAD.
	flank = 75
	// maxRows limits the memory of a request. The human gene with the longest exons, TTN, stays below it.
	maxRows = 250_000
)

// Module returns the module's endpoint.
func Module() ensembl.Module {
	m := &module{}

	return ensembl.NewModule("genevariants", []ensembl.Endpoint{{
		Spec:         declaration,
		Handle:       m.serveLocal,
		Answer:       table{},
		Uses:         ensembl.Requiring(datakind.Variation, ensembl.Files).Always,
		Substitute:   serveFromUpstream,
		Mistaken:     "gene not found for ", // by /variation/:species/:id
		TakesInputOf: []string{"lookup", "overlap"},
		Elsewhere:    ensembl.Examples(apispec.JSON, "/variation/human/gene/ENSG00000176515"),
	}})
}

var declaration = apispec.Endpoint{
	ID: "variation_gene", Group: "Variation", Method: "GET", Path: "/variation/{species}/gene/{gene}",
	Summary: "List the known variants of a gene, with their consequences in that gene",
	Description: "The table has a row for each alternative allele within " + strconv.Itoa(flank) + " bases of an exon, " +
		"and at most " + strconv.Itoa(maxRows) + " rows. Variants deeper in introns are only counted. " +
		"Somatic and structural variants are left out.",
	Params: []apispec.Param{
		spec.Species,
		spec.Path("gene", "Stable ID or symbol of a gene", "BRAF", "ENSG00000157764"),
		spec.Query("transcript",
			"Stable ID of the transcript to describe and to prefer, in place of the MANE Select or canonical one"),
	},
	Formats:   []string{apispec.JSON, apispec.TSV, apispec.CSV},
	Freshness: spec.PerRelease, Tags: []string{"variation", "species:{species}"},
	Examples: ensembl.Examples(apispec.JSON, "/variation/human/gene/BRAF"),
}
