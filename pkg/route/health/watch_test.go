package health

import (
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/kit/race"
)

// process responds like an edge after its nth start.
func process(n int) func(*http.Request) (*http.Response, error) {
	return respond(200, fmt.Sprintf(`{"state":"serving","process":"run%d"}`, n))
}

// far delays f by one round trip.
func far(rtt time.Duration, f func(*http.Request) (*http.Response, error)) func(*http.Request) (*http.Response, error) {
	return func(r *http.Request) (*http.Response, error) {
		for range 2 {
			select {
			case <-time.After(rtt / 2):
			case <-r.Context().Done():
				return nil, r.Context().Err()
			}
		}
		if f == nil {
			return nil, errors.New("connection refused")
		}
		return f(r)
	}
}

func TestDetectionTimes(t *testing.T) {
	for _, tc := range []struct {
		name string
		rtt  time.Duration
		fail func(*http.Request) (*http.Response, error)
		down time.Duration
	}{
		{"refused", 0, nil, 1050 * time.Millisecond},
		{"refused", 300 * time.Millisecond, nil, 1650 * time.Millisecond},
		{"dropped", 0, blackhole, 2100 * time.Millisecond},
		{"dropped", 100 * time.Millisecond, blackhole, 2100 * time.Millisecond},
		{"dropped", 300 * time.Millisecond, blackhole, 2500 * time.Millisecond},
		{"error", 300 * time.Millisecond, respond(500, "oops"), 1650 * time.Millisecond},
		{"redirect", 0, respond(307, "", "Location", "http://b/"), 1050 * time.Millisecond},
		{"unready", 0, respond(503, `{"state":"starting"}`), 1050 * time.Millisecond},
	} {
		t.Run(fmt.Sprint(tc.name, " ", tc.rtt), func(t *testing.T) {
			var worst time.Duration
			for round := range 20 { // vary the failure's offset between two probes
				if testing.Short() && race.Enabled && round%4 != 0 {
					continue
				}

				run(t, Config{}, func(f *fixture) {
					f.net.set("a", far(tc.rtt, process(1)))
					f.until("a", Serving, 2*time.Second)
					synctest.Sleep(20*time.Second + time.Duration(round)*25*time.Millisecond)
					f.net.set("a", far(tc.rtt, tc.fail))
					worst = max(worst, f.until("a", Unreachable, tc.down))
					s := f.View().Status["a"]
					if s.Err == "" {
						t.Error("unreachable without a reason")
					}
					if f.net.count("b") != 0 {
						t.Error("the probe followed a redirect")
					}
					synctest.Sleep(5 * time.Second)
					f.net.set("a", far(tc.rtt, process(2)))
					took := f.until("a", Serving, 5*time.Second)
					if took < time.Second {
						t.Errorf("recovered after %v, want at least 1 s", took)
					}
					if s := f.View().Status["a"]; s.Err != "" {
						t.Errorf("serving with error %q", s.Err)
					}
				}, edge("a"))
			}
			t.Logf("down after %v at most", worst)
		})
	}
}

// Without a restart, the hold time is one minute and doubles with each further outage.
func TestHold(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.net.set("a", process(1))
		f.until("a", Serving, time.Second)
		for i, want := range []time.Duration{time.Minute, 2 * time.Minute, 4 * time.Minute, 8 * time.Minute,
			8 * time.Minute} {
			f.net.set("a", nil)
			f.until("a", Unreachable, 1100*time.Millisecond)
			synctest.Sleep(3 * time.Second)
			f.net.set("a", process(1))
			if took := f.until("a", Serving, want+2*time.Second); took < want {
				t.Errorf("cut %d: back after %v, want %v", i+1, took, want)
			}
			synctest.Sleep(30 * time.Second)
		}
		synctest.Sleep(11 * time.Minute)
		f.net.set("a", nil)
		f.until("a", Unreachable, 1100*time.Millisecond)
		f.net.set("a", process(1))
		f.until("a", Serving, time.Minute+2*time.Second)
	}, edge("a"))
}

// A path that suddenly slows by half a second keeps serving.
func TestSlowIsServing(t *testing.T) {
	for _, rtt := range []time.Duration{time.Millisecond, 100 * time.Millisecond, 300 * time.Millisecond} {
		run(t, Config{}, func(f *fixture) {
			f.net.set("a", far(rtt, process(1)))
			f.until("a", Serving, 2*time.Second)
			synctest.Sleep(20 * time.Second)
			generation := f.View().Generation
			f.net.set("a", far(rtt+500*time.Millisecond, process(1)))
			for range 600 {
				synctest.Sleep(100 * time.Millisecond)
				s := f.View().Status["a"]
				if s.Err != "" || time.Since(s.LastOK) > 1300*time.Millisecond {
					t.Fatalf("%v: error %q, confirmed %v ago", rtt, s.Err, time.Since(s.LastOK))
				}
			}
			if f.View().Generation != generation {
				t.Errorf("%v: %+v", rtt, f.View().Status["a"])
			}
			f.net.set("a", blackhole)
			f.until("a", Unreachable, 4*time.Second)
		}, edge("a"))
	}
}

// A path that flaps every few seconds changes the state at most once.
func TestFlappingLink(t *testing.T) {
	for _, half := range []time.Duration{time.Second, 3 * time.Second, 10 * time.Second, 50 * time.Second} {
		run(t, Config{}, func(f *fixture) {
			f.net.set("a", far(100*time.Millisecond, process(1)))
			f.until("a", Serving, time.Second)
			last, changes, back := Serving, 0, 0
			for began, up := time.Now(), false; time.Since(began) < 10*time.Minute; up = !up {
				f.net.set("a", blackhole)
				if up {
					f.net.set("a", far(100*time.Millisecond, process(1)))
				}
				for range half / (100 * time.Millisecond) {
					synctest.Sleep(100 * time.Millisecond)
					s := f.View().Status["a"]
					if s.State != last {
						last = s.State
						changes++
					}
					if s.Back {
						back++
					}
				}
			}
			if changes > 1 {
				t.Errorf("every %v: %d changes in 10 minutes", half, changes)
			}
			if half > 5*time.Second && back == 0 {
				t.Errorf("every %v: Back was never set while the link was up", half)
			}
		}, edge("a"))
	}
}

// An endpoint class is lost at once and recovers after a minute.
func TestLostClasses(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.until("a", Serving, time.Second)
		f.net.set("a", respond(200, `{"state":"serving","without":["sequence","lookup"],"no_origin":true}`))
		synctest.Sleep(600 * time.Millisecond)
		if s := f.View().Status["a"]; s.State != Serving || fmt.Sprint(s.Without) != "[lookup sequence]" || !s.NoOrigin {
			t.Errorf("%+v", s)
		}
		generation := f.View().Generation
		f.net.set("a", respond(200, `{"state":"serving","without":["lookup"]}`))
		synctest.Sleep(59 * time.Second)
		if s := f.View().Status["a"]; fmt.Sprint(s.Without) != "[lookup sequence]" || s.NoOrigin {
			t.Errorf("after 59 s: %+v", s)
		}
		synctest.Sleep(3 * time.Second)
		if s := f.View().Status["a"]; fmt.Sprint(s.Without) != "[lookup]" {
			t.Errorf("after 62 s: %+v", s)
		}
		if got := f.View().Generation - generation; got != 2 {
			t.Errorf("%d changes, want 2: the origin's and the class's", got)
		}
	}, edge("a"))
}
