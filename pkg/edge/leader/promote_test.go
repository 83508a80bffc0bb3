package leader

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

func TestOriginToPromote(t *testing.T) {
	one := serving("a", r115).viewAt(seeing(up(r115), down(r116), up(r114)))
	two := serving("a", r115).viewAt(seeing(up(r115), up(r116), up(r114)))
	none := serving("a", r115).viewAt(seeing(up(r115)))

	for _, c := range []struct {
		name         string
		view         *View
		number, want int
		problem      string // a part of the error
	}{
		{"the only one with other data", one, 0, 3, ""},
		{"by its number", two, 2, 2, ""},
		{"at an empty node", state{}.viewAt(seeing(regional(up(r115)))), 0, 1, ""},
		{"nothing responds", state{}.viewAt(seeing(down(nil))), 0, 0, "no catalogue"},
		{"none has other data", none, 0, 0, "no origin responds"},
		{"several have", two, 0, 0, "[2 3]"},
		{"a negative number", one, -1, 0, "1 to 3"},
		{"too high a number", one, 4, 0, "1 to 3"},
		{"it is down", one, 2, 0, "start it"},
		{"it has the same data", one, 1, 0, "already"},
	} {
		got, err := c.view.originToPromote(c.number)
		if got != c.want || (err != nil && !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("%s: got %d and %v, want %d and %q", c.name, got, err, c.want, c.problem)
		}
	}
}

func TestWhetherAPromotedOriginStandsIn(t *testing.T) {
	outage := serving("a", r115).awayFor(time.Second)
	outage.HadRealData = true

	for _, c := range []struct {
		name  string
		state state
		event event
		want  bool
	}{
		{"no outage", serving("a", r115), seeing(up(r115), up(r114)), false},
		{"earlier data", outage, seeing(down(r115), up(r114)), true},
		{"later data", outage, seeing(down(r115), up(r116)), false},
		{"a sample", outage, seeing(down(r115), up(sample120)), true},
		{"a sample beside the data in use", outage, seeing(down(r115), up(sample110), up(r115)), false},
	} {
		got, err := c.state.viewAt(c.event).newPromotion(2, "p")
		if err != nil || got.StandIn != c.want {
			t.Errorf("%s: got %+v, %v", c.name, got, err)
		}
	}
}

func TestOnlyAKnownKindOfPromotionCounts(t *testing.T) {
	for text, want := range map[string]bool{
		`{"version":1,"id":"p"}`: true, `{"version":2,"id":"p"}`: false, `{"version":1}`: false,
	} {
		k := New(Config{Promotion: func() []byte { return []byte(text) }})
		if got := k.sharedPromotion() != nil; got != want {
			t.Errorf("%s counts: %t", text, got)
		}
	}
}

func TestPromotionBeforeRun(t *testing.T) {
	k := New(Config{})
	if _, err := k.Promote(t.Context(), 1); !errors.Is(err, errNoData) {
		t.Errorf("the promotion gives %v", err)
	}
	if _, _, err := k.PreviewPromotion(1); !errors.Is(err, errNoData) {
		t.Errorf("the preview gives %v", err)
	}
}

func TestPreviewNamesTheSpeciesThatVanish(t *testing.T) {
	for first, want := range map[*Version][]string{r115: {"mouse"}, nil: nil} {
		simnet.Run(t, func(t *testing.T, network *simnet.Network) {
			n := newPolledNode(t, network, first, r116partial)
			n.InReplicas = func(origin string) bool { return origin == "b" }
			n.run()

			number, got, err := n.PreviewPromotion(0)
			if number != 2 || !slices.Equal(got, want) || err != nil {
				t.Errorf("got origin %d without %q, %v; want 2 without %q", number, got, err, want)
			}
		})
	}
}

func TestStandInIsRefusedIfTheLeadingOriginHasJustReturned(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, r115, r114)

		failures := make(chan struct{}, 1) // of the leading origin's health check
		n.Reachable = func() []fetch.Source {
			select {
			case <-failures:
				return n.Origins()[1:]
			default:
				return n.Origins()
			}
		}
		n.run()

		failures <- struct{}{}
		if _, err := n.Promote(t.Context(), 2); err == nil {
			t.Errorf("the promotion is reported as done, and %s leads", n.View().Leader)
		}
	})
}

func TestPromotionIsRefusedIfTheDataHasJustSwitched(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, r115, r114)

		// The leading origin's next release arrives in the step that brings the promotion.
		var stepsLeft atomic.Int64
		n.Reachable = func() []fetch.Source {
			if stepsLeft.Add(-1) == 0 {
				n.origins[0].version = r116
			}
			return n.Origins()
		}
		n.run()

		stepsLeft.Store(2)
		_, err := n.Promote(t.Context(), 2)
		if release := n.Current().data.Release; err == nil || release != "116" {
			t.Errorf("the node serves release %s, and the promotion of 114 ends with the error %v", release, err)
		}
	})
}
