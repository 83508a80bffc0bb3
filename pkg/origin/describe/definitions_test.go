package describe

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

func files(texts ...string) fstest.MapFS {
	all := fstest.MapFS{}
	for i, text := range texts {
		all["schemas/"+string(rune('a'+i))+".yaml"] = &fstest.MapFile{Data: []byte(text)}
	}
	return all
}

type exon struct {
	Type    string                  `json:"type"`
	Version any                     `json:"version"`
	Parts   []struct{ Start int64 } `json:"parts,omitempty"`
}

const exonDefinitions = `
responses:
  list: {type: array, items: {$ref: Exon}}
schemas:
  Exon:
    go: describe.exon
    description: An exon.
    properties:
      type: A property with the name of a keyword.
      version: {type: [string, "null"], description: Replaced.}
      parts: {items: {properties: {Start: Nested.}}}
      gene: {$ref: Gene, description: Added.}
  Gene: {type: object}
  Unused: {type: object}
`

func TestDefinitionsNameAndDescribe(t *testing.T) {
	defs, err := readDefinitions(files(exonDefinitions, "schemas: {Error: {type: object}}"))
	if err != nil {
		t.Fatal(err)
	}

	responses, named := responseSchemas([]ensembl.Module{{Endpoints: []ensembl.Endpoint{
		{Spec: apispec.Endpoint{ID: "one"}, Answer: exon{}},
		{Spec: apispec.Endpoint{ID: "list"}},
	}}}, defs)

	got, err := json.Marshal([]any{responses, named})
	if err != nil {
		t.Fatal(err)
	}

	want := strings.ReplaceAll(`[
		{"one": {"$ref": "@Exon"}, "list": {"type": "array", "items": {"$ref": "@Exon"}}},
		{
			"Error": {"type": "object"},
			"Gene": {"type": "object"},
			"Exon": {"type": "object", "description": "An exon.", "required": ["type", "version"], "properties": {
				"type": {"type": "string", "description": "A property with the name of a keyword."},
				"version": {"type": ["string", "null"], "description": "Replaced."},
				"parts": {"type": "array", "items": {"type": "object", "required": ["Start"],
					"properties": {"Start": {"type": "integer", "description": "Nested."}}}},
				"gene": {"$ref": "@Gene", "description": "Added."}}}
		}]`, "@", schemaPrefix)
	if diff := cmp.Diff(parsed(t, want), parsed(t, string(got))); diff != "" {
		t.Error(diff)
	}
}

func TestFaultyDefinitions(t *testing.T) {
	for want, texts := range map[string][]string{
		"b.yaml: Gene is defined twice":   {"schemas: {Gene: {}}", "schemas: {Gene: {}}"},
		"b.yaml: x.gene is defined twice": {"schemas: {A: {go: x.gene}}", "schemas: {B: {go: x.gene}}"},
		"b.yaml: ping is defined twice":   {"responses: {ping: {}}", "responses: {ping: {}}"},
		"a.yaml: ":                        {"schemas: ["},
	} {
		_, err := readDefinitions(files(texts...))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: the error is %v, want %q", texts, err, want)
		}
	}
}

func TestUsableRoutes(t *testing.T) {
	e := &apispec.Endpoint{
		ID: "band", Path: "/band/{name}/{arm}",
		Aliases: []string{
			"/band", "/band/{name}", "/stripe/{name}/{arm}", "/band/{name}/{arm}/{rest}",
			"/band/{name}/{arm}/{rest...}",
		},
		Params: []apispec.Param{
			{Name: "name", In: apispec.InPath, Required: true},
			{Name: "arm", In: apispec.InPath},
			{Name: "rest", In: apispec.InPath},
		},
		Examples: []apispec.Example{{Target: "/band/a%20b/q?x=1"}, {Target: "/band/c"}},
	}

	got := map[string]string{}
	for _, r := range usableRoutes(e) {
		for _, x := range r.examples() {
			got[r.id] += x.Target
		}
	}

	want := map[string]string{
		"band":   "/band/a%20b/q?x=1",
		"band_2": "/band/c",
		"band_3": "/stripe/a%20b/q?x=1",
		"band_4": "/band/a%20b/q/rest?x=1",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestDefinitionsOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../ensembl/README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, sample, _ := strings.Cut(string(page), "```yaml schemas\n")
	sample, _, _ = strings.Cut(sample, "```")

	defs, err := readDefinitions(files(sample))
	if err != nil {
		t.Fatal(err)
	}
	if defs.publicNames["hello.greeting"] != "Greeting" || defs.Responses["hello"]["$ref"] != "Greeting" {
		t.Errorf("the sample defines %+v", defs)
	}
}
