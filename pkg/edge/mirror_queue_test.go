package edge_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/testlength"
	"mirrornet/pkg/mirrortest/standin"
	"mirrornet/pkg/upstream"
)

// mirrorOrigin passes an edge's requests to a mirror, which cannot tell the edge's clients apart.
type mirrorOrigin struct {
	http.Handler
	catalogue []byte
}

func (m mirrorOrigin) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if r.URL.Path == apispec.WellKnown {
		w.Write(m.catalogue)
		return w.Result(), nil
	}

	m.ServeHTTP(w, r)
	return w.Result(), r.Context().Err()
}

// beforeMirror runs an edge before a mirror. If combines is set, the mirror takes /thing for /lookup/id.
func beforeMirror(t *testing.T, server standin.Config, combines bool, test func(*testing.T, *setup)) {
	catalogue, thing := testCatalogue(), "/thing"
	if combines {
		thing = "/lookup/id"
		catalogue.Endpoints[0].Path = thing + "/{id}"
	}

	ix, err := apispec.NewIndex(catalogue)
	if err != nil {
		t.Fatal(err)
	}

	server.Delay = 100 * time.Millisecond
	server.Origin = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var batch struct{ IDs []string }
		json.NewDecoder(r.Body).Decode(&batch)

		body := map[string]any{"releases": []int{1}}
		for _, id := range batch.IDs {
			body[id] = map[string]string{"id": id}
		}

		w.Header().Set("Content-Type", apispec.JSON)
		json.NewEncoder(w).Encode(body)
	})

	synctest.Test(t, func(t *testing.T) {
		address := mustURL("http://server.test")
		mirror := upstream.New(upstream.Config{Base: standin.New(server), Catalogue: ix,
			Mirror: &upstream.MirrorConfig{URL: address}})
		mirror.CheckRelease(t.Context())

		handler := upstream.NewHandler(upstream.HandlerConfig{URL: address, Transport: mirror})
		renaming := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r = r.Clone(r.Context())
			r.URL.Path = strings.Replace(r.URL.Path, "/thing", thing, 1)
			handler.ServeHTTP(w, r)
		})

		test(t, newSyncEdge(t, nil, func(c *edge.Config) {
			c.Origins = []*url.URL{mustURL("http://a.test")}
			c.Transport = mirrorOrigin{renaming, catalogueText(t)}
		}))

		mirror.Close()
		time.Sleep(upstream.FetchTime) // abandoned fetches end
	})
}

// Scripts retry only after 429. The mirror is healthy, although its queue is full.
func TestFullQueueOfAMirror(t *testing.T) {
	beforeMirror(t, standin.Config{PerHour: 1}, false, func(t *testing.T, s *setup) {
		var clients sync.WaitGroup
		for n := range 50 {
			clients.Go(func() {
				get := s.request("GET", fmt.Sprint("/thing/", n%10), "")
				post := s.request("POST", "/thing", fmt.Sprintf(`{"ids":["%d"]}`, n), "Content-Type", apispec.JSON)

				for _, w := range []*httptest.ResponseRecorder{get, post} {
					if w.Code != 429 || w.Header().Get("Retry-After") == "" {
						t.Errorf("%d %v %s", w.Code, w.Header(), w.Body)
					}
				}
			})
		}
		clients.Wait()

		s.world.mu.Lock()
		if len(s.world.failed) > 0 {
			t.Errorf("the edge reported failures of %v", s.world.failed)
		}
		s.world.mu.Unlock()
	})
}

// Without a key the mirror sees one client, so the edge's turns must protect a modest client from a flood.
func TestClientsTakeTurnsBeforeAMirror(t *testing.T) {
	if testing.Short() {
		t.Skip("long: sends many requests")
	}

	for _, jobs := range []int{60, 200} {
		beforeMirror(t, standin.Config{}, false, func(t *testing.T, s *setup) {
			var keys atomic.Int64
			ask := func(client string) int {
				return s.request("GET", fmt.Sprint("/thing/", keys.Add(1)), "", "X-Forwarded-For", client).Code
			}

			var clients sync.WaitGroup
			end := time.Now().Add(30 * time.Second)
			for range jobs {
				clients.Go(func() {
					for time.Now().Before(end) {
						if status := ask("192.0.2.1"); status != 200 && status != 429 {
							t.Errorf("%d jobs: the flood got %d", jobs, status)
						}
						time.Sleep(time.Second)
					}
				})
			}

			for time.Now().Before(end) {
				clients.Go(func() {
					began := time.Now()
					if status := ask("192.0.2.2"); status != 200 {
						t.Errorf("%d jobs: the modest client got %d after %s", jobs, status, time.Since(began))
					}
				})
				time.Sleep(time.Second)
			}
			clients.Wait()
		})
	}
}

// The edge must not hold back the requests that a mirror would combine.
func TestEdgeLetsAMirrorCombine(t *testing.T) {
	if testing.Short() {
		t.Skip("long: sends thousands of requests")
	}

	const jobs = 200
	each := testlength.Choose(8, 20)

	server := standin.Config{ElementDelay: time.Millisecond, ServerErrors: 0.02}
	beforeMirror(t, server, true, func(t *testing.T, s *setup) {
		began := time.Now()

		var clients sync.WaitGroup
		for job := range jobs {
			clients.Go(func() {
				for n := range each {
					if w := s.request("GET", fmt.Sprintf("/thing/%d_%d", job, n), ""); w.Code != 200 {
						t.Errorf("%d %s", w.Code, w.Body)
					}
				}
			})
		}
		clients.Wait()

		rate := float64(jobs*each) / time.Since(began).Seconds()
		t.Logf("%.0f IDs a second", rate)
		if rate < 30*15 {
			t.Error("want 30 times the server's limit")
		}
	})
}
