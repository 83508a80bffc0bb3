package describe

import (
	"encoding/json"
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

type node struct {
	Name     string   `json:"name"`
	Size     *int64   `json:"size"`
	Score    rounded  `json:"score"`
	Own      own      `json:"own"`
	Text     int      `json:"text,string"`
	Parent   *node    `json:"parent,omitempty"`
	Children []*node  `json:"children,omitzero"`
	Late     **string `json:"late,omitempty"`
	Secret   string   `json:"-"`
	Plain    bool
	hidden   int
	*extra
}

type extra struct {
	More []string `json:"more"`
}

type rounded float64

func (rounded) MarshalJSON() ([]byte, error) { return []byte("1"), nil }

type own struct{}

func (own) MarshalJSON() ([]byte, error) { return []byte("{}"), nil }

// Schemas match the output of encoding/json.
func TestSchemas(t *testing.T) {
	for name, c := range map[string]struct {
		answer any
		want   string
	}{
		"scalars":          {map[string]int{}, `{"type":"object","additionalProperties":{"type":"integer"}}`},
		"an array":         {[2]uint64{}, `{"type":"array","items":{"type":"integer"}}`},
		"a short number":   {float32(0), `{"type":"number"}`},
		"own text or null": {new(netip.Addr), `{}`},
		"embedded with a tag": {struct {
			extra `json:"-"`
			A     int `json:"a,string,omitempty"`
			B     int `json:"b,omitempty,string"`
		}{}, `{"type":"object","properties":{"a":{"type":"string"},"b":{"type":"string"}}}`},
		"a list":           {[]string{}, `{"type":"array","items":{"type":"string"}}`},
		"a list or null":   {new([]string), `{"type":["array","null"],"items":{"type":"string"}}`},
		"elements or null": {[]**bool{}, `{"type":"array","items":{"type":["boolean","null"]}}`},
		"a number as text": {json.Number(""), `{"type":"number"}`},
		"any value":        {map[string]any{}, `{"type":"object","additionalProperties":{}}`},
		"one of two":       {ensembl.Either{1.5, []own{}}, `{"anyOf":[{"type":"number"},{"type":"array","items":{}}]}`},
		"an object or null": {map[string]*node{},
			`{"type":"object","additionalProperties":{"anyOf":[{"$ref":"#/components/schemas/describe.node"},{"type":"null"}]}}`},
		"an unnamed object": {struct{ A extra }{},
			`{"type":"object","required":["A"],"properties":{"A":{"$ref":"#/components/schemas/describe.extra"}}}`},
	} {
		got := document(t, c.answer, "paths", "/x", "get", "responses", "200", "content", apispec.JSON, "schema")
		if diff := cmp.Diff(parsed(t, c.want), got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
	got := document(t, node{hidden: 1}, "components", "schemas", "describe.node")
	want := `{"type":"object","required":["name","size","score","own","text","Plain"],"properties":{
		"name":{"type":"string"},"size":{"type":["integer","null"]},"score":{"type":"number"},"own":{},"text":{"type":"string"},
		"parent":{"$ref":"#/components/schemas/describe.node"},"children":{"type":"array","items":{"$ref":"#/components/schemas/describe.node"}},
		"late":{"type":["string","null"]},"Plain":{"type":"boolean"},"more":{"type":"array","items":{"type":"string"}}}}`
	if diff := cmp.Diff(parsed(t, want), got); diff != "" {
		t.Error(diff)
	}
}

func parsed(t *testing.T, text string) (v any) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	return v
}

// document generates the OpenAPI document for an endpoint that returns answer, and returns the part under keys.
func document(t *testing.T, answer any, keys ...string) any {
	t.Helper()
	spec := apispec.Endpoint{ID: "x", Method: "GET", Path: "/x", Formats: []string{apispec.JSON}}
	modules := []ensembl.Module{{Endpoints: []ensembl.Endpoint{{Spec: spec, Answer: answer}}}}
	b := OpenAPI(&apispec.Catalogue{Endpoints: []apispec.Endpoint{spec}}, modules)
	v := parsed(t, string(b))
	for _, key := range keys {
		v = v.(map[string]any)[key]
	}
	return v
}
