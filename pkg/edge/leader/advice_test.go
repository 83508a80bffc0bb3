package leader

import (
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

// The requests are counted in the two seconds after the first polls.
func TestWhenANewNodeSeeksAdvice(t *testing.T) {
	for _, c := range []struct {
		name    string
		origins []*Version
		adviser *Version
		delay   time.Duration
		want    int
	}{
		{"it has one origin", []*Version{r115}, nil, responseTime, 0},
		{"it has had advice", []*Version{nil, r115}, r115, responseTime, 0},
		{"a standby leads", []*Version{nil, r115}, nil, responseTime, 4},
		{"the first origin leads", []*Version{r115, r115}, nil, responseTime, 0},
		{"the adviser hangs", []*Version{nil, r115}, nil, time.Hour, 1},
	} {
		simnet.Run(t, func(t *testing.T, network *simnet.Network) {
			n := newPolledNode(t, network, c.origins...)
			adviser := n.newServer(fetch.Region, "adviser", nil)
			adviser.serve(c.adviser, c.delay)
			n.Peers = listing(adviser)
			n.run()

			if asked := adviser.takeRequests() > 0; asked != (len(c.origins) > 1) {
				t.Errorf("%s: it has asked: %t", c.name, asked)
			}

			time.Sleep(2 * time.Second)
			if got := adviser.takeRequests(); got != c.want {
				t.Errorf("%s: %d further requests, want %d", c.name, got, c.want)
			}
		})
	}
}

func TestPollsSlowDownAfterAdvice(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, nil, r115)
		n.Peers = listing(n.newServer(fetch.Region, "adviser", r115))
		n.run()

		standby := n.servers[1]
		standby.takeRequests()
		time.Sleep(2 * time.Second)
		if got := standby.takeRequests(); got != 0 {
			t.Errorf("%d polls in two seconds", got)
		}
	})
}

func TestAdviceWaitsForPollsThatAreNotOverdue(t *testing.T) {
	for running, want := range map[time.Duration]bool{overdueAfter - 1: false, overdueAfter: true} {
		p := &poller{Keeper: New(Config{}), adviceDue: true}
		p.origins = []*origin{{pollBegan: present.Add(-running)}}

		if got := p.needsAdvice(present); got != want {
			t.Errorf("after %s: got %t", running, got)
		}
	}
}

func TestNodeWithASavedCatalogueSeeksNoAdvice(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, nil, r115)
		adviser := n.newServer(fetch.Region, "adviser", r116)
		n.Peers = listing(adviser)

		n.state = serving("b", r115)
		n.publish(n.observe(nil), "the test")
		n.run()

		if got := adviser.takeRequests(); got != 0 {
			t.Errorf("%d requests for advice", got)
		}
	})
}

func TestAdvisersHistoryCountsOnlyForAPromotedSample(t *testing.T) {
	for lead, want := range map[string]bool{
		`{"version":1,"leader":1,"switches":3,"sample_chosen":true}`: true,
		`{"version":1,"leader":1,"switches":3}`:                      false,
		`{"version":2,"leader":1,"switches":3,"sample_chosen":true}`: false,
	} {
		simnet.Run(t, func(t *testing.T, network *simnet.Network) {
			n := newPolledNode(t, network)
			adviser := n.newServer(fetch.Region, "adviser", sample110)
			adviser.lead = lead
			n.Peers = listing(adviser)

			got := n.idlePoller().findAdviser()
			if got.SampleChosen != want || (got.Switches == 3) != want {
				t.Errorf("%s: the history is %+v", lead, got.switchHistory)
			}
		})
	}
}
