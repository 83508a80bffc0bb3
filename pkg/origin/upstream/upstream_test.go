package upstream

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/simnet"
)

// api sends no caching headers, like Ensembl, and counts requests.
type api struct {
	asked atomic.Int32
	fail  atomic.Int32 // status to fail with; 0: none
	last  atomic.Pointer[http.Request]
}

func (a *api) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.asked.Add(1)
	a.last.Store(r)
	if s := a.fail.Load(); s != 0 {
		w.WriteHeader(int(s))
		return
	}
	w.Header().Set("X-RateLimit-Limit", "55000")
	w.Header().Set("Set-Cookie", "a=b")
	body, _ := io.ReadAll(r.Body)
	if r.URL.Path == "/old" {
		http.Redirect(w, r, "http://"+r.Host+"/new?x=1", http.StatusMovedPermanently)
		return
	}
	w.Header().Set("Content-Type", r.Header.Get("Accept"))
	fmt.Fprintf(w, `{"path":%q,"body":%q}`, r.URL.RequestURI(), body)
}

func index(t *testing.T) *apispec.Index {
	t.Helper()
	fresh := apispec.Freshness{MaxAge: 60, StaleIfError: 3600, Negative: 5}
	ix, err := apispec.NewIndex(&apispec.Catalogue{Title: "t", Endpoints: []apispec.Endpoint{
		{ID: "thing", Method: "GET", Path: "/thing/{id}", Freshness: fresh, Formats: []string{apispec.JSON, apispec.JSONP,
			apispec.FASTA},
			Params: []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String}}},
		{ID: "things", Method: "POST", Path: "/thing", Freshness: fresh, Formats: []string{apispec.JSON},
			Body: &apispec.Body{ListOf: "ids", Safe: true,
				Fields: []apispec.Param{{Name: "ids", In: apispec.InQuery, Type: apispec.String, Repeated: true}}}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	return ix
}

// front is a mirror's handler.
type front struct{ http.Handler }

// newFront starts a server on the host api.test, and returns a mirror of it.
func newFront(t *testing.T, n *simnet.Network, server http.Handler, c Config) *front {
	n.Host("api.test").Serve(server)
	c.Base = baseOn(n.Host("mirror"))

	return frontOf(newMirror(t, c))
}

func frontOf(transport *Transport) *front {
	return &front{NewHandler(HandlerConfig{URL: transport.mirror.URL, Transport: transport})}
}

// newMirror returns a mirror of api.test with the catalogue of [index], which knows the release. c.Base gets all
// requests except the checks of the release.
func newMirror(t *testing.T, c Config) *Transport {
	c.Base = withRelease(c.Base)
	return openMirror(t, c)
}

// openMirror is like newMirror, but leaves the release to c.Base too.
func openMirror(t *testing.T, c Config) *Transport {
	c.Catalogue, c.Mirror.URL = index(t), &url.URL{Scheme: "http", Host: "api.test"}

	transport := New(c)
	t.Cleanup(func() {
		transport.Close()
		time.Sleep(time.Minute) // checks end
	})

	transport.CheckRelease(t.Context())
	return transport
}

// withRelease gives a server the release 115.
func withRelease(server http.RoundTripper) roundTrip {
	return func(r *http.Request) (*http.Response, error) {
		if !strings.HasSuffix(r.URL.Path, releasePath) {
			return server.RoundTrip(r)
		}

		resp := reply200(r)
		resp.Body = io.NopCloser(strings.NewReader(`{"releases":[115]}`))
		return resp, nil
	}
}

// baseOn returns the default of Config.Base, with the connections of a host.
func baseOn(host *simnet.Host) *http.Transport {
	base := defaultBase(1).(*http.Transport)
	base.DialContext, base.Proxy = host.Dial, nil
	return base
}

func (f *front) request(method, target, body string, fields ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	for i := 0; i < len(fields); i += 2 {
		r.Header.Set(fields[i], fields[i+1])
	}
	w := httptest.NewRecorder()
	f.ServeHTTP(w, r)
	return w
}

func TestOneRequestWhileFresh(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		a := new(api)
		f := newFront(t, n, a, Config{})
		first := f.request("GET", "/thing/x", "", "Cookie", "secret=1")
		if first.Code != 200 || !strings.Contains(first.Header().Get("Cache-Control"), "max-age=60") ||
			first.Header().Get("ETag") == "" ||
			!strings.Contains(first.Header().Get("Vary"), "Accept") || first.Header().Get("X-RateLimit-Limit") != "" ||
			first.Header().Get("Set-Cookie") != "" {
			t.Fatalf("%d %v", first.Code, first.Header())
		}
		if r := a.last.Load(); r.Header.Get("Cookie") != "" || r.Header.Get("Accept") != apispec.JSON ||
			r.Host != "api.test" {
			t.Errorf("the API got Host %s, %v", r.Host, r.Header)
		}
		for _, same := range []string{"/thing/x", "/thing/x.json", "/thing/x?content-type=application/json"} {
			if w := f.request("GET", same, ""); w.Body.String() != first.Body.String() ||
				!strings.Contains(w.Header().Get("Cache-Status"), "hit") {
				t.Errorf("%s: %v", same, w.Header())
			}
		}
		w := f.request("GET", "/thing/x?callback=f;content-type=text/javascript", "")
		if !strings.HasPrefix(w.Body.String(), "f({") {
			t.Errorf("JSONP %s", w.Body)
		}
		if w := f.request("GET", "/thing/x", "", "If-None-Match", first.Header().Get("ETag")); w.Code != 304 {
			t.Errorf("If-None-Match: %d", w.Code)
		}
		if w := f.request("HEAD", "/thing/x", ""); w.Code != 200 || w.Body.Len() != 0 {
			t.Errorf("HEAD: %d %q", w.Code, w.Body)
		}
		if got := a.asked.Load(); got != 1 {
			t.Errorf("got %d requests, want 1", got)
		}
		if w := f.request("GET", "/thing/x", "", "Accept", "text/x-fasta"); w.Header().Get("Content-Type") != apispec.FASTA {
			t.Errorf("FASTA: %v", w.Header())
		}
		time.Sleep(2 * time.Minute)
		f.request("GET", "/thing/x", "")
		if got := a.asked.Load(); got != 3 {
			t.Errorf("got %d requests once stale, want 3", got)
		}
	})
}

func TestSafePost(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		a := new(api)
		f := newFront(t, n, a, Config{})
		x := f.request("POST", "/thing", `{"ids":["a"]}`, "Content-Type", "application/json")
		y := f.request("POST", "/thing", `{ "ids": ["a"] }`, "Content-Type", "application/json")
		if x.Code != 200 || x.Body.String() != y.Body.String() || a.asked.Load() != 1 {
			t.Errorf("%s %s, asked %d", x.Body, y.Body, a.asked.Load())
		}
		if f.request("POST", "/other", "x"); a.asked.Load() != 2 {
			t.Error("an unsafe POST was not passed on")
		}
	})
}

func TestStaleWhenTheAPIFails(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		a := new(api)
		f := newFront(t, n, a, Config{})
		first := f.request("GET", "/thing/x", "")
		time.Sleep(10 * time.Minute)
		a.fail.Store(500)
		for _, how := range []string{"fails", "is gone"} {
			w := f.request("GET", "/thing/x", "")
			age, _ := strconv.Atoi(w.Header().Get("Age"))
			if w.Code != 200 || w.Body.String() != first.Body.String() ||
				!strings.Contains(w.Header().Get("Cache-Status"), "fwd=stale") || age < 600 {
				t.Errorf("%s: %d %v", how, w.Code, w.Header())
			}
			n.Host("api.test").Kill()
		}
		if w := f.request("GET", "/thing/new", ""); w.Code != 503 || !strings.Contains(w.Body.String(), `"error"`) ||
			w.Header().Get("Retry-After") == "" {
			t.Errorf("%d %s", w.Code, w.Body)
		}
	})
}

func TestCollapsed(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		a := new(api)
		f := newFront(t, n, a, Config{})
		var wg sync.WaitGroup
		for range 200 {
			wg.Go(func() {
				if w := f.request("GET", "/thing/cold", ""); w.Code != 200 {
					t.Errorf("%d", w.Code)
				}
			})
		}
		wg.Wait()
		if got := a.asked.Load(); got != 1 {
			t.Errorf("got %d requests, want 1", got)
		}
	})
}

func TestPathOutsideTheCatalogue(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		a := new(api)
		f := newFront(t, n, a, Config{})
		for range 2 {
			f.request("GET", "/other", "")
		}
		if got := a.asked.Load(); got != 2 { // the response has no lifetime
			t.Errorf("got %d requests, want 2", got)
		}
		if w := f.request("GET", "/old", ""); w.Code != 301 || w.Header().Get("Location") != "/new?x=1" {
			t.Errorf("%d to %q", w.Code, w.Header().Get("Location"))
		}
	})
}

func get(t *testing.T, tr *Transport, target string) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), "GET", "http://api.test"+target, nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := tr.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	return resp
}
