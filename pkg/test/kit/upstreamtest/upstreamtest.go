// Package upstreamtest gives the mirror's tests Ensembl's endpoints and recorded responses. They are data here, so that
// these tests link neither the origin nor SQLite.
package upstreamtest

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/origin/upstream/pace"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/sharedtest"
)

// endpoints is the origin's catalogue without its documentation. TestEndpointsOfTheMirrorsTests in
// pkg/test/e2e/cachekeys keeps it up to date.
//
//go:embed testdata/endpoints.jsonl
var endpoints []byte

var index = sync.OnceValues(func() (*apispec.Index, error) {
	list, err := decodeLines[apispec.Endpoint](endpoints)
	if err != nil {
		return nil, err
	}
	return apispec.NewIndex(&apispec.Catalogue{Endpoints: list})
})

// Index returns the index of all endpoints.
func Index(t testing.TB) *apispec.Index {
	ix, err := index()
	if err != nil {
		t.Fatal(err)
	}
	return ix
}

// Pacer returns a pacer whose server has answered an hour ago, and has shown no limits.
func Pacer(perSecond int) *pace.Pacer {
	p, then := pace.New(perSecond), time.Now().Add(-time.Hour)

	first, _ := p.Take(then)
	p.Finish(first, &http.Response{StatusCode: http.StatusOK}, false, then)
	return p
}

// Record is a request to Ensembl's server, and its response.
type Record struct {
	ID       string
	Method   string
	Path     string // with the query
	Headers  map[string]string
	Body     *string
	Status   int
	Response map[string]string `json:"response_headers"` // names in lower case
	Text     *string           `json:"response_body"`
}

// Records reads all records, or skips t.
func Records(t testing.TB) (records []Record) {
	for _, name := range []string{"golden.jsonl", "golden_part2.jsonl"} {
		text, err := os.ReadFile(sharedtest.Path(t, "ensembl/"+name))
		if err != nil {
			t.Fatal(err)
		}

		part, err := decodeLines[Record](text)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		records = append(records, part...)
	}
	return records
}

func decodeLines[T any](text []byte) (values []T, err error) {
	for line := range bytes.Lines(text) {
		var v T
		if err := json.Unmarshal(line, &v); err != nil {
			return nil, err
		}
		values = append(values, v)
	}
	return values, nil
}
