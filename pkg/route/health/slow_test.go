package health

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

const patience = 30 * time.Second

func patientOrigin(path string) Target {
	return Target{ID: "o", Kind: Origin, URL: "http://o" + path, Every: time.Second, Patience: patience}
}

// delayed responds with 200 after a delay.
func delayed(delay time.Duration) func(*http.Request) (*http.Response, error) {
	return func(r *http.Request) (*http.Response, error) {
		select {
		case <-time.After(delay):
			return respond(200, "", "Ensembl-Release", "115")(r)
		case <-r.Context().Done():
			return nil, r.Context().Err()
		}
	}
}

func (f *fixture) origin() TargetStatus { return f.View().Status["o"] }

// staysSlow checks that the origin remains slow for five minutes, while clients report their responses.
func (f *fixture) staysSlow() {
	f.t.Helper()
	synctest.Sleep(time.Second)

	for range 300 {
		if s := f.origin(); !s.Slow || !s.Answers() {
			f.t.Fatalf("%+v, want it slow", s)
		}
		f.ReportSuccess("o")
		synctest.Sleep(time.Second)
	}
}

func TestSlowOriginAnswersUntilItIsFastAgain(t *testing.T) {
	for _, delay := range []time.Duration{1300 * time.Millisecond, 2500 * time.Millisecond, 10 * time.Second,
		29 * time.Second} {
		run(t, Config{}, func(f *fixture) {
			f.until("o", Serving, time.Second)
			f.net.set("o", delayed(delay))
			synctest.Sleep(delay + 2*time.Second) // the interval has jitter
			if s := f.origin(); !s.Slow || !s.Answers() {
				t.Fatalf("%v: %+v, want it slow", delay, s)
			}

			before := f.net.count("o")
			f.staysSlow()
			if n, most := f.net.count("o")-before, int(301*time.Second/delay)+1; n > most {
				t.Errorf("%v: %d probes, want one at a time, which is %d", delay, n, most)
			}
			if s := f.origin(); s.Latency != delay || s.Release != "115" {
				t.Errorf("%v: %+v", delay, s)
			}

			f.net.set("o", respond(200, ""))
			synctest.Sleep(delay + 5*time.Second)
			if s := f.origin(); s.Slow || !s.Answers() {
				t.Errorf("%v: fast again: %+v", delay, s)
			}
		}, patientOrigin("/ping"))
	}
}

func TestSlowOriginFails(t *testing.T) {
	for name, fault := range map[string]func(*http.Request) (*http.Response, error){
		"hangs":           blackhole,
		"refuses":         nil,
		"500":             respond(500, ""),
		"beyond patience": delayed(patience + time.Second),
	} {
		run(t, Config{}, func(f *fixture) {
			f.net.set("o", delayed(2500*time.Millisecond))
			f.staysSlowAfter(10 * time.Second)

			f.net.set("o", fault)
			synctest.Sleep(9 * time.Second)
			for range 100 {
				if s := f.origin(); s.Answers() {
					t.Fatalf("%s: %+v", name, s)
				}
				synctest.Sleep(time.Second)
			}
		}, patientOrigin("/ping"))
	}
}

func (f *fixture) staysSlowAfter(d time.Duration) {
	f.t.Helper()
	synctest.Sleep(d)
	f.staysSlow()
}

// The patient probe delays neither the verdict on a hung origin nor its recovery.
func TestOneProbeWaitsForHungOrigin(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.until("o", Serving, time.Second)
		f.net.set("o", blackhole)
		f.until("o", Unreachable, 2600*time.Millisecond)

		synctest.Sleep(2 * time.Second)
		f.net.mu.Lock()
		f.net.most = 0
		f.net.mu.Unlock()

		synctest.Sleep(100 * time.Second)
		f.net.set("o", respond(200, ""))
		synctest.Sleep(6 * time.Second)

		f.net.mu.Lock()
		defer f.net.mu.Unlock()
		if s := f.origin(); !s.Back || s.Slow || f.net.most != 2 {
			t.Errorf("%+v; %d probes at once, want the patient one and one other", s, f.net.most)
		}
	}, patientOrigin("/ping"))
}

func TestOneSlowProbeChangesNothing(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.until("o", Serving, time.Second)
		generation := f.View().Generation

		f.net.set("o", func(r *http.Request) (*http.Response, error) {
			f.net.set("o", respond(200, ""))
			return delayed(10 * time.Second)(r)
		})
		synctest.Sleep(time.Minute)

		if f.View().Generation != generation {
			t.Errorf("%+v", f.origin())
		}
	}, patientOrigin("/ping"))
}

// An edge without a catalogue only connects to its origin. The catalogue then replaces that probe.
func TestSlowOriginWithoutCatalogue(t *testing.T) {
	for _, delay := range []time.Duration{2500 * time.Millisecond, 10 * time.Second} {
		run(t, Config{}, func(f *fixture) {
			o := simnet.New(f.t).Host("o")
			o.Listen(80)
			f.dial = o.Dial
			f.net.set("o", delayed(delay))

			connectOnly := patientOrigin("")
			connectOnly.ConnectOnly = true
			f.setTargets(connectOnly)
			f.until("o", Serving, time.Second)

			f.ReportFailure("o", ErrLate)
			f.staysSlowAfter(delay)

			f.setTargets(patientOrigin("/ping"))
			f.staysSlow()
		})
	}
}
