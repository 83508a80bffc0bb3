package health

import (
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
)

// newRecorded returns a serving target that has the given result as its first probe.
func newRecorded(spec Target, first result) (*Health, *target) {
	h := New(Config{})
	known := &target{Target: spec, machine: servingMachine().machine}
	h.targets[spec.ID] = known

	h.recordProbe(known, first, t0)
	return h, known
}

// responseOf returns a successful probe that began at t0.
func responseOf(process string) result {
	return result{sample: goodProbe, began: t0, body: Answer{Process: process}}
}

func TestWhichResultsCountAsFailures(t *testing.T) {
	earlier := t0.Add(-time.Second)

	for _, test := range []struct {
		name     string
		unproven bool
		got      result
		want     int
	}{
		{"a failure", false, result{sample: badProbe, began: t0}, 1},
		{"a failure that a success has overtaken", false, result{sample: badProbe, began: earlier}, 0},
		{"the second result of a patient probe", false, result{sample: badProbe, began: t0, afterTimeout: true}, 0},
		{"a proxy at a proven entrance", false, responseOf(""), 0},
		{"a stranger at an unproven entrance", true, responseOf(""), 1},
		{"an edge at an unproven entrance", true, responseOf("a"), 0},
	} {
		h, known := newRecorded(Target{Unproven: test.unproven}, responseOf("a"))
		h.recordProbe(known, test.got, t0)

		if got := known.machine.failures(); got != test.want {
			t.Errorf("%s: %d failures, want %d", test.name, got, test.want)
		}
	}
}

func TestOvertakenProbeStillStartsADrain(t *testing.T) {
	h, known := newRecorded(Target{}, responseOf("a"))
	h.recordProbe(known, result{sample: drainProbe, began: t0.Add(-time.Second)}, t0)

	if known.machine.state != Draining {
		t.Errorf("%s, want draining", known.machine.state)
	}
}

func TestResultOfARemovedTargetIsDropped(t *testing.T) {
	h, known := newRecorded(Target{}, responseOf("a"))
	clear(h.targets)
	before := h.View().Generation

	h.recordProbe(known, result{sample: drainProbe, began: t0}, t0)
	if h.View().Generation != before {
		t.Error("a removed target has caused a change")
	}
}

func TestWhichResponsesShowARestart(t *testing.T) {
	delayed := responseOf("b")
	delayed.began = t0.Add(-time.Second)

	for _, test := range []struct {
		name                string
		first, second, last result
		want                bool
	}{
		{"the same process", responseOf("a"), responseOf("a"), responseOf("a"), false},
		{"another process", responseOf("a"), responseOf("a"), responseOf("b"), true},
		{"another process after a proxy", responseOf("a"), responseOf(""), responseOf("b"), true},
		{"the first process", responseOf(""), responseOf(""), responseOf("b"), false},
		{"a proxy", responseOf("a"), responseOf("a"), responseOf(""), false},
		{"a delayed response", responseOf("a"), responseOf("a"), delayed, false},
		{"the same process after a delayed response", responseOf("a"), delayed, responseOf("a"), false},
	} {
		h, known := newRecorded(Target{}, test.first)
		h.recordProbe(known, test.second, t0)

		if got := known.hasRestarted(test.last); got != test.want {
			t.Errorf("%s: restarted %v, want %v", test.name, got, test.want)
		}
	}
}

func TestFailureKeepsTheLastResponse(t *testing.T) {
	h, known := newRecorded(Target{}, result{sample: goodProbe, began: t0, release: "115"})
	h.recordProbe(known, result{sample: badProbe, began: t0}, t0)

	if got := known.status().Release; got != "115" {
		t.Errorf("release %q, want 115", got)
	}
}

func TestWhichProbesClearASuspicion(t *testing.T) {
	for _, test := range []struct {
		state          State
		usedHead, want bool
	}{{Serving, true, true}, {Serving, false, false}, {Unreachable, true, false}} {
		suspect := &target{machine: machine{state: test.state}, suspect: true}
		suspect.noteSuccess(result{usedHead: test.usedHead}, t0)

		if cleared := !suspect.suspect; cleared != test.want {
			t.Errorf("%s, HEAD %v: cleared %v, want %v", test.state, test.usedHead, cleared, test.want)
		}
	}
}

func TestWhichResultsEndTheIdlePace(t *testing.T) {
	slow := result{sample: goodProbe, took: 2 * time.Second, slowAfter: time.Second}

	for _, test := range []struct {
		got  result
		want bool
	}{{responseOf(""), false}, {result{sample: badProbe}, true}, {slow, true}} {
		_, known := newRecorded(Target{Idle: time.Minute}, test.got)
		if ended := known.troubled.Equal(t0); ended != test.want {
			t.Errorf("%+v: ended %v, want %v", test.got, ended, test.want)
		}
	}
}

func TestEndOfSlownessIsAChange(t *testing.T) {
	h, known := newRecorded(Target{}, result{sample: goodProbe, took: 2 * time.Second, slowAfter: time.Second})
	before := h.View().Generation

	h.recordProbe(known, result{sample: goodProbe, began: t0, slowAfter: time.Second}, t0)
	if v := h.View(); v.Status[""].Slow || v.Generation == before {
		t.Errorf("%+v at generation %d, want a fast target and a new generation", v.Status[""], v.Generation)
	}
}

func TestWhichResultsAreAChange(t *testing.T) {
	withDataset := responseOf("a")
	withDataset.body.Datasets = map[region.DatasetName]OriginReport{"plants": {}}

	for _, test := range []struct {
		got  result
		want bool
	}{{responseOf("a"), false}, {result{sample: drainProbe}, true}, {withDataset, true}} {
		h, known := newRecorded(Target{}, responseOf("a"))
		before := h.View().Generation
		h.recordProbe(known, test.got, t0)

		if changed := h.View().Generation != before; changed != test.want {
			t.Errorf("%+v: changed %v, want %v", test.got, changed, test.want)
		}
	}
}
