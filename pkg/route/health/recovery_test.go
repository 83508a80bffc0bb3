package health

import (
	"testing"
	"time"
)

var (
	goodProbe    = sample{outcome: succeeded}
	badProbe     = sample{outcome: failed, err: "probe"}
	drainProbe   = sample{outcome: drains}
	restartProbe = sample{outcome: succeeded, restarted: true}
	goodRequest  = sample{outcome: succeeded, request: true}
	badRequest   = sample{outcome: failed, request: true, err: "request"}
)

// timeline is a machine with a clock.
type timeline struct {
	machine
	now time.Time
}

// servingMachine returns a machine with the default rules, whose target has had its first success.
func servingMachine() *timeline {
	m := &timeline{machine: newMachine(defaultRules, t0), now: t0}
	m.feed(1, goodProbe)
	return m
}

// feed applies a sample several times, one second apart.
func (m *timeline) feed(count int, s sample) {
	for range count {
		m.now = m.now.Add(time.Second)
		m.step(s, m.now)
	}
}

// probesUntilServing returns how many successful probes, one a second, the target needs to serve.
func (m *timeline) probesUntilServing() (count int) {
	for m.state != Serving && count < 1000 {
		m.feed(1, goodProbe)
		count++
	}
	return count
}

func TestProbesNeededToServeAgain(t *testing.T) {
	for _, test := range []struct {
		name    string
		history func(*timeline)
		want    int
	}{
		{"an outage", func(m *timeline) { m.feed(3, badProbe) }, 61},
		{"an outage after one that was excused", func(m *timeline) {
			m.feed(3, badProbe)
			m.feed(4, goodProbe)
			m.excuse(m.now)
			m.feed(3, badProbe)
		}, 61},
		{"an outage with cache hits", func(m *timeline) {
			m.feed(3, badProbe)
			m.feed(100, goodRequest)
		}, 61},
		{"a second outage after a steady period", func(m *timeline) {
			m.feed(3, badProbe)
			m.probesUntilServing()
			m.feed(600, goodProbe)
			m.feed(3, badProbe)
		}, 61},
		{"a drain", func(m *timeline) { m.feed(1, drainProbe) }, 4},
		{"a late start", func(m *timeline) {
			m.machine = newMachine(defaultRules, t0)
			m.feed(3, badProbe)
		}, 4},
		{"a restart", func(m *timeline) {
			m.feed(10, goodProbe)
			m.feed(3, badProbe)
			m.feed(1, restartProbe)
		}, 3},
		{"a restart, and another outage", func(m *timeline) {
			m.feed(3, badProbe)
			m.feed(1, restartProbe)
			m.feed(3, badProbe)
		}, 61},
		{"a restart just after a recovery", func(m *timeline) {
			m.feed(3, badProbe)
			m.probesUntilServing()
			m.feed(3, badProbe)
			m.feed(1, restartProbe)
		}, 116},
		{"two lost probes in the hold time", func(m *timeline) {
			m.feed(4, badProbe)
			m.feed(10, goodProbe)
			m.feed(2, badProbe)
		}, 49},
		{"three lost probes in the hold time", func(m *timeline) {
			m.feed(3, badProbe)
			for range 3 {
				m.feed(10, goodProbe)
				m.feed(1, badProbe)
			}
		}, 61},
	} {
		m := servingMachine()
		test.history(m)
		if got := m.probesUntilServing(); got != test.want {
			t.Errorf("after %s: %d probes, want %d", test.name, got, test.want)
		}
	}
}

func TestStateKeepsItsStart(t *testing.T) {
	for _, s := range []sample{goodProbe, badProbe, drainProbe} {
		m := servingMachine()
		m.feed(3, s)
		began := m.since

		m.feed(5, s)
		if !m.since.Equal(began) || m.settled() != (s == goodProbe) {
			t.Errorf("%s since %v, want %v; settled %v", m.state, m.since, began, m.settled())
		}
	}
}

func TestDrainedTargetIsNeverBack(t *testing.T) {
	m := servingMachine()
	m.feed(1, drainProbe)
	m.probesUntilServing()

	// The recovery above delays the next one.
	m.feed(1, drainProbe)
	m.feed(10, goodProbe)
	if m.state != Draining || m.isServingOrBack() {
		t.Errorf("%s, answers %v; want a drain without requests", m.state, m.isServingOrBack())
	}
}

func TestRequestsAddUpAtAConnectOnlyTargetThatIsBack(t *testing.T) {
	m := servingMachine()
	m.connectOnly = true
	m.feed(3, badRequest)
	m.feed(4, goodProbe)

	for failures := range 3 {
		if !m.isServingOrBack() {
			t.Fatalf("it is no longer back after %d failed requests, want 3", failures)
		}
		m.feed(4, goodProbe)
		m.feed(1, badRequest)
	}
	if m.isServingOrBack() {
		t.Error("it is still back after 3 failed requests")
	}
}

func TestWhatASuccessClears(t *testing.T) {
	for _, test := range []struct {
		name             string
		connectOnly      bool
		failure, success sample
		cleared, pending bool
	}{
		{"a probe after a probe", false, badProbe, goodProbe, true, false},
		{"a probe after a request", false, badRequest, goodProbe, true, false},
		{"a request after a probe", false, badProbe, goodRequest, false, true},
		{"a connect after a request", true, badRequest, goodProbe, false, false},
		{"a request after a connect", true, badProbe, goodRequest, true, false},
	} {
		m := servingMachine()
		m.connectOnly = test.connectOnly
		m.feed(1, test.failure)
		m.feed(1, test.success)

		if m.settled() != test.cleared || (m.err == "") != test.cleared || m.pending() != test.pending {
			t.Errorf("%s: settled %v, error %q, pending %v; want cleared %v, pending %v",
				test.name, m.settled(), m.err, m.pending(), test.cleared, test.pending)
		}
	}
}
