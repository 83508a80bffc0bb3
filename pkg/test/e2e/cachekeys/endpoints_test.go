package cachekeys

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
)

var update = flag.Bool("update", false, "rewrite the endpoints that the tests of pkg/origin/upstream read")

// The tests of pkg/origin/upstream do not link the origin, and read a copy of its endpoints.
func TestEndpointsOfTheMirrorsTests(t *testing.T) {
	const file = "../../kit/upstreamtest/testdata/endpoints.jsonl"

	catalogue, err := origin.Catalogue(origin.Config{Modules: all.Modules()})
	must(t, err)

	var want bytes.Buffer
	for _, e := range catalogue.Endpoints {
		e.Summary, e.Description = "", ""
		e.Examples, e.Columns = nil, nil
		e.Params = undocumented(e.Params)

		if e.Body != nil {
			body := *e.Body
			body.Fields = undocumented(body.Fields)
			e.Body = &body
		}
		must(t, json.NewEncoder(&want).Encode(e))
	}

	if *update {
		must(t, os.WriteFile(file, want.Bytes(), 0o644))
	}

	got, err := os.ReadFile(file)
	must(t, err)
	if diff := cmp.Diff(string(got), want.String()); diff != "" {
		t.Errorf("%s differs from the catalogue; run this test with -update:\n%s", file, diff)
	}
}

func undocumented(params []apispec.Param) (plain []apispec.Param) {
	for _, p := range params {
		p.Description, p.Examples = "", nil
		plain = append(plain, p)
	}
	return plain
}
