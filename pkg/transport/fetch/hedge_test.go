package fetch

import (
	"bytes"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// When a fast origin hangs, all its pending requests are hedged after its usual latency.
func TestHedgeHungOrigin(t *testing.T) {
	bubble(t, func(t *testing.T, o *origins, ask func(string, string) (string, time.Duration, error)) {
		for range 20 {
			ask("GET", "/")
		}
		o.set("a", never)
		var wg sync.WaitGroup
		for range 200 {
			wg.Go(func() {
				if from, took, err := ask("GET", "/"); from != "b" || took > hedgeFloor+2*budgetCheckEvery {
					t.Errorf("%q after %s, %v", from, took, err)
				}
			})
		}
		wg.Wait()
	}, 50*time.Millisecond, 50*time.Millisecond)
}

// An origin that becomes slow keeps its requests, and the next one gets few of them: a burst of ten, and one in twenty.
func TestHedgeSlowOrigin(t *testing.T) {
	for _, clients := range []int{1, 4, 40} {
		bubble(t, func(t *testing.T, o *origins, ask func(string, string) (string, time.Duration, error)) {
			for range 20 {
				ask("GET", "/")
			}
			o.set("a", time.Second)
			o.set("b", time.Second)
			before := o.count("b")
			var wg sync.WaitGroup
			const each = 50
			for i := range clients {
				wg.Go(func() {
					time.Sleep(time.Second * time.Duration(i) / time.Duration(clients))
					for range each {
						if _, took, err := ask("GET", "/"); took > time.Second || err != nil {
							t.Errorf("after %s, %v", took, err)
						}
					}
				})
			}
			wg.Wait()
			if extra := o.count("b") - before; extra > hedgeBurst+clients*each/hedgeShare {
				t.Errorf("%d clients: of %d requests, %d went to the other origin too", clients, clients*each, extra)
			}
		}, 50*time.Millisecond, 50*time.Millisecond)
	}
}

func TestHedgeWaitsLongerForALargeBatch(t *testing.T) {
	for _, c := range []struct {
		ids   int
		takes time.Duration
		from  string
		after time.Duration
	}{
		{50, 600 * time.Millisecond, "b", hedgeFloor},
		{950, 600 * time.Millisecond, "a", 600 * time.Millisecond},
		{950, never, "b", unresponsiveAfter},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			o, client := serveOrigins(n, time.Millisecond, 0), clientOn(n, Config{})

			post := func(ids int) string {
				body := bytes.Repeat([]byte(`"ENSG00000157764",`), ids)
				answer, err := client.Do(t.Context(), o.sources, Request{Method: "POST", Target: "/", Repeatable: true,
					Body: bytes.NewReader(body), ContentLength: int64(len(body))})
				if err != nil {
					t.Fatal(err)
				}
				answer.Response.Body.Close()
				return answer.Source.Name
			}
			for range 20 {
				post(1)
			}

			o.set("a", c.takes)
			began := time.Now()
			from := post(c.ids)
			if took := time.Since(began); from != c.from || took != c.after {
				t.Errorf("%d IDs: %s after %s, want %s after %s", c.ids, from, took, c.from, c.after)
			}
			if hedged := o.count("b") > 0; hedged != (c.from == "b") {
				t.Errorf("%d IDs: the second origin got %d requests", c.ids, o.count("b"))
			}
		})
	}
}

// For a slow request among fast ones, the first response wins.
func TestHedgeLongRequest(t *testing.T) {
	bubble(t, func(t *testing.T, o *origins, ask func(string, string) (string, time.Duration, error)) {
		for range 20 {
			ask("GET", "/quick")
		}
		if from, took, err := ask("GET", "/"); from != "a" || took != 20*time.Second || o.count("b") != 1 {
			t.Errorf("%q after %s, %v; the other origin got %d requests", from, took, err, o.count("b"))
		}
	}, 20*time.Second, 20*time.Second)
}
