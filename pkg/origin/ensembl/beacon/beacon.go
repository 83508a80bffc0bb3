// Package beacon serves /ga4gh/beacon, a GA4GH Beacon v2 over the human variation database. A query tests whether a
// variant is known and reports the datasets that contain it.
//
// As on the Perl server, most invalid queries get status 200 and a response with an "error" object.
package beacon

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
)

const (
	human     = "homo_sapiens"
	queryPath = "/ga4gh/beacon/query"
)

// module holds the caches and score sources that the handlers share.
type module struct {
	predictor vep.Predictor
	scores    []*scores.Source
}

func newModule(sources []*scores.Source) *module {
	return &module{scores: sources}
}

// No parameter is marked as required, because the handler reports a missing one in the beacon's own format.
var params = []apispec.Param{
	{Name: "assemblyId", Description: "Assembly name, such as GRCh38 (required)"},
	{Name: "referenceName", Description: "Chromosome: 1 to 22, X, Y or MT (required)"},
	{Name: "start", Description: "0-based start, or min,max for a structural variant (required)"},
	{Name: "end", Description: "0-based last position of a range, or min,max for a structural variant"},
	{Name: "referenceBases", Description: "Reference allele; N for a structural variant (required)"},
	{Name: "alternateBases", Description: "Alternative allele; excludes end and variantType"},
	{Name: "variantType", Description: "Structural type: CNV, DEL, DEL:ME, DUP, DUP:TANDEM, INS, INS:ME or INV"},
	{Name: "datasetIds", Description: "Comma-separated short names of variant sets, or dbsnp, dgva or dbvar"},
	{Name: "includeResultsetResponses", Description: "Datasets to list: HIT (the default), MISS, ALL or NONE"},
}

// Module returns the endpoints. If sources has CADD scores, the results include them.
func Module(sources ...*scores.Source) ensembl.Module {
	m := newModule(sources)
	info := declare("beacon_get", "GET", "/ga4gh/beacon", "Describe the beacon")
	info.Examples = slices.Concat(ensembl.Examples(apispec.JSON, info.Path), ensembl.Examples(apispec.XML, info.Path))

	get := declare("beacon_query_get", "GET", queryPath, "Check whether a variant is known")
	get.Examples = ensembl.Examples(apispec.JSON,
		queryPath+"?assemblyId=GRCh38;referenceName=7;start=43809;referenceBases=C;alternateBases=A")
	post := declare("beacon_query_post", "POST", queryPath, "Check whether a variant is known, with a JSON query")
	post.Examples = ensembl.Batch(queryPath,
		`{"assemblyId": "GRCh38", "referenceName": "7", "start": "43809", "referenceBases": "C", "alternateBases": "A"}`)

	post.Body = &apispec.Body{Safe: true}
	for _, p := range params {
		p.Type = apispec.String
		post.Body.Fields = append(post.Body.Fields, p)
		p.In = apispec.InQuery
		get.Params = append(get.Params, p)
	}

	if len(sources) > 0 { // a changed tag invalidates the edges' cached responses
		version := "scores:" + scores.Version(sources)
		get.Tags, post.Tags = append(get.Tags, version), append(post.Tags, version)
	}

	check := func(_ context.Context, c ensembl.Call) error {
		_, _, err := databases(c)
		return err
	}
	uses := func(data ...ensembl.Data) func(ensembl.Call) ensembl.Uses {
		return ensembl.Uses{Named: data, Check: check, ServerFiles: true}.Always
	}
	return ensembl.NewModule("beacon", []ensembl.Endpoint{
		{Spec: info, Handle: describe, Uses: uses(), Answer: beaconInfo{}},
		{Spec: get, Handle: m.query, Uses: uses(datakind.Variation), Answer: beaconResponse{}},
		{Spec: post, Handle: m.query, Uses: uses(datakind.Variation), Answer: beaconResponse{}},
	})
}

func declare(id, method, path, summary string) apispec.Endpoint {
	return apispec.Endpoint{ID: id, Group: "Variation GA4GH", Method: method, Path: path, Summary: summary,
		Formats:   []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML},
		Freshness: spec.PerRelease, Tags: []string{"ga4gh", "species:" + human}}
}

func databases(c ensembl.Call) (core, variation *genomedb.Database, err error) {
	core, ok := c.Genome.Owned(human, "core")
	if !ok {
		return nil, nil, c.Genome.RefuseWithoutVariants(human)
	}
	variation, ok = c.Genome.Owned(human, "variation")
	if !ok {
		return nil, nil, c.Genome.RefuseWithoutVariants(human)
	}
	return core, variation, nil
}
