package fetch

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// crowded is an origin that sends a long answer, and lets some connections time out meanwhile.
type crowded struct {
	full  int // number of connection tries that will time out
	tried int
}

func (c *crowded) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Path == "/long" {
		return &http.Response{StatusCode: 200, Header: http.Header{}, Body: io.NopCloser(slow{}), Request: r}, nil
	}
	c.tried++
	if c.full--; c.full >= 0 {
		time.Sleep(3 * time.Second)
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: os.ErrDeadlineExceeded}
	}
	return &http.Response{StatusCode: 200, Header: http.Header{}, Body: http.NoBody, Request: r}, nil
}

// slow is a body that sends a byte each second.
type slow struct{}

func (slow) Read(b []byte) (int, error) { time.Sleep(time.Second); return 1, nil }

// After a connect timeout, a busy origin is retried within the header timeout. One that sends nothing is not.
func TestBusyOriginIsRetried(t *testing.T) {
	for _, c := range []struct {
		name   string
		method string
		works  bool
		full   int
		tried  int
		err    bool
	}{
		{"works, and has a place later", "GET", true, 2, 3, false},
		{"works, and the request must not be repeated", "POST", true, 2, 3, false},
		{"works, and never has a place", "GET", true, 1000, 10, true},
		{"sends nothing", "GET", false, 2, 1, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o := &crowded{full: c.full}
				var mu sync.Mutex
				var lastReport []Try
				report := func(a Try) {
					mu.Lock()
					defer mu.Unlock()
					lastReport = append(lastReport, a)
				}
				client := New(Config{Transport: o, HeaderTimeout: 30 * time.Second, Report: report})
				sources := []Source{{Kind: Origin, Name: "a", URL: &url.URL{Scheme: "http", Host: "a"}}}
				if c.works {
					long, err := client.Do(t.Context(), sources, Request{Method: "GET", Target: "/long", Repeatable: true})
					if err != nil {
						t.Fatal(err)
					}
					ended := make(chan struct{})
					stop := make(chan struct{})
					go func() {
						defer close(ended)
						for {
							select {
							case <-stop:
								return
							default:
								long.Response.Body.Read(make([]byte, 1))
							}
						}
					}()
					defer func() { close(stop); <-ended; long.Response.Body.Close() }()
				}
				answer, err := client.Do(t.Context(), sources,
					Request{Method: c.method, Target: "/", Repeatable: c.method == "GET"})
				if err == nil {
					answer.Response.Body.Close()
				}
				if (err != nil) != c.err || o.tried != c.tried {
					t.Errorf("%d tries, %v; want %d", o.tried, err, c.tried)
				}
				if client.Works("a") != c.works {
					t.Errorf("the origin works: %v", client.Works("a"))
				}
				mu.Lock()
				defer mu.Unlock()
				for _, a := range lastReport {
					if a.Err != nil && !errors.Is(a.Err, ErrWaiting) && a.Late() != c.works {
						t.Errorf("reported as %v", a.Err)
					}
				}
			})
		})
	}
}
