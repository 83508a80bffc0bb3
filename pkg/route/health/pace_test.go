package health

import (
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestUrgency(t *testing.T) {
	onDemand, connectOnly := Target{OnDemand: true}, Target{ConnectOnly: true}
	serving, unreachable := machine{state: Serving}, machine{state: Unreachable, failedProbes: 3}
	failing := machine{state: Serving, failedProbes: 1}

	for _, test := range []struct {
		name   string
		target target
		want   urgency
	}{
		{"healthy", target{machine: serving}, routine},
		{"a failed probe", target{machine: failing}, urgent},
		{"unreachable", target{machine: unreachable}, routine},
		{"another class timed out", target{machine: serving, hurried: true}, urgent},
		{"a late request", target{machine: serving, suspect: true}, routine},

		{"connects", target{Target: connectOnly, machine: serving}, routine},
		{"connects, a late request", target{Target: connectOnly, machine: serving, suspect: true}, urgent},
		{"connects, unreachable", target{Target: connectOnly, machine: unreachable, suspect: true}, routine},

		{"on demand", target{Target: onDemand, machine: serving}, resting},
		{"on demand, new", target{Target: onDemand, machine: machine{state: Unknown}}, resting},
		{"on demand, no RTT", target{OnDemand: true, FirstProbes: 1, machine: serving}, routine},
		{"on demand, a failed probe", target{Target: onDemand, machine: failing}, urgent},
		{"on demand, a late request", target{Target: onDemand, machine: serving, suspect: true}, routine},
		{"on demand, slow", target{Target: onDemand, machine: serving, slowness: slowness{latency: 1}}, routine},
		{"on demand, unreachable", target{Target: onDemand, machine: unreachable}, routine},
	} {
		if got := test.target.urgency(); got != test.want {
			t.Errorf("%s: urgency %d, want %d", test.name, got, test.want)
		}
	}
}

// The last probe began at t0. A probe is late after 300 ms.
func TestNextProbe(t *testing.T) {
	const ms, never = time.Millisecond, time.Duration(-1)
	one := []time.Time{t0}

	for _, test := range []struct {
		name     string
		pace     pace
		inFlight []time.Time
		want     time.Duration
	}{
		{"routine", pace{state: Unreachable}, nil, 500 * ms},
		{"urgent", pace{state: Serving, urgency: urgent}, nil, 200 * ms},
		{"resting", pace{state: Serving, urgency: resting}, nil, never},
		{"a probe becomes late", pace{state: Serving}, one, 300 * ms},
		{"a probe becomes late in a drain", pace{state: Draining}, one, 300 * ms},
		{"an older probe is late", pace{state: Serving}, []time.Time{t0.Add(-time.Second), t0}, 200 * ms},
		{"urgent before a probe is late", pace{state: Serving, urgency: urgent}, one, 200 * ms},
		{"late", pace{state: Serving, noOverlapUntil: t0.Add(time.Second)}, one, time.Second},
		{"late, without a probe", pace{state: Serving, noOverlapUntil: t0.Add(time.Second)}, nil, 500 * ms},
		{"slow", pace{state: Serving, slow: true}, one, never},
		{"no clients", pace{state: Unreachable}, one, never},
		{"too many probes", pace{state: Serving}, make([]time.Time, maxInFlight), never},
	} {
		test.pace.fast, test.pace.assumedRTT = 200*ms, 200*ms

		got := never
		if due, ok := test.pace.next(t0, 500*ms, test.inFlight); ok {
			got = due.Sub(t0)
		}
		if got != test.want {
			t.Errorf("%s: due after %v, want %v", test.name, got, test.want)
		}
	}
}

func TestEntranceGetsTimeForAHandshake(t *testing.T) {
	for kind, want := range map[Kind]time.Duration{Edge: 1200 * time.Millisecond, Entrance: 1800 * time.Millisecond} {
		distant := &target{Kind: kind, rtt: 300 * time.Millisecond}
		if got := New(Config{}).paceOf(distant, time.Second).timeout(); got != want {
			t.Errorf("%s: timeout %v, want %v", kind, got, want)
		}
	}
}

// withWatcher runs a test on a watcher without its loop. The target serves, and then stops responding.
func withWatcher(t *testing.T, spec Target, test func(*testing.T, *watcher)) {
	synctest.Test(t, func(t *testing.T) {
		spec.ID, spec.URL = "a", "http://a.test/"
		h := New(Config{Client: &http.Client{Transport: transportFunc(blackhole)}})
		h.targets["a"] = &target{Target: spec, machine: servingMachine().machine}

		w := h.newWatcher(h.targets["a"], spec)
		t.Cleanup(w.close)
		test(t, w)
	})
}

func TestDueProbeIsDropped(t *testing.T) {
	for _, test := range []struct {
		name           string
		onDemand, late bool
		inFlight       int
		starts         bool
	}{
		{name: "nothing has changed", inFlight: 1, starts: true},
		{name: "the target has begun to rest", onDemand: true},
		{name: "it would overlap at a late origin", late: true, inFlight: 1},
		{name: "it is the only one at a late origin", late: true, starts: true},
	} {
		withWatcher(t, Target{Kind: Origin, OnDemand: test.onDemand}, func(t *testing.T, w *watcher) {
			w.inFlight = make([]time.Time, test.inFlight)
			if test.late {
				w.target.noOverlapUntil = time.Now().Add(noOverlapFor)
			}

			w.probeIfNeeded(t.Context())
			if started := len(w.inFlight) > test.inFlight; started != test.starts {
				t.Errorf("%s: started %v, want %v", test.name, started, test.starts)
			}
		})
	}
}

func TestWaitingProbesEndTheIdlePaceOfAnOrigin(t *testing.T) {
	for _, test := range []struct {
		kind     Kind
		inFlight int
		want     bool
	}{{Origin, 2, true}, {Origin, 1, false}, {Edge, 2, false}} {
		withWatcher(t, Target{Kind: test.kind, Idle: time.Minute}, func(t *testing.T, w *watcher) {
			w.inFlight = make([]time.Time, test.inFlight)
			w.probeIfNeeded(t.Context())

			if ended := w.health.longPause(w.target, time.Now()) == 0; ended != test.want {
				t.Errorf("%s with %d probes: ended %v, want %v", test.kind, test.inFlight, ended, test.want)
			}
		})
	}
}

func TestReconnectAndItsGrace(t *testing.T) {
	for _, test := range []struct {
		name              string
		change            func(*watcher)
		reconnects, grace bool
	}{
		{"a healthy entrance", func(*watcher) {}, true, true},
		{"an edge", func(w *watcher) { w.spec.Kind = Edge }, false, false},
		{"a new connection", func(w *watcher) { w.reconnected = time.Now() }, false, false},
		{"a failed probe", func(w *watcher) { w.target.machine.failedProbes = 1 }, true, false},
		{"a waiting probe", func(w *watcher) { w.inFlight = []time.Time{time.Now()} }, true, false},
		{"an outage", func(w *watcher) { w.target.machine.state = Unreachable }, true, false},
	} {
		withWatcher(t, Target{Kind: Entrance}, func(t *testing.T, w *watcher) {
			reconnects := false
			w.closeConnections = func() { reconnects = true }
			time.Sleep(reconnectEvery + time.Second)
			test.change(w)

			began := time.Now()
			w.probeIfNeeded(t.Context())
			<-w.results

			if grace := time.Since(began) > reconnectGrace; reconnects != test.reconnects || grace != test.grace {
				t.Errorf("%s: reconnects %v, grace %v; want %v, %v",
					test.name, reconnects, grace, test.reconnects, test.grace)
			}
		})
	}
}

func TestOnlyASuccessEndsTheGrace(t *testing.T) {
	for s, want := range map[sample]bool{goodProbe: true, badProbe: false} {
		withWatcher(t, Target{Kind: Entrance}, func(t *testing.T, w *watcher) {
			w.graceEnds = time.Now().Add(reconnectGrace)
			w.finishProbe(result{sample: s})

			if ended := w.graceEnds.IsZero(); ended != want {
				t.Errorf("%+v: ended %v, want %v", s, ended, want)
			}
		})
	}
}

func TestPatientProbeIsFollowedByAnother(t *testing.T) {
	withWatcher(t, Target{Kind: Origin, Patience: time.Minute}, func(t *testing.T, w *watcher) {
		for i := range 2 {
			w.probeIfNeeded(t.Context())
			w.finishProbe(<-w.results)

			select {
			case got := <-w.results:
				w.finishProbe(got)
			case <-time.After(time.Hour):
				t.Fatalf("probe %d did not wait beyond its timeout", i+1)
			}
		}
	})
}

func TestWakeUpKeepsFirstProbesApart(t *testing.T) {
	var starts sync.Map
	targets := classesOfOrigin()

	run(t, Config{}, func(f *fixture) {
		f.net.set("o", func(r *http.Request) (*http.Response, error) {
			starts.Store(time.Now().UnixNano(), true)
			return respond(200, "")(r)
		})

		synctest.Wait()
		for _, class := range targets {
			f.ReportFailure(class.ID, ErrLate)
		}
		synctest.Sleep(firstProbeSpread)
	}, targets...)

	moments := 0
	for range starts.Range {
		moments++
	}
	if moments < 2 {
		t.Errorf("the first probes started at %d moments, want several", moments)
	}
}

func TestTargetWithItsOwnInterval(t *testing.T) {
	rare := edge("a")
	rare.Every = time.Minute

	run(t, Config{}, func(f *fixture) {
		synctest.Sleep(10 * time.Second)
		if got := f.net.count("a"); got != 1 {
			t.Errorf("%d probes in 10 s, want 1", got)
		}
	}, rare)
}

func TestPatientProbeFreesItsSlotAtItsTimeout(t *testing.T) {
	withWatcher(t, Target{Kind: Origin, Patience: time.Minute}, func(t *testing.T, w *watcher) {
		w.probeIfNeeded(t.Context())
		<-w.results

		if taken := len(w.health.slots); taken != 0 {
			t.Errorf("%d slots are taken, want none", taken)
		}
	})
}
