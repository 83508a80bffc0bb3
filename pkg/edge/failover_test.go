package edge_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/internal/testlength"
	"mirrornet/pkg/region"
)

var roundTripTimes = []string{"africa", "asia", "europe", "oceania", "useast"}

// roundDivisor returns the divisor for simulation rounds in short runs and under the race detector.
func roundDivisor() int {
	if testing.Short() {
		return max(raceFactor, 10)
	}
	return raceFactor
}

// A failed region gets no clients after three seconds, whenever it fails. A restarted region returns quickly.
func TestFailover(t *testing.T) {
	if testing.Short() {
		t.Skip("long: simulates many seconds of a network")
	}

	rounds := testlength.Choose(1, 20/roundDivisor())

	for _, rtt := range []time.Duration{10 * time.Millisecond, 300 * time.Millisecond} {
		for _, how := range []string{"killed", "swallowed"} {
			var last, back time.Duration
			for round := range rounds {
				synctest.Test(t, func(t *testing.T) {
					o := newSimNetwork(t, rtt, roundTripTimes...)
					o.advance(15*time.Second+time.Duration(round)*25*time.Millisecond, nil)
					for _, n := range roundTripTimes {
						for _, r := range roundTripTimes {
							if !o.routesTo(n, r) {
								t.Fatalf("%s does not route to %s: %+v", n, r, o.nodes[n].current().World().Status[region.Name(r)])
							}
						}
					}
					end := func(gone bool) {
						if how == "killed" {
							o.kill("asia", gone)
						} else {
							o.isolate("asia", gone)
						}
					}
					end(true)
					o.nodes["asia"].stop()
					o.advance(10*time.Second, func(at time.Duration) {
						for _, n := range roundTripTimes {
							if n != "asia" && o.routesTo(n, "asia") {
								last = max(last, at)
							}
						}
					})
					o.nodes["asia"].start()
					end(false)
					o.advance(10*time.Second, func(at time.Duration) {
						for _, n := range roundTripTimes {
							if n != "asia" && !o.routesTo(n, "asia") {
								back = max(back, at)
							}
							for _, r := range roundTripTimes {
								if n != "asia" && r != "asia" && !o.routesTo(n, r) {
									t.Fatalf("%s does not route to %s", n, r)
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
	if testing.Short() {
		t.Skip("long: simulates many seconds of a network")
	}

	for _, state := range []string{"dead", "left"} {
		synctest.Test(t, func(t *testing.T) {
			o := newSimNetwork(t, 100*time.Millisecond, roundTripTimes...)
			o.advance(10*time.Second, nil)
			o.kill("asia", true)
			o.nodes["asia"].stop()
			o.advance(5*time.Second, nil)
			for _, n := range []string{"africa", "oceania", "useast"} {
				o.nodes[n].setMember("asia", state)
			}
			o.advance(5*time.Second, func(at time.Duration) {
				if o.routesTo("europe", "asia") {
					t.Fatalf("%s: europe routes to asia again %v after others know it %[1]s: %s", state, at,
						o.nodes["europe"].current().World().Status["asia"].Why)
				}
			})
		})
	}
}

// Two regions that cannot reach each other keep serving if others reach both. A region that reaches no other is
// isolated: it sends and receives no redirects.
func TestPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newSimNetwork(t, 100*time.Millisecond, roundTripTimes...)
		o.advance(10*time.Second, nil)
		o.cut("asia", "europe", true)
		o.cut("europe", "asia", true)
		o.advance(30*time.Second, func(time.Duration) {
			for _, n := range roundTripTimes {
				for _, r := range roundTripTimes {
					if !o.routesTo(n, r) {
						t.Fatalf("%s does not route to %s", n, r)
					}
				}
			}
		})
		if e := o.nodes["asia"].current(); reaches(e, "europe") || !reaches(e, "africa") {
			t.Error("asia would fetch from europe, which it does not reach")
		}
		if st := o.nodes["asia"].current().Status(); st.Isolated {
			t.Error("asia is isolated")
		}

		o.isolate("useast", true)
		o.advance(4*time.Second, nil)
		lonely := o.nodes["useast"].current()
		if !lonely.Status().Isolated {
			t.Error("useast is not isolated")
		}
		for _, n := range roundTripTimes {
			if n != "useast" && (o.routesTo(n, "useast") || o.routesTo("useast", n)) {
				t.Errorf("%s and useast still route to each other", n)
			}
		}
		if got := string(o.nodes["useast"].said["health useast"].Value); !strings.Contains(got, "isolated") {
			t.Errorf("says %s", got)
		}
	})
}

// A flapping link changes a node's routing at most once a minute.
func TestFlappingLink(t *testing.T) {
	if testing.Short() {
		t.Skip("long: simulates many link changes")
	}
	for _, half := range []time.Duration{time.Second, 3 * time.Second, 8 * time.Second, 20 * time.Second,
		45 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			o := newSimNetwork(t, 100*time.Millisecond, roundTripTimes...)
			o.advance(10*time.Second, nil)
			states := map[string]bool{}
			changes := map[string][]time.Duration{}
			began := time.Now()
			for lost := true; time.Since(began) < 5*time.Minute/time.Duration(roundDivisor()); lost = !lost {
				o.isolate("asia", lost)
				o.advance(half, func(time.Duration) {
					note := func(key string, now bool) {
						if before, known := states[key]; known && now != before {
							changes[key] = append(changes[key], time.Since(began))
						}
						states[key] = now
					}
					for _, n := range roundTripTimes {
						for _, r := range roundTripTimes {
							if n != "asia" {
								note(n+" names "+r, o.routesTo(n, r))
							}
						}
					}
					note("isolated asia", o.nodes["asia"].current().World().Isolated)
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
			t.Log(half, fmt.Sprint(len(changes)), "changes")
		})
	}
}
