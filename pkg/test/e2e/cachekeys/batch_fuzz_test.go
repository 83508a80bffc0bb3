package cachekeys

import (
	"encoding/json"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
)

// Results that can be decoded must survive another encoding.
func FuzzElementResults(f *testing.F) {
	var valid elements.Encoder
	valid.Add(elements.Result{ID: "a", Header: http.Header{"Etag": {"1"}, "Vary": {"A", "B"}}, Body: []byte("{}")})
	valid.Add(elements.Result{ID: "b", BatchOnly: true, Header: http.Header{"Etag": {"2"}}})
	f.Add(valid.Bytes)
	f.Add(valid.Bytes[:9])
	f.Fuzz(func(t *testing.T, text []byte) {
		results, err := elements.Decode(text, 10)
		if err != nil {
			return
		}
		var e elements.Encoder
		for _, r := range results {
			e.Add(r)
		}
		if again, err := elements.Decode(e.Bytes, 10); err != nil || !reflect.DeepEqual(again, results) {
			t.Errorf("got %v, %v; want %v", again, err, results)
		}
	})
}

// A split batch has the elements that encoding/json reads, and each has the target of its GET request.
func FuzzSplit(f *testing.F) {
	ix, err := apispec.NewIndex(newBatchOrigin(f, origin.Config{Genome: fixture.OpenSample(f)}).Catalogue())
	must(f, err)
	req, _, _ := ix.Resolve(http.MethodPost, lookupID, "", http.Header{"Content-Type": {apispec.JSON}})
	for _, seed := range []string{idList("A", "A.1", "A.1x", "a.json", "symbol", "a/b", "é<", "A"), idList("A", ".."),
		`{ "expand" : true, "ids" : [ "\u0041" ] }`, `{"ids":["A",null]}`, `{"ids":["A"`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		b := elements.Split(ix, req, elements.Fields([]byte(text)))
		if b == nil {
			return
		}
		var want struct{ IDs []string }
		must(t, json.NewDecoder(strings.NewReader(text)).Decode(&want))
		if slices.Sort(want.IDs); !slices.Equal(slices.Sorted(slices.Values(b.IDs)), slices.Compact(want.IDs)) {
			t.Errorf("elements %q, want %q", b.IDs, want.IDs)
		}
		for i, target := range b.Targets {
			path, _, _ := strings.Cut(target, "?")
			if e, _, _ := ix.Match(http.MethodGet, path); e != b.Get || target != b.GetRequest(i).Target() {
				t.Errorf("%q has the target %s, want %s", b.IDs[i], target, b.GetRequest(i).Target())
			}
		}
	})
}
