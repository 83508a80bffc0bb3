package keys

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/info"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/health"
	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/status"
	"mirrornet/pkg/store"
)

// tinyOrigin serves tiny genomes of one release. A species that ends in "'" has a later version of its genes.
func tinyOrigin(t *testing.T, release int, species ...string) *origin.Handler {
	file := filepath.Join(t.TempDir(), "genome.sqlite")
	for _, name := range species {
		name, corrected := strings.CutSuffix(name, "'")
		config := tinyGenome(t, file, name, release)
		if corrected {
			text, err := os.ReadFile(config.Annotation)
			must(t, err)
			later := strings.ReplaceAll(string(text), "version=1", "version=2")
			must(t, os.WriteFile(config.Annotation, []byte(later), 0o600))
		}
		_, err := load.Genome(t.Context(), config)
		must(t, err)
	}
	return newBatchOrigin(t, origin.Config{Genome: openGenome(t, file), Modules: []ensembl.Module{info.Module()}})
}

// standbyNetwork is a region whose nodes have a leading origin and a standby.
type standbyNetwork struct {
	t         *testing.T
	leader    string // host and port
	transport *http.Transport
	edges     []*edge.Edge
	away      atomic.Bool  // the leading origin refuses connections
	ahead     atomic.Int64 // offset of all clocks
}

func (n *standbyNetwork) now() time.Time { return time.Now().Add(time.Duration(n.ahead.Load())) }

func (n *standbyNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == n.leader && n.away.Load() {
		return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	}
	return n.transport.RoundTrip(r)
}

func (n *standbyNetwork) listen(h http.Handler) *url.URL {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Date", n.now().UTC().Format(http.TimeFormat))
		h.ServeHTTP(w, r)
	}))
	n.t.Cleanup(server.Close)

	u, _ := url.Parse(server.URL)
	return u
}

// newStandbyNetwork returns when all nodes know both origins' catalogues.
func newStandbyNetwork(t *testing.T, leader, standby *origin.Handler, nodes ...string) *standbyNetwork {
	n := &standbyNetwork{t: t, transport: &http.Transport{DisableCompression: true}}
	origins := []*url.URL{n.listen(leader), n.listen(standby)}
	n.leader = origins[0].Host

	view := &health.View{Status: map[string]health.TargetStatus{}}
	var members []edge.Member
	var servers []*httptest.Server
	for i, name := range nodes {
		servers = append(servers, httptest.NewUnstartedServer(nil))
		members = append(members, edge.Member{Node: name, Region: "europe", State: "alive",
			Advertise: "http://" + servers[i].Listener.Addr().String()})
		view.Status["node "+name] = health.TargetStatus{State: health.Serving, LastOK: time.Now().AddDate(0, 1, 0)}
	}

	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	t.Cleanup(func() { cancel(); running.Wait() })
	for i, name := range nodes {
		known := &fixedNodes{singleNode{europe(t)}, append([]edge.Member{}, members...), view}
		known.members[i].Self = true
		e, err := edge.New(edge.Config{Node: name, Region: "europe", Origins: origins, Now: n.now, Transport: n,
			Maps: known, Members: known, Health: known, Locator: known, Store: store.NewMemory(store.MemoryConfig{}),
			Metrics: observe.NewMetrics(name, "europe"), Logger: slog.New(slog.DiscardHandler)})
		must(t, err)

		servers[i].Config.Handler = e
		servers[i].Start()
		t.Cleanup(servers[i].Close)
		running.Go(func() { e.Run(ctx) })
		n.edges = append(n.edges, e)
	}

	for _, e := range n.edges {
		mirrortest.Within(t, time.Minute, "the standby has a role", func() error {
			origins := e.Status().Origins
			if origins[0].Role != status.Leading || origins[1].Role == "" {
				return errors.New("not yet")
			}
			return nil
		})
	}
	return n
}

// ask is a request to every node, and the expected response.
type ask struct {
	target, body string
	status       int
	has          string // a part of the body
}

func (n *standbyNetwork) check(asks []ask, fields ...string) {
	n.t.Helper()
	for _, a := range asks {
		for _, e := range n.edges {
			got := call(e, a.target, a.body, fields...)
			if got.status != a.status || !strings.Contains(got.body.String(), a.has) {
				n.t.Errorf("%s: %s %s %v: %d %.300s (%s); want %d with %s", e.Node, a.target, a.body, fields, got.status,
					&got.body, got.header["Cache-Status"], a.status, a.has)
			}
		}
	}
}

// The standby has alpha, an uncorrected beta and no gamma.
func TestStandbyWithOtherData(t *testing.T) {
	leader, standby := tinyOrigin(t, 115, "alpha", "beta'", "gamma"), tinyOrigin(t, 115, "alpha", "beta")
	const corrected, uncorrected = `"version":2`, `"version":1`
	stored := []ask{
		{"/lookup/id/beta", "", 200, corrected},
		{"/lookup/id/gamma", "", 200, `"species":"gamma"`},
		{"/info/species", "", 200, `"gamma"`},
		{"/archive/id", `{"id":["beta","gamma"]}`, 200, `"gamma"`},
	}
	misses := []ask{
		{"/lookup/id/alpha", "", 200, `"species":"alpha"`},
		{"/lookup/id/beta?expand=1", "", 200, uncorrected},
		{"/lookup/symbol/alpha/unknown", "", 400, ""},
		{"/info/ping", "", 200, "ping"},
		{lookupID, idList("alpha_t", "beta_t"), 200, `"species":"beta"`},
		{lookupID, idList("alpha", "beta", "gamma"), 200, corrected},
		{lookupID, idList("gamma", "alpha"), 200, `"species":"gamma"`},

		{"/lookup/id/gamma_t", "", 503, "other data than this mirror serves"},
		{"/lookup/symbol/beta/unknown", "", 503, ""},
		{"/info/assembly/gamma", "", 503, ""},
		{lookupID, idList("gamma_t"), 503, ""},
		{lookupID, idList("alpha", "gamma_t"), 503, ""},
	}

	for name, nodes := range map[string][]string{"one node": {"e1"}, "siblings": {"e1", "e2"}} {
		t.Run(name, func(t *testing.T) {
			n := newStandbyNetwork(t, leader, standby, nodes...)
			n.check(stored)

			n.away.Store(true)
			for range 2 { // fresh, then stale
				n.check(stored)
				n.check(misses)
				n.ahead.Add(int64(72 * time.Hour))
			}

			// These requests bypass the cache, or are not split into elements.
			for _, fields := range [][]string{
				{"Authorization", "Bearer x"}, {"Cache-Control", "no-store"}, {"Accept", "text/xml"},
			} {
				n.check([]ask{
					{"/lookup/id/alpha_t", "", 200, "alpha_t"},
					{"/lookup/id/gamma_t", "", 503, ""},
					{lookupID, idList("alpha", "gamma_t"), 503, ""},
				}, fields...)
			}

			n.away.Store(false)
			n.check([]ask{
				{"/lookup/id/gamma_t", "", 200, ""},
				{"/lookup/id/beta?expand=1", "", 200, corrected},
				{lookupID, idList("alpha_t", "beta_t"), 200, `"species":"beta"`},
				{lookupID, idList("alpha", "gamma_t"), 200, `"species":"gamma"`},
			})
		})
	}
}

// A standby that has all the data and more knows what does not exist.
func TestStandbyWithMoreData(t *testing.T) {
	n := newStandbyNetwork(t, tinyOrigin(t, 115, "alpha"), tinyOrigin(t, 115, "alpha", "beta"), "e1")
	n.away.Store(true)
	n.check([]ask{{"/lookup/id/unknown", "", 400, ""}, {lookupID, idList("alpha", "unknown"), 200, "null"}})
}

func TestStandbyWithOlderRelease(t *testing.T) {
	n := newStandbyNetwork(t, tinyOrigin(t, 116, "alpha'"), tinyOrigin(t, 115, "alpha"), "e1")
	stored := []ask{{"/lookup/id/alpha", "", 200, `"version":2`}, {lookupID, idList("alpha"), 200, `"version":2`}}
	n.check(stored)

	n.away.Store(true)
	for range 2 { // fresh, then stale
		n.check(stored)
		n.check([]ask{{"/lookup/id/alpha_t", "", 503, ""}, {lookupID, idList("alpha_t"), 503, ""}})
		n.ahead.Add(int64(72 * time.Hour))
	}

	mirrortest.Within(t, time.Minute, "promotion", func() error { // a poll that spans the clock's jump looks overdue
		_, err := n.edges[0].Promote(t.Context(), 2)
		return err
	})
	n.check([]ask{{"/lookup/id/alpha", "", 200, `"version":1`}, {"/lookup/id/alpha_t", "", 200, ""}})
}

func TestCatalogueNamesSpeciesReleases(t *testing.T) {
	file := filepath.Join(t.TempDir(), "genome.sqlite")
	addGenome(t, file, "alpha", 115)
	h := newBatchOrigin(t, origin.Config{Genome: addGenome(t, file, "beta", 0)})

	var c apispec.Catalogue
	must(t, json.Unmarshal(call(h, apispec.WellKnown, "").body.Bytes(), &c))
	if len(c.SpeciesReleases) != 1 || c.SpeciesReleases["beta"] != apispec.NoRelease {
		t.Errorf("got %v, want only beta with none", c.SpeciesReleases)
	}
}
