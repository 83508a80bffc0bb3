package render

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

func TestEachCharacterThatXMLEscapes(t *testing.T) {
	for text, want := range map[string]string{
		"C>T": "C&gt;T", "<": "&lt;", "&": "&amp;", `"`: "&quot;", "5'": "5'", "a\x1f": "a", "\t\n\r": "\t\n\r",
		"é\ufffe": "é",
	} {
		if got := escapeXML(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

// Y is a chromosome, and N a base.
func TestWordsThatYAMLWouldNotReadAsText(t *testing.T) {
	for word := range strings.FieldsSeq("null True false yes NO on off Y N 1. 1_0.5e-3") {
		if got := yamlValue(word); got != "'"+word+"'" {
			t.Errorf("%s is written as %s", word, got)
		}
	}
}

func TestPageLinksToTheOtherFormats(t *testing.T) {
	e := &apispec.Endpoint{ID: "tree", Method: "GET", Path: "/tree",
		Formats: []string{apispec.JSON, apispec.JSONP, apispec.PhyloXML, apispec.HTML}}

	for query, start := range map[string]string{"": "/tree?", "a=1": "/tree?a=1&"} {
		page := textPage(apispec.Request{Endpoint: e, Query: apispec.ParseQuery(query)}, nil)

		var got []string
		for _, link := range regexp.MustCompile(`href="(.*?)"`).FindAllSubmatch(page, -1) {
			got = append(got, html.UnescapeString(string(link[1])))
		}

		want := []string{"/", "/openapi.json", apispec.WellKnown, "/documentation", "/documentation/info/tree",
			start + "content-type=application/json", start + "content-type=text/x-phyloxml%2Bxml"}
		if !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
