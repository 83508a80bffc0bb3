// Package search serves GET /search/:species, which tells what a typed text names: a gene, a transcript, a protein, an
// exon, a variant or an interval. The Perl server has no such endpoint.
//
// # Decisions
//
// A search box sends a request for each letter. Genes are therefore found in memory, and the database is asked only
// for a text with which no gene's name begins.
//
// A gene wins over a variant ID of the same form, because CA2 and RS1 are genes.
//
// A guess at a misspelt name is a suggestion and no result, so a script that takes the first result never gets one.
//
// A variant's notation is parsed, but not compared with the genome. /vep does that, and explains what is wrong.
package search

import (
	"net/url"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/protocol/apispec"
)

const (
	defaultLimit = 10
	maxLimit     = 100
	// maxQuery is the length of the longest text in bytes.
	maxQuery = 1000
)

// Module returns the module's endpoint.
func Module() ensembl.Module {
	return ensembl.NewModule("search", []ensembl.Endpoint{{
		Spec:         declaration,
		Handle:       serveLocal,
		Answer:       searchResponse{},
		Uses:         ensembl.Uses{From: ensembl.Files}.Always,
		Substitute:   serveFromUpstream,
		TakesInputOf: []string{"lookup", "variant_recoder", "variation", "vep", "xrefs"},
		ExampleProbe: exampleProbe,
	}})
}

var declaration = apispec.Endpoint{
	ID: "search", Group: "Lookup", Method: "GET", Path: "/search/{species}",
	Summary: "Search for a gene, transcript, protein, variant or interval",
	Description: "Genes are found by the first letters of a symbol, synonym or stable ID, and by words of their " +
		"description. Everything else is found by its whole name. Exact matches come first. A misspelt name gets " +
		"suggestions.",
	Params: []apispec.Param{
		spec.Path("species", "Species name or alias", "homo_sapiens", "human"),
		{Name: "q", In: apispec.InQuery, Type: apispec.String, Required: true, FreeText: true,
			Description: "Symbol, synonym, stable ID, external ID, variant ID, variant notation, interval, or " +
				"words of a description, in any case",
			Examples: []string{"BRAF", "rs699", "chr7:1,000-2,000"}},
		{Name: "limit", In: apispec.InQuery, Type: apispec.Integer, Default: strconv.Itoa(defaultLimit),
			Description: "Maximum number of results, from 1 to " + strconv.Itoa(maxLimit)},
	},
	Formats: []string{apispec.JSON}, Freshness: spec.PerRelease, Tags: []string{"search", "species:{species}"},
	Examples: ensembl.Examples(apispec.JSON,
		"/search/homo_sapiens?q=BRAF", "/search/homo_sapiens?q=chr7:1,000-2,000"),
}

// exampleProbe returns the lookup that succeeds if an example has a result. The search itself would read all genes of
// a species at each start, and has status 200 without a result.
func exampleProbe(target string) string {
	species, escaped, _ := strings.Cut(strings.TrimPrefix(target, "/search/"), "?q=")
	text, _ := url.QueryUnescape(escaped) // a faulty example gets a probe that fails

	l, isLocus := parseLocus(text)
	if isLocus && !l.whole {
		return "/info/assembly/" + species + "/" + url.PathEscape(l.sequence)
	}
	return "/lookup/symbol/" + species + "/" + url.PathEscape(text)
}

// query holds a request's parameters.
type query struct {
	typed string // as it was sent
	text  string
	limit int
}

func readQuery(c ensembl.Call) (query, error) {
	typed := c.Query.Get("q")
	if len(typed) > maxQuery {
		return query{}, ensembl.BadRequest("The parameter 'q' has %d bytes, but the limit is %d. Search for one name "+
			"at a time", len(typed), maxQuery)
	}

	plain := strings.TrimPrefix(spelling.Plain(typed), "'") // tables put an apostrophe before names such as SEPT2
	q := query{typed: strings.TrimSpace(typed), text: strings.Join(strings.Fields(plain), " "), limit: defaultLimit}
	if q.text == "" {
		return query{}, ensembl.BadRequest("The parameter 'q' is blank. Write a symbol, an ID, a variant or an interval")
	}

	limit := c.Query.Get("limit")
	if limit == "" {
		return q, nil
	}

	n, err := strconv.Atoi(limit)
	if err != nil || n < 1 || n > maxLimit {
		return query{}, ensembl.BadRequest("The limit '%.20s' is not valid. Write a number from 1 to %d", limit, maxLimit)
	}
	q.limit = n
	return q, nil
}

// cutVersion splits ENSG00000157764.14 into the ID and "14". It also removes a final dot, after which the version is
// yet to be typed.
func cutVersion(text string) (id, version string) {
	id, hasDot := strings.CutSuffix(strings.TrimRight(text, "0123456789"), ".")
	if !hasDot || id == "" {
		return text, ""
	}
	return id, text[len(id)+1:]
}
