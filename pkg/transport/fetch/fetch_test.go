package fetch

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/test/sim/simnet"
)

func TestDo(t *testing.T) {
	good, bad := madeUpOrigin("good"), madeUpOrigin("bad")
	lacking := madeUpOrigin("lacking")
	dead, noise := madeUpOrigin("dead"), madeUpOrigin("noise")
	for _, tc := range []struct {
		name       string
		sources    []Source
		repeatable bool
		body       string
		status     int
		text       string
		unusable   bool
		tries      int
	}{
		{name: "first answers", sources: []Source{good, bad}, repeatable: true, status: 200, text: "good", tries: 1},
		{name: "dead, then good", sources: []Source{dead, good}, repeatable: true, status: 200, text: "good", tries: 2},
		{name: "5xx, then good", sources: []Source{bad, good}, repeatable: true, status: 200, text: "good", tries: 2},
		{name: "5xx, then dead: the 5xx", sources: []Source{bad, dead}, repeatable: true, status: 503, text: "bad",
			tries: 2},
		{name: "5xx is retried only if repeatable", sources: []Source{bad, good}, status: 503, text: "bad",
			tries: 1},
		{name: "a refused connection is always passed over", sources: []Source{dead, good}, body: "x", status: 200,
			text: "good", tries: 2},
		{name: "421, then good", sources: []Source{lacking, good}, repeatable: true, status: 200, text: "good",
			tries: 2},
		{name: "421, then dead: the 421", sources: []Source{lacking, dead}, repeatable: true, status: 421,
			text: "lacking", tries: 2},
		{name: "a 5xx outranks a 421", sources: []Source{lacking, bad, lacking}, repeatable: true, status: 503,
			text: "bad", tries: 3},
		{name: "all dead", sources: []Source{dead, dead}, repeatable: true, tries: 2},
		{name: "nobody", tries: 0},
		{name: "garbage", sources: []Source{noise}, repeatable: true, unusable: true, tries: 1},
		{name: "garbage, then good", sources: []Source{noise, good}, repeatable: true, status: 200, text: "good",
			tries: 2},
	} {
		t.Run(tc.name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, n *simnet.Network) {
				serve(n, "good", answers(200, "good"))
				serve(n, "bad", answers(503, "bad"))
				serve(n, "lacking", answers(421, "lacking"))
				serveText(n, "noise", "not http at all\r\n\r\n")

				var reported int
				c := clientOn(n, Config{Node: "a-1", Report: func(Try) { reported++ }})
				req := Request{Method: "GET", Target: "/x", Repeatable: tc.repeatable}
				if tc.body != "" {
					req.Method, req.Body, req.ContentLength = "POST", strings.NewReader(tc.body), int64(len(tc.body))
				}
				a, err := c.Do(t.Context(), tc.sources, req)
				if reported != tc.tries {
					t.Errorf("%d tries reported, want %d", reported, tc.tries)
				}
				if tc.status == 0 {
					var fe *Error
					if !errors.As(err, &fe) || fe.Unusable != tc.unusable {
						t.Fatalf("error %v, want unusable=%v", err, tc.unusable)
					}
					return
				}
				if err != nil {
					t.Fatal(err)
				}
				defer a.Response.Body.Close()
				b, err := io.ReadAll(a.Response.Body)
				if err != nil || a.Response.StatusCode != tc.status || string(b) != tc.text {
					t.Errorf("%d %q %v, want %d %q", a.Response.StatusCode, b, err, tc.status, tc.text)
				}
			})
		})
	}
}

func TestHeadTimeout(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		slow := serve(n, "slow", hangs)
		c := clientOn(n, Config{HeaderTimeout: 30 * time.Millisecond})
		_, err := c.Do(t.Context(), []Source{slow}, Request{Method: "GET", Target: "/", Repeatable: true})
		var fe *Error
		if !errors.As(err, &fe) || fe.Unusable || !errors.Is(err, errHeaderTimeout) {
			t.Errorf("%v", err)
		}
	})
}

func TestCancellationIsNotReported(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		var reports atomic.Int32
		ctx, cancel := context.WithCancel(t.Context())
		hang := make(chan struct{})
		slow := serve(n, "a", func(w http.ResponseWriter, r *http.Request) { cancel(); <-hang })
		defer close(hang)
		c := clientOn(n, Config{Report: func(Try) { reports.Add(1) }})
		_, err := c.Do(ctx, []Source{slow, slow}, Request{Method: "GET", Target: "/", Repeatable: true})
		if !errors.Is(err, context.Canceled) || reports.Load() != 0 {
			t.Errorf("%v, %d reports; a client disconnect must not count as a source failure", err, reports.Load())
		}
	})
}

func TestTargetCannotNameAnotherHost(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		chosen, other := serve(n, "a", answers(200, "chosen")), serve(n, "other", answers(200, "other"))

		_, err := clientOn(n, Config{}).Do(t.Context(), []Source{chosen},
			Request{Method: "GET", Target: "@" + other.URL.Host + "/"})
		if err == nil || !strings.Contains(err.Error(), "must begin with a slash") {
			t.Errorf("got %v, want a refusal", err)
		}
	})
}

func TestOutgoingRequest(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		var got *http.Request
		var body []byte
		s := serve(n, "a", func(w http.ResponseWriter, r *http.Request) {
			got = r.Clone(t.Context())
			body, _ = io.ReadAll(r.Body)
		})
		c := clientOn(n, Config{Node: `a"1`})
		a, err := c.Do(t.Context(), []Source{s}, Request{Method: "POST", Target: "/a%2Fb?x=1",
			Header: http.Header{"Cdn-Loop": {"other"}},
			Body:   strings.NewReader("hello"), ContentLength: 5})
		if err != nil {
			t.Fatal(err)
		}
		a.Response.Body.Close()
		if got.URL.RequestURI() != "/a%2Fb?x=1" || string(body) != "hello" || got.ContentLength != 5 {
			t.Errorf("%s %q %d", got.URL.RequestURI(), body, got.ContentLength)
		}
		if want := s.URL.Host; got.Host != want {
			t.Errorf("Host %q, want the source's own %q", got.Host, want)
		}
		if Hops(got.Header) != 1 || len(got.Header.Values("CDN-Loop")) != 2 {
			t.Errorf("CDN-Loop %q", got.Header.Values("CDN-Loop"))
		}
	})
}

// A request target has no fragment, so text after # is data.
func TestNumberSign(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		var got string
		s := serve(n, "a", func(_ http.ResponseWriter, r *http.Request) { got = r.URL.Query().Get("x") })
		a, err := clientOn(n, Config{}).Do(t.Context(), []Source{s}, Request{Method: "GET", Target: "/a?x=#1#2"})
		if err != nil {
			t.Fatal(err)
		}
		a.Response.Body.Close()
		if got != "#1#2" {
			t.Errorf("x is %q", got)
		}
	})
}

func TestHops(t *testing.T) {
	for line, want := range map[string]int{"": 0, "foo": 0, "mirrornet": 1, `foo, mirrornet; node="a", MirrorNet;x`: 2,
		"mirrornets": 0} {
		if got := Hops(http.Header{"Cdn-Loop": {line}}); got != want {
			t.Errorf("%q: %d, want %d", line, got, want)
		}
	}
}

// Total covers all sources and counts against none of them. A 5xx response that arrived in time is returned. A
// hung source is reported only if it had its full timeout.
func TestTotal(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		serve(n, "bad", answers(503, ""))
		for _, name := range []string{"a", "b", "c"} {
			serve(n, name, hangs)
		}

		var blamed []string
		c := clientOn(n, Config{HeaderTimeout: 20 * time.Second, Report: func(a Try) {
			if !errors.Is(a.Err, ErrWaiting) {
				blamed = append(blamed, a.Source.Name)
			}
		}})
		for _, tt := range []struct {
			sources []string
			total   time.Duration
			blamed  []string
			err     error
			status  int
		}{
			{[]string{"a", "b", "c"}, 20*time.Second + time.Millisecond, []string{"a"}, ErrTime, 0},
			{[]string{"a", "b", "c"}, 10 * time.Second, nil, ErrTime, 0},
			{[]string{"bad", "b", "c"}, 10 * time.Second, []string{"bad"}, nil, 503},
		} {
			var sources []Source
			for _, host := range tt.sources {
				sources = append(sources, madeUpOrigin(host))
			}
			blamed = nil
			began := time.Now()
			a, err := c.Do(t.Context(), sources, Request{Method: "GET", Target: "/", Repeatable: true, Total: tt.total})
			status := 0
			if err == nil {
				status = a.Response.StatusCode
				a.Response.Body.Close()
			}
			if err != tt.err || status != tt.status || !slices.Equal(blamed, tt.blamed) || time.Since(began) != tt.total {
				t.Errorf("%v within %v: %v, status %d, blamed %v after %v", tt.sources, tt.total, err, status, blamed,
					time.Since(began))
			}
		}
	})
}

// Some servers write a space before the colon; the fields count all the same.
func TestSpaceBeforeColon(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		s := serveText(n, "a", "HTTP/1.1 200 OK\r\nCache-Control : private\r\nSet-Cookie: a=1\r\nSet-Cookie : b=2\r\n"+
			"Content-Length : 1\r\n\r\nwhole")
		a, err := clientOn(n, Config{}).Do(t.Context(), []Source{s}, Request{Method: "GET", Target: "/", Repeatable: true})
		if err != nil {
			t.Fatal(err)
		}
		defer a.Response.Body.Close()
		body, err := io.ReadAll(a.Response.Body)
		want := http.Header{"Cache-Control": {"private"}, "Set-Cookie": {"a=1", "b=2"}}
		if diff := cmp.Diff(want, a.Response.Header); diff != "" || err != nil || string(body) != "whole" {
			t.Errorf("%q %v, fields (-want +got):\n%s", body, err, diff)
		}
	})
}

func TestWithin(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		release := make(chan struct{})
		s := serve(n, "a", func(w http.ResponseWriter, r *http.Request) {
			w.Write([]byte("begun"))
			w.(http.Flusher).Flush()
			<-release
			w.Write([]byte(", ended"))
		})
		c := clientOn(n, Config{})
		for _, bound := range []time.Duration{20 * time.Millisecond, 0} {
			a, err := c.Do(t.Context(), []Source{s}, Request{Method: "GET", Target: "/", Repeatable: true})
			if err != nil {
				t.Fatal(err)
			}
			a.Within(time.Hour)
			a.Within(bound)
			if bound == 0 {
				close(release)
			}
			b, err := io.ReadAll(a.Response.Body)
			a.Response.Body.Close()
			if whole := err == nil && string(b) == "begun, ended"; whole != (bound == 0) {
				t.Errorf("within %s: %q %v", bound, b, err)
			}
		}
	})
}
