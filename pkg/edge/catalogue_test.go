package edge_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
)

func TestCatalogueIsKept(t *testing.T) {
	s := newEdge(t, func(c *edge.Config) { c.State, c.Copies = t.TempDir(), nil })
	awaitRelease(t, s.edge, "1")
	s.origin.Close()
	c := s.edge.Config
	again, err := edge.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if again.Status().Catalogue == nil {
		t.Error("a restarted node without its origin has no catalogue")
	}
	c.State = t.TempDir()
	none, err := edge.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if none.Status().Catalogue != nil {
		t.Error("unexpected catalogue")
	}
}

// In catalogue mode, nothing is stored until a catalogue is known.
func TestNothingIsStoredWithoutACatalogue(t *testing.T) {
	s := newEdge(t, func(c *edge.Config) { c.Copies = nil })
	for range 2 {
		if w := s.request("GET", "/thing/x", ""); w.Code != 200 || strings.Contains(w.Header().Get("Cache-Status"), "hit") {
			t.Errorf("%d %v", w.Code, w.Header())
		}
	}
	if n := s.origin.total(); n != 2 {
		t.Errorf("got %d requests, want 2", n)
	}
}

// savedCatalogue gives an edge its catalogue at startup.
type savedCatalogue []byte

func (s savedCatalogue) GetBlob(_ context.Context, name string) ([]byte, bool) {
	return s, name == "catalogue.json"
}

func (s savedCatalogue) PutBlob(context.Context, string, []byte) {}

// withCanaries starts an edge with a catalogue that has one more endpoint class for each target.
func withCanaries(t *testing.T, base []apispec.Endpoint, targets ...string) func(*edge.Config) {
	spec := testCatalogue()
	spec.Endpoints = base
	for _, target := range targets {
		spec.Endpoints = append(spec.Endpoints, apispec.Endpoint{ID: apispec.ClassOf(target), Group: "G", Method: "GET",
			Path: target, Formats: []string{apispec.JSON}, Canaries: []string{target}})
	}
	text, err := json.Marshal(spec)
	if err != nil {
		t.Fatal(err)
	}
	return func(c *edge.Config) { c.Copies = savedCatalogue(text) }
}

// awaitRelease runs the edge until it has downloaded the catalogue of a release.
func awaitRelease(t *testing.T, e *edge.Edge, release string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { e.Run(ctx); close(done) }()
	defer func() { cancel(); <-done }()
	until(t, func() bool {
		c := e.Status().Catalogue
		return c != nil && c.Release == release
	})
}
