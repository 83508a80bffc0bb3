package describe

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/protocol/apispec"
)

func TestTableRows(t *testing.T) {
	table := apispec.Endpoint{
		ID: "table_genes", Method: "POST", Path: "/t", Formats: []string{apispec.NDJSON}, Body: &apispec.Body{},
		Columns: []apispec.Column{
			{Name: "input", Type: apispec.String, Fixed: true, Description: "A"},
			{Name: "start", Type: apispec.Integer, Description: "B"},
			{Name: "synonyms", Type: apispec.String, List: true, Description: "C"},
		},
	}
	document := parsed(t, string(OpenAPI(&apispec.Catalogue{Endpoints: []apispec.Endpoint{table}}, nil)))

	for want, keys := range map[string][]string{
		`{"input": {"type": "string", "description": "A"},
		  "start": {"type": ["integer", "null"], "description": "B"},
		  "synonyms": {"type": ["array", "null"], "items": {"type": "string"}, "description": "C"}}`: {
			"components", "schemas", "TableGenesRow", "properties",
		},
		`{"$ref": "#/components/schemas/TableGenesRow"}`: {
			"paths", "/t", "post", "responses", "200", "content", apispec.NDJSON, "x-itemSchema",
		},
		`null`: {"paths", "/t", "post", "requestBody", "content", apispec.NDJSON}, // the body is only JSON
	} {
		got := document
		for _, key := range keys {
			got = got.(obj)[key]
		}

		if diff := cmp.Diff(parsed(t, want), got); diff != "" {
			t.Errorf("%s: %s", keys, diff)
		}
	}
}
