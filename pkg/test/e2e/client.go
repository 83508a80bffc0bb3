package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// Reply is a response with its complete body.
type Reply struct {
	*http.Response
	Text string
	Took time.Duration
}

// CacheStatus returns the Cache-Status header.
func (r *Reply) CacheStatus() string { return r.Header.Get("Cache-Status") }

var client = &http.Client{
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	Transport:     &http.Transport{MaxIdleConnsPerHost: 256, DisableCompression: true},
	Timeout:       time.Minute,
}

// Ask sends a request to port, which is given as in make run. fields holds alternating header names and values, and may
// include Host.
func (n *Network) Ask(method string, port int, target, body string, fields ...string) (*Reply, error) {
	req, err := http.NewRequestWithContext(context.Background(), method, fmt.Sprintf("http://127.0.0.1:%d%s",
		n.Port(port), target), strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	for i := 0; i+1 < len(fields); i += 2 {
		if fields[i] == "Host" {
			req.Host = fields[i+1]
		} else {
			req.Header.Set(fields[i], fields[i+1])
		}
	}
	begin := time.Now()
	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, err
	}
	return &Reply{resp, string(text), time.Since(begin)}, nil
}

// Get sends a GET request, and fails the test if no response arrives.
func (n *Network) Get(port int, target string, fields ...string) *Reply {
	n.t.Helper()
	r, err := n.Ask(http.MethodGet, port, target, "", fields...)
	if err != nil {
		n.t.Fatal(err)
	}
	return r
}

// OriginCount returns the number of API requests that the origin has received.
func (n *Network) OriginCount() int {
	n.t.Helper()
	var s struct{ Requests int }
	if err := json.Unmarshal([]byte(n.Get(8000, "/-/status.json").Text), &s); err != nil {
		n.t.Fatal(err)
	}
	return s.Requests
}

// Within calls try until it succeeds, and returns the elapsed time. It fails the test if a call that began
// after limit fails. An earlier failure may be out of date, because a busy machine can stop the test at any line.
func Within(t testing.TB, limit time.Duration, what string, try func() error) time.Duration {
	t.Helper()
	begin := time.Now()

	for {
		isLast := time.Since(begin) > limit

		err := try()
		if took := time.Since(begin); err == nil {
			t.Logf("%s: %d ms", what, took.Milliseconds())
			return took
		} else if isLast {
			t.Fatalf("%s: not within %s: %v", what, limit, err)
		}

		// Each call costs CPU time, so the pauses grow with the wait.
		time.Sleep(min(20*time.Millisecond+time.Since(begin)/8, 250*time.Millisecond))
	}
}
