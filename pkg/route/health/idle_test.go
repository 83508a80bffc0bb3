package health

import (
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestIdleClassesWakeAtAnyTrouble(t *testing.T) {
	targets := classesOfOrigin()
	for i := range targets {
		targets[i].Every, targets[i].Idle = 2*time.Second, 30*time.Second
	}
	targets[0].Every, targets[0].Idle = time.Second, 0

	failing := func(path string) func(*http.Request) (*http.Response, error) {
		return func(r *http.Request) (*http.Response, error) {
			if r.URL.Path == path {
				return respond(500, "")(r)
			}
			return respond(200, "")(r)
		}
	}

	for name, c := range map[string]struct {
		origin   func(*http.Request) (*http.Response, error)
		reported bool
		within   time.Duration
	}{
		"dead":                       {within: 2 * time.Second},
		"hung":                       {origin: blackhole, within: 3 * time.Second},
		"lost class with a client":   {origin: failing("/class2"), reported: true, within: time.Second},
		"lost class without clients": {origin: failing("/class2"), within: 34 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, Config{}, func(f *fixture) {
				wantIdle := func() {
					before := f.net.count("o")
					synctest.Sleep(45 * time.Second)
					if got, most := f.net.count("o")-before, 50+2*len(targets); got > most {
						t.Errorf("%d probes in 45 s, want at most %d", got, most)
					}
				}
				f.net.set("o", respond(200, ""))
				wantIdle()

				f.net.set("o", c.origin)
				if c.reported {
					f.ReportFailure("class1", ErrLate)
				}
				f.until("class2", Unreachable, c.within)

				f.net.set("o", respond(200, ""))
				synctest.Sleep(3 * time.Minute)
				wantIdle()
			}, targets...)
		})
	}
}

func TestUnchangedAnswerIsSentOnce(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		for _, purges := range []string{"first", "second"} {
			var sent atomic.Int32
			body := `{"state":"serving","no_origin":true,"purges":"` + purges + `"}`
			f.net.set("a", func(r *http.Request) (*http.Response, error) {
				if r.URL.RawQuery == KnownQuery([]byte(body)) {
					return respond(204, "")(r)
				}
				sent.Add(1)
				return respond(200, body)(r)
			})
			synctest.Sleep(10 * time.Second)

			s := f.View().Status["a"]
			if sent.Load() != 1 || s.State != Serving || !s.NoOrigin || s.Purges != purges || time.Since(s.Asked) > time.Second {
				t.Errorf("%s was sent %d times, want once; the status is %+v", body, sent.Load(), s)
			}
		}
	}, edge("a"))
}

func TestEntranceNamesItsKnownAnswerInEverNewQueries(t *testing.T) {
	const body = `{"state":"serving","process":"run1"}`
	entrance := edge("a")
	entrance.Kind, entrance.Unproven = Entrance, true

	run(t, Config{}, func(f *fixture) {
		f.net.set("a", respond(200, body))
		f.until("a", Serving, time.Second)

		var seen sync.Map
		f.net.set("a", func(r *http.Request) (*http.Response, error) {
			_, repeated := seen.LoadOrStore(r.URL.RawQuery, true)
			if repeated || !strings.HasPrefix(r.URL.RawQuery, KnownQuery([]byte(body))) {
				t.Errorf("the query %q is repeated, or lacks the known answer", r.URL.RawQuery)
			}
			return respond(204, "")(r)
		})
		synctest.Sleep(10 * time.Second)
		f.until("a", Serving, time.Second)
	}, entrance)
}
