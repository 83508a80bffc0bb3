package upstream

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/standin"
	"mirrornet/pkg/util/limit/fairqueue"
)

// serveGenes knows every ID except "unknown".
func serveGenes(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", apispec.JSON)

	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)

	switch id := path.Base(r.URL.Path); {
	case r.Method == http.MethodPost:
		genes := map[string]any{}
		for _, id := range batch.IDs {
			genes[id] = map[string]string{"id": id}
		}
		genes["unknown"] = nil
		json.NewEncoder(w).Encode(genes)
	case r.URL.Path == releasePath:
		io.WriteString(w, `{"releases":[115]}`)
	case id == "unknown":
		w.WriteHeader(http.StatusBadRequest)
		io.WriteString(w, `{"error":"not found"}`)
	default:
		fmt.Fprintf(w, `{"id":%q}`, id)
	}
}

// queued is a mirror in front of a stand-in. /lookup/id can be combined, and /xrefs/id cannot.
type queued struct {
	*standin.Server
	transport *Transport
}

func withQueue(t *testing.T, c standin.Config, test func(*testing.T, *queued)) {
	endpoint := func(id, path string) apispec.Endpoint {
		return apispec.Endpoint{ID: id, Method: "GET", Path: path, Formats: []string{apispec.JSON},
			Freshness: apispec.Freshness{MaxAge: 3600, Negative: 300},
			Params:    []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String}}}
	}
	ix, err := apispec.NewIndex(&apispec.Catalogue{Title: "t", Endpoints: []apispec.Endpoint{
		endpoint("lookup_id", "/lookup/id/{id}"), endpoint("xrefs", "/xrefs/id/{id}")}})
	if err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		c.Origin, c.Delay = http.HandlerFunc(serveGenes), 100*time.Millisecond
		server := standin.New(c)
		mirror := New(Config{Base: server, Catalogue: ix,
			Mirror: MirrorConfig{URL: &url.URL{Scheme: "http", Host: "api.test"}}})
		mirror.CheckRelease(t.Context())

		test(t, &queued{server, mirror})

		mirror.Close()
		time.Sleep(2 * DefaultTimeout) // checks end
		if refused := server.Log().Count(429); refused > 0 {
			t.Errorf("the server refused %d requests", refused)
		}
	})
}

// ask returns a GET's status, or 0 after an error, or -1 for a wrong body.
func (q *queued) ask(ctx context.Context, target string) int {
	resp, err := q.transport.RoundTrip(httptest.NewRequestWithContext(ctx, "GET", "http://api.test"+target, nil))
	if err != nil {
		return 0
	}
	defer resp.Body.Close()

	body, _ := io.ReadAll(resp.Body)
	if resp.StatusCode == 200 && string(body) != fmt.Sprintf(`{"id":%q}`, path.Base(target)) {
		return -1
	}
	return resp.StatusCode
}

// crowd lets each job ask for IDs one after the other, and counts the statuses.
func (q *queued) crowd(ctx context.Context, prefix string, jobs, each int) map[int]int {
	var mu sync.Mutex
	var running sync.WaitGroup
	statuses := map[int]int{}

	for job := range jobs {
		running.Go(func() {
			for n := range each {
				status := q.ask(ctx, fmt.Sprintf("%s%d_%d", prefix, job, n))
				mu.Lock()
				statuses[status]++
				mu.Unlock()
			}
		})
	}

	running.Wait()
	return statuses
}

func TestQueueKeepsTheLimits(t *testing.T) {
	for name, tt := range map[string]struct {
		server           standin.Config
		jobs, least, top int // least and top bound the number of successes
	}{
		"late in the hour": {standin.Config{HourLeft: 10 * time.Minute}, 200, 200, 200},
		"a full queue":     {standin.Config{}, 1000, 270, 310},
		"little quota":     {standin.Config{PerHour: 30}, 100, 25, 30},
		"a new hour":       {standin.Config{PerHour: 30, HourLeft: 5 * time.Second}, 50, 50, 50},
	} {
		t.Run(name, func(t *testing.T) {
			withQueue(t, tt.server, func(t *testing.T, q *queued) {
				got := q.crowd(t.Context(), "/xrefs/id/G", tt.jobs, 1)
				if got[200] < tt.least || got[200] > tt.top || got[200]+got[429] != tt.jobs {
					t.Errorf("statuses: %v", got)
				}
			})
		})
	}
}

func TestQueueIsFairAndForgetsClientsThatLeave(t *testing.T) {
	withQueue(t, standin.Config{}, func(t *testing.T, q *queued) {
		flood, stop := context.WithCancel(fairqueue.WithClient(t.Context(),
			fairqueue.ClientOf(netip.MustParseAddr("192.0.2.1"))))
		go q.crowd(flood, "/xrefs/id/F", 500, 1)
		time.Sleep(time.Second)

		began := time.Now()
		if status := q.ask(t.Context(), "/xrefs/id/G"); status != 200 || time.Since(began) > 300*time.Millisecond {
			t.Errorf("the modest client got %d after %s", status, time.Since(began))
		}

		stop()
		synctest.Wait()
		q.ResetLog()
		time.Sleep(time.Minute)
		if sent := q.Log().IDs(); len(sent) > 0 {
			t.Errorf("%d requests for clients that had left", len(sent))
		}
	})
}

func TestPassingErrorsAreRepeatedAndNotStored(t *testing.T) {
	for _, fault := range []*standin.Fault{standin.InternalError, standin.DatabaseError, standin.MaintenancePage,
		standin.BrokenConnection, standin.TruncatedBody} {
		withQueue(t, standin.Config{}, func(t *testing.T, q *queued) {
			q.FailNext(fault, fault)
			if status := q.ask(t.Context(), "/xrefs/id/A"); status != 200 {
				t.Errorf("%v twice: %d", fault, status)
			}

			time.Sleep(time.Minute)
			q.transport.CheckRelease(t.Context())
			q.FailNext(slices.Repeat([]*standin.Fault{fault}, maxAttempts)...)
			first, second := q.ask(t.Context(), "/xrefs/id/B"), q.ask(t.Context(), "/xrefs/id/B")
			if (first != 0 && first < 500) || second != 200 {
				t.Errorf("%v at each attempt: %d, then %d", fault, first, second)
			}
		})
	}
}

func TestOutageFailsQuickly(t *testing.T) {
	for _, state := range []standin.State{standin.Down, standin.Unavailable} {
		withQueue(t, standin.Config{}, func(t *testing.T, q *queued) {
			q.SetState(state)
			q.crowd(t.Context(), "/xrefs/id/A", 100, 1)
			q.ResetLog()

			began := time.Now()
			got := q.crowd(t.Context(), "/xrefs/id/B", 100, 1)
			if got[503] != 100 || time.Since(began) > time.Second || len(q.Log()) > 2 {
				t.Errorf("state %d: %v after %s and %d requests", state, got, time.Since(began), len(q.Log()))
			}

			q.SetState(standin.Up)
			time.Sleep(2 * time.Second)
			if status := q.ask(t.Context(), "/xrefs/id/C"); status != 200 {
				t.Errorf("after state %d: %d", state, status)
			}
		})
	}
}

func TestWaitingGETsGoTogether(t *testing.T) {
	poison := func(r standin.Request) *standin.Fault {
		if slices.Contains(r.IDs, "poison") {
			return standin.InternalError
		}
		return nil
	}

	server := standin.Config{ServerErrors: 0.02, MaxPost: 40, ElementDelay: time.Millisecond, Hook: poison}
	withQueue(t, server, func(t *testing.T, q *queued) {
		var others sync.WaitGroup
		for id, want := range map[string]int{"unknown": 400, "poison": 500} {
			others.Go(func() {
				time.Sleep(time.Second)
				if status := q.ask(t.Context(), "/lookup/id/"+id); status != want {
					t.Errorf("%s: %d, want %d", id, status, want)
				}
			})
		}

		got := q.crowd(t.Context(), "/lookup/id/G", 200, 10)
		others.Wait()
		if got[200] != 2000 || len(q.Log()) > 200 {
			t.Errorf("%v in %d requests", got, len(q.Log()))
		}
	})
}

// Whatever is wrong with the server's POST, each GET gets its answer.
func TestGETsOutlastAUselessPOST(t *testing.T) {
	for _, fault := range []*standin.Fault{standin.InternalError, standin.MaintenancePage,
		{Status: 403, ContentType: "text/plain", Body: "no POST here"},
		{Status: 405, ContentType: "text/plain", Body: "no POST here"},
		{Status: 200, ContentType: apispec.JSON, Body: `[{"id":"other"}]`},
		{Status: 200, ContentType: apispec.JSON, Body: `{"other":{"id":"other"}}`},
	} {
		hook := func(r standin.Request) *standin.Fault {
			if r.Method == http.MethodPost {
				return fault
			}
			return nil
		}

		withQueue(t, standin.Config{Hook: hook}, func(t *testing.T, q *queued) {
			if got := q.crowd(t.Context(), "/lookup/id/G", 100, 5); got[200] != 500 || len(q.Log()) > 650 {
				t.Errorf("%v: %v in %d requests", fault, got, len(q.Log()))
			}
		})
	}
}

// A second in which every request fails ends no job.
func TestBriefOutage(t *testing.T) {
	for _, prefix := range []string{"/lookup/id/G", "/xrefs/id/G"} {
		withQueue(t, standin.Config{}, func(t *testing.T, q *queued) {
			time.AfterFunc(time.Second, func() { q.SetState(standin.Unavailable) })
			time.AfterFunc(2*time.Second, func() { q.SetState(standin.Up) })

			if got := q.crowd(t.Context(), prefix, 50, 20); got[200] != 1000 {
				t.Errorf("%s: %v", prefix, got)
			}
		})
	}
}

// A client that reads many expired responses still gets its miss at once.
func TestRenewalsDoNotDelayAMiss(t *testing.T) {
	withQueue(t, standin.Config{}, func(t *testing.T, q *queued) {
		q.crowd(t.Context(), "/xrefs/id/G", 200, 1)
		time.Sleep(2 * time.Hour)
		q.crowd(t.Context(), "/xrefs/id/G", 200, 1)

		began, waiting := time.Now(), q.transport.QueueStats().Waiting
		if status := q.ask(t.Context(), "/xrefs/id/new"); status != 200 || time.Since(began) > time.Second || waiting < 100 {
			t.Errorf("%d after %s, beside %d renewals", status, time.Since(began), waiting)
		}
	})
}

// After a purge, the stored response is no substitute, so the fetch is repeated like a miss.
func TestFetchWithoutFallbackIsRepeated(t *testing.T) {
	withQueue(t, standin.Config{}, func(t *testing.T, q *queued) {
		q.ask(t.Context(), "/xrefs/id/G")
		q.FailNext(standin.InternalError)

		r := httptest.NewRequest("GET", "http://api.test/xrefs/id/G", nil)
		r.Header.Set("Cache-Control", "no-cache, "+httpcache.NoFallbackDirective)

		resp, err := q.transport.RoundTrip(r)
		if err != nil || resp.StatusCode != 200 || len(q.Log().Under("/xrefs")) != 3 {
			t.Errorf("%v, %v after %d requests", resp, err, len(q.Log().Under("/xrefs")))
		}
	})
}

func TestRedirectKeepsBodyAndDropsCredentials(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, status := range []int{301, 302, 307, 308} {
			var got string
			tr := newMirror(t, Config{Base: roundTrip(func(r *http.Request) (*http.Response, error) {
				resp := reply200(r)
				if r.URL.Host == "api.test" {
					resp.StatusCode = status
					resp.Header.Set("Location", "http://archive.test/rest"+r.URL.Path)
					return resp, nil
				}

				body, err := io.ReadAll(r.Body)
				got = fmt.Sprint(r.Method, " ", r.URL, " ", string(body), r.Header.Get("Authorization"))
				return resp, err
			})})

			r := httptest.NewRequest("POST", "http://api.test/thing", strings.NewReader(`{"ids":["a"]}`))
			r.Header.Set("Authorization", "Basic eDp5")
			if _, err := tr.RoundTrip(r); err != nil || got != `POST http://archive.test/rest/thing {"ids":["a"]}` {
				t.Errorf("%d: the archive got %q, %v", status, got, err)
			}
		}
	})
}
