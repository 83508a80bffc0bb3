package gossip

import (
	"errors"
	"strings"
	"testing"
)

// A second node with the same name cannot start while the first responds. It can start once the first is gone.
func TestClaim(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		hub := cl.start("hub", nil)
		first := cl.start("twin", nil, hub)
		hub.untilState("twin", Alive)
		second := func() error {
			g := cl.create("twin", nil, hub)
			err := g.Claim(t.Context())
			g.kill()

			var taken *NameTaken
			if errors.As(err, &taken) && (taken.Holder != first.Addr() || taken.Other != g.Addr() ||
				!strings.Contains(err.Error(), first.Addr().String()+" (http://127.0.0.1:1/twin)") ||
				!strings.Contains(err.Error(), g.Addr().String())) {
				t.Errorf("%v; the first is at %v, the second at %v", err, first.Addr(), g.Addr())
			}
			return err
		}
		if err := second(); err == nil {
			t.Error("the second node started while the first runs")
		}
		if n := hub.untilState("twin", Alive); n.Addr != first.Addr() {
			t.Errorf("the name went to %v", n.Addr)
		}
		first.kill()
		if err := second(); err != nil {
			t.Errorf("the first is gone: %v", err)
		}
	})
}

// One lost ping does not free a name.
func TestClaimWithLoss(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		first := cl.start("twin", on("127.0.0.2"))

		sent := 0
		cl.OneWay("127.0.0.1", "127.0.0.2").Lose(func() bool {
			sent++
			return sent%2 == 1
		})

		second := cl.create("twin", nil, first)
		var taken *NameTaken
		if err := second.Claim(t.Context()); !errors.As(err, &taken) {
			t.Errorf("the second node started while the first runs: %v", err)
		}
	})
}
