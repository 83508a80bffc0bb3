package biomart

import (
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
)

func TestCellsAreValidTextOnOneLine(t *testing.T) {
	for value, want := range map[string]string{"β\tchain": "β chain", "a\xffb": "a\uFFFDb", "a,b": `"a,b"`} {
		if got := string(finishCell([]byte("x,"+value), 2, martquery.CSV)); got != "x,"+want {
			t.Errorf("%q is written %q, want %q", value, got, want)
		}
	}
}

func TestAMirrorTellsWhyItHasNoMart(t *testing.T) {
	endpoint := metadataEndpoint()

	for query, want := range map[string]string{
		"":                                    "This server has no mart",
		"type=registry;host=example.org":      `displayName="This server has no mart`,
		"type=registry;host=a;port=8;path=/b": `host="a" includeDatasets="" martUser="" name="none" path="/b" port="8"`,
		"type=datasets":                       "error: Problem retrieving datasets: This server has no mart",
	} {
		request := apispec.Request{Endpoint: &endpoint.Spec, Query: apispec.ParseQuery(query)}
		a, err := endpoint.Handle(t.Context(), ensembl.Call{Request: request})

		got := string(a.Text)
		if err != nil {
			got = "error: " + err.Error()
		}
		if !strings.Contains(got, want) || (err != nil) != strings.HasPrefix(want, "error") {
			t.Errorf("%q: got %s, want %s", query, got, want)
		}
	}
}
