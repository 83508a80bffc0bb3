package http_test

import (
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func withClientLimits(limits edge.Limits) rig.Option {
	return func(c *rig.Config) { c.Limits = limits }
}

// One client keeps 200 requests open at an origin with four workers. Another client must not queue behind them.
func TestClientsTakeTurns(t *testing.T) {
	race.SkipCostly(t)

	const service = 40 * time.Millisecond

	tests := []struct {
		name, method string
		limits       edge.Limits
		headers      []string
		isolated     bool
	}{
		{name: "misses", method: "GET", isolated: true},
		{name: "requests that bypass the cache", method: "PUT", isolated: true},
		{name: "a forged hop", method: "GET", headers: []string{"Mirror-Hop", "v=1; t=1; node=x"}, isolated: true},
		{name: "turned off", method: "GET", limits: edge.Limits{NoTurns: true}},
	}
	for _, tt := range tests {
		rig.RunCase(t, tt.name, func(t *testing.T, n *rig.Network) {
			workers := make(chan struct{}, 4)
			n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) {
				workers <- struct{}{}
				time.Sleep(service)
				<-workers
				return 200, "x"
			}))
			e := n.Edge("europe-1", withClientLimits(tt.limits))

			var keys atomic.Int64
			ask := func(client string, headers ...string) time.Duration {
				began, target := time.Now(), fmt.Sprint("/thing/", keys.Add(1))
				w := e.Do(tt.method, target, "", slices.Concat(headers, []string{"X-Forwarded-For", client})...)
				if w.Body != "x" {
					t.Errorf("%s got %d %s", client, w.Status, w.Body)
				}
				return time.Since(began)
			}

			end := time.Now().Add(6 * time.Second)
			var flood sync.WaitGroup
			for range 200 {
				flood.Go(func() {
					for time.Now().Before(end) {
						ask("192.0.2.1", tt.headers...)
					}
				})
			}

			time.Sleep(5 * time.Second)
			took := ask("192.0.2.2")
			flood.Wait()

			if isolated := took <= 3*service; isolated != tt.isolated {
				t.Errorf("the other client's request took %s", took)
			}
		})
	}
}

func TestRateLimit(t *testing.T) {
	const client, hit = "2001:db8::1", "/thing/stored"
	exempt := []netip.Prefix{netip.MustParsePrefix("2001:db8::/32")}

	tests := []struct {
		name    string
		limits  edge.Limits
		targets []string
		want    []int
	}{
		{"no limit", edge.Limits{}, []string{hit, hit, hit}, []int{200, 200, 200}},
		{"hits and misses", edge.Limits{PerSecond: 2}, []string{"/thing/a", hit, hit}, []int{200, 200, 429}},
		{"an hour", edge.Limits{PerHour: 1}, []string{hit, "/thing/a"}, []int{200, 429}},
		{"misses only", edge.Limits{PerSecond: 1, MissesOnly: true}, []string{hit, "/thing/a", hit, "/thing/b"},
			[]int{200, 200, 200, 429}},
		{"exempt", edge.Limits{PerSecond: 1, Exempt: exempt}, []string{hit, hit}, []int{200, 200}},
		{"pages", edge.Limits{PerSecond: 1}, []string{hit, "/", hit}, []int{200, 200, 429}},
		{"health checks", edge.Limits{PerSecond: 1}, []string{"/-/status.json", "/-/status.json"}, []int{200, 200}},
	}
	for _, tt := range tests {
		rig.RunCase(t, tt.name, func(t *testing.T, n *rig.Network) {
			n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) { return 200, "x" }))
			e := n.Edge("europe-1", withClientLimits(tt.limits))
			e.Get(hit, "X-Forwarded-For", "192.0.2.1")

			for i, target := range tt.targets {
				w := e.Get(target, "X-Forwarded-For", client)
				if w.Status != tt.want[i] {
					t.Fatalf("request %d: %d %s, want %d", i+1, w.Status, w.Body, tt.want[i])
				}
				if w.Status != 429 {
					continue
				}

				if other := e.Get(target, "X-Forwarded-For", "192.0.2.2"); other.Status != 200 {
					t.Errorf("another client got %d", other.Status)
				}

				wait, err := time.ParseDuration(w.Header.Get("Retry-After") + "s")
				if err != nil {
					t.Fatal(err)
				}
				n.Skip(wait)
				if again := e.Get("/thing/new", "X-Forwarded-For", client); again.Status != 200 {
					t.Errorf("after Retry-After: %d", again.Status)
				}
			}
		})
	}
}

func TestLimitedMissGetsAStaleResponse(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) { return 200, "stored" }))
		e := n.Edge("europe-1", withClientLimits(edge.Limits{PerSecond: 1, MissesOnly: true}))
		e.Get("/thing/x", "X-Forwarded-For", "192.0.2.1")
		n.Skip(time.Hour)

		e.Get("/thing/y", "X-Forwarded-For", "192.0.2.1")
		w := e.Get("/thing/x", "X-Forwarded-For", "192.0.2.1")
		if w.Status != 200 || w.Header.Get("Age") != "3600" {
			t.Errorf("%d with Age %s, want the stale response", w.Status, w.Header.Get("Age"))
		}
	})
}

// An exempt client records an alias. A limited client must not get past its limit through it.
func TestFastPathObeysTheRateLimit(t *testing.T) {
	exempt := []netip.Prefix{netip.MustParsePrefix("192.0.2.1/32")}

	for _, missesOnly := range []bool{false, true} {
		limits := edge.Limits{PerHour: 1, Exempt: exempt, MissesOnly: missesOnly}

		c := rig.New(t).Edge("europe-1", rig.FastPath, withClientLimits(limits)).DialFastPath("127.0.0.1")
		c.Warm("GET", "/thing/x", "X-Forwarded-For: 192.0.2.1")

		c.Do("GET", "/thing/x", "X-Forwarded-For: 192.0.2.2")
		second := c.Do("GET", "/thing/x", "X-Forwarded-For: 192.0.2.2")

		refused := second.Header.Get("Retry-After") != ""
		if second.ByFastPath != missesOnly || refused == missesOnly {
			t.Errorf("%+v: fast path %t, refused %t", limits, second.ByFastPath, refused)
		}
	}
}
