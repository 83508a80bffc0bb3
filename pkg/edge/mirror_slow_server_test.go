package edge_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/internal/testlength"
	"mirrornet/pkg/mirrortest/standin"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/upstream"
)

// knownMirror is a mirror whose release is known.
type knownMirror struct{ http.Handler }

func (knownMirror) ReleasePending() bool { return false }

// slowServerRig is an edge with health checks, a real mirror and the stand-in, all with default settings.
type slowServerRig struct {
	probedNetwork
	server *standin.Server
	mirror *origin.Handler
}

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

// withSlowServer runs a test in simulated time. The mirror cannot combine requests for things.
func withSlowServer(t *testing.T, test func(*testing.T, *slowServerRig)) {
	module := ensembl.Module{Name: "things"}
	for _, spec := range testCatalogue().Endpoints {
		spec.Summary, spec.Formats, spec.Freshness.MaxAge = "Things", []string{apispec.JSON}, 3600
		module.Endpoints = append(module.Endpoints, ensembl.Endpoint{Spec: spec})
	}

	synctest.Test(t, func(t *testing.T) {
		check := func(err error) {
			if err != nil {
				t.Fatal(err)
			}
		}

		config := origin.Config{Modules: []ensembl.Module{module}, Release: "1", UpstreamHost: "server.test"}
		catalogue, err := origin.Catalogue(config)
		check(err)
		index, err := apispec.NewIndex(catalogue)
		check(err)

		rig := &slowServerRig{server: standin.New(standin.Config{Origin: http.HandlerFunc(serveThings)})}
		address := mustURL("http://server.test")
		transport := upstream.New(upstream.Config{Base: rig.server, Catalogue: index,
			Mirror: &upstream.MirrorConfig{URL: address}})
		transport.CheckRelease(t.Context())

		config.Upstream = knownMirror{upstream.NewHandler(upstream.HandlerConfig{URL: address, Transport: transport})}
		config.UpstreamTimeout = transport.Timeout()
		rig.mirror, err = origin.New(config)
		check(err)
		text, err := json.Marshal(rig.mirror.Catalogue())
		check(err)

		rig.lineNetwork = newLineNetwork(t, nil)
		rig.handlers.Store("a", http.HandlerFunc(rig.mirror.ServeHTTP))
		rig.addProbed(text, nil, "europe-1:a")
		time.Sleep(noticeTime)

		test(t, rig)

		transport.Close()
		time.Sleep(time.Minute) // the mirror's own requests end
	})
}

func TestLongBatchThroughAMirror(t *testing.T) {
	withSlowServer(t, func(t *testing.T, rig *slowServerRig) {
		rig.server.SetDelay(150 * time.Second)

		got := rig.expect(200, 151*time.Second, "europe-1", "POST", "/thing", `{"ids":["x"]}`)
		if got != `{"x":{"id":"x"}}` {
			t.Errorf("got %s", got)
		}
		rig.server.SetDelay(0)
	})
}

// Scripts retry only after 429.
func TestJobsFinishThroughASlowMirror(t *testing.T) {
	if testing.Short() {
		t.Skip("long: sends many requests")
	}

	const jobs = 200
	each := testlength.Choose(1, 2)

	for _, addresses := range []int{1, jobs} {
		withSlowServer(t, func(t *testing.T, rig *slowServerRig) {
			rig.expect(200, time.Second, "europe-1", "GET", "/thing/stored", "")
			rig.server.SetDelay(25 * time.Second)
			began := time.Now()

			var running sync.WaitGroup
			var finished, retries atomic.Int64
			for job := range jobs {
				running.Go(func() {
					defer finished.Add(1)
					client := fmt.Sprintf("192.0.2.%d:5", job%addresses)

					for n := 0; n < each; {
						w := rig.request("europe-1", "GET", fmt.Sprintf("/thing/%d_%d", job, n), "", "Remote", client)
						seconds, _ := strconv.Atoi(w.Header().Get("Retry-After"))

						switch {
						case w.Code == 200:
							n++
						case w.Code == 429 && seconds > 0:
							retries.Add(1)
							time.Sleep(time.Duration(seconds) * time.Second)
						default:
							t.Errorf("%d addresses: job %d got %d %s", addresses, job, w.Code, w.Body)
							return
						}
					}
				})
			}

			for ; finished.Load() < jobs; time.Sleep(time.Second) {
				asked := time.Now()
				w := rig.request("europe-1", "GET", "/thing/stored", "", "Remote", "192.0.2.0:5")
				if w.Code != 200 || time.Since(asked) > 0 {
					t.Errorf("a hit got %d after %v", w.Code, time.Since(asked))
				}
			}

			running.Wait()
			t.Logf("%d addresses: %v, %d retries", addresses, time.Since(began), retries.Load())
			rig.server.SetDelay(0)
		})
	}
}

// A mirror that starts while its server is slow has no catalogue to give for some time.
func TestSlowMirrorWithoutACatalogue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rig := probedNetwork{lineNetwork: newLineNetwork(t, nil)}
		rig.handlers.Store("a", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case apispec.WellKnown:
				status := apispec.UpstreamStatus{State: apispec.UpstreamSlow, TimeoutSeconds: 600}
				w.Header().Set(apispec.UpstreamField, status.Field())
				w.WriteHeader(http.StatusServiceUnavailable)
			case "/thing/x":
				time.Sleep(50 * time.Second)
				serveThings(w, r)
			default:
				serveThings(w, r)
			}
		}))
		probeByHTTP := func(c *edge.Config) { c.OriginOptions = []edge.OriginOptions{{HealthPath: "/info/ping"}} }
		rig.addProbed(nil, probeByHTTP, "europe-1:a")
		time.Sleep(noticeTime)

		rig.expect(200, 51*time.Second, "europe-1", "GET", "/thing/x", "")
	})
}
