package upstream

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/standin"
)

// getFor sends a GET from a client that gives up after some time.
func (m *mirrored) getFor(patience time.Duration, target string) {
	ctx, cancel := context.WithCancel(m.Context())
	defer time.AfterFunc(patience, cancel).Stop()

	m.send(ctx, http.MethodGet, target, "")
}

func TestSlowServerIsNotDown(t *testing.T) {
	for _, delay := range []time.Duration{12 * time.Second, 40 * time.Second, 4 * time.Minute} {
		withMirror(t, standin.Config{Delay: delay}, nil, func(m *mirrored) {
			for i := range 5 {
				m.wantResults(m.get(fmt.Sprint("/xrefs/id/G", i)), 1)
				m.wantResults(m.post(batchEndpoints[0], fmt.Sprint("U G", i)), 1)
				m.wantState("slow", fmt.Sprint(delay.Seconds()))
			}

			began := time.Now()
			m.wantResults(m.get("/xrefs/id/G0", "Cache-Control", "max-age=0"), 1)
			if waited := time.Since(began); waited > 0 {
				m.Errorf("an expired answer waited %s", waited)
			}

			m.SetDelay(0)
			time.Sleep(delay + time.Minute)
			m.wantState("up", "")
		})
	}
}

func TestBatchIsRenewedWhileTheServerIsSlow(t *testing.T) {
	withMirror(t, standin.Config{Delay: 25 * time.Second}, nil, func(m *mirrored) {
		m.post(batchEndpoints[0], "A U")
		time.Sleep(10 * time.Minute) // the null expires

		m.ResetLog()
		began := time.Now()
		m.wantResults(m.post(batchEndpoints[0], "A U"), 1)
		waited := time.Since(began)

		time.Sleep(time.Minute)
		if waited > 0 || m.dataRequests() != 2 {
			m.Errorf("waited %s; %d requests, want the batch of U and its GET", waited, m.dataRequests())
		}
	})
}

func TestFetchEndsAtTheTimeout(t *testing.T) {
	withMirror(t, standin.Config{}, func(c *Config) { c.Timeout = 3 * time.Minute }, func(m *mirrored) {
		m.SetDatabase(standin.DatabaseFrozen)
		time.AfterFunc(30*time.Second, func() { m.wantState("slow", "") })
		time.AfterFunc(90*time.Second, func() { m.wantState("down", "not answered") })

		began := time.Now()
		m.wantStatus(m.get("/xrefs/id/G"), http.StatusGatewayTimeout)
		if took := time.Since(began); took != 3*time.Minute {
			m.Errorf("took %s", took)
		}

		m.SetDatabase(standin.DatabaseUp)
		time.Sleep(10 * time.Second)
		m.wantState("up", "")
	})
}

func TestRetryJoinsAnAbandonedFetch(t *testing.T) {
	for _, c := range []struct{ method, target, body string }{
		{"GET", "/xrefs/id/G", ""},
		{"POST", "/lookup/id", `{"ids":["G"]}`},
		{"POST", "/vep/human/region", `{"variants":["G"]}`},
	} {
		for _, pause := range []time.Duration{time.Second, 5 * time.Minute} {
			withMirror(t, standin.Config{}, nil, func(m *mirrored) {
				m.SetDelay(150 * time.Second)
				began := time.Now()

				for range 3 {
					ctx, cancel := context.WithTimeout(m.Context(), 30*time.Second)
					m.send(ctx, c.method, c.target, c.body)
					cancel()
					time.Sleep(pause)
				}

				m.wantResults(m.send(m.Context(), c.method, c.target, c.body), 1)
				late := pause == time.Second && time.Since(began) > 153*time.Second
				if m.dataRequests() != 1 || late {
					m.Errorf("%s: %d requests in %s", c.target, m.dataRequests(), time.Since(began))
				}
			})
		}
	}
}

func TestFetchesWithoutClientsHoldAQuarterOfTheSlots(t *testing.T) {
	const quarter = DefaultMaxConcurrent / 4

	var later func()
	withMirror(t, standin.Config{}, func(c *Config) { later = expire(c) }, func(m *mirrored) {
		crowd := func(prefix string, patience time.Duration) {
			var clients sync.WaitGroup
			for i := range 100 {
				clients.Go(func() { m.getFor(patience, fmt.Sprint("/xrefs/id/", prefix, i)) })
			}
			clients.Wait()
			time.Sleep(10 * time.Second)
		}
		wantRunning := func(prefix string) {
			m.Helper()

			checks := m.transport.Status().Running - quarter
			if checks < 0 || checks > 4 {
				m.Errorf("%s: %d requests are running", prefix, checks+quarter)
			}
		}

		crowd("stored", time.Minute)
		crowd("Unknown", time.Minute)
		later()
		m.SetDelay(2 * time.Minute)

		crowd("stored", time.Minute)
		wantRunning("renewals")
		crowd("Unknown", time.Minute)
		wantRunning("renewals of errors")
		crowd("new", 10*time.Second)
		wantRunning("abandoned misses")

		time.Sleep(3 * time.Minute)
		m.SetState(standin.Down)

		stored := 0
		for i := range 100 {
			if m.get(fmt.Sprint("/xrefs/id/new", i)).Code == http.StatusOK {
				stored++
			}
		}
		if stored != quarter {
			m.Errorf("%d abandoned fetches were stored", stored)
		}
	})
}

func TestJobsFinishWhileTheServerIsSlow(t *testing.T) {
	count := 200
	if testing.Short() && race.Enabled {
		count = DefaultMaxConcurrent + 16
	}

	withMirror(t, standin.Config{Delay: 25 * time.Second}, nil, func(m *mirrored) {
		var jobs sync.WaitGroup
		for job := range count {
			jobs.Go(func() {
				for step := 0; step < 3; {
					w := m.get(fmt.Sprintf("/xrefs/id/G%d_%d", job, step))
					if w.Code == http.StatusTooManyRequests {
						wait, _ := time.ParseDuration(w.Header().Get("Retry-After") + "s")
						time.Sleep(wait)
						continue
					}

					m.wantResults(w, 1)
					step++
				}
			})
		}

		jobs.Wait()
		if n := m.dataRequests(); n != 3*count {
			m.Errorf("%d requests for %d answers", n, 3*count)
		}
	})
}

// A request on a dead connection gets no answer, while new ones do.
func TestStuckCheckDoesNotHideTheServer(t *testing.T) {
	var stuck atomic.Bool
	adjust := func(c *Config) {
		server := c.Base
		c.Base = roundTrip(func(r *http.Request) (*http.Response, error) {
			if stuck.Load() {
				<-r.Context().Done()
				return nil, r.Context().Err()
			}
			return server.RoundTrip(r)
		})
	}

	withMirror(t, standin.Config{}, adjust, func(m *mirrored) {
		stuck.Store(true)
		time.Sleep(3 * time.Minute)
		m.wantState("down", "")

		stuck.Store(false)
		m.SetRelease(116, nil)
		time.Sleep(15 * time.Second)
		m.wantState("up", "")
		if release := m.transport.Release().Name; release != "116" {
			m.Errorf("release %s", release)
		}
	})
}

func TestStatusThroughAnOutage(t *testing.T) {
	for reason, fail := range map[string]func(*mirrored, bool){
		"does not answer": func(m *mirrored, on bool) { m.SetState(map[bool]standin.State{true: standin.Down}[on]) },
		"status 503":      func(m *mirrored, on bool) { m.SetState(map[bool]standin.State{true: standin.Unavailable}[on]) },
		"database": func(m *mirrored, on bool) {
			m.SetDatabase(map[bool]standin.Database{true: standin.DatabaseStopped}[on])
		},
	} {
		withMirror(t, standin.Config{PerHour: 1000}, nil, func(m *mirrored) {
			m.get("/lookup/id/A")
			quota := m.transport.Status().Quota
			if quota == nil || quota.Limit != 1000 || quota.Left != 1000-len(m.Log()) {
				m.Errorf("quota %+v after %d requests", quota, len(m.Log()))
			}

			// The mirror notices both ends of the outage without any miss.
			fail(m, true)
			time.Sleep(70 * time.Second)
			since := m.transport.Status().Since

			for range 10 {
				m.wantResults(m.get("/lookup/id/A"), 1)
				m.wantState("down", reason)
				time.Sleep(7 * time.Second)
			}
			m.wantStatus(m.get("/lookup/id/B"), http.StatusServiceUnavailable)

			fail(m, false)
			time.Sleep(10 * time.Second)
			m.wantState("up", "")

			outage := m.transport.Status().Outage
			counted := outage != nil && outage.Answered == 10 && outage.Failed == 1
			if !counted || !outage.Began.Equal(since) || outage.Ended.IsZero() {
				m.Errorf("%s: outage %+v", reason, outage)
			}
		})
	}
}

func TestBadRequestsDoNotMakeTheServerDown(t *testing.T) {
	crash := func(r standin.Request) *standin.Fault {
		if strings.Contains(r.Path, "odd") {
			return standin.InternalError
		}
		return nil
	}

	withMirror(t, standin.Config{Hook: crash}, nil, func(m *mirrored) {
		for range 20 {
			m.wantStatus(m.get("/xrefs/id/odd"), http.StatusInternalServerError)
			synctest.Wait()
			m.wantState("up", "")
		}
	})
}
