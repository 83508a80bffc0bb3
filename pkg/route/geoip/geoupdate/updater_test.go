package geoupdate

import (
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const (
	day       = 24 * time.Hour
	fixedFile = "https://geo.test/city.mmdb"
)

// A publisher serves files by URL and records the requests.
type publisher struct {
	mu    sync.Mutex
	files map[string][]byte
	urls  []string
	times []time.Time
}

func (s *publisher) publish(address string, data []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.files == nil {
		s.files = map[string][]byte{}
	}
	s.files[address] = data
}

func (s *publisher) serve(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.urls, s.times = append(s.urls, r.URL.String()), append(s.times, time.Now())
	data, ok := s.files[r.URL.String()]
	if !ok {
		w.WriteHeader(http.StatusNotFound)
	}
	w.Write(data)
}

// take returns the requests since the last call.
func (s *publisher) take() (urls []string, times []time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()

	urls, times, s.urls, s.times = s.urls, s.times, nil, nil
	return urls, times
}

func (s *publisher) expect(t *testing.T, want ...string) {
	t.Helper()
	got, _ := s.take()
	if !slices.Equal(got, want) {
		t.Fatalf("requests %q, want %q", got, want)
	}
}

// The clock starts on 1 January 2000, before DB-IP has published that month's file.
func TestMonthlyFiles(t *testing.T) {
	const (
		december = "https://download.db-ip.com/free/dbip-city-lite-1999-12.mmdb.gz"
		newYear  = "https://download.db-ip.com/free/dbip-city-lite-2000-01.mmdb.gz"
	)

	synctest.Test(t, func(t *testing.T) {
		var dbip publisher
		dbip.publish(december, zipped(database(t, "JP", january)))
		p := newProcess(t, "dbip", newFile(t))
		p.runAgainst(t, dbip.serve)

		synctest.Sleep(0)
		p.expect(t, "JP", 0)
		dbip.expect(t, newYear, december)

		synctest.Sleep(day + time.Minute) // a late file is no failure
		p.expect(t, "JP", 0)
		dbip.expect(t, newYear)

		dbip.publish(newYear, zipped(database(t, "FR", february)))
		synctest.Sleep(4 * day)
		p.expect(t, "FR", 0)
		dbip.expect(t, newYear)

		err := p.fetchNewest(t.Context(), time.Date(2000, 3, 31, 23, 0, 0, 0, time.UTC))
		if err == nil || !strings.Contains(err.Error(), "no file for 2000-03 or 2000-02") {
			t.Errorf("two missing months: %v", err)
		}
	})
}

func TestDamagedMonthFallsBackOnlyWithoutADatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var server publisher
		server.publish("https://geo.test/199912", database(t, "JP", january))
		server.publish("https://geo.test/200001", []byte("<html>"))
		p := newProcess(t, "https://geo.test/{year}{month}", newFile(t))
		p.runAgainst(t, server.serve)

		synctest.Sleep(0)
		p.expect(t, "JP", 0)

		p.Wake()
		synctest.Sleep(0)
		p.expect(t, "JP", 1)
	})
}

func TestBackoff(t *testing.T) {
	for name, longest := range map[string]time.Duration{"without": longestRetryWithout, "with": longestRetry} {
		t.Run(name+" a database", func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				file := t.TempDir() + "/city.mmdb"
				if longest == longestRetry {
					must(t, os.WriteFile(file, database(t, "JP", january), 0o644))
				}

				var server publisher
				p := newProcess(t, fixedFile, file)
				p.runAgainst(t, server.serve)
				synctest.Sleep(6 * longest)

				_, times := server.take()
				if len(times) < 10 {
					t.Fatalf("only %d attempts", len(times))
				}
				for i := range len(times) - 1 {
					gap, full := times[i+1].Sub(times[i]), min(firstRetry<<i, longest)
					if gap < full*3/4 || gap > full+pollEvery {
						t.Errorf("failure %d: a delay of %v, want up to a quarter less than %v", i+1, gap, full)
					}
				}

				server.publish(fixedFile, database(t, "FR", february))
				synctest.Sleep(longest + pollEvery)
				p.expect(t, "FR", 0)
			})
		})
	}
}

func TestRetryAfter(t *testing.T) {
	for header, want := range map[string]time.Duration{
		"7200": 2 * time.Hour, "Sat, 01 Jan 2000 03:00:00 GMT": 3 * time.Hour, "999999999": day,
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newProcess(t, fixedFile, newFile(t))
			p.runAgainst(t, func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Retry-After", header)
				w.WriteHeader(http.StatusTooManyRequests)
			})

			synctest.Sleep(0)
			if got := time.Until(p.Status().Next); got != want {
				t.Errorf("%s: a delay of %v, want %v", header, got, want)
			}
		})
	}
}

func TestScheduleSurvivesRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var server publisher
		file := newFile(t)
		runBriefly := func(setting string) process {
			p := newProcess(t, setting, file)
			stop := p.runAgainst(t, server.serve)
			synctest.Sleep(time.Second)
			stop()
			return p
		}

		for range 3 {
			runBriefly(fixedFile+"?wrong").expect(t, "", 1)
		}
		server.expect(t, fixedFile+"?wrong")

		server.publish(fixedFile, database(t, "JP", january))
		for range 3 {
			runBriefly(fixedFile).expect(t, "JP", 0)
		}
		server.expect(t, fixedFile)

		must(t, os.Remove(file))
		runBriefly(fixedFile).expect(t, "JP", 0)
		server.expect(t, fixedFile)

		// A process was killed during a try.
		killed := readProgress(runBriefly(fixedFile).cfg.Source, file)
		killed.Running, killed.Tried, killed.Next = true, time.Now(), time.Time{}
		must(t, killed.write(file))
		runBriefly(fixedFile).expect(t, "JP", 1)
		server.expect(t)

		// The clock was a year ahead.
		killed.Running, killed.Next = false, time.Now().AddDate(1, 0, 0)
		must(t, killed.write(file))
		runBriefly(fixedFile)
		server.expect(t, fixedFile)
	})
}

func TestTwoProcesses(t *testing.T) {
	for _, outcome := range []string{"finishes", "stops"} {
		t.Run("the first "+outcome, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				file, data := newFile(t), database(t, "JP", january)
				first := newProcess(t, fixedFile, file)
				stop := first.runAgainst(t, func(w http.ResponseWriter, r *http.Request) {
					select {
					case <-time.After(30 * time.Second):
						w.Write(data)
					case <-r.Context().Done():
					}
				})
				synctest.Sleep(time.Second)

				var server publisher
				server.publish(fixedFile, data)
				second := newProcess(t, fixedFile, file)
				second.runAgainst(t, server.serve)
				synctest.Sleep(10 * time.Second)
				server.expect(t)

				if outcome == "stops" {
					stop()
					synctest.Sleep(time.Second)
					server.expect(t, fixedFile)
				}

				synctest.Sleep(time.Minute)
				server.expect(t)
				second.expect(t, "JP", 0)
			})
		})
	}
}

func FuzzProgress(f *testing.F) {
	source := Source{name: "a", template: "a"}
	f.Add([]byte(`{"version":1,"setting":"` + hashURL("a") + `","failures":-1}`))
	f.Add([]byte(`{"version":2,"failures":3}`))

	f.Fuzz(func(t *testing.T, data []byte) {
		p := parseProgress(source, data)
		if p.Version != progressVersion || p.Failures < 0 || p.Source != "a" {
			t.Errorf("%+v", p)
		}
	})
}
