package sources_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

var fiveNodes = []string{"africa", "asia", "europe", "oceania", "useast"}

// startRegions starts one node in each region, named as that is, with real health checks.
func startRegions(n *rig.Network, roundTrip time.Duration, names ...string) {
	n.RoundTrip = func(string, string) time.Duration { return roundTrip }
	n.Configure(rig.Probing)
	n.Edges(names...)
}

// routesTo reports whether a node sends clients to a region.
func routesTo(n *rig.Network, node, to string) bool {
	return n.Node(node).World().Status[region.Name(to)].Serving
}

// watchFor lets some time pass, and calls look every 20 ms.
func watchFor(d time.Duration, look func(passed time.Duration)) {
	for began := time.Now(); time.Since(began) < d; look(time.Since(began)) {
		synctest.Sleep(20 * time.Millisecond)
	}
}

// A failed region gets no clients after three seconds, whenever it fails. A restarted region returns quickly.
func TestFailover(t *testing.T) {
	race.SkipCostly(t)

	rounds := 20
	if testing.Short() || race.Enabled {
		rounds = 1
	}

	for _, rtt := range []time.Duration{10 * time.Millisecond, 300 * time.Millisecond} {
		for _, how := range []string{"killed", "swallowed"} {
			var last, back time.Duration
			for round := range rounds {
				rig.Run(t, func(t *testing.T, n *rig.Network) {
					startRegions(n, rtt, fiveNodes...)
					time.Sleep(15*time.Second + time.Duration(round)*25*time.Millisecond)
					for _, node := range fiveNodes {
						for _, r := range fiveNodes {
							if !routesTo(n, node, r) {
								t.Fatalf("%s does not route to %s: %+v", node, r, n.Node(node).World().Status[region.Name(r)])
							}
						}
					}
					if how == "swallowed" {
						n.Node("asia").Isolate()
					}
					n.Node("asia").Kill()
					watchFor(10*time.Second, func(at time.Duration) {
						for _, node := range fiveNodes {
							if node != "asia" && routesTo(n, node, "asia") {
								last = max(last, at)
							}
						}
					})
					n.Node("asia").Restart().Rejoin()
					watchFor(10*time.Second, func(at time.Duration) {
						for _, node := range fiveNodes {
							if node != "asia" && !routesTo(n, node, "asia") {
								back = max(back, at)
							}
							for _, r := range fiveNodes {
								if node != "asia" && r != "asia" && !routesTo(n, node, r) {
									t.Fatalf("%s does not route to %s", node, r)
								}
							}
						}
					})
				})
			}
			t.Logf("round trip %v, %s: named for %v at most, back after %v at most", rtt, how, last, back)
			if last > 2800*time.Millisecond || back > 5*time.Second {
				t.Errorf("round trip %v, %s: named for %v, back after %v", rtt, how, last, back)
			}
		}
	}
}

// Nodes learn of a dead member at different times. A node that knows must not count as a vote for it.
func TestDeadByGossipIsNotServing(t *testing.T) {
	for _, state := range []string{"dead", "left"} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			startRegions(n, 100*time.Millisecond, fiveNodes...)
			time.Sleep(10 * time.Second)
			n.Node("asia").Kill()
			time.Sleep(5 * time.Second)
			for _, node := range []string{"africa", "oceania", "useast"} {
				n.Node(node).ChangeMember("asia", func(m *topology.Member) { m.State = state })
			}
			watchFor(5*time.Second, func(at time.Duration) {
				if routesTo(n, "europe", "asia") {
					t.Fatalf("%s: europe routes to asia again %v after others know it %[1]s: %s", state, at,
						n.Node("europe").World().Status["asia"].Why)
				}
			})
		})
	}
}

// Two regions that cannot reach each other keep serving if others reach both. A region that reaches no other is
// isolated: it sends and receives no redirects.
func TestPartition(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		startRegions(n, 100*time.Millisecond, fiveNodes...)
		time.Sleep(10 * time.Second)
		n.Between("asia", "europe").Cut()
		watchFor(30*time.Second, func(time.Duration) {
			for _, node := range fiveNodes {
				for _, r := range fiveNodes {
					if !routesTo(n, node, r) {
						t.Fatalf("%s does not route to %s", node, r)
					}
				}
			}
		})
		if e := n.Node("asia"); edgetest.Reaches(e, "europe") || !edgetest.Reaches(e, "africa") {
			t.Error("asia would fetch from europe, which it does not reach")
		}
		if st := n.Node("asia").Status(); st.Isolated {
			t.Error("asia is isolated")
		}

		n.Node("useast").Isolate()
		time.Sleep(4 * time.Second)
		lonely := n.Node("useast")
		if !lonely.Status().Isolated {
			t.Error("useast is not isolated")
		}
		for _, node := range fiveNodes {
			if node != "useast" && (routesTo(n, node, "useast") || routesTo(n, "useast", node)) {
				t.Errorf("%s and useast still route to each other", node)
			}
		}
		if got := lonely.Says(topology.HealthTopic); !strings.Contains(got, "isolated") {
			t.Errorf("says %s", got)
		}
	})
}

// A node whose own link has failed must not take the clients of regions that have served all the time.
func TestReturningNodeBelievesTheOthers(t *testing.T) {
	for name, c := range map[string]struct {
		nodes    []string
		cutOff   []string
		believes bool
	}{
		"three regions":       {[]string{"europe", "asia", "useast"}, []string{"europe"}, true},
		"two regions":         {[]string{"europe", "asia"}, []string{"europe"}, false},
		"asia has failed too": {[]string{"europe", "asia", "useast"}, []string{"europe", "asia"}, false},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			startRegions(n, 100*time.Millisecond, c.nodes...)
			time.Sleep(10 * time.Second)

			for _, node := range c.cutOff {
				n.Node(node).Isolate()
			}
			time.Sleep(10 * time.Second)
			for _, node := range c.cutOff {
				n.Node(node).Rejoin()
			}
			time.Sleep(10 * time.Second)

			watchFor(70*time.Second, func(passed time.Duration) {
				isHoldTime := passed < 45*time.Second
				if got := routesTo(n, "europe", "asia"); got != c.believes && (c.believes || isHoldTime) {
					t.Fatalf("after %v, europe sends clients to asia: %v", passed, got)
				}
				if isHoldTime && routesTo(n, "asia", "europe") {
					t.Fatalf("after %v, asia does not hold europe back", passed)
				}
			})
		})
	}
}

// A flapping link changes the other nodes' routing at most once a minute. The same holds for the node behind that link,
// unless it has two other regions to believe.
func TestFlappingLink(t *testing.T) {
	race.SkipCostly(t)

	nodes, length := fiveNodes, 5*time.Minute
	if testing.Short() || race.Enabled {
		nodes, length = fiveNodes[:3], 12*time.Second
	}

	flapLink(t, nodes, length)
	flapLink(t, []string{"europe", "asia"}, length)
}

// flapLink cuts asia off again and again.
func flapLink(t *testing.T, nodes []string, length time.Duration) {
	for _, half := range []time.Duration{time.Second, 3 * time.Second, 8 * time.Second, 20 * time.Second,
		45 * time.Second} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			// A probe that outlasted a cut would find the origin slow, which ends an isolation at once.
			n.Configure(edgetest.WithTimeout(200 * time.Millisecond))
			startRegions(n, 100*time.Millisecond, nodes...)
			time.Sleep(10 * time.Second)
			states := map[string]bool{}
			changes := map[string][]time.Duration{}
			began := time.Now()

			for lost := true; time.Since(began) < max(length, 2*half); lost = !lost {
				if lost {
					n.Node("asia").Isolate()
				} else {
					n.Node("asia").Rejoin()
				}
				watchFor(half, func(time.Duration) {
					note := func(key string, now bool) {
						if before, known := states[key]; known && now != before {
							changes[key] = append(changes[key], time.Since(began))
						}
						states[key] = now
					}
					for _, node := range nodes {
						for _, r := range nodes {
							if node != "asia" {
								note(node+" names "+r, routesTo(n, node, r))
							}
						}
					}
					if len(nodes) == 2 {
						note("isolated asia", n.Node("asia").World().Isolated)
					}
				})
			}
			for key, at := range changes {
				if len(at) > 1 {
					t.Errorf("every %v: %s changed at %v", half, key, at)
				}
				if !strings.HasSuffix(key, "asia") {
					t.Errorf("every %v: %s changed", half, key)
				}
			}
		})
	}
}
