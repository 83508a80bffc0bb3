package leader

import (
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

func TestWhichResponseOfTheLeadingOriginWaitsForAPoll(t *testing.T) {
	plants := release("115", func(c *apispec.Catalogue) { c.OtherReleases = []string{"62"} })

	for _, c := range []struct {
		name            string
		inUse, response *Version
		waits           bool
	}{
		{"the data in use", r115, r115, false},
		{"a later release", r115, r116, true},
		{"an older release", r115, r114, false},
		{"an older release, published", serial1, r114, true},
		{"the older release of a species", plants, release("62"), true},
		{"a sample", r115, sample110, true},
		{"an older sample among samples", sample120, sample110, false},
		{"at an empty node", nil, r115, false},
		{"a sample at an empty node", nil, sample110, true},
	} {
		simnet.Run(t, func(t *testing.T, network *simnet.Network) {
			n := newPolledNode(t, network, c.inUse)
			n.CatchUp(n.servers[0].source, responseOf(sample120)) // it returns at once before Run
			n.run()

			if waited := n.catchUp(n.servers[0], responseOf(c.response)); (waited > 0) != c.waits {
				t.Errorf("%s: it waits for %s", c.name, waited)
			}
		})
	}
}

// The origin b responds twice with release 116. The node serves release 115.
func TestWhetherASecondResponseWaitsToo(t *testing.T) {
	for _, c := range []struct {
		name             string
		inUse, catalogue *Version
		delay            time.Duration
		waitsAgain       bool
	}{
		{"the catalogue explains it", r115, r116, responseTime, false},
		{"the catalogue does not", r115, r115, responseTime, false},
		{"the poll fails", r115, nil, responseTime, false},
		{"the poll fails among replicas", serial1, nil, responseTime, true},
		{"the poll hangs among replicas", serial1, nil, time.Hour, false},
	} {
		simnet.Run(t, func(t *testing.T, network *simnet.Network) {
			n := newPolledNode(t, network, c.inUse, c.inUse)
			n.run()

			b := n.servers[1]
			b.serve(c.catalogue, c.delay)
			first, second := n.catchUp(b, responseOf(r116)), n.catchUp(b, responseOf(r116))
			if first == 0 || (second > 0) != c.waitsAgain {
				t.Errorf("%s: they wait for %s and %s", c.name, first, second)
			}
		})
	}
}

func TestOriginThatRecoversIsPolledForItsResponse(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, r115, r115)
		n.run()

		b := n.servers[1]
		b.serve(r116, responseTime)
		n.catchUp(b, responseOf(r116))

		b.serve(nil, responseTime)
		n.PollNow()
		time.Sleep(time.Second)

		b.serve(r116, responseTime)
		n.catchUp(b, responseOf(r116))
		if !n.View().originStatus("b").responds() {
			t.Error("the origin's poll still counts as failed")
		}
	})
}

func TestMissAtAReplicaChecksTheLeadingOrigin(t *testing.T) {
	for leaderDelay, want := range map[time.Duration]string{responseTime: "a", time.Hour: "b"} {
		simnet.Run(t, func(t *testing.T, network *simnet.Network) {
			n := newPolledNode(t, network, serial1, serial2)
			n.run()

			n.servers[0].serve(serial1, leaderDelay)
			waited := n.catchUp(n.servers[1], responseOf(serial2))
			if got := n.View().Leader; got != want || waited > originWait {
				t.Errorf("the leading origin takes %s: %s leads after %s, want %s", leaderDelay, got, waited, want)
			}
		})
	}
}

func TestResponseOfAnOriginThatWasJustAdded(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, r115, r116)

		var added sync.Map
		n.Origins = func() []fetch.Source {
			if _, ok := added.Load("b"); ok {
				return listing(n.servers...)()
			}
			return listing(n.servers[0])()
		}
		n.run()

		if waited := n.catchUp(n.servers[1], responseOf(r117)); waited > 0 {
			t.Errorf("the response of an origin that is not listed waits for %s", waited)
		}

		added.Store("b", true)
		n.catchUp(n.servers[1], responseOf(r116))
		if !n.View().originStatus("b").serves(r116.data) {
			t.Error("the new origin's data is unknown")
		}
	})
}

func TestAnotherRegionIsAskedOnlyAboutPublishedData(t *testing.T) {
	for _, c := range []struct {
		inUse, response *Version
		want            int
	}{{r115, r116, 0}, {serial1, serial1, 0}, {serial1, serial2, 1}} {
		simnet.Run(t, func(t *testing.T, network *simnet.Network) {
			n := newPolledNode(t, network, c.inUse)
			other := n.newServer(fetch.Region, "other", c.response)
			n.run()

			n.catchUp(other, responseOf(c.response))
			if got := other.takeRequests(); got != c.want {
				t.Errorf("%+v beside %+v: %d requests, want %d", c.response.data, c.inUse.data, got, c.want)
			}
		})
	}
}
