package topology

import (
	"errors"
	"math"
	"testing"
	"time"
)

func TestWhichLoadReportsArePublished(t *testing.T) {
	const soon, later = 500 * ms, 2 * time.Second

	for _, c := range []struct {
		name      string
		was, next loadReport
		after     time.Duration
		want      bool
	}{
		{"no change", loadReport{RPS: 100}, loadReport{RPS: 100}, later, false},
		{"less than a tenth", loadReport{RPS: 100}, loadReport{RPS: 109}, later, false},
		{"a tenth", loadReport{RPS: 100}, loadReport{RPS: 90}, later, true},
		{"less than a request a second", loadReport{}, loadReport{RPS: 0.9}, later, false},
		{"a new rate too soon", loadReport{RPS: 100}, loadReport{RPS: 200}, soon, false},
		{"a new spill", loadReport{}, loadReport{Spill: 5}, soon, true},
		{"an overload", loadReport{}, loadReport{Over: true}, soon, true},
	} {
		s := newScene(t)
		var m loadMeter
		m.publish(&s.config, c.was, 3, s.now)
		if len(s.statements) != 1 {
			t.Fatalf("%s: the first report is not published", c.name)
		}

		s.statements = nil
		m.publish(&s.config, c.next, 3, s.now.Add(c.after))
		if published := len(s.statements) > 0; published != c.want {
			t.Errorf("%s: published is %t", c.name, published)
		}
	}
}

// fullStatements refuses every statement until it has room.
type fullStatements struct {
	*scene
	hasRoom bool
}

func (f *fullStatements) Share(topic, subject string, value []byte) error {
	if !f.hasRoom {
		return errors.New("no room")
	}
	return f.scene.Share(topic, subject, value)
}

func TestRefusedLoadReportIsPublishedAtTheNextSample(t *testing.T) {
	s := newScene(t)
	statements := &fullStatements{scene: s}
	s.config.Statements = statements
	tr := s.tracker()

	tr.UpdateLoad(s.now)
	statements.hasRoom = true
	tr.UpdateLoad(s.now.Add(loadEvery))

	if len(s.Statements(LoadTopic)) != 1 {
		t.Error("the report is lost")
	}
}

func TestInvalidLoadReportsAreIgnored(t *testing.T) {
	start := func(t *testing.T) *scene { return newScene(t, "europe-1") }
	rateOfEurope := func(s *scene) float64 {
		tr := s.tracker()
		tr.UpdateLoad(s.now)
		perSecond, _, _ := tr.Load("europe")
		return perSecond
	}
	says := func(writer, value string) func(*scene) {
		return func(s *scene) {
			s.statements = append(s.statements,
				Statement{Topic: LoadTopic, Subject: "europe-1", Writer: writer, Value: []byte(value)})
		}
	}

	checkSituations(t, start, rateOfEurope, []situation[float64]{
		{"a valid one", says("europe-1", `{"rps":7,"spill":100}`), 7},
		{"about another node", says("useast-1", `{"rps":7}`), 0},
		{"a field of the wrong type", says("europe-1", `{"rps":7,"over":"yes"}`), 0},
		{"a negative rate", says("europe-1", `{"rps":-7}`), 0},
		{"an impossible rate", says("europe-1", `{"rps":1e9}`), 0},
		{"a negative spill", says("europe-1", `{"rps":7,"spill":-5}`), 0},
	})
}

func TestFirstSampleOfTheLoadSpillsNobody(t *testing.T) {
	s := newScene(t, "asia-2", "europe-1")
	s.files["asia"] = "capacity: {soft_rps: 100}"
	s.say("asia-2", LoadTopic, loadReport{RPS: 200})
	tr := s.tracker()

	changed := tr.UpdateLoad(s.now)
	if _, spill, _ := tr.Load("asia"); spill != 0 || !changed {
		t.Errorf("the spill is %d, and changed is %t", spill, changed)
	}
}

func TestNodeTakesOverTheSpillOfItsSibling(t *testing.T) {
	s := newScene(t, "asia-0", "asia-2", "europe-1")
	s.files["asia"] = "capacity: {soft_rps: 100}"
	s.say("asia-0", LoadTopic, loadReport{Spill: 40})
	s.say("asia-2", LoadTopic, loadReport{RPS: 100})
	tr := s.tracker()
	tr.UpdateLoad(s.now)
	tr.UpdateLoad(s.now.Add(loadEvery))

	s.member("asia-0").State = "dead"
	tr.Refresh()
	tr.UpdateLoad(s.now.Add(2 * loadEvery))

	if _, spill, _ := tr.Load("asia"); spill != 40 {
		t.Errorf("the spill is %d, want 40", spill)
	}
}

func TestRegionWithoutAFileGetsNoLoad(t *testing.T) {
	s := newScene(t)
	s.config.Region = "mars"
	tr := s.tracker()
	tr.UpdateLoad(s.now)
	tr.UpdateLoad(s.now.Add(loadEvery))

	if total, ok := (*tr.load.known.Load())["mars"]; ok {
		t.Errorf("it has the load %+v", total)
	}
}

func TestNodeWithoutGossipSamplesItsLoad(t *testing.T) {
	s := newScene(t)
	s.config.Statements = nil
	tr := s.tracker()

	tr.UpdateLoad(s.now)
	if tr.UpdateLoad(s.now.Add(loadEvery)) {
		t.Error("an idle node changes its routing")
	}
}

func TestOwnRoomDoesNotCountAsSpareCapacity(t *testing.T) {
	s := newScene(t, "europe-1")
	s.files["europe"] = "capacity: {soft_rps: 100}"

	if got := (loads{"europe": {RPS: 30}}).spareCapacity(s.snapshot(), "asia"); got != 70 {
		t.Errorf("%v requests a second, want 70", got)
	}
}

func TestSpillFallsOnlyIfAWholeStepFits(t *testing.T) {
	for load, falls := range map[float64]bool{95: false, 85: true, 0: true} {
		next := nextShed(0.5, load, 100, math.Inf(1), time.Second)
		if (next < 0.5) != falls {
			t.Errorf("at %v %% of the limit, a spill of 0.5 becomes %v", load, next)
		}
	}
}

func TestSpillDoesNotFlickerBetweenSteps(t *testing.T) {
	for share, want := range map[float64]int{0.13: 10, 0.07: 10, 0.145: 15, 0.055: 5} {
		if got := roundToStep(share, 10); got != want {
			t.Errorf("from 10 %%, a share of %v gives %d %%, want %d %%", share, got, want)
		}
	}
}

func TestFirstSampleGivesNoRate(t *testing.T) {
	if got := (rate{}).next(1e9, secondsAgo(0)).perSecond; got != 0 {
		t.Errorf("%v requests a second", got)
	}
}
