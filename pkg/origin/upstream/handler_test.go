package upstream

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/protocol/apispec"
)

// scripted is a handler in front of an API whose responses a test sets.
type scripted struct {
	*testing.T
	front
	transport *Transport

	status int
	header http.Header
	body   string
	err    error

	asked []*http.Request // without pings and checks of the release
	sent  []int           // the length of each one's body
}

func withScript(t *testing.T, c Config, test func(*scripted)) {
	synctest.Test(t, func(t *testing.T) {
		s := &scripted{T: t, status: 200, header: http.Header{}, body: "{}"}
		c.Base = s
		s.transport = newMirror(t, c)
		s.front = *frontOf(s.transport)

		test(s)
	})
}

func (s *scripted) RoundTrip(r *http.Request) (*http.Response, error) {
	resp := reply200(r)
	if r.URL.Path == pingPath {
		return resp, nil
	}

	length, _ := io.Copy(io.Discard, cmp.Or[io.ReadCloser](r.Body, http.NoBody))
	s.asked, s.sent = append(s.asked, r), append(s.sent, int(length))
	if s.err != nil {
		return nil, s.err
	}

	resp.StatusCode, resp.Header, resp.Body = s.status, s.header.Clone(), io.NopCloser(strings.NewReader(s.body))
	return resp, nil
}

// wantFields checks a status, and pairs of a header's name and value.
func wantFields(t *testing.T, w *httptest.ResponseRecorder, status int, fields ...string) {
	t.Helper()
	if w.Code != status {
		t.Errorf("status %d, want %d: %.200s", w.Code, status, w.Body)
	}
	for i := 0; i < len(fields); i += 2 {
		if got := strings.Join(w.Header().Values(fields[i]), ", "); got != fields[i+1] {
			t.Errorf("%s is %q, want %q", fields[i], got, fields[i+1])
		}
	}
}

func TestHeadersThroughTheLifeOfAResponse(t *testing.T) {
	withScript(t, Config{}, func(s *scripted) {
		s.body = "42" // an empty answer would be fresh only as long as "not found"
		ask := func() *httptest.ResponseRecorder { return s.request("GET", "/thing/x", "") }
		wantFields(s.T, ask(), 200, "Cache-Status", "origin; fwd=uri-miss; fwd-status=200; stored", "Age", "",
			"Cache-Control", "public, max-age=60, stale-if-error=3600", "Access-Control-Allow-Origin", "*",
			"Content-Length", "2", "Via", "1.1 origin")

		time.Sleep(25 * time.Second)
		wantFields(s.T, ask(), 200, "Cache-Status", "origin; hit; ttl=35", "Age", "25")

		time.Sleep(time.Minute)
		s.status = 500
		wantFields(s.T, ask(), 200, "Cache-Status", "origin; fwd=stale; detail=stale-if-error", "Age", "85")

		s.status, s.header = 201, http.Header{"X-Ratelimit-Limit": {"9"}, "Set-Cookie": {"a=b"}}
		wantFields(s.T, s.request("PUT", "/other", "x"), 201, "Cache-Status", "origin; fwd=bypass; fwd-status=201",
			"X-RateLimit-Limit", "", "Set-Cookie", "")
	})
}

// An edge serves a batch's elements with their own headers, so these must not have the fields either.
func TestFieldsAboutTheServersHostAreDropped(t *testing.T) {
	inLab(t, func(l *lab) {
		l.header = http.Header{"Strict-Transport-Security": {"max-age=31536000"}, "Alt-Svc": {`h3=":443"`}}

		for _, when := range []string{"fetched", "stored"} {
			headers := map[string]http.Header{
				"a GET":       l.lookUp("A").Header(),
				"an error":    l.lookUp("unknown").Header(),
				"no endpoint": l.request("GET", "/other", "").Header(),
				"a batch":     l.post("B C").Header(),
			}
			for mode, ids := range map[string]string{elements.Whole: "A D", elements.Part: "B E"} {
				results, err := elements.Decode(l.post(ids, "Mirror-Elements", mode).Body.Bytes(), 2)
				if err != nil || len(results) != 2 {
					l.Fatalf("%s, the batch %s: got %+v, %v; want two elements", when, ids, results, err)
				}
				for _, result := range results {
					headers["the element "+result.ID] = result.Header
				}
			}

			for what, h := range headers {
				for name := range l.header {
					if values, has := h[name]; has {
						l.Errorf("%s, %s has %s: %q", when, what, name, values)
					}
				}
			}
			l.start(MirrorConfig{})
		}
	})
}

func TestTagFollowsBodyAndType(t *testing.T) {
	withScript(t, Config{}, func(s *scripted) {
		tags := map[string]bool{}
		for i, c := range [][2]string{{"1", "a/b"}, {"2", "a/b"}, {"1", "a/c"}, {"1", "a/b"}} {
			s.body, s.header = c[0], http.Header{"Content-Type": {c[1]}}
			tags[s.request("GET", fmt.Sprint("/thing/", i), "").Header().Get("ETag")] = true
		}
		if len(tags) != 3 {
			t.Errorf("the tags are %v, want three", tags)
		}

		s.header.Set("ETag", `"own"`)
		wantFields(s.T, s.request("GET", "/thing/own", ""), 200, "ETag", `"own"`)
	})
}

func TestOnlySuccessfulJSONIsWrapped(t *testing.T) {
	for _, c := range []struct {
		status           int
		body, want, kind string
	}{
		{200, `{"a":1}`, `f({"a":1});`, "text/javascript; charset=UTF-8"},
		{400, `{"error":"x"}`, `{"error":"x"}`, apispec.JSON},
	} {
		withScript(t, Config{}, func(s *scripted) {
			s.status, s.body, s.header = c.status, c.body, http.Header{"Content-Type": {apispec.JSON}}
			w := s.request("GET", "/thing/x.jsonp?callback=f", "")
			wantFields(s.T, w, c.status, "Content-Type", c.kind)

			plain := s.request("GET", "/thing/x", "")
			sameTag := w.Header().Get("ETag") == plain.Header().Get("ETag")
			if w.Body.String() != c.want || sameTag != (c.body == c.want) {
				t.Errorf("%s %v, want %s", w.Body, w.Header(), c.want)
			}
		})
	}
}

func TestRangeThatMissesIsPassedOn(t *testing.T) {
	withScript(t, Config{}, func(s *scripted) {
		s.status, s.body, s.header = 206, "bc", http.Header{"Content-Range": {"bytes 1-2/4"}}
		w := s.request("GET", "/file", "", "Range", "bytes=1-2", "If-Range", `"v"`)
		wantFields(s.T, w, 206, "Content-Range", "bytes 1-2/4")

		h := s.asked[0].Header
		if w.Body.String() != "bc" || h.Get("Range") != "bytes=1-2" || h.Get("If-Range") != `"v"` {
			t.Errorf("%s; the API got %v", w.Body, h)
		}

		// An endpoint's response is fetched whole.
		s.status, s.body, s.header = 200, "1234", http.Header{}
		w = s.request("GET", "/thing/x", "", "Range", "bytes=1-2")
		if w.Code != 206 || w.Body.String() != "23" || s.asked[1].Header.Get("Range") != "" {
			t.Errorf("%d %s; the API got %v", w.Code, w.Body, s.asked[1].Header)
		}
	})
}

func TestWhatSharesAStoredResponse(t *testing.T) {
	withScript(t, Config{}, func(s *scripted) {
		s.header.Set("Cache-Control", "max-age=60")
		for i, c := range []struct {
			method, target string
			fields         []string
			isSent         bool
		}{
			{"GET", "/file", nil, true},
			{"GET", "/file", []string{"If-None-Match", `"x"`, "Cookie", "a=b"}, false},
			{"GET", "/file?a", nil, true},
			{"GET", "/file", []string{"Accept-Language", "de"}, true},
			{"GET", "/file", []string{"Accept", "a/b"}, true},
			{"GET", "/file", []string{"Content-Type", "a/b"}, true},
			{"GET", "/file", []string{"Authorization", "Basic eDp5"}, true},
			{"GET", "/thing/x", nil, true},
			{"GET", "/thing/x", []string{"Authorization", "Basic eDp5"}, true},
			{"DELETE", "/file", nil, true},
			{"GET", "/file", nil, false}, // no client can empty the mirror
			{"GET", "/thing/x", nil, false},
		} {
			s.asked = nil
			s.request(c.method, c.target, "", c.fields...)
			if (len(s.asked) == 1) != c.isSent {
				t.Errorf("step %d, %+v: %d requests", i, c, len(s.asked))
			}
		}
	})
}

func TestLongUploadArrivesWholeAndIsSentOnce(t *testing.T) {
	text := strings.Repeat("x", maxPost+2)
	for _, length := range []int{maxPost, maxPost + 1, maxPost + 2} {
		for _, announced := range []int64{int64(length), -1} {
			withScript(t, Config{}, func(s *scripted) {
				s.status = 429
				time.AfterFunc(time.Second/2, func() { s.transport.Close() })

				r, w := httptest.NewRequest("POST", "/other", strings.NewReader(text[:length])), httptest.NewRecorder()
				r.ContentLength = announced
				began := time.Now()
				s.ServeHTTP(w, r)

				waitsToRepeat := time.Since(began) > 0
				if len(s.sent) != 1 || s.sent[0] != length || waitsToRepeat != (length == maxPost) {
					t.Errorf("%d bytes, announced as %d: sent %v in %v", length, announced, s.sent, time.Since(began))
				}
			})
		}
	}
}

func TestStatusForAFailureOfTheNetwork(t *testing.T) {
	for err, status := range map[error]int{
		errors.New("malformed"):                 503,
		io.EOF:                                  503,
		&net.OpError{Err: errors.New("denied")}: 503,
		os.ErrDeadlineExceeded:                  504,
	} {
		withScript(t, Config{}, func(s *scripted) {
			s.err = err
			for _, method := range []string{"GET", "HEAD"} {
				w := s.request(method, "/thing/x", "")
				wantFields(s.T, w, status, "Retry-After", "5", "Cache-Control", "no-store", "Content-Type", apispec.JSON)
				if (w.Body.Len() == 0) != (method == "HEAD") {
					t.Errorf("%s: the body is %q", method, w.Body)
				}
			}
		})
	}
}

func TestOnlyReadsAreRepeated(t *testing.T) {
	for request, attempts := range map[string]uint64{
		"GET /thing/x": 5, "GET /other": 5, "HEAD /other": 5, "POST /thing": 5, "POST /other": 1, "DELETE /other": 1,
	} {
		withScript(t, Config{MaxWait: time.Minute}, func(s *scripted) {
			s.status = 502
			method, target, _ := strings.Cut(request, " ")
			w := s.request(method, target, `{"ids":["a"]}`, "Content-Type", apispec.JSON)
			wantFields(s.T, w, 502, "Cache-Control", "no-store")

			stats := s.transport.QueueStats()
			if uint64(len(s.asked)) != attempts || stats.Retried != attempts-1 || stats.Sent < attempts {
				t.Errorf("%s: %d requests, want %d; %+v", request, len(s.asked), attempts, stats)
			}
		})
	}
}

// The time for retries is the wait in the queue, and a quarter.
func TestRetryWaitsAsLongAsTheAPIAsks(t *testing.T) {
	for after, attempts := range map[string]int{"3": 4, "9": 2, "10": 1} {
		withScript(t, Config{MaxWait: 8 * time.Second}, func(s *scripted) {
			s.status, s.header = 502, http.Header{"Retry-After": {after}}
			s.request("GET", "/thing/x", "")
			if len(s.asked) != attempts {
				t.Errorf("Retry-After %s: %d requests, want %d", after, len(s.asked), attempts)
			}
		})
	}
}

func TestBackOffDoubles(t *testing.T) {
	for i, longest := range []time.Duration{200, 400, 800, 1600} {
		for range 50 {
			wait := outcome{}.backOff(i + 1)
			if wait <= longest*time.Millisecond/2 || wait > longest*time.Millisecond {
				t.Fatalf("after %d failures: %v", i+1, wait)
			}
		}
	}
}

func TestRetryAfterIsRoundedUp(t *testing.T) {
	for wait, want := range map[time.Duration]string{0: "", 1: "1", time.Second: "1", 2001 * time.Millisecond: "3"} {
		resp := (&failure{503, "busy", wait}).response(nil)
		if got := resp.Header.Get("Retry-After"); got != want || resp.Status != "503 Service Unavailable" {
			t.Errorf("%v: %s with Retry-After %q, want %q", wait, resp.Status, got, want)
		}
	}
}

func TestRateLimitIsPassedOnAsAWait(t *testing.T) {
	withScript(t, Config{}, func(s *scripted) {
		s.status, s.header = 429, http.Header{"Retry-After": {"90"}}
		wantFields(s.T, s.request("GET", "/thing/x", ""), 429, "Retry-After", "90", "Cache-Control", "no-store")
		if stats := s.transport.QueueStats(); stats != (QueueStats{Sent: 2, TurnedAway: 1}) || s.transport.Down() {
			t.Errorf("%+v", stats)
		}
	})
}

func TestWhichRedirectsMoveTheAPI(t *testing.T) {
	for _, c := range []struct {
		from, endpoint, location string
		status, hops             int
		want                     string // the next request, or the start of the error
	}{
		{"http", "e", "https://old.test/a", 301, 0, "https://old.test/a"},
		{"https", "e", "https://new.test/v2/a", 307, 0, "https://new.test/v2/a"},
		{"http", "e", "/v2/a", 302, 4, "http://old.test/v2/a"},
		{"http", "", "http://new.test/a", 308, 0, "http://new.test/a"},
		{"http", "", "https://old.test/a", 308, 0, "https://old.test/a"},
		{"http", "", "/v2/a", 301, 0, ""},
		{"http", "e", "http://new.test/a", 303, 0, ""},
		{"http", "e", "http://new.test/b", 301, 0, ""},
		{"http", "e", "ftp://new.test/a", 301, 0, ""},
		{"http", "e", "http:///a", 301, 0, ""},
		{"https", "e", "http://new.test/a", 301, 0, "the upstream API redirects from HTTPS"},
		{"http", "e", "http://new.test/a", 301, 5, "the upstream API redirects more than 5"},
	} {
		var l location
		j := &job{request: httptest.NewRequest("GET", c.from+"://old.test/a", nil), endpoint: c.endpoint, hops: c.hops}
		resp := &http.Response{StatusCode: c.status, Header: http.Header{"Location": {c.location}}}

		got := ""
		followed, err := l.follow(j, l.siteOf(j), j.request, resp)
		if followed {
			next, _ := l.outgoing(t.Context(), j)
			got = next.URL.String()
		}
		if o := (outcome{err: err}); o.final() && o.failure().status == 502 {
			got = err.Error()[:min(len(c.want), len(err.Error()))]
		}
		if got != c.want {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}

func TestMirrorRemembersOnlyAMoveOfTheWholeAPI(t *testing.T) {
	api := site{scheme: "https", host: "new.test", prefix: "/v2"}
	for _, to := range []site{
		api, {scheme: "http", host: api.host, prefix: api.prefix},
		{scheme: api.scheme, host: "other.test", prefix: api.prefix}, {scheme: api.scheme, host: api.host},
	} {
		var l location
		l.remember(route{"old", releasePath}, api)
		l.remember(route{"old", "e"}, to)
		if _, remembered := l.moved[route{"old", "e"}]; remembered != (to == api) {
			t.Errorf("%+v is remembered: %v", to, remembered)
		}
	}
}
