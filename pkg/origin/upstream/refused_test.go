package upstream

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// refusing is an API that can refuse all requests, or hang.
type refusing struct {
	status atomic.Int64 // zero means success
	after  string       // Retry-After
	hangs  atomic.Bool
	asked  atomic.Int64
}

func (a *refusing) RoundTrip(r *http.Request) (*http.Response, error) {
	a.asked.Add(1)
	if a.hangs.Load() {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	resp := reply200(r)
	if r.URL.Path == releasePath {
		resp.Body = io.NopCloser(strings.NewReader(`{"releases":[115]}`))
	}
	if s := int(a.status.Load()); s != 0 {
		resp.StatusCode = s
		if a.after != "" {
			resp.Header.Set("Retry-After", a.after)
		}
	}
	if r.URL.Path == "/private" {
		resp.StatusCode = 403
	}
	return resp, nil
}

// While the API refuses requests, cached responses are served and one trial request follows each pause. Other
// requests are told when to come back.
func TestRefusals(t *testing.T) {
	for name, tt := range map[string]struct {
		status int
		after  string
		told   int // the status of a miss
		pauses []time.Duration
	}{
		"a ban": {403, "", 503, []time.Duration{time.Minute, 2 * time.Minute, 4 * time.Minute,
			8 * time.Minute, 15 * time.Minute, 15 * time.Minute}},
		"a ban with an end":                 {403, "1500.0", 503, []time.Duration{25 * time.Minute, 25 * time.Minute}},
		"a rate limit":                      {429, "40.0", 429, []time.Duration{40 * time.Second, 40 * time.Second}},
		"a service that names its next try": {503, "300", 503, []time.Duration{5 * time.Minute, 5 * time.Minute}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				api := &refusing{after: tt.after}
				tr := openMirror(t, Config{Base: api})
				get(t, tr, "/thing/kept")
				time.Sleep(2 * time.Minute) // past its freshness
				api.status.Store(int64(tt.status))
				if tt.status == 503 { // a single 503 does not start a pause
					get(t, tr, "/thing/slow")
				}
				get(t, tr, "/thing/first")
				synctest.Wait() // a check of the release may have gone out beside it
				begin := api.asked.Load()
				for i, pause := range tt.pauses {
					if got := time.Until(tr.PausedUntil()); got != pause {
						t.Fatalf("pause %d lasts %s, want %s", i, got, pause)
					}
					time.Sleep(pause - DefaultMaxWait - 3*time.Second) // a later request would wait for the end
					var burst sync.WaitGroup
					for n := range 20 {
						burst.Go(func() {
							if resp := get(t, tr, "/thing/kept"); resp.StatusCode != 200 || resp.Header.Get("Age") == "" ||
								resp.Header.Get("Warning") != "" {
								t.Errorf("kept: %d %v", resp.StatusCode, resp.Header)
							}
							resp := get(t, tr, "/thing/new"+strconv.Itoa(n))
							if after, _ := strconv.Atoi(resp.Header.Get("Retry-After")); resp.StatusCode != tt.told || after < 1 {
								t.Errorf("new: %d, Retry-After %d", resp.StatusCode, after)
							}
						})
					}
					burst.Wait()
					time.Sleep(time.Until(tr.PausedUntil()))
					if n := api.asked.Load() - begin; n != int64(i) {
						t.Fatalf("%d requests after %d pauses", n, i)
					}
					for n := range 20 {
						burst.Go(func() { get(t, tr, "/thing/try"+strconv.Itoa(n)) })
					}
					burst.Wait()
				}
				api.status.Store(0)
				time.Sleep(time.Until(tr.PausedUntil()))
				if resp := get(t, tr, "/thing/new"); resp.StatusCode != 200 || !tr.PausedUntil().IsZero() {
					t.Errorf("afterwards: %d, paused until %s", resp.StatusCode, tr.PausedUntil())
				}
			})
		})
	}
}

// A 403 for one path or one client's credentials does not start a pause.
func TestOwnRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := openMirror(t, Config{Base: &refusing{}})
		if resp := get(t, tr, "/private"); resp.StatusCode != 403 {
			t.Errorf("a private path: %d, want 403", resp.StatusCode)
		}
		r := httptest.NewRequest("GET", "http://api.test/private", nil)
		r.Header.Set("Authorization", "Basic eDp5")
		if resp, err := tr.RoundTrip(r); err != nil || resp.StatusCode != 403 {
			t.Errorf("refused credentials: %v, %v, want 403", resp, err)
		}
		if resp := get(t, tr, "/thing/x"); resp.StatusCode != 200 {
			t.Errorf("another path: %d, want 200", resp.StatusCode)
		}
	})
}

// If the API hangs, every kind of request gets 504 within the timeout.
func TestHangingAPI(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := &refusing{}
		h := frontOf(openMirror(t, Config{Base: api}))
		api.hangs.Store(true)

		var clients sync.WaitGroup
		for _, target := range []string{"/thing/x", "/thing/x", "/other", "/thing/y"} {
			for _, method := range []string{"GET", "POST", "DELETE"} {
				clients.Go(func() {
					begin := time.Now()
					w := httptest.NewRecorder()
					h.ServeHTTP(w, httptest.NewRequest(method, target, strings.NewReader("{}")))
					if took := time.Since(begin); w.Code != 504 || took > DefaultTimeout ||
						!strings.Contains(w.Body.String(), "timed out") {
						t.Errorf("%s %s: %d after %s: %s", method, target, w.Code, took, w.Body)
					}
				})
			}
		}
		clients.Wait()
	})
}

// A byte-order mark is removed from a JSON body.
func TestBodyFromWindows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got string
		tr := newMirror(t, Config{Base: roundTrip(func(r *http.Request) (*http.Response, error) {
			b, err := io.ReadAll(r.Body)
			got = string(b)
			return reply200(r), err
		})})
		for _, path := range []string{"/thing", "/elsewhere"} {
			r := httptest.NewRequestWithContext(context.Background(), "POST", "http://api.test"+path,
				strings.NewReader("\xEF\xBB\xBF"+`{"ids":["a"]}`))
			r.Header.Set("Content-Type", "application/json")
			if _, err := tr.RoundTrip(r); err != nil || got != `{"ids":["a"]}` {
				t.Errorf("%s: the API got %q, %v", path, got, err)
			}
		}
	})
}
