package fetch

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

func source(t *testing.T, h http.HandlerFunc) Source {
	t.Helper()
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return at(t, s.URL)
}

func at(t testing.TB, raw string) Source {
	t.Helper()
	u, err := url.Parse(raw)
	if err != nil {
		t.Fatal(err)
	}
	return Source{Kind: Origin, Name: raw, URL: u}
}

// closed returns a source on a closed port.
func closed(t *testing.T) Source {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	return at(t, "http://"+ln.Addr().String())
}

func answers(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

func TestDo(t *testing.T) {
	garbage, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer garbage.Close()
	go func() {
		for {
			c, err := garbage.Accept()
			if err != nil {
				return
			}
			c.Read(make([]byte, 1000))
			io.WriteString(c, "not http at all\r\n\r\n")
			c.Close()
		}
	}()
	good, bad := source(t, answers(200, "good")), source(t, answers(503, "bad"))
	lacking := source(t, answers(421, "lacking"))
	dead, noise := closed(t), at(t, "http://"+garbage.Addr().String())
	for _, tc := range []struct {
		name       string
		sources    []Source
		repeatable bool
		body       string
		status     int
		text       string
		unusable   bool
		attempts   int
	}{
		{name: "first answers", sources: []Source{good, bad}, repeatable: true, status: 200, text: "good", attempts: 1},
		{name: "dead, then good", sources: []Source{dead, good}, repeatable: true, status: 200, text: "good", attempts: 2},
		{name: "5xx, then good", sources: []Source{bad, good}, repeatable: true, status: 200, text: "good", attempts: 2},
		{name: "5xx, then dead: the 5xx", sources: []Source{bad, dead}, repeatable: true, status: 503, text: "bad",
			attempts: 2},
		{name: "5xx is retried only if repeatable", sources: []Source{bad, good}, status: 503, text: "bad",
			attempts: 1},
		{name: "a refused connection is always passed over", sources: []Source{dead, good}, body: "x", status: 200,
			text: "good", attempts: 2},
		{name: "421, then good", sources: []Source{lacking, good}, repeatable: true, status: 200, text: "good",
			attempts: 2},
		{name: "421, then dead: the 421", sources: []Source{lacking, dead}, repeatable: true, status: 421,
			text: "lacking", attempts: 2},
		{name: "a 5xx outranks a 421", sources: []Source{lacking, bad, lacking}, repeatable: true, status: 503,
			text: "bad", attempts: 3},
		{name: "all dead", sources: []Source{dead, dead}, repeatable: true, attempts: 2},
		{name: "nobody", attempts: 0},
		{name: "garbage", sources: []Source{noise}, repeatable: true, unusable: true, attempts: 1},
		{name: "garbage, then good", sources: []Source{noise, good}, repeatable: true, status: 200, text: "good",
			attempts: 2},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var reported int
			c := New(Config{Node: "a-1", Report: func(Attempt) { reported++ }})
			req := Request{Method: "GET", Target: "/x", Repeatable: tc.repeatable}
			if tc.body != "" {
				req.Method, req.Body, req.ContentLength = "POST", strings.NewReader(tc.body), int64(len(tc.body))
			}
			a, err := c.Do(context.Background(), tc.sources, req)
			if reported != tc.attempts {
				t.Errorf("%d attempts reported, want %d", reported, tc.attempts)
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
	}
}

func TestHeadTimeout(t *testing.T) {
	release := make(chan struct{})
	slow := source(t, func(w http.ResponseWriter, r *http.Request) { <-release })
	defer close(release)
	c := New(Config{HeaderTimeout: 30 * time.Millisecond})
	_, err := c.Do(context.Background(), []Source{slow}, Request{Method: "GET", Target: "/", Repeatable: true})
	var fe *Error
	if !errors.As(err, &fe) || fe.Unusable || !errors.Is(err, errHeaderTimeout) {
		t.Errorf("%v", err)
	}
}

func TestCancellationIsNotReported(t *testing.T) {
	var reports atomic.Int32
	ctx, cancel := context.WithCancel(context.Background())
	hang := make(chan struct{})
	slow := source(t, func(w http.ResponseWriter, r *http.Request) { cancel(); <-hang })
	defer close(hang)
	c := New(Config{Report: func(Attempt) { reports.Add(1) }})
	_, err := c.Do(ctx, []Source{slow, slow}, Request{Method: "GET", Target: "/", Repeatable: true})
	if !errors.Is(err, context.Canceled) || reports.Load() != 0 {
		t.Errorf("%v, %d reports; a client disconnect must not count as a source failure", err, reports.Load())
	}
}

func TestTargetCannotNameAnotherHost(t *testing.T) {
	chosen, other := source(t, answers(200, "chosen")), source(t, answers(200, "other"))

	_, err := New(Config{}).Do(t.Context(), []Source{chosen}, Request{Method: "GET", Target: "@" + other.URL.Host + "/"})
	if err == nil || !strings.Contains(err.Error(), "must begin with a slash") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestOutgoingRequest(t *testing.T) {
	var got *http.Request
	var body []byte
	s := source(t, func(w http.ResponseWriter, r *http.Request) {
		got = r.Clone(context.Background())
		body, _ = io.ReadAll(r.Body)
	})
	c := New(Config{Node: `a"1`})
	a, err := c.Do(context.Background(), []Source{s}, Request{Method: "POST", Target: "/a%2Fb?x=1",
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
}

// A request target has no fragment, so text after # is data.
func TestNumberSign(t *testing.T) {
	var got string
	s := source(t, func(_ http.ResponseWriter, r *http.Request) { got = r.URL.Query().Get("x") })
	a, err := New(Config{}).Do(context.Background(), []Source{s}, Request{Method: "GET", Target: "/a?x=#1#2"})
	if err != nil {
		t.Fatal(err)
	}
	a.Response.Body.Close()
	if got != "#1#2" {
		t.Errorf("x is %q", got)
	}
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
	synctest.Test(t, func(t *testing.T) {
		var blamed []string
		c := New(Config{HeaderTimeout: 20 * time.Second, Transport: roundTrip(func(r *http.Request) (*http.Response, error) {
			if r.URL.Host == "bad" {
				return &http.Response{StatusCode: 503, Body: http.NoBody}, nil
			}
			<-r.Context().Done()
			return nil, r.Context().Err()
		}), Report: func(a Attempt) {
			if !errors.Is(a.Err, ErrWaiting) {
				blamed = append(blamed, a.Source.URL.Host)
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
				sources = append(sources, at(t, "http://"+host))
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

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// Some servers write a space before the colon; the fields count all the same.
func TestSpaceBeforeColon(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	go func() {
		c, err := ln.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		http.ReadRequest(bufio.NewReader(c))
		io.WriteString(c, "HTTP/1.1 200 OK\r\nCache-Control : private\r\nSet-Cookie: a=1\r\nSet-Cookie : "+
			"b=2\r\nContent-Length : 1\r\n\r\nwhole")
	}()
	a, err := New(Config{}).Do(t.Context(), []Source{at(t, "http://"+ln.Addr().String())},
		Request{Method: "GET", Target: "/", Repeatable: true})
	if err != nil {
		t.Fatal(err)
	}
	defer a.Response.Body.Close()
	body, err := io.ReadAll(a.Response.Body)
	want := http.Header{"Cache-Control": {"private"}, "Set-Cookie": {"a=1", "b=2"}}
	if diff := cmp.Diff(want, a.Response.Header); diff != "" || err != nil || string(body) != "whole" {
		t.Errorf("%q %v, fields (-want +got):\n%s", body, err, diff)
	}
}

func TestWithin(t *testing.T) {
	release := make(chan struct{})
	s := source(t, func(w http.ResponseWriter, r *http.Request) {
		w.Write([]byte("begun"))
		w.(http.Flusher).Flush()
		<-release
		w.Write([]byte(", ended"))
	})
	c := New(Config{})
	for _, bound := range []time.Duration{20 * time.Millisecond, 0} {
		a, err := c.Do(context.Background(), []Source{s}, Request{Method: "GET", Target: "/", Repeatable: true})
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
}
