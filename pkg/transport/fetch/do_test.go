package fetch

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// origins are servers that each answer after a time of their own, or never.
type origins struct {
	sources []Source

	mu    sync.Mutex // guards the fields below
	takes map[string]time.Duration
	asked map[string]int
}

const never = 24 * time.Hour

func (o *origins) set(host string, takes time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.takes[host] = takes
}

func (o *origins) count(host string) int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.asked[host]
}

// serveOrigins starts origins a, b … that take the given times to answer.
func serveOrigins(n *simnet.Network, takes ...time.Duration) *origins {
	o := &origins{takes: map[string]time.Duration{}, asked: map[string]int{}}
	for i, d := range takes {
		name := string(rune('a' + i))
		o.takes[name] = d
		o.sources = append(o.sources, serve(n, name, o.respond))
	}
	return o
}

func (o *origins) respond(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimSuffix(r.Host, ".test")

	o.mu.Lock()
	takes := o.takes[name]
	o.asked[name]++
	o.mu.Unlock()

	if r.URL.Path == "/quick" {
		takes = 0
	}
	answersAfter(takes, 200, name)(w, r)
}

// bubble runs a test with the origins of serveOrigins.
func bubble(t *testing.T, test func(*testing.T, *origins, func(method, target string) (string, time.Duration, error)),
	takes ...time.Duration) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		o, c := serveOrigins(n, takes...), clientOn(n, Config{})
		test(t, o, func(method, target string) (string, time.Duration, error) {
			began := time.Now()
			answer, err := c.Do(t.Context(), o.sources, Request{Method: method, Target: target, Repeatable: method == "GET"})
			if err != nil {
				return "", time.Since(began), err
			}
			defer answer.Response.Body.Close()
			body, err := io.ReadAll(answer.Response.Body)
			return string(body), time.Since(began), err
		})
	})
}

// An unresponsive origin delays the first request by a second and later requests not at all. After it recovers, it is
// preferred again.
func TestUnresponsiveOrigin(t *testing.T) {
	bubble(t, func(t *testing.T, o *origins, ask func(string, string) (string, time.Duration, error)) {
		if from, took, err := ask("GET", "/"); from != "b" || took != hedgeUnknown {
			t.Errorf("first request: %q after %s, %v", from, took, err)
		}
		for range 100 {
			for _, method := range []string{"GET", "POST"} {
				if from, took, err := ask(method, "/"); from != "b" || took != 0 {
					t.Fatalf("later %s: %q after %s, %v", method, from, took, err)
				}
			}
			time.Sleep(200 * time.Millisecond)
		}
		if n := o.count("a"); n < 3 || n > 6 {
			t.Errorf("the unresponsive origin got %d requests in 20 s, want one trial every 5 s", n)
		}
		o.set("a", time.Second) // slower than the other one
		time.Sleep(trialEvery)
		if from, took, err := ask("GET", "/"); from != "b" || took != 0 {
			t.Errorf("trial: %q after %s, %v", from, took, err)
		}
		synctest.Sleep(time.Second)
		if from, _, _ := ask("POST", "/"); from != "a" {
			t.Errorf("after it recovered: %q", from)
		}
	}, never, 0)
}

// Several hung origins share one timeout.
func TestSeveralUnresponsiveOrigins(t *testing.T) {
	bubble(t, func(t *testing.T, _ *origins, ask func(string, string) (string, time.Duration, error)) {
		if from, took, err := ask("GET", "/"); from != "d" || took >= 2*unresponsiveAfter {
			t.Errorf("%q after %s, %v", from, took, err)
		}
	}, never, never, never, 0)
	bubble(t, func(t *testing.T, _ *origins, ask func(string, string) (string, time.Duration, error)) {
		_, took, err := ask("GET", "/")
		var none *Error
		if !errors.As(err, &none) || !none.Late || none.Unsafe || took != 30*time.Second {
			t.Errorf("%v after %s", err, took)
		}
	}, never, never, never)
}

// A slow origin gets the full timeout, however many origins there are.
func TestSlowOrigins(t *testing.T) {
	for _, takes := range [][]time.Duration{{29 * time.Second}, {29 * time.Second, 29 * time.Second},
		{29 * time.Second, never, never}} {
		bubble(t, func(t *testing.T, _ *origins, ask func(string, string) (string, time.Duration, error)) {
			if from, took, err := ask("GET", "/"); from != "a" || took != 29*time.Second {
				t.Errorf("%v: %q after %s, %v", takes, from, took, err)
			}
		}, takes...)
	}
}

// When the hedge budget is spent, one slow request to an active origin is not hedged at once.
func TestSlowRequest(t *testing.T) {
	bubble(t, func(t *testing.T, o *origins, ask func(string, string) (string, time.Duration, error)) {
		ask("GET", "/quick")
		done := make(chan string, hedgeBurst+1)
		for range cap(done) {
			go func() { from, _, _ := ask("GET", "/"); done <- from }()
		}
		for range 20 { // keeps the origin active without earning another hedge
			time.Sleep(500 * time.Millisecond)
			if from, took, err := ask("GET", "/quick"); from != "a" || took != 0 {
				t.Errorf("beside it: %q after %s, %v", from, took, err)
			}
		}
		by := map[string]int{}
		for range cap(done) {
			by[<-done]++
		}
		if by["a"] != 1 || o.count("b") != hedgeBurst {
			t.Errorf("served by %v; the other origin got %d requests", by, o.count("b"))
		}
	}, 11*time.Second, 0)
}

// An unsafe request goes to one origin and has a longer timeout.
func TestUnsafeRequestWaits(t *testing.T) {
	for takes, want := range map[time.Duration]string{59 * time.Second: "a", 61 * time.Second: ""} {
		bubble(t, func(t *testing.T, o *origins, ask func(string, string) (string, time.Duration, error)) {
			from, took, err := ask("POST", "/")
			var none *Error
			if from != want || o.count("b") != 0 || took != min(takes, time.Minute) ||
				want == "" && (!errors.As(err, &none) || !none.Late || !none.Unsafe || none.Unsent) {
				t.Errorf("%s: %q after %s, %v; the other origin got %d requests", takes, from, took, err, o.count("b"))
			}
		}, takes, 0)
	}
}
