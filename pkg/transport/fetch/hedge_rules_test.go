package fetch

import (
	"io"
	"testing"
	"time"
)

// spendBudget leaves an origin without hedge budget.
func (s *stage) spendBudget(name string) {
	s.origins.beginRequest(name)
	for range hedgeBurst {
		s.origins.grantHedge(name, time.Now())
	}
}

// hedgesLeft spends an origin's hedge budget, and returns how many hedges that gave.
func (s *stage) hedgesLeft(name string) (count int) {
	for count <= hedgeBurst && s.origins.grantHedge(name, time.Time{}) {
		count++
	}
	return count
}

// Origin a never responds to the request, and has no hedge budget left. Origin b responds at once.
func TestHedgeWithoutBudget(t *testing.T) {
	for name, c := range map[string]struct {
		unconnected          bool
		latency, wait, total time.Duration
		respondsToOthers     time.Duration
		want                 time.Duration
	}{
		"it responds to nothing":            {want: 2 * time.Second},
		"it accepts no connection":          {unconnected: true, want: time.Second},
		"it responds to others":             {respondsToOthers: time.Minute, want: 15 * time.Second},
		"its other responses stop":          {respondsToOthers: 3 * time.Second, want: 5 * time.Second},
		"it is always slow":                 {latency: 4 * time.Second, want: 5 * time.Second},
		"it is slower than the timeout":     {latency: time.Minute, want: 15 * time.Second},
		"a short wait, at a slow origin":    {latency: 4 * time.Second, wait: 4 * time.Second, want: time.Second},
		"a short total, at a slow origin":   {latency: 4 * time.Second, total: 2 * time.Second, want: 500 * ms},
		"a short total, at a busy origin":   {respondsToOthers: time.Minute, total: 5 * time.Second, want: 2500 * ms},
		"half the total, at a slow origin":  {latency: time.Minute, total: 14 * time.Second, want: 7 * time.Second},
		"a long wait, and no total timeout": {wait: time.Minute, want: 2 * time.Second},
	} {
		onStage(t, name, func(t *testing.T, s *stage) {
			a := s.origin("a", neverResponds())
			if c.unconnected {
				a = s.origin("a", failsToConnectAfter(never, errDialTimeout))
			}
			a.Latency = c.latency

			s.spendBudget("a")
			s.keepResponding("a", c.respondsToOthers)

			req := repeatable()
			req.Wait, req.Total = c.wait, c.total
			s.expect("b", c.want, req, a, s.origin("b", respondsAfter(0, 200)))
		})
	}

	onStage(t, "a quick origin gets a second to accept the connection", func(t *testing.T, s *stage) {
		s.origins.noteResponseTime("a", 240*ms)
		s.spendBudget("a")
		s.expect("b", time.Second, repeatable(), s.origin("a", failsToConnectAfter(never, errDialTimeout)),
			s.origin("b", respondsAfter(0, 200)))
	})
}

func TestEachHedgeGetsHalfTheTime(t *testing.T) {
	onStage(t, "three origins hang", func(t *testing.T, s *stage) {
		var sources []Source
		for _, name := range []string{"a", "b", "c"} {
			sources = append(sources, s.origin(name, neverResponds()))
			s.spendBudget(name)
		}

		s.expect("d", 3500*ms, repeatable(), append(sources, s.origin("d", respondsAfter(0, 200)))...)
		s.expectHedges(false) // only the first hedge counts
	})
}

func TestHedgeBudgetIsSpentOnlyOnHedges(t *testing.T) {
	onStage(t, "a lone slow origin", func(t *testing.T, s *stage) {
		s.do(repeatable(), s.origin("a", respondsAfter(5*time.Second, 200)))
		if got := s.hedgesLeft("a"); got != hedgeBurst {
			t.Errorf("%d hedges are left, want all", got)
		}
	})

	onStage(t, "the last of two slow origins", func(t *testing.T, s *stage) {
		s.do(repeatable(), s.origin("a", neverResponds()), s.origin("b", respondsAfter(5*time.Second, 200)))
		if got := s.hedgesLeft("b"); got != hedgeBurst {
			t.Errorf("%d hedges are left, want all", got)
		}
	})
}

func TestHedgesAreFreeOnlyWhileTheOriginSendsNothing(t *testing.T) {
	onStage(t, "after a lost hedge", func(t *testing.T, s *stage) {
		s.spendBudget("a")
		start := time.Now()
		s.origins.noteLostHedge("a", start, start)
		if !s.origins.grantHedge("a", start) {
			t.Error("a client must wait for an origin that seems to hang")
		}

		time.Sleep(ms)
		s.origins.noteBodyData("a")
		if s.origins.grantHedge("a", start) {
			t.Error("an origin that sends a body is hedged without budget")
		}
	})
}

func TestHedgeGetsHalfOfTheTimeThatIsLeft(t *testing.T) {
	onStage(t, "an earlier source has used most of it", func(t *testing.T, s *stage) {
		s.spendBudget("b")
		s.expect("c", 29500*ms, repeatable(), withPatience(s.origin("a", respondsAfter(29*time.Second, 500))),
			s.origin("b", neverResponds()), s.origin("c", respondsAfter(0, 200)))
	})
}

// withPatience keeps an origin from being hedged, without giving it more time.
func withPatience(origin Source) Source {
	origin.Patience = 30 * time.Second
	return origin
}

func TestSourceThatIsNoHedge(t *testing.T) {
	spare := func(s *stage) Source {
		origin := s.origin("spare", respondsAfter(0, 200))
		origin.NoHedge = true
		return origin
	}

	onStage(t, "beside a slow origin", func(t *testing.T, s *stage) {
		s.expect("a", 9*time.Second, repeatable(), s.origin("a", respondsAfter(9*time.Second, 200)), spare(s))
		s.expectHedges()
	})
	onStage(t, "after a hedge that has failed", func(t *testing.T, s *stage) {
		s.expect("a", 9*time.Second, repeatable(), s.origin("a", respondsAfter(9*time.Second, 200)),
			s.origin("b", respondsAfter(0, 500)), spare(s))
	})
	onStage(t, "after a failure", func(t *testing.T, s *stage) {
		s.expect("spare", 9*time.Second, repeatable(), s.origin("a", respondsAfter(9*time.Second, 500)), spare(s))
	})
}

func TestWhichSourcesAreHedged(t *testing.T) {
	onStage(t, "not an origin with patience", func(t *testing.T, s *stage) {
		a := s.origin("a", respondsAfter(9*time.Second, 200))
		a.Patience = time.Minute
		s.expect("a", 9*time.Second, repeatable(), a, s.origin("b", respondsAfter(0, 200)))
	})

	onStage(t, "not an edge that is itself a hedge", func(t *testing.T, s *stage) {
		s.expect("a", 9*time.Second, repeatable(), s.origin("a", respondsAfter(9*time.Second, 200)),
			s.source(Sibling, "b", neverResponds()), s.origin("c", respondsAfter(0, 200)))
		s.expectHedges(false)
	})

	onStage(t, "an origin that replaces a failed hedge", func(t *testing.T, s *stage) {
		s.expect("d", 2100*ms, repeatable(), s.origin("a", neverResponds()),
			s.source(Sibling, "b", failsAfter(100*ms, io.EOF)), s.origin("c", neverResponds()),
			s.origin("d", respondsAfter(0, 200)))
	})
}

func TestWhoLosesToAHedge(t *testing.T) {
	expectState := func(s *stage, name string, want originState) {
		s.t.Helper()
		if got := s.stateOf(name); got != want {
			s.t.Errorf("origin %s has the state %d, want %d", name, got, want)
		}
	}

	onStage(t, "an origin that still runs", func(t *testing.T, s *stage) {
		s.expect("b", 1100*ms, repeatable(), s.origin("a", neverResponds()), s.origin("b", respondsAfter(100*ms, 200)))
		s.expectHedges(true)
		expectState(s, "a", unresponsive)
	})

	onStage(t, "not one that has failed", func(t *testing.T, s *stage) {
		s.expect("b", 1500*ms, repeatable(), s.origin("a", failsAfter(1200*ms, io.EOF)),
			s.origin("b", respondsAfter(500*ms, 200)))
		expectState(s, "a", responsive)
	})

	onStage(t, "not one that started later", func(t *testing.T, s *stage) {
		s.expect("a", 2500*ms, repeatable(), s.origin("a", respondsAfter(2500*ms, 200)), s.origin("b", neverResponds()))
		expectState(s, "b", responsive)
	})

	onStage(t, "nobody, if the hedge gives a server error", func(t *testing.T, s *stage) {
		b := s.origin("b", respondsAfter(600*ms, 504))
		b.Patience = time.Second

		s.expect("b", 1600*ms, repeatable(), s.origin("a", neverResponds()), b)
		s.expectHedges(false)
		expectState(s, "a", responsive)
	})
}
