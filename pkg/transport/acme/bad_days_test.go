package acme

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/util/wake"
)

// A badDay is a way in which the CA fails, or the route to it.
type badDay struct {
	name    string
	respond func(*testCA, *http.Request) (*http.Response, error)
	// orders is the most that three nodes may try for two hostnames in ten minutes. 0 leaves that open.
	orders int
}

var badDays = []badDay{
	{name: "down", respond: func(*testCA, *http.Request) (*http.Response, error) {
		return nil, errors.New("connection refused")
	}},
	{name: "hangs", respond: func(_ *testCA, r *http.Request) (*http.Response, error) {
		wake.After(r.Context(), day)
		return nil, r.Context().Err()
	}},
	{name: "a proxy's page", respond: func(*testCA, *http.Request) (*http.Response, error) {
		w := httptest.NewRecorder()
		io.WriteString(w, "<html>Log in first")
		return w.Result(), nil
	}},
	{name: "500", respond: refusingOrders(500, "")},
	{name: "403", respond: refusingOrders(403, "")},
	{name: "429", respond: refusingOrders(429, ""), orders: 6},
	{name: "429 with Retry-After", respond: refusingOrders(429, "240"), orders: 6},
	{name: "503 with Retry-After", respond: refusingOrders(503, "240"), orders: 3},
	{name: "the first certificate is cut", orders: 6, respond: changingChains(func(chain []byte) []byte {
		return chain[:len(chain)/2]
	})},
	{name: "the second certificate is cut", orders: 6, respond: changingChains(func(chain []byte) []byte {
		return slices.Concat(chain, chain[:len(chain)/2])
	})},
}

func refusingOrders(status int, retryAfter string) func(*testCA, *http.Request) (*http.Response, error) {
	return func(ca *testCA, r *http.Request) (*http.Response, error) {
		if r.URL.Path != "/order" {
			return ca.RoundTrip(r)
		}

		w := httptest.NewRecorder()
		w.Header().Set("Content-Type", "application/problem+json")
		w.Header().Set("Retry-After", retryAfter)
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"type": "urn:ietf:params:acme:error:refused", "status": %d}`, status)
		return w.Result(), nil
	}
}

func changingChains(change func([]byte) []byte) func(*testCA, *http.Request) (*http.Response, error) {
	return func(ca *testCA, r *http.Request) (*http.Response, error) {
		resp, err := ca.RoundTrip(r)
		if err == nil && r.URL.Path == "/chain" {
			chain, _ := io.ReadAll(resp.Body)
			resp.Body = io.NopCloser(bytes.NewReader(change(chain)))
		}
		return resp, err
	}
}

// A badRoute leads to a CA that has a bad day until isOver is set.
type badRoute struct {
	ca     *testCA
	day    badDay
	isOver atomic.Bool
	orders atomic.Int32
}

func (b *badRoute) RoundTrip(r *http.Request) (*http.Response, error) {
	// acmez reads the directory under a lock of the whole process, and simulated time stands still at a lock.
	if b.isOver.Load() || strings.HasPrefix(r.URL.Path, "/directory") {
		return b.ca.RoundTrip(r)
	}

	if r.URL.Path == "/order" {
		b.orders.Add(1)
	}
	return b.day.respond(b.ca, r)
}

// A renewal is a network whose certificates of 90 days are due in two minutes.
type renewal struct {
	*simulation
	ca     *testCA
	expiry time.Time // of the later one
}

func beforeRenewal(t *testing.T, ca *testCA) *renewal {
	r := &renewal{simulation: &simulation{t: t}, ca: ca}
	first := r.join("first", ca, nil)
	time.Sleep(10 * time.Second)
	first.stop()

	r.expiry = time.Now().Add(90 * day)
	time.Sleep(60*day - 2*time.Minute)

	// This node only hands out the certificates.
	r.join("first", ca, func(n *testNode) {
		n.config.Dir, n.config.Settled = first.config.Dir, func() bool { return false }
	})
	return r
}

func (r *renewal) join(name string, route http.RoundTripper, change func(*testNode)) *testNode {
	return r.start(name, func(n *testNode) {
		n.config.Account, n.transport = r.ca.config.Account, route
		if change != nil {
			change(n)
		}
	})
}

func (r *renewal) wantRenewed(when string, want bool, nodes ...*testNode) {
	r.t.Helper()

	for i, n := range nodes {
		for _, name := range n.config.Names() {
			pair := n.manager.Certificate(name)
			if pair == nil || pair.Leaf.NotAfter.After(r.expiry) != want {
				r.t.Errorf("%s, node %d, %s: want renewed = %v; %+v", when, i, name, want, n.manager.Status(time.Now()))
			}
		}
	}
}

func TestBadDaysOfTheAuthority(t *testing.T) {
	race.SkipCostly(t)

	for _, bad := range badDays {
		withCA(t, bad.name, func(t *testing.T, ca *testCA) {
			r, route := beforeRenewal(t, ca), &badRoute{ca: ca, day: bad}
			nodes := []*testNode{r.join("a", route, nil), r.join("b", route, nil), r.join("c", route, nil)}

			time.Sleep(12 * time.Minute)
			r.wantRenewed("during the day", false, nodes...)
			if !slices.ContainsFunc(nodes, func(n *testNode) bool { return n.manager.Status(time.Now()).Problems != nil }) {
				t.Error("no node warns")
			}
			if got := int(route.orders.Load()); got > cmp.Or(bad.orders, got) {
				t.Errorf("%d orders, want %d at most", got, bad.orders)
			}

			route.isOver.Store(true)
			time.Sleep(12 * time.Minute)
			r.wantRenewed("after the day", true, nodes...)
			r.after(0, 0)
		})
	}
}

func TestOneSoundNodeRenews(t *testing.T) {
	race.SkipCostly(t)

	for _, ahead := range []time.Duration{0, 25 * time.Second, 3 * day} {
		for _, bad := range badDays {
			withCA(t, fmt.Sprint(bad.name, "/", ahead), func(t *testing.T, ca *testCA) {
				r := beforeRenewal(t, ca)
				unsound := r.join("unsound", &badRoute{ca: ca, day: bad}, func(n *testNode) { n.ahead = ahead })

				time.Sleep(130 * time.Second) // the unsound node fails first
				sound := r.join("sound", ca, nil)

				time.Sleep(9 * time.Minute)
				r.wantRenewed("in the end", true, sound, unsound)
			})
		}
	}
}

// 0.10.0 has saved every failure, with the times of its own clock.
func TestFailuresOfAnEarlierVersion(t *testing.T) {
	for _, test := range []struct {
		name    string
		failure record
		wait    time.Duration
		orders  int32
	}{
		{"a node's own error", record{Errors: 9}, 10 * time.Minute, 2},
		{"a refusal", record{Refusals: 4}, time.Hour, 1},
		{"a refusal by a wrong clock", record{Refusals: 1}, 100 * day, 2},
	} {
		t.Run(test.name, func(t *testing.T) {
			simulate(t, func(s *simulation) {
				s.start("a", func(n *testNode) {
					r := test.failure
					r.Kind, r.Name, r.Text, r.Version, r.Due = kindFailure, "a.test", "failed", 1, time.Now().Add(test.wait)
					if err := newDisk(n.config).write(r); err != nil {
						s.t.Fatal(err)
					}
				})

				time.Sleep(time.Minute)
				s.wantOrders(test.orders)
			})
		})
	}
}
