package health

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const classInterval = 2 * time.Second

// classesOfOrigin returns the targets of one origin with ten endpoint classes.
func classesOfOrigin() []Target {
	var targets []Target
	for i := range 10 {
		class := fmt.Sprint("class", i)
		targets = append(targets, Target{ID: class, Kind: Origin, URL: "http://o/" + class, Every: classInterval})
	}

	return targets
}

// uneven responds within the probes' timeout, after a delay that varies as in a queue.
func uneven() func(*http.Request) (*http.Response, error) {
	var requests atomic.Uint64

	return func(r *http.Request) (*http.Response, error) {
		random := rand.New(rand.NewPCG(1, requests.Add(1)))
		delay := time.Duration(random.Int64N(int64(950 * time.Millisecond)))

		return delayed(delay)(r)
	}
}

func TestLateOriginGetsFewExtraProbes(t *testing.T) {
	const period = time.Minute
	targets := classesOfOrigin()

	run(t, Config{}, func(f *fixture) {
		synctest.Sleep(period)
		calm := f.net.count("o")

		f.net.set("o", uneven())
		synctest.Sleep(period)
		late := f.net.count("o") - calm

		if late > calm*13/10 {
			t.Errorf("%d probes of the late origin, %d before", late, calm)
		}

		for id, status := range f.View().Status {
			if status.State != Serving {
				t.Errorf("%s is %s", id, status.State)
			}
		}
	}, targets...)
}

func TestLateOriginHangs(t *testing.T) {
	targets := classesOfOrigin()

	run(t, Config{}, func(f *fixture) {
		f.net.set("o", uneven())
		synctest.Sleep(time.Minute)

		// The last class has its turn after an interval. It then needs three overlapping probes, and their timeout.
		f.net.set("o", blackhole)
		synctest.Sleep(classInterval*11/10 + 3500*time.Millisecond)

		for id, status := range f.View().Status {
			if status.State != Unreachable {
				t.Errorf("%s is %s", id, status.State)
			}
		}
	}, targets...)
}

// Timely responses for other classes do not delay the verdict on a class that hangs.
func TestOneClassHangs(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		synctest.Sleep(time.Minute)

		f.net.set("o", func(r *http.Request) (*http.Response, error) {
			if r.URL.Path == "/class0" {
				return blackhole(r)
			}

			return respond(200, "")(r)
		})

		f.until("class0", Unreachable, classInterval*11/10+1500*time.Millisecond)
	}, classesOfOrigin()...)
}
