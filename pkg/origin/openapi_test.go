package origin

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite golden files")

func TestOpenAPI(t *testing.T) {
	h := newHandler(t, nil)
	var got bytes.Buffer
	if err := json.Indent(&got, h.OpenAPI(), "", "  "); err != nil {
		t.Fatal(err)
	}
	got.WriteByte('\n')
	const golden = "testdata/openapi.txt"
	if *update {
		if err := os.WriteFile(golden, got.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Error(diff)
	}
	checkOpenAPI(t, h.OpenAPI())
}

// checkOpenAPI checks that operation IDs are unique, path parameters are declared and references resolve.
func checkOpenAPI(t *testing.T, b []byte) {
	t.Helper()
	var doc struct {
		OpenAPI string `json:"openapi"`
		Info    struct{ Title, Version string }
		Paths   map[string]map[string]struct {
			OperationID string `json:"operationId"`
			Parameters  []struct {
				Name, In string
				Required bool
				Schema   map[string]any
			}
			RequestBody map[string]any
			Responses   map[string]map[string]any
		}
		Components map[string]map[string]any
	}
	if err := json.Unmarshal(b, &doc); err != nil {
		t.Fatal(err)
	}
	if doc.OpenAPI != "3.1.0" || doc.Info.Title == "" || doc.Info.Version == "" || len(doc.Paths) == 0 {
		t.Errorf("head of the document: %q %+v, %d paths", doc.OpenAPI, doc.Info, len(doc.Paths))
	}
	ids := map[string]bool{}
	for path, item := range doc.Paths {
		for method, op := range item {
			if ids[op.OperationID] || op.OperationID == "" {
				t.Errorf("%s %s: operationId %q is empty or used twice", method, path, op.OperationID)
			}
			ids[op.OperationID] = true
			declared := map[string]bool{}
			for _, p := range op.Parameters {
				if declared[p.In+p.Name] || len(p.Schema) == 0 ||
					p.In == "path" && (!p.Required || !strings.Contains(path, "{"+p.Name+"}")) {
					t.Errorf("%s %s: parameter %+v", method, path, p)
				}
				declared[p.In+p.Name] = true
			}
			for seg := range strings.SplitSeq(path, "/") {
				if strings.HasPrefix(seg, "{") && !declared["path"+strings.Trim(seg, "{}")] {
					t.Errorf("%s %s: %s is not declared", method, path, seg)
				}
			}
			if op.Responses["200"]["description"] == nil || (method == "post") != (op.RequestBody != nil) {
				t.Errorf("%s %s: responses %v, body %v", method, path, op.Responses, op.RequestBody)
			}
		}
	}
	for _, ref := range strings.Split(string(b), `"$ref":"#/components/`)[1:] {
		ref, _, _ = strings.Cut(ref, `"`)
		kind, name, _ := strings.Cut(ref, "/")
		if doc.Components[kind][name] == nil {
			t.Errorf("dangling reference: %s", ref)
		}
	}
}
