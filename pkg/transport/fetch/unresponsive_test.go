package fetch

import (
	"context"
	"slices"
	"testing"
	"time"
)

func (s *stage) stateOf(name string) originState {
	s.origins.mu.Lock()
	defer s.origins.mu.Unlock()
	return s.origins.origin(name).state
}

func TestOriginThatLetsARequestWait(t *testing.T) {
	for name, c := range map[string]struct {
		takes, patience          time.Duration
		sendsBody, answersOthers bool
		sendsInterim             bool
		wantWarnings             int
		wantUnresponsive         bool
	}{
		"for a moment":                {takes: 900 * ms},
		"for more than a second":      {takes: 1900 * ms, wantWarnings: 1},
		"for long":                    {takes: time.Minute, wantWarnings: 2, wantUnresponsive: true},
		"while it sends a body":       {takes: time.Minute, sendsBody: true, wantWarnings: 1, wantUnresponsive: true},
		"while it responds to others": {takes: time.Minute, answersOthers: true},
		"after an interim response":   {takes: time.Minute, sendsInterim: true},
		"with patience":               {takes: time.Minute, patience: time.Hour, wantWarnings: 2},
	} {
		onStage(t, name, func(t *testing.T, s *stage) {
			behaviour := respondsAfter(c.takes, 200)
			if c.sendsInterim {
				behaviour = sendsInterim(103, behaviour)
			}
			if c.sendsBody {
				s.keepSending("a", time.Minute)
			}
			if c.answersOthers {
				s.keepResponding("a", time.Minute)
			}

			a := s.origin("a", behaviour)
			a.Patience = c.patience
			go s.do(repeatable(), a)

			time.Sleep(min(c.takes-ms, 5*time.Second))
			if got := s.stateOf("a") == unresponsive; got != c.wantUnresponsive {
				t.Errorf("it is unresponsive: %t", got)
			}
			if got := s.reported(ErrWaiting); got != c.wantWarnings {
				t.Errorf("health checks got %d warnings, want %d", got, c.wantWarnings)
			}
		})
	}
}

func TestWhatMakesAnOriginResponsive(t *testing.T) {
	onStage(t, "an interim response", func(t *testing.T, s *stage) {
		s.origins.noteUnanswered("a", time.Now())

		s.do(repeatable(), s.origin("a", sendsInterim(103, neverResponds())))
		if s.stateOf("a") != responsive {
			t.Error("the origin is still unresponsive")
		}
	})
}

func TestLosingToHedges(t *testing.T) {
	onStage(t, "for a second", func(t *testing.T, s *stage) {
		for _, want := range []originState{responsive, responsive, unresponsive} {
			start := time.Now()
			time.Sleep(400 * ms)

			s.origins.noteLostHedge("a", start, time.Now())
			if got := s.stateOf("a"); got != want {
				t.Errorf("got the state %d, want %d", got, want)
			}
		}
	})

	onStage(t, "while it responds to others", func(t *testing.T, s *stage) {
		start := time.Now()
		s.keepResponding("a", time.Second)
		time.Sleep(4 * time.Second)

		s.origins.noteLostHedge("a", start, time.Now())
		if wait := s.origins.beginRequest("a"); s.stateOf("a") != responsive || wait != 5*time.Second {
			t.Errorf("got the state %d and a wait of %s, want a responsive and slow origin", s.stateOf("a"), wait)
		}
	})
}

// Origin a has been unresponsive for some time. Origin b is responsive.
func TestOrderOfUnresponsiveOrigins(t *testing.T) {
	a, b := madeUpOrigin("a"), madeUpOrigin("b")
	patient, edge := a, a
	patient.Patience, edge.Kind = time.Minute, Sibling

	for name, c := range map[string]struct {
		sources   []Source
		since     time.Duration
		mayTrial  bool
		want      []Source
		wantTrial bool
	}{
		"it goes last":              {[]Source{a, b}, time.Second, true, []Source{b, a}, false},
		"its trial is due":          {[]Source{a, b}, trialEvery, true, []Source{a, b}, true},
		"the request is no trial":   {[]Source{a, b}, trialEvery, false, []Source{b, a}, false},
		"it is not the first":       {[]Source{b, a}, trialEvery, true, []Source{b, a}, false},
		"it is alone":               {[]Source{a}, trialEvery, true, []Source{a}, false},
		"it has patience":           {[]Source{patient, b}, time.Second, true, []Source{patient, b}, false},
		"an edge has the same name": {[]Source{edge, b}, time.Second, true, []Source{edge, b}, false},
	} {
		onStage(t, name, func(t *testing.T, s *stage) {
			s.origins.noteResponse("b")
			s.origins.noteUnanswered("a", time.Now())
			time.Sleep(c.since)
			s.origins.noteUnanswered("a", time.Now()) // does not postpone the trial

			got, trial := s.origins.unresponsiveLast(c.sources, c.mayTrial, time.Now())
			if !slices.Equal(got, c.want) || trial != c.wantTrial {
				t.Errorf("got %v and a trial: %t, want %v and %t", got, trial, c.want, c.wantTrial)
			}
		})
	}

	var tracker originTracker
	sources := []Source{a, b}
	if got, _ := tracker.unresponsiveLast(sources, true, time.Now()); &got[0] != &sources[0] {
		t.Error("a list of responsive origins was copied")
	}
}

func TestTrial(t *testing.T) {
	dueForTrial := func(s *stage, behaviour transportFunc) Source {
		s.origins.noteUnanswered("a", time.Now())
		time.Sleep(trialEvery)
		return s.origin("a", behaviour)
	}

	onStage(t, "it outlasts the client's request, and is not counted as a hedge", func(t *testing.T, s *stage) {
		sources := []Source{dueForTrial(s, respondsAfter(time.Second, 200)), s.origin("b", respondsAfter(ms, 200))}

		ctx, leave := context.WithCancel(t.Context())
		answer, err := s.Do(ctx, sources, repeatable())
		if err != nil {
			t.Fatal(err)
		}

		leave()
		if _, err := answer.Response.Body.Read(make([]byte, 1)); err == nil {
			t.Error("the second try outlasts the client's request too")
		}
		answer.Response.Body.Close()

		time.Sleep(2 * time.Second)
		if s.stateOf("a") != responsive {
			t.Error("the origin is still unresponsive")
		}
		s.expectHedges()
	})

	onStage(t, "it does not lose to a later try", func(t *testing.T, s *stage) {
		s.expect("c", 200*ms, repeatable(), dueForTrial(s, neverResponds()), s.origin("b", respondsAfter(100*ms, 503)),
			s.origin("c", respondsAfter(100*ms, 200)))

		if got := s.hedgesLeft("a"); got != hedgeBurst {
			t.Errorf("%d hedges are granted, want the budget of an origin that has not lost", got)
		}
	})
}
