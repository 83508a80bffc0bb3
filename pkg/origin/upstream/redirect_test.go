package upstream

import (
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

	"mirrornet/pkg/test/sim/standin"
)

// redirecting puts a server before the stand-in. It redirects each request for which to returns an address.
func redirecting(status int, to func(*http.Request) string, redirects, elsewhere *atomic.Int32) func(*Config) {
	return func(c *Config) {
		server := c.Base
		c.Base = roundTrip(func(r *http.Request) (*http.Response, error) {
			if r.URL.Host != "api.test" {
				elsewhere.Add(1)
				return server.RoundTrip(r)
			}
			if to(r) == "" {
				return server.RoundTrip(r)
			}

			redirects.Add(1)
			w := httptest.NewRecorder()
			http.Redirect(w, r, to(r), status)
			return w.Result(), nil
		})
	}
}

func TestRedirectMovesOnlyWhatItNames(t *testing.T) {
	var redirects, elsewhere atomic.Int32
	mouse := func(r *http.Request) string {
		if strings.HasPrefix(r.URL.Path, "/lookup/symbol/mouse") {
			return "http://other.test" + r.URL.RequestURI()
		}
		return ""
	}

	withMirror(t, standin.Config{}, redirecting(308, mouse, &redirects, &elsewhere), func(m *mirrored) {
		var clients sync.WaitGroup
		for i := range 10 {
			clients.Go(func() { m.wantResults(m.get(fmt.Sprint("/lookup/symbol/mouse/G", i)), 1) })
		}
		clients.Wait()

		elsewhere.Store(0)
		m.wantResults(m.get("/lookup/symbol/human/G"), 1)
		m.wantResults(m.get("/lookup/id/G"), 1)
		if elsewhere.Load() > 0 {
			m.Errorf("%d other requests went to the other host", elsewhere.Load())
		}
	})
}

func TestArchiveIsAskedOnceForEachEndpoint(t *testing.T) {
	var redirects, elsewhere atomic.Int32
	all := func(r *http.Request) string { return "http://other.test" + r.URL.RequestURI() }

	withMirror(t, standin.Config{}, redirecting(301, all, &redirects, &elsewhere), func(m *mirrored) {
		for i := range 10 {
			m.wantResults(m.get(fmt.Sprint("/lookup/id/G", i)), 1)
			m.wantResults(m.post(batchEndpoints[0], fmt.Sprint("H", i)), 1)
		}
		if n := redirects.Load(); n != 3 {
			m.Errorf("%d redirects, want one each for the release, the GET and the POST", n)
		}
	})
}

func TestRetiredArchiveIsNamed(t *testing.T) {
	const help = "https://www.example.org/help/archives"

	for status, final := range map[int]bool{http.StatusMovedPermanently: true, http.StatusFound: false} {
		var redirects, elsewhere atomic.Int32
		toHelp := func(*http.Request) string { return help + "?session=secret" }

		withMirror(t, standin.Config{}, redirecting(status, toHelp, &redirects, &elsewhere), func(m *mirrored) {
			for i := range 10 {
				w := m.get(fmt.Sprint("/lookup/id/G", i))
				named := strings.Contains(w.Body.String(), help) && !strings.Contains(w.Body.String(), "secret")
				if w.Code < 500 || !named || (w.Header().Get("Retry-After") == "") != final {
					m.Errorf("%d: %d %v %s", status, w.Code, w.Header(), w.Body)
				}
			}
			m.wantState("down", help)
		})
	}
}

func TestOnlyTemporaryRedirectsExpire(t *testing.T) {
	for status, later := range map[int]string{301: "new.test", 302: "old.test", 307: "old.test", 308: "new.test"} {
		synctest.Test(t, func(t *testing.T) {
			var l location
			request := httptest.NewRequest("GET", "http://old.test/a", nil)
			newJob := func() *job { return &job{request: request, endpoint: releasePath} }

			resp := &http.Response{StatusCode: status, Header: http.Header{"Location": {"http://new.test/a"}}}
			followed, err := l.follow(newJob(), l.siteOf(newJob()), request, resp)
			if host := l.siteOf(newJob()).host; !followed || host != "new.test" {
				t.Fatalf("%d: the next request goes to %s: %v", status, host, err)
			}

			time.Sleep(temporaryFor + time.Second)
			if host := l.siteOf(newJob()).host; host != later {
				t.Errorf("%d: a later request goes to %s, want %s", status, host, later)
			}
		})
	}
}

func TestPermanentRedirectAfterATemporaryOneExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l location
		request := httptest.NewRequest("GET", "http://old.test/a", nil)
		newJob := func() *job { return &job{request: request, endpoint: releasePath} }

		redirected := newJob()
		for _, hop := range []struct {
			status int
			host   string
		}{{302, "between.test"}, {301, "new.test"}} {
			sent, from := l.outgoing(t.Context(), redirected)
			resp := &http.Response{StatusCode: hop.status, Header: http.Header{"Location": {"http://" + hop.host + "/a"}}}

			followed, err := l.follow(redirected, from, sent, resp)
			if host := l.siteOf(newJob()).host; !followed || host != hop.host {
				t.Fatalf("%d: the next request goes to %s, want %s: %v", hop.status, host, hop.host, err)
			}
		}

		time.Sleep(temporaryFor + time.Second)
		if host := l.siteOf(newJob()).host; host != "old.test" {
			t.Errorf("302 and then 301: a later request goes to %s, want old.test", host)
		}
	})
}

func TestReasonForAnOutageHasNoVariant(t *testing.T) {
	for _, location := range []string{"/login/lookup/id/lab_variant/x", "/login/5946del"} {
		resp := &http.Response{Header: http.Header{"Location": {"https://a.test" + location}},
			Request: &http.Request{URL: &url.URL{Path: "/lookup/id/lab_variant"}}}

		if got := publicRedirectTarget(resp); got != "https://a.test" {
			t.Errorf("%s: got %s, want only the site", location, got)
		}
	}
}
