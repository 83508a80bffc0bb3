package lookup

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/lists"
)

const group = "Lookup"

var formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}

var (
	expand = spec.Flag("expand", "Include a gene's transcripts, and each transcript's exons and translation")
	format = apispec.Param{
		Name:        "format",
		In:          apispec.InQuery,
		Type:        apispec.Enum,
		Default:     "full",
		Allowed:     []string{"full", "condensed"},
		Description: "Return all fields (full) or only the identifying ones (condensed)",
	}
	dbType     = spec.Query("db_type", "Database type to search", "core", "otherfeatures")
	objectType = spec.Query("object_type", "Filter by object type", "gene", "transcript")
	species    = spec.Query("species", "Filter by species name or alias", "homo_sapiens", "human")
	utr        = spec.Flag("utr", "Include untranslated regions; requires expand")
	mane       = spec.Flag("mane", "Include MANE records; requires expand")
	phenotypes = spec.Flag("phenotypes", "Include a gene's phenotypes")

	pathID = spec.Path("id", "Stable ID of a gene, transcript, protein or exon, with or without version",
		"ENSG00000157764")
	pathSymbol = spec.Path("symbol", "Gene symbol, for example from HGNC", "BRAF")
)

// Module returns the module's endpoints.
func Module() ensembl.Module {
	return ensembl.NewModule("lookup", []ensembl.Endpoint{
		{Spec: getID, Handle: serveGetID, Uses: idUses, Answer: entry{}, Elsewhere: slices.Concat(
			ensembl.Examples(apispec.JSON, "/lookup/id/ENSG00000176515?expand=1", "/lookup/id/ENST00000314040",
				"/lookup/id/ENSP00000320396"),
			ensembl.Examples(apispec.XML, "/lookup/id/ENSG00000176515?db_type=core;format=condensed"))},
		{Spec: postID, Handle: servePostID, Uses: idUses, Answer: map[string]*entry{},
			Elsewhere: ensembl.Batch("/lookup/id", `{"ids": ["ENSG00000176515", "ENST00000314040"]}`)},
		{Spec: getSymbol, Handle: serveGetSymbol, Uses: symbolUses, Answer: entry{}, Elsewhere: slices.Concat(
			ensembl.Examples(apispec.JSON, "/lookup/symbol/homo_sapiens/FOXC1?expand=1"),
			ensembl.Examples(apispec.XML, "/lookup/symbol/homo_sapiens/FOXC1?format=condensed"))},
		{Spec: postSymbol, Handle: servePostSymbol, Uses: symbolUses, Answer: map[string]*entry{},
			Elsewhere: ensembl.Batch("/lookup/symbol/homo_sapiens", `{"symbols": ["FOXC1", "FOXF2"]}`)},
	})
}

var (
	getID = apispec.Endpoint{
		ID: "lookup_id", Group: group, Method: "GET", Path: "/lookup/id/{id}",
		Summary: "Look up a gene, transcript or protein by stable ID",
		Aliases: []string{"/lookup/{id}", "/lookup/id", "/lookup/id/{id}/{rest...}"},
		Params:  []apispec.Param{pathID, spec.Rest, dbType, expand, format, mane, objectType, phenotypes, species, utr},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"lookup", "id:{id}"},
		Canaries: []string{"/lookup/id/ENSG00000157764?content-type=application/json"},
		Examples: []apispec.Example{
			{Target: "/lookup/id/ENSG00000157764?expand=1", ContentType: apispec.JSON},
			{Target: "/lookup/id/ENST00000288602", ContentType: apispec.JSON},
			{Target: "/lookup/id/ENSP00000288602", ContentType: apispec.JSON},
			{Target: "/lookup/id/ENSG00000157764?db_type=core;format=condensed", ContentType: apispec.XML},
		},
	}
	postID = apispec.Endpoint{
		ID: "lookup_id_post", Group: group, Method: "POST", Path: "/lookup/id",
		Summary: "Look up several stable IDs (unknown IDs return null)",
		Aliases: []string{"/lookup/id/{rest...}"},
		Params:  []apispec.Param{spec.Rest, dbType, expand, format, mane, objectType, phenotypes, species, utr},
		Body: &apispec.Body{ListOf: "ids", MaxItems: 1000, Safe: true, Fields: []apispec.Param{
			{Name: "ids", Type: apispec.String, Required: true, Repeated: true, Description: "Stable IDs"},
			dbType, expand, format, phenotypes, species, utr},
			Elements: &apispec.Elements{Get: getID.ID, Param: "id", Join: apispec.JoinObject, Null: true}},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"lookup"},
		Examples: []apispec.Example{{Target: "/lookup/id", ContentType: apispec.JSON,
			Body: `{"ids": ["ENSG00000157764", "ENST00000288602"]}`}},
	}
	getSymbol = apispec.Endpoint{
		ID: "lookup_symbol", Group: group, Method: "GET", Path: "/lookup/symbol/{species}/{symbol}",
		Summary: "Look up a gene by symbol",
		Aliases: []string{"/lookup/symbol/{species}", "/lookup/symbol", "/lookup/symbol/{species}/{symbol}/{rest...}"},
		Params:  []apispec.Param{spec.Species, pathSymbol, spec.Rest, expand, format, mane, utr},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"lookup", "species:{species}"},
		Examples: []apispec.Example{
			{Target: "/lookup/symbol/homo_sapiens/BRAF?expand=1", ContentType: apispec.JSON},
			{Target: "/lookup/symbol/homo_sapiens/BRAF?format=condensed", ContentType: apispec.XML},
		},
	}
	postSymbol = apispec.Endpoint{
		ID: "lookup_symbol_post", Group: group, Method: "POST", Path: "/lookup/symbol/{species}",
		Summary: "Look up several genes by symbol (unknown symbols are omitted)",
		Aliases: []string{"/lookup/symbol/{species}/{rest...}", "/lookup/symbol"},
		Params:  []apispec.Param{spec.Species, spec.Rest, expand, format, mane, utr},
		Body: &apispec.Body{ListOf: "symbols", MaxItems: 1000, Safe: true, Fields: []apispec.Param{
			{Name: "symbols", Type: apispec.String, Required: true, Repeated: true, Description: "Gene symbols"},
			expand, format, utr},
			Elements: &apispec.Elements{Get: getSymbol.ID, Param: "symbol", Join: apispec.JoinObject, Empty: "{}"}},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"lookup", "species:{species}"},
		Examples: []apispec.Example{{Target: "/lookup/symbol/homo_sapiens", ContentType: apispec.JSON,
			Body: `{"symbols": ["BRAF"]}`}},
	}
)

// options holds the parameters that shape a response.
type options struct {
	expand, utr, mane, phenotypes bool
	full                          bool
	filter                        feature.Filter
}

// read returns the request's options. The POST body overrides the query.
func read(c ensembl.Call) options {
	o := options{
		expand: batch.Flag(c, "expand"), utr: batch.Flag(c, "utr"), mane: c.Query.Bool("mane"),
		phenotypes: batch.Flag(c, "phenotypes"),
		filter: feature.NewFilter(batch.Option(c, "species"), batch.Option(c, "db_type"), c.Query.Get("object_type"),
			c.Query.Has("object_type")),
	}
	f := batch.Option(c, "format")
	o.full = f == "" || f == "0" || f == "full"
	return o
}

// list returns the elements of a POST, skipping blank and null ones. (The Perl server stops at the first blank
// element.) ok is false if the body lacks the field.
func list(c ensembl.Call, name string) (items []string, ok bool, err error) {
	items, ok, err = batch.List(c, name, c.Limits.WithDefaults().Post)
	items = slices.DeleteFunc(items, func(s string) bool { return strings.TrimSpace(s) == "" || s == "0" })
	return items, ok, err
}

func serveGetID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	id, ok := c.Path["id"]
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("Id must be provided as part of the URL.")
	}
	o := read(c)
	found, failed, err := c.Finder().Find(ctx, []string{id}, o.filter)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if e := failed[id]; e != nil {
		return ensembl.Answer{}, e
	}
	entries, failed, err := describe(ctx, c.Genome, []string{id}, found, o)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if e := failed[id]; e != nil {
		return ensembl.Answer{}, e
	}
	return ensembl.Answer{Value: entries[id], Tags: feature.Tags(found)}, nil
}

func servePostID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	ids, _, err := list(c, "ids")
	if err != nil {
		return ensembl.Answer{}, err
	}
	o := read(c)
	ids = lists.SortedSet(ids)
	found, _, err := c.Finder().Find(ctx, ids, o.filter)
	if err != nil {
		return ensembl.Answer{}, err
	}
	return batchAnswer(series(c.Genome, ids, found, o, true, func(string, *entry) {}), found, false), nil
}
