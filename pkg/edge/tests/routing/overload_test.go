package routing_test

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// An overloaded region still fetches from the key's owner, but not from an origin.
func TestOverloadedRegionStore(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Respond(200, "x"))
		n.Edges("asia-1", "asia-2")
		owned := edgetest.OwnedBy(t, n, "asia-2")
		fresh, stale, never := owned(), owned(), owned()
		if w := n.Node("asia-2").Get(stale); w.Status != 200 {
			t.Fatal(w.Status)
		}
		n.Skip(time.Hour) // within stale-if-error
		if w := n.Node("asia-2").Get(fresh); w.Status != 200 {
			t.Fatal(w.Status)
		}
		for _, e := range n.Nodes() {
			asia := e.World().Status["asia"]
			asia.Overloaded = true
			e.World().Status["asia"] = asia
		}
		before := origin.Count()
		for _, target := range []string{fresh, stale} {
			if w := n.Node("asia-1").Get(target); w.Status != 200 || w.Body != "x" {
				t.Errorf("asia-2 has it: %d %s %v", w.Status, w.Body, w.Header["Cache-Status"])
			}
		}
		if w := n.Node("asia-1").Get(never); w.Status != 503 || w.Header.Get("Retry-After") == "" ||
			!strings.Contains(w.Body, "overloaded") {
			t.Errorf("no source has the response: %d %s", w.Status, w.Body)
		}
		if count := origin.Count() - before; count != 0 {
			t.Errorf("the origin got %d requests", count)
		}
	})
}

// A request forwarded to a sibling counts once.
func TestLoadCountsClientsOnce(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		const seconds = 1000 // long enough for the moving average to equal the mean
		n.Configure(rig.NoCatalogue)
		n.Edges("asia-1", "asia-2")
		sampleLoad()

		forwarded := false
		for i := range 10 {
			w := n.Node("asia-1").Get(fmt.Sprint("/thing/", i))
			if w.Status != 200 {
				t.Fatal(w.Status)
			}
			forwarded = forwarded || w.Header.Get("Via") == "1.1 asia-2"
		}
		if !forwarded {
			t.Fatal("no request went to the sibling")
		}
		n.Skip((seconds - 1) * time.Second)
		sampleLoad()
		for node, want := range map[string]float64{"asia-1": 10, "asia-2": 0} {
			if rate, _, _ := n.Node(node).Load("asia"); math.Round(rate*seconds) != want {
				t.Errorf("%s counts %.1f requests, want %.0f", node, rate*seconds, want)
			}
		}
	})
}
