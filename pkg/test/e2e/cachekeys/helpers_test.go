package cachekeys

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/pools"
	"mirrornet/pkg/test/sim/rig"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newOrigin returns an origin with these modules, beside those of cfg.
func newOrigin(t testing.TB, cfg origin.Config, modules ...string) *origin.Handler {
	for _, m := range all.Modules() {
		if slices.Contains(modules, m.Name) {
			cfg.Modules = append(cfg.Modules, m)
		}
	}

	h, err := origin.New(cfg)
	must(t, err)
	return h
}

// newBatchOrigin returns an origin with all batch endpoints and these modules.
func newBatchOrigin(t testing.TB, cfg origin.Config, modules ...string) *origin.Handler {
	return newOrigin(t, cfg, append(modules, "lookup", "archive", "sequence", "variation", "vep")...)
}

// clientOf returns a client of a handler.
func clientOf(t testing.TB, h http.Handler) rig.Caller {
	return rig.New(t).Origin("origin", h.ServeHTTP).Caller
}

// addOrigin makes h the network's origin. A later call of Handle changes only what the edges get, so the test can
// still ask for the right response.
func addOrigin(t testing.TB, n *rig.Network, h *origin.Handler) *rig.Server {
	t.Cleanup(pools.Empty) // the origin sends zstd
	n.Publish(h.Catalogue())

	server := n.Origin("origin", h.ServeHTTP)
	server.Caller = clientOf(t, h)
	return server
}

func addDataset(n *rig.Network, name region.DatasetName, hostname string, source *rig.Server) {
	n.ChangeNetwork(func(network *region.Network) {
		network.Datasets = append(network.Datasets, region.Dataset{Name: name, Hostnames: []string{hostname},
			Origins: []region.Origin{{URL: rig.URL(source.Name)}}})
	})
}

// switchGenome gives the origin another genome, and waits until the edges have polled its catalogue.
func switchGenome(t *testing.T, n *rig.Network, h *origin.Handler, genome *genomedb.Registry) {
	_, err := h.Switch(t.Context(), genome)
	must(t, err)

	n.Publish(nil)
	time.Sleep(6 * time.Second)
}

func withTiers(t tiered.Tiers) rig.Option {
	return func(c *rig.Config) { c.Tiers = t }
}

// call sends JSON by POST, or a GET if text is empty.
func call(c rig.Caller, target, text string, fields ...string) *rig.Response {
	if text == "" {
		return c.Get(target, append(fields, "Content-Type", apispec.JSON)...)
	}
	return c.Post(target, text, fields...)
}

func idList(ids ...string) string {
	text, _ := json.Marshal(map[string][]string{"ids": ids})
	return string(text)
}

// isWhole reports whether a response is a complete 200.
func isWhole(r *rig.Response) bool { return r.Status == http.StatusOK && r.Err == nil }

// wantFetches checks the number of requests to a server since the last call.
func wantFetches(t *testing.T, s *rig.Server, input string, want int) {
	t.Helper()
	if got := len(s.Requests()); got != want {
		t.Errorf("%s: %d fetches, want %d", input, got, want)
	}
}

// batchSizes returns the number of elements in each request to a server since the last call. A GET has none.
func batchSizes(s *rig.Server) (sizes []int) {
	for _, r := range s.Requests() {
		var lists map[string][]string
		_ = json.Unmarshal(r.Body, &lists) // options are not lists

		size := 0
		for _, list := range lists {
			size += len(list)
		}
		sizes = append(sizes, size)
	}
	return sizes
}

// compare checks an edge's response against the origin's, and returns its Cache-Status.
func compare(t testing.TB, e *rig.Edge, target, text string, fields ...string) string {
	t.Helper()

	got, want := call(e.Caller, target, text, fields...), call(e.Origin.Caller, target, text, fields...)
	if got.Status != want.Status || got.Body != want.Body || got.Err != nil {
		t.Errorf("%s %.600s:\nedge   %v\norigin %v", target, text, got, want)
	}

	for _, name := range []string{"Content-Type", "Cache-Control", "Ensembl-Release", "Ensembl-Data", "Etag",
		"Cache-Tag", "Content-Encoding", header.Elements} {
		g, w := got.Header.Get(name), want.Header.Get(name)

		mayDiffer := text != "" && (name == "Cache-Tag" || strings.HasPrefix(w, "W/"))
		if g != w && !mayDiffer {
			t.Errorf("%s %.600s (%s): %s is %q, want %q", target, text, got.CacheStatus(), name, g, w)
		}
	}
	return got.CacheStatus()
}

// expect is compare that also checks a part of Cache-Status, and the sizes of the origin's requests.
func expect(t testing.TB, e *rig.Edge, target, text, status string, sizes ...int) {
	t.Helper()
	e.Origin.Requests()

	got := compare(t, e, target, text)
	if seen := batchSizes(e.Origin); !strings.Contains(got, status) || !slices.Equal(seen, sizes) {
		t.Errorf("%s %.200s: Cache-Status %q, origin requests %v; want %q, %v", target, text, got, seen, status, sizes)
	}
}
