package http_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestLeaderLeavesWhileAnotherWaits(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		asked := 0
		n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) {
			asked++
			time.Sleep(time.Second)
			return 200, "one"
		}))
		e := n.Edge("europe-1")
		ctx, leave := context.WithCancel(t.Context())
		left := e.Start(e.NewRequest("GET", "/thing/x", nil).WithContext(ctx))
		synctest.Wait()
		got := make(chan string)
		go func() { got <- edgetest.CacheStatus(e) }()
		synctest.Wait()
		leave()
		<-left
		if w := <-got; w != "200 one fwd=uri-miss; fwd-status=200; ttl=59; stored; collapsed" || asked != 1 {
			t.Errorf("%s; origin got %d requests", w, asked)
		}
	})
}

// Each case is a sequence of origin errors after a 200 was stored.
func TestNotFoundNeedsConfirmation(t *testing.T) {
	const stale = 100 * time.Second // past stale-while-revalidate, but within stale-if-error
	type step struct {
		wait time.Duration
		a, b int // each origin's status; b is 0 if there is one origin
		want string
	}
	nothingLeft := step{0, 500, 500,
		`500 gone fwd=uri-miss; fwd-status=500; detail="an error does not replace an answer"`}

	for name, steps := range map[string][]step{
		"one origin that means it": {
			{stale, 404, 0, `200 stored fwd=stale; fwd-status=404; ttl=-40; detail="404 not confirmed"`},
			{time.Second / 2, 404, 0, `200 stored hit; ttl=-40; detail="404 not confirmed"`}, // within the second
			{2 * time.Second, 404, 0, `404 gone hit; ttl=3`},                                 // confirmed in the background
		},
		"one origin that recovers": {
			{stale, 404, 0, `200 stored fwd=stale; fwd-status=404; ttl=-40; detail="404 not confirmed"`},
			{2 * time.Second, 200, 0, `200 stored hit; ttl=59`},
		},
		"400 then 404": {
			{stale, 400, 0, `200 stored fwd=stale; fwd-status=400; ttl=-40; detail="400 not confirmed"`},
			{1500 * time.Millisecond, 404, 0, `200 stored hit; ttl=-41; detail="404 not confirmed"`},
			{1500 * time.Millisecond, 404, 0, `404 gone hit; ttl=4`},
		},
		"a second origin agrees": {{stale, 404, 404, `404 gone fwd=stale; fwd-status=404; ttl=5; stored`}},
		"a second origin has it": {{stale, 404, 200, `200 stored fwd=stale; fwd-status=304; ttl=60; stored`}},
		"a second origin is broken": {{stale, 404, 500,
			`200 stored fwd=stale; fwd-status=404; ttl=-40; detail="404 not confirmed"`}},
		"401 at once": {{stale, 401, 200, `401 gone fwd=stale; fwd-status=401; detail=no-store`}, nothingLeft},
		"403 at once": {{stale, 403, 200, `403 gone fwd=stale; fwd-status=403; detail=no-store`}, nothingLeft},
		"410 at once": {{stale, 410, 200, `410 gone fwd=stale; fwd-status=410; detail=no-store`}, nothingLeft},
		"451 at once": {{stale, 451, 200, `451 gone fwd=stale; fwd-status=451; detail=no-store`}, nothingLeft},
		"429 leaves the stored one": {{stale, 429, 429,
			`200 stored fwd=stale; fwd-status=429; ttl=-40; detail=stale-if-error`}},
		"fresh for a short time": {{stale, 404, 404, `404 gone fwd=stale; fwd-status=404; ttl=5; stored`},
			{4 * time.Second, 200, 200, `404 gone hit; ttl=1`},
			{4 * time.Second, 200, 200, `200 stored fwd=stale; fwd-status=200; ttl=60; stored`}},
		"while it may be used as it is": {{65 * time.Second, 404, 0,
			`200 stored hit; ttl=-5; detail=stale-while-revalidate`}, {time.Second / 2, 404, 0,
			`200 stored hit; ttl=-5; detail=stale-while-revalidate`}, {2 * time.Second, 404, 0, `404 gone hit; ttl=3`}},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			var a, b atomic.Int64 // each origin's status
			answer := func(status *atomic.Int64) func(*http.Request) (int, string) {
				return func(*http.Request) (int, string) {
					if count := int(status.Load()); count > 0 && count != 200 {
						return count, "gone"
					}
					return 200, "stored"
				}
			}
			n.Origin("a.test", edgetest.Tagged(answer(&a)))
			if steps[0].b != 0 {
				n.Origin("b.test", edgetest.Tagged(answer(&b)))
			}
			e := n.Edge("europe-1")
			edgetest.CacheStatus(e)
			for i, step := range steps {
				a.Store(int64(step.a))
				b.Store(int64(step.b))
				synctest.Sleep(step.wait)
				if got := edgetest.CacheStatus(e); got != step.want {
					t.Errorf("step %d:\n got %s\nwant %s", i, got, step.want)
				}
				synctest.Wait()
			}
		})
	}
}

// Without a catalogue, a 404 needs no confirmation.
func TestNotFoundWithoutCatalogue(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var status atomic.Int64
		n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) {
			if count := int(status.Load()); count > 0 {
				return count, "gone"
			}
			return 200, "stored"
		}))
		e := n.Edge("europe-1", rig.NoCatalogue)
		edgetest.CacheStatus(e)
		status.Store(404)
		if got := edgetest.CacheStatus(e); !strings.HasPrefix(got, "404 gone fwd=stale; fwd-status=404") ||
			!strings.Contains(got, "stored") {
			t.Errorf("a 404: %s", got)
		}
	})
}

// Neither a 429 nor rate limit headers are stored.
func TestLimitsAreNotStored(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(rig.Respond(http.StatusTooManyRequests, "", "Cache-Control", "max-age=60"))
		for range 2 {
			e.Get("/thing/x")
		}
		if count := e.Origin.Count(); count != 2 {
			t.Errorf("a 429 with freshness: the origin got %d requests, want 2", count)
		}
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			for _, name := range []string{"X-RateLimit-Limit", "X-RateLimit-Remaining", "X-RateLimit-Reset", "RateLimit",
				"RateLimit-Policy", "X-Rate-Limit-Used"} {
				w.Header().Set(name, "1")
			}
			io.WriteString(w, "{}")
		})
		for i := range 2 {
			w := e.Get("/thing/x")
			if hit := w.IsHit(); hit != (i == 1) {
				t.Errorf("%v", w.Header)
			}
			for name := range w.Header {
				if strings.Contains(strings.ToLower(name), "rate") {
					t.Errorf("answer %d has %s", i, name)
				}
			}
		}
	})
}
