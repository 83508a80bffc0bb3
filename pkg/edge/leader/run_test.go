package leader

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

func TestNodeComparesWithItsSiblingAtTheStart(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, nil)
		sibling := n.newServer(fetch.Sibling, "sibling", nil)
		sibling.actAs(serving("a", r116))
		n.Siblings = listing(sibling)
		n.run()

		if got, want := choice("a", n.Current()), choice("a", r116); got != want {
			t.Errorf("the node serves %s, want %s", got, want)
		}
	})
}

func TestSwitchHoldsRequestsUntilTheSiblingResponds(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, r115)
		sibling := n.newServer(fetch.Sibling, "sibling", nil)
		n.Siblings = listing(sibling)
		n.run()

		n.servers[0].serve(r116, responseTime)
		n.catchUp(n.servers[0], responseOf(r116))

		began := time.Now()
		n.Settled(func() {})
		if waited := time.Since(began); waited != responseTime {
			t.Errorf("a request waits for %s, want %s", waited, responseTime)
		}
	})
}

func TestNoStepWithoutOriginsOrAfterTheEnd(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		if got := newPolledNode(t, network).idlePoller().handle(message{}); got != retryInterval {
			t.Errorf("without origins, the next round is in %s", got)
		}

		p := newPolledNode(t, network, r115).idlePoller()
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		p.ctx = ctx
		p.handle(message{beforeStep: func() { t.Error("a cancelled poll is recorded") }})
	})
}

func TestOwnPromotionSupersedesTheSharedOne(t *testing.T) {
	shared := seeing().promoting(r114, r115).promotion
	text, _ := json.Marshal(shared)

	for applied, want := range map[string]bool{"own": false, "another": true} {
		p := &poller{Keeper: New(Config{Promotion: func() []byte { return text }})}
		p.state.LastPromotion = applied

		p.noteSuperseded(nil, &status.Promotion{ID: "own"})
		p.noteSuperseded(shared, nil)
		p.noteSuperseded(shared, &status.Promotion{ID: "own"})
		if got := p.validPromotion() != nil; got != want {
			t.Errorf("after the promotion %q, the shared one counts: %t", applied, got)
		}
	}
}

func TestWarningAboutAnotherLeadingOrigin(t *testing.T) {
	for _, c := range []struct {
		name         string
		before, next state
		reason       string
		want         bool
	}{
		{"with other data", serving("a", r115), serving("b", r116), "a reason", true},
		{"with the same data", serving("b", r115), serving("a", r115), "", false},
		{"the same origin", serving("a", r115), serving("a", r116), "a reason", false},
		{"at the start", state{}, serving("b", r116), "a reason", false},
	} {
		simnet.Run(t, func(t *testing.T, network *simnet.Network) {
			n := newPolledNode(t, network)
			n.state = c.before

			n.idlePoller().logNewLeader(c.next, c.reason)
			if got := strings.Contains(n.log.String(), "WARN"); got != c.want {
				t.Errorf("%s: the log is %q", c.name, n.log.String())
			}
		})
	}
}
