package cachekeys

import (
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/test/sim/standin"
)

// knownMirror is a mirror whose release is known.
type knownMirror struct{ http.Handler }

func (knownMirror) ReleasePending() bool { return false }

// firstVerdicts is the time that the health checks of a new edge need.
const firstVerdicts = 4 * time.Second

func serveThings(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", apispec.JSON)

	switch {
	case strings.HasPrefix(r.URL.Path, "/info/"):
		fmt.Fprint(w, `{"releases":[1],"ping":1}`)
	case r.Method == http.MethodPost:
		fmt.Fprint(w, `{"x":{"id":"x"}}`)
	default:
		fmt.Fprintf(w, `{"id":%q}`, path.Base(r.URL.Path))
	}
}

// addMirror starts the stand-in, a real mirror of it and an edge with health checks, all with default settings. The
// mirror cannot combine requests for things.
func addMirror(t *testing.T, n *rig.Network) (*standin.Server, *rig.Edge) {
	module := ensembl.Module{Name: "things"}
	for _, spec := range rig.Catalogue().Endpoints {
		spec.Summary, spec.Formats, spec.Freshness.MaxAge = "Things", []string{apispec.JSON}, 3600
		module.Endpoints = append(module.Endpoints, ensembl.Endpoint{Spec: spec})
	}

	config := origin.Config{Modules: []ensembl.Module{module}, Release: "1", UpstreamHost: "server"}
	catalogue, err := origin.Catalogue(config)
	must(t, err)
	index, err := apispec.NewIndex(catalogue)
	must(t, err)

	server := standin.New(standin.Config{Origin: http.HandlerFunc(serveThings)})
	n.Server("server").Handle(server.ServeHTTP)

	cache := n.Mirror("origin", "server", upstream.Config{Catalogue: index})
	cache.CheckRelease(t.Context())

	config.Upstream, config.UpstreamTimeout = knownMirror{n.Server("origin").Handler()}, cache.Timeout()
	addOrigin(t, n, newOrigin(t, config))
	n.Publish(nil) // a mirror sends its server's state with its catalogue

	e := n.Edge("europe-1", rig.Probing)
	time.Sleep(firstVerdicts)
	return server, e
}

func TestLongBatchThroughAMirror(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		server, e := addMirror(t, n)
		server.SetDelay(150 * time.Second)

		got := e.Post("/thing", idList("x"))
		if !isWhole(got) || got.Body != `{"x":{"id":"x"}}` || got.Took > 151*time.Second {
			t.Errorf("got %v, want x within 151 s", got)
		}
	})
}

// Scripts retry only after 429.
func TestJobsFinishThroughASlowMirror(t *testing.T) {
	const jobs = 200
	each := 2
	if testing.Short() {
		each = 1
	}

	for _, addresses := range []int{1, jobs} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			server, e := addMirror(t, n)
			if got := e.Get("/thing/stored"); !isWhole(got) || got.Took > time.Second {
				t.Errorf("from a fast server: got %v, want 200 within a second", got)
			}

			server.SetDelay(25 * time.Second)
			began := time.Now()

			var running sync.WaitGroup
			var finished, retries atomic.Int64
			for job := range jobs {
				running.Go(func() {
					defer finished.Add(1)
					client := e.From(fmt.Sprint("192.0.2.", job%addresses))

					for step := 0; step < each; {
						w := client.Get(fmt.Sprintf("/thing/%d_%d", job, step))
						seconds, _ := strconv.Atoi(w.Header.Get("Retry-After"))

						switch {
						case w.Status == 200:
							step++
						case w.Status == 429 && seconds > 0:
							retries.Add(1)
							time.Sleep(time.Duration(seconds) * time.Second)
						default:
							t.Errorf("%d addresses: job %d got %d %s", addresses, job, w.Status, w.Body)
							return
						}
					}
				})
			}

			for ; finished.Load() < jobs; time.Sleep(time.Second) {
				if got := e.From("192.0.2.0").Get("/thing/stored"); !isWhole(got) || got.Took > 0 {
					t.Errorf("a hit got %v, want 200 at once", got)
				}
			}

			running.Wait()
			t.Logf("%d addresses: %v, %d retries", addresses, time.Since(began), retries.Load())
		})
	}
}

// A mirror that starts while its server is slow has no catalogue to give for some time.
func TestSlowMirrorWithoutACatalogue(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(nil)
		n.Origin("origin", func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case apispec.WellKnown:
				status := apispec.UpstreamStatus{State: apispec.UpstreamSlow, TimeoutSeconds: 600}
				w.Header().Set(header.Upstream, status.Field())
				w.WriteHeader(http.StatusServiceUnavailable)
			case "/thing/x":
				time.Sleep(50 * time.Second)
				serveThings(w, r)
			default:
				serveThings(w, r)
			}
		})

		probeByHTTP := func(c *rig.Config) { c.OriginOptions = []topology.OriginOptions{{HealthPath: "/info/ping"}} }
		e := n.Edge("europe-1", rig.Probing, probeByHTTP)
		time.Sleep(firstVerdicts)

		if got := e.Get("/thing/x"); !isWhole(got) || got.Took > 51*time.Second {
			t.Errorf("got %v, want 200 within 51 s", got)
		}
	})
}
