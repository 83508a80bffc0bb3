package fetch

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// transportFunc is a transport without a network.
type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func clientThatGets(status int, h http.Header, body string) *Client {
	return New(Config{Transport: transportFunc(func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: status, Header: h, Body: io.NopCloser(strings.NewReader(body))}, nil
	})})
}

func TestHighestFinalStatus(t *testing.T) {
	for status, valid := range map[int]bool{599: true, 600: false} {
		client := clientThatGets(status, http.Header{"Age\t": {"1"}}, "")

		a, err := client.Do(t.Context(), []Source{madeUpOrigin("a")}, Request{Method: "GET", Target: "/"})
		if (err == nil) != valid || (valid && a.Response.Header.Get("Age") != "1") {
			t.Errorf("status %d: got %+v, %v", status, a, err)
		}
		if err == nil {
			a.Response.Body.Close()
		}
	}
}

func TestWhichTimeoutApplies(t *testing.T) {
	for _, c := range []struct {
		repeatable                           bool
		wait, total, timeout, patience, want time.Duration // in seconds
	}{
		{repeatable: true, want: 30},
		{repeatable: false, wait: 5, want: 60},
		{repeatable: true, timeout: 40, want: 30},
		{repeatable: true, wait: 5, timeout: 40, want: 5},
		{repeatable: true, wait: 5, timeout: 4, want: 4},
		{repeatable: true, wait: 5, total: 3, want: 3},
		{repeatable: true, patience: 90, want: 90},
		{repeatable: true, wait: 5, patience: 90, want: 5},
		{repeatable: false, wait: 5, patience: 90, want: 90},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			source, began := serve(n, "a", hangs), time.Now()
			source.Timeout, source.Patience = c.timeout*time.Second, c.patience*time.Second

			_, err := clientOn(n, Config{}).Do(t.Context(), []Source{source}, Request{Method: "GET", Target: "/",
				Repeatable: c.repeatable, Wait: c.wait * time.Second, Total: c.total * time.Second})
			if took := time.Since(began); err == nil || took != c.want*time.Second {
				t.Errorf("%+v: %v after %s", c, err, took)
			}
		})
	}
}

// Source a fails after it has read some bytes of the body.
func TestBodyAfterAFailedSource(t *testing.T) {
	for _, c := range []struct {
		body         io.Reader
		length, read int64
		want         string
	}{
		{strings.NewReader("body"), 4, 2, "body"},
		{strings.NewReader("body"), -1, 0, "body"},
		{strings.NewReader("body"), -1, 2, "no answer"},
		{iotest.ErrReader(errors.New("reset")), 4, 0, ErrRequestBody.Error()},
	} {
		client := New(Config{Transport: transportFunc(func(r *http.Request) (*http.Response, error) {
			if r.URL.Host == "a.test" {
				io.CopyN(io.Discard, r.Body, c.read)
				return nil, io.EOF
			}
			return &http.Response{StatusCode: 200, Header: http.Header{}, Body: r.Body}, nil
		})})

		a, err := client.Do(t.Context(), []Source{madeUpOrigin("a"), madeUpOrigin("b")},
			Request{Method: "POST", Target: "/", Body: c.body, ContentLength: c.length, Repeatable: true})
		got := []byte(fmt.Sprint(err))
		if err == nil {
			got, _ = io.ReadAll(a.Response.Body)
			a.Response.Body.Close()
		}

		if !strings.Contains(string(got), c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestResumeAtTheEnds(t *testing.T) {
	for _, c := range []struct {
		status         int
		at, body       string
		offset, length int64
		want           string
	}{
		{206, "bytes 3-3/4", "3", 3, -1, "3"},
		{206, "bytes 3-3/*", "3", 3, 4, "3"},
		{206, "bytes 3-3/*", "3", 3, -1, "refused"},
		{206, "bytes 3-3", "3", 3, 4, "refused"},
		{200, "", "0123", 3, -1, "3"},
		{200, "", "0123", 0, 4, "0123"},
	} {
		client := clientThatGets(c.status, http.Header{"Etag": {`"1"`}, "Content-Range": {c.at}}, c.body)
		req := Request{Method: "GET", Target: "/"}

		got := []byte("refused")
		if a, err := client.Resume(t.Context(), []Source{madeUpOrigin("a")}, req, c.offset, `"1"`, c.length); err == nil {
			got, _ = io.ReadAll(a.Response.Body)
			a.Response.Body.Close()
		}

		if string(got) != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestHeadersOfOneClientAreSeparated(t *testing.T) {
	const next = `</2>; rel="next"`
	limits := http.Header{"X-Ratelimit-Limit": {"1"}, "X-Rate-Limit-Reset": {"2"}, "Ratelimit": {"3"}}
	h := limits.Clone()
	h["Link"] = []string{`</a>; rel="alternate"`, next}

	if got := RateLimits(h); !reflect.DeepEqual(got, limits) {
		t.Errorf("the rate limits are %v", got)
	}

	DropRateLimits(h)
	DropAlternateLinks(h)
	if !reflect.DeepEqual(h, http.Header{"Link": {next}}) {
		t.Errorf("%v is left", h)
	}
}

func TestLoopMemberIsAQuotedString(t *testing.T) {
	if got, want := loopMember("a\x1f ~\x7f\\\"é"), `mirrornet; node="a ~"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestSecondFamilyKeepsAllItsAddresses(t *testing.T) {
	var addresses []netip.Addr
	for _, text := range []string{"2001:db8::1", "192.0.2.1", "192.0.2.2", "192.0.2.3"} {
		addresses = append(addresses, netip.MustParseAddr(text))
	}

	if got := alternate(addresses); !reflect.DeepEqual(got, addresses) {
		t.Errorf("got %v", got)
	}
}

func TestErrorTypeOfASpan(t *testing.T) {
	for cause, want := range map[error]string{
		errHeaderTimeout: "timeout", errNoLife: "timeout", errBusy: "timeout", ErrTime: "timeout",
		errUnreachable: "unreachable", io.EOF: "",
	} {
		if got := errorType(cause); got != want {
			t.Errorf("%v: got %q, want %q", cause, got, want)
		}
	}
}

func TestWaitBeforeHedging(t *testing.T) {
	var tracker originTracker
	if got := tracker.beginRequest("a"); got != time.Second {
		t.Errorf("without samples: %s", got)
	}

	tracker.noteResponseTime("quick", time.Millisecond)
	for i := range time.Duration(128) {
		tracker.noteResponseTime("a", (128-i)*8*time.Millisecond)
	}

	// The 95th percentile is the 122nd sample, and the wait is a quarter longer.
	for name, want := range map[string]time.Duration{"quick": 250, "a": 1220} {
		if got := tracker.beginRequest(name); got != want*time.Millisecond {
			t.Errorf("%s: %s, want %d ms", name, got, want)
		}
	}

	for length, want := range map[int64]time.Duration{-1: 300, 2047: 300, 2048: 600, 1 << 20: 2000} {
		if got := allowForBody(300*time.Millisecond, length); got != want*time.Millisecond {
			t.Errorf("a body of %d bytes: %s, want %d ms", length, got, want)
		}
	}
}

func TestOneRequestInTwentyIsHedged(t *testing.T) {
	var tracker originTracker

	for _, c := range []struct{ requests, want int }{{500, 10}, {19, 0}, {1, 1}} {
		for range c.requests {
			tracker.beginRequest("a")
		}

		got := 0
		for got < 100 && tracker.grantHedge("a", time.Time{}) {
			got++
		}
		if got != c.want {
			t.Errorf("%+v: got %d hedges", c, got)
		}
	}
}
