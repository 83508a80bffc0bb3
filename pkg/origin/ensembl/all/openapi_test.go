package all_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
)

type operation struct {
	OperationID string `json:"operationId"`
	Parameters  []struct {
		Name, In string
		Required bool
		Schema   map[string]any
	}
	RequestBody struct {
		Content map[string]struct {
			Schema struct {
				Properties map[string]any
				Required   []string
			}
		}
	}
	Responses map[string]struct{ Content map[string]any }
}

// served returns an origin for the sample genome and its OpenAPI document.
func served(t *testing.T) (h *origin.Handler, paths map[string]map[string]operation) {
	t.Helper()
	h, err := origin.New(goldentest.Config(t, all.Modules(), goldentest.SampleGenome(t)))
	if err != nil {
		t.Fatal(err)
	}
	var document struct {
		Paths map[string]map[string]operation
	}
	if err := json.Unmarshal(h.OpenAPI(), &document); err != nil {
		t.Fatal(err)
	}
	return h, document.Paths
}

// These inputs are required, although the catalogue leaves the check to the handlers.
var (
	beaconInputs      = []string{"assemblyId", "referenceBases", "referenceName", "start"}
	requiredInBody    = map[string][]string{"beacon_query_post": beaconInputs}
	requiredByHandler = map[string][]string{
		"beacon_query_get": beaconInputs, "overlap_id": {"feature"}, "overlap_region": {"feature"},
	}
)

// The document has exactly the catalogue's usable operations, parameters, body fields and formats.
func TestOpenAPICovers(t *testing.T) {
	h, paths := served(t)
	operations := 0
	for _, item := range paths {
		operations += len(item)
	}
	same := func(where, what string, got, want []string) {
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("%s: %s %q, want %q", where, what, got, want)
		}
	}
	for _, e := range h.Catalogue().Endpoints {
		for _, path := range append([]string{e.Path}, e.Aliases...) {
			if apispec.PassesOver(path) {
				continue
			}
			where := e.Method + " " + path
			op, ok := paths[path][strings.ToLower(e.Method)]
			if !ok {
				checkCutOff(t, h, &e, path)
				continue
			}
			operations--

			var got, want, required []string
			for _, p := range op.Parameters {
				got = append(got, p.In+" "+p.Name)
				if p.Required {
					required = append(required, p.Name)
				}
				if d, enum := p.Schema["default"], p.Schema["enum"]; d != nil && enum != nil && !slices.Contains(enum.([]any), d) {
					t.Errorf("%s: the default %v of %s is not among %v", where, d, p.Name, enum)
				}
			}
			must := slices.Clone(requiredByHandler[e.ID])
			for _, p := range e.Params {
				if p.In == apispec.InPath && !strings.Contains(path+"/", "{"+p.Name+"}/") {
					continue
				}
				want = append(want, string(p.In)+" "+p.Name)
				if p.Required || p.In == apispec.InPath {
					must = append(must, p.Name)
				}
			}
			if e.Method == "GET" && len(e.Formats) > 1 {
				want = append(want, "query content-type")
			}
			if e.Offers(apispec.JSONP) {
				want = append(want, "query callback")
			}
			same(where, "parameters", got, want)
			same(where, "required parameters", required, must)
			got, want = nil, slices.Clone(e.Formats)
			for f := range op.Responses["200"].Content {
				got = append(got, f)
			}
			same(where, "formats", got, want)
			got, want, must = nil, nil, slices.Clone(requiredInBody[e.ID])
			body := op.RequestBody.Content[apispec.JSON].Schema
			for f := range body.Properties {
				got = append(got, f)
			}
			if e.Body != nil {
				for _, f := range e.Body.Fields {
					want = append(want, f.Name)
					if f.Required {
						must = append(must, f.Name)
					}
				}
			}
			same(where, "fields of the body", got, want)
			same(where, "required fields of the body", body.Required, must)
		}
	}
	if operations != 0 {
		t.Errorf("the document has %d operations that the catalogue does not", operations)
	}
}
