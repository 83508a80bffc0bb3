package health

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// The classes with rare probes get their verdict without waiting for their turn.
func TestHangIsFoundForAllClasses(t *testing.T) {
	targets := classesOfOrigin()
	for i := range targets {
		targets[i].Every = time.Hour
	}
	targets[0].Every = time.Second

	run(t, Config{}, func(f *fixture) {
		synctest.Sleep(time.Minute)

		// The first class has its turn and its timeout. The others then need three overlapping probes, and their timeout.
		f.net.set("o", blackhole)
		synctest.Sleep(1100*time.Millisecond + time.Second + 1500*time.Millisecond)

		for id, status := range f.View().Status {
			if status.State != Unreachable {
				t.Errorf("%s is %s", id, status.State)
			}
		}
	}, targets...)
}

// A class that hangs for good does not make the edge probe the other classes more often.
func TestHungClassAddsNoProbes(t *testing.T) {
	const period = time.Minute

	run(t, Config{}, func(f *fixture) {
		synctest.Sleep(period)
		calm := f.net.count("o")

		f.net.set("o", func(r *http.Request) (*http.Response, error) {
			if r.URL.Path == "/class0" {
				return blackhole(r)
			}

			return respond(200, "")(r)
		})
		synctest.Sleep(period)

		hung := f.net.count("o") - calm
		if hung > calm*11/10 {
			t.Errorf("%d probes with a hung class, %d before", hung, calm)
		}

		for id, status := range f.View().Status {
			if id != "class0" && status.State != Serving {
				t.Errorf("%s is %s", id, status.State)
			}
		}
	}, classesOfOrigin()...)
}
