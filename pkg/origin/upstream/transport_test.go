package upstream

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/simnet"
)

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func reply200(r *http.Request) *http.Response {
	return &http.Response{StatusCode: 200, Header: http.Header{"Content-Type": {"application/json"}},
		Body: io.NopCloser(strings.NewReader("{}")), Request: r}
}

// The catalogue also applies to an API under a path prefix.
func TestPrefix(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		a := new(api)
		f := newFront(t, n, a, Config{Prefix: "/rest"})
		for range 3 {
			f.request("GET", "/thing/x", "")
		}

		if got := a.last.Load().URL.Path; a.asked.Load() != 1 || got != "/rest/thing/x" {
			t.Errorf("got %d requests for %s, want one for /rest/thing/x", a.asked.Load(), got)
		}
	})
}

// An invalid callback never becomes script.
func TestCallback(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		f := newFront(t, n, new(api), Config{})
		w := f.request("GET", "/thing/x?content-type=text/javascript&callback=alert(1)%2F%2F", "")
		if strings.HasPrefix(w.Body.String(), "alert(1)//") {
			t.Errorf("%d %s %q", w.Code, w.Header().Get("Content-Type"), w.Body)
		}
	})
}

// If the API hangs, a stale response is served after a short wait.
func TestHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hang := false
		tr := newMirror(t, Config{Base: roundTrip(func(r *http.Request) (*http.Response, error) {
			if hang {
				<-r.Context().Done()
				return nil, context.Cause(r.Context())
			}
			return reply200(r), nil
		})})
		get(t, tr, "/thing/x")
		<-time.After(2 * time.Minute)
		hang = true
		begin := time.Now()
		resp := get(t, tr, "/thing/x")
		if d := time.Since(begin); resp.StatusCode != 200 || d > time.Second {
			t.Errorf("status %d after %v", resp.StatusCode, d)
		}
	})
}

// Ensembl's per-second limit: 429 with Retry-After: 2, after some latency.
func TestRetryAfterTwo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := 0
		tr := newMirror(t, Config{Base: roundTrip(func(r *http.Request) (*http.Response, error) {
			n++
			<-time.After(50 * time.Millisecond)
			resp := reply200(r)
			if n == 1 {
				resp.StatusCode = 429
				resp.Header = http.Header{"Retry-After": {"2"}, "X-Ratelimit-Limit": {"55000"},
					"X-Ratelimit-Remaining": {"54000"}, "X-Ratelimit-Reset": {"1800"}, "X-Ratelimit-Period": {"3600"}}
			}
			return resp, nil
		})})
		if resp := get(t, tr, "/thing/x"); resp.StatusCode != 200 {
			t.Errorf("%d, got %d requests", resp.StatusCode, n)
		}
	})
}

// A 304 with a different ETag does not validate the stored response (§4.3.4).
func Test304OfAnother(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		tag, body := `"one"`, "old"
		f := newFront(t, n, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=1")
			w.Header().Set("ETag", tag)
			if r.Header.Get("If-None-Match") != "" {
				w.WriteHeader(http.StatusNotModified)
			}
			io.WriteString(w, body)
		}), Config{})

		f.request("GET", "/a", "")
		time.Sleep(time.Minute)
		tag, body = `"two"`, "new"

		if w := f.request("GET", "/a", ""); w.Body.String() != body {
			t.Errorf("got %d %q %v, want %q", w.Code, w.Body, w.Header(), body)
		}
	})
}

// A body beyond the cache's limit arrives complete and is not stored.
func TestLongBody(t *testing.T) {
	withScript(t, Config{}, func(s *scripted) {
		s.body = strings.Repeat("x", 16<<20) + "the end"
		s.header.Set("Content-Type", apispec.JSON)

		for i := range 2 {
			w := httptest.NewRecorder()
			w.Body.Grow(len(s.body))
			s.ServeHTTP(w, httptest.NewRequest("GET", "/thing/x", nil))

			if w.Body.String() != s.body || len(s.asked) != i+1 {
				s.Fatalf("got %d of %d bytes after %d API requests", w.Body.Len(), len(s.body), len(s.asked))
			}
		}
	})
}

// Outside the catalogue, a response is stored only if the key covers its Vary.
func TestVary(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for vary, wantHit := range map[string]bool{"accept, Accept-Encoding": true, "X-Account": false, "*": false} {
			tr := newMirror(t, Config{Base: roundTrip(func(r *http.Request) (*http.Response, error) {
				resp := reply200(r)
				resp.Header.Set("Cache-Control", "max-age=60")
				resp.Header.Set("Vary", vary)
				return resp, nil
			})})
			get(t, tr, "/a")
			if got := get(t, tr, "/a").Header.Get("Cache-Status"); strings.Contains(got, "hit") != wantHit {
				t.Errorf("Vary %q: Cache-Status %q, want hit = %v", vary, got, wantHit)
			}
		}
	})
}
