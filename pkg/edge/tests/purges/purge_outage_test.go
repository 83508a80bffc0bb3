package purges_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/test/sim/standin"
)

// A geneMirror is a real mirror that splits batches, and the stand-in for Ensembl behind it.
type geneMirror struct {
	rig.Caller // asks the mirror directly
	server     *standin.Server

	edition   atomic.Int32
	withdrawn atomic.Bool // the server no longer knows the gene x
}

// startGeneMirror starts the mirror and the edges in front of it.
func startGeneMirror(t *testing.T, n *rig.Network, nodes ...string) *geneMirror {
	spec := rig.Catalogue()
	spec.Upstream = &apispec.Upstream{Host: "server", TimeoutSeconds: int(edgetest.MirrorLimit.Seconds())}
	spec.Endpoints[0].Path, spec.Endpoints[1].Path = "/lookup/id/{id}", "/lookup/id"
	spec.Endpoints[0].Canaries, spec.Endpoints[0].Examples = nil, nil
	spec.Endpoints[1].Body.Elements = &apispec.Elements{Get: "thing", Param: "id", Join: apispec.JoinObject, Null: true,
		Limit: 20}

	index, err := apispec.NewIndex(spec)
	if err != nil {
		t.Fatal(err)
	}

	g := new(geneMirror)
	g.server = standin.New(standin.Config{Origin: g, PerSecond: -1})
	n.Server("server").Handle(g.server.ServeHTTP)
	n.Publish(spec)
	n.Mirror("mirror", "server", upstream.Config{Catalogue: index}).CheckRelease(t.Context())

	g.Caller = n.Server("mirror").Caller

	// With one log, each purge reaches all nodes at once.
	log := purge.NewLog(purge.LogConfig{})
	archive := purge.OpenArchive(t.Context(),
		purge.ArchiveConfig{Log: log, Folder: purge.Folder(t.TempDir()), Logger: slog.New(slog.DiscardHandler)})

	n.Configure(func(c *rig.Config) {
		c.Purges = purge.New(purge.Config{Self: rollout.Peer{Node: c.Node}, Log: log, Archive: archive})
	})
	n.Edges(nodes...)
	return g
}

// gene returns the result for an ID. That of the ID "long" is too long for an edge to read before it responds.
func (g *geneMirror) gene(id string) any {
	if id == "x" && g.withdrawn.Load() {
		return nil
	}

	gene := map[string]any{"id": id, "edition": g.edition.Load()}
	if id == "long" {
		gene["seq"] = noiseText(3 << 20)
	}
	return gene
}

// noiseText returns a text that gzip cannot shrink much.
func noiseText(length int) string {
	source, text := rand.NewChaCha8([32]byte{}), make([]byte, length/2)
	source.Read(text)
	return hex.EncodeToString(text)
}

func (g *geneMirror) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", apispec.JSON)
	id := path.Base(r.URL.Path)

	switch {
	case strings.HasPrefix(r.URL.Path, "/info/"):
		fmt.Fprint(w, `{"releases":[1],"ping":1}`)
	case r.Method == http.MethodPost:
		var batch struct{ IDs []string }
		json.NewDecoder(r.Body).Decode(&batch)

		genes := map[string]any{}
		for _, id := range batch.IDs {
			genes[id] = g.gene(id)
		}
		json.NewEncoder(w).Encode(genes)
	case g.gene(id) == nil:
		http.Error(w, `{"error":"ID not found"}`, http.StatusBadRequest)
	default:
		json.NewEncoder(w).Encode(g.gene(id))
	}
}

// geneRequests are the ways in which a client can ask for genes. The body of each response has the edition.
var geneRequests = map[string]func(rig.Caller) *rig.Response{
	"GET":   func(c rig.Caller) *rig.Response { return c.Get("/lookup/id/x") },
	"long":  func(c rig.Caller) *rig.Response { return c.Get("/lookup/id/long") },
	"range": func(c rig.Caller) *rig.Response { return c.Get("/lookup/id/long", "Range", "bytes=0-20") },
	"JSONP": func(c rig.Caller) *rig.Response {
		return c.Get("/lookup/id/x?callback=f", "Accept", apispec.JSONP)
	},
	"batch": func(c rig.Caller) *rig.Response { return c.Post("/lookup/id", `{"ids":["x","y"]}`) },
	"whole batch": func(c rig.Caller) *rig.Response {
		return c.Post("/lookup/id", `{"ids":["x","y"],"undeclared":1}`)
	},
}

func wantEdition(t *testing.T, when string, w *rig.Response, edition int) {
	t.Helper()

	if w.Status/100 != 2 || !strings.Contains(w.Body, fmt.Sprint(`"edition":`, edition)) {
		t.Errorf("%s: got %d %.100s (%s), want edition %d", when, w.Status, w.Body, w.CacheStatus(), edition)
	}
}

// The edges have never seen the genes, which only the mirror has stored.
func TestSoftPurgeKeepsAMirrorsCopiesForOutages(t *testing.T) {
	race.SkipCostly(t)
	outages := map[string]standin.State{"503": standin.Unavailable, "down": standin.Down, "hung": standin.Hung}

	for outage, state := range outages {
		for name, request := range geneRequests {
			rig.RunCase(t, outage+" "+name, func(t *testing.T, n *rig.Network) {
				g := startGeneMirror(t, n, "europe-1", "europe-2")
				wantEdition(t, "at the mirror", request(g.Caller), 0)

				time.Sleep(5 * time.Second)
				edgetest.MustPurge(t, n.Node("europe-1"), purge.Request{All: true, Soft: true})
				g.edition.Store(1)
				g.server.SetState(state)

				began := time.Now()
				for _, e := range n.Nodes() {
					wantEdition(t, "in the outage, "+e.Name, request(e.Caller), 0)
				}
				if took := time.Since(began); took > 2*time.Minute {
					t.Errorf("the requests took %v", took)
				}

				g.server.SetState(standin.Up)
				time.Sleep(5 * time.Second)
				for _, e := range n.Nodes() {
					wantEdition(t, "after the outage, "+e.Name, request(e.Caller), 1)
				}
			})
		}
	}
}

func TestWhichPurgesLeaveAMirrorsCopy(t *testing.T) {
	soft, hard := purge.Request{All: true, Soft: true}, purge.Request{Prefixes: []string{"/lookup/"}}

	for _, tt := range []struct {
		name          string
		before, after []purge.Request // the mirror's fetch
		wait          time.Duration
		want          int
	}{
		{name: "soft", after: []purge.Request{soft}, want: http.StatusOK},
		{name: "soft, beyond stale-if-error", after: []purge.Request{soft}, wait: 25 * time.Hour, want: http.StatusOK},
		{name: "hard before the fetch", before: []purge.Request{hard}, after: []purge.Request{soft}, want: http.StatusOK},
		{name: "hard", after: []purge.Request{hard}, want: http.StatusServiceUnavailable},
		{name: "hard, then soft", after: []purge.Request{hard, soft}, want: http.StatusServiceUnavailable},
	} {
		rig.RunCase(t, tt.name, func(t *testing.T, n *rig.Network) {
			g := startGeneMirror(t, n, "europe-1")
			e := n.Node("europe-1")
			purgeAll := func(requests []purge.Request) {
				for _, r := range requests {
					edgetest.MustPurge(t, e, r)
				}
				time.Sleep(5 * time.Second)
			}

			purgeAll(tt.before)
			g.Get("/lookup/id/x")
			purgeAll(tt.after)

			e.StopBackground() // a day of polls would take long to simulate
			time.Sleep(tt.wait)
			g.server.SetState(standin.Unavailable)

			for _, method := range []string{http.MethodGet, http.MethodHead} {
				w := e.Do(method, "/lookup/id/x", "")
				if w.Status != tt.want {
					t.Errorf("%s: got %s, want %d", method, w, tt.want)
				}

				age, _ := strconv.Atoi(w.Header.Get("Age"))
				if age <= 60 && w.Header.Get("Cache-Control") != "no-store" {
					t.Errorf("%s: a browser would take this for fresh: %v", method, w.Header)
				}
			}
		})
	}
}

func TestSoftPurgeRemovesAWithdrawnID(t *testing.T) {
	for _, name := range []string{"batch", "whole batch"} {
		// If another network has purged the ID first, the edges get the null as an element.
		for _, hasNull := range []bool{false, true} {
			rig.RunCase(t, fmt.Sprint(name, " ", hasNull), func(t *testing.T, n *rig.Network) {
				g, request := startGeneMirror(t, n, "europe-1", "europe-2"), geneRequests[name]
				wantNull := func(when string, w *rig.Response) {
					if !strings.Contains(w.Body, `"x":null`) || !strings.Contains(w.Body, `"id":"y"`) {
						t.Errorf("%s: got %s", when, w)
					}
				}

				for _, e := range n.Nodes() {
					request(e.Caller)
				}
				time.Sleep(5 * time.Second)
				g.withdrawn.Store(true)
				edgetest.MustPurge(t, n.Node("europe-1"), purge.Request{URLs: []string{"/lookup/id/x"}, Soft: true})
				time.Sleep(5 * time.Second)

				if hasNull {
					g.Post("/lookup/id", `{"ids":["x"]}`, "Cache-Control", "no-cache, "+httpcache.NoFallbackDirective)
				}
				for _, e := range n.Nodes() {
					wantNull("after the purge, "+e.Name, request(e.Caller))
				}

				n.Server("mirror").Handle(nil)
				for _, e := range n.Nodes() {
					wantNull("without the mirror, "+e.Name, request(e.Caller))
				}
			})
		}
	}
}

// A mirror answers a batch of local and upstream IDs as a whole. The node that owns it must check its age too.
func TestPurgeReachesAnUnsplitBatchThroughASibling(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		g := startGeneMirror(t, n, "europe-1", "europe-2")
		mirror := n.Server("mirror").Handler()
		n.Origin("mirror", func(w http.ResponseWriter, r *http.Request) {
			r.Header.Del(header.Elements)
			mirror(w, r)
		})
		geneRequests["batch"](g.Caller)

		for i, e := range n.Nodes() {
			time.Sleep(5 * time.Second)
			g.edition.Add(1)
			edgetest.MustPurge(t, e, purge.Request{All: true})
			wantEdition(t, e.Name, geneRequests["batch"](e.Caller), i+1)
		}
	})
}
