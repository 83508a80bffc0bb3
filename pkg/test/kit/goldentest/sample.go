package goldentest

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
)

// SampleGenome returns a private copy of the sample genome, valid until t ends.
func SampleGenome(t testing.TB) *genomedb.Registry {
	t.Helper()
	return fixture.OpenSample(t)
}

// Sample returns an origin that serves one module from the sample genome until t ends.
func Sample(t testing.TB, module ensembl.Module) http.Handler {
	t.Helper()
	return Serve(t, module, SampleGenome(t))
}

// Serve returns an origin that serves one module with [Config] until t ends.
func Serve(t testing.TB, module ensembl.Module, genome *genomedb.Registry) http.Handler {
	t.Helper()
	h, err := origin.New(Config(t, []ensembl.Module{module}, genome))
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// CheckExamples sends a module's declared examples and canaries to an origin that serves the sample genome. Each
// response must have status 200 and a body that matches the regular expression pattern.
func CheckExamples(t testing.TB, module ensembl.Module, pattern string) {
	t.Helper()
	h, want := Sample(t, module), regexp.MustCompile(pattern)
	check := func(method, target, accept, body string) {
		r, w := httptest.NewRequest(method, target, strings.NewReader(body)), httptest.NewRecorder()
		r.Header.Set("Accept", accept)
		if body != "" {
			r.Header.Set("Content-Type", apispec.JSON)
		}
		h.ServeHTTP(w, r)
		if w.Code != http.StatusOK || !want.Match(w.Body.Bytes()) {
			t.Errorf("%s %s: %d %.200s; want 200 and a match for %s", method, target, w.Code, w.Body, pattern)
		}
	}
	for _, e := range module.Endpoints {
		for _, x := range e.Spec.Examples {
			check(e.Spec.Method, x.Target, x.ContentType, x.Body)
		}
		for _, target := range e.Spec.Canaries {
			check(http.MethodGet, target, "*/*", "")
		}
	}
}
