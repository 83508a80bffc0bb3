package upstream

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/standin"
)

func TestStatusCountsWaitingAndRunningRequests(t *testing.T) {
	withScript(t, Config{MaxConcurrent: 1}, func(s *scripted) {
		hold := make(chan struct{})
		s.transport.sender.base = roundTrip(func(r *http.Request) (*http.Response, error) {
			<-hold
			return reply200(r), nil
		})

		var clients sync.WaitGroup
		for i := range 3 {
			clients.Go(func() { s.request("GET", fmt.Sprint("/thing/", i), "") })
		}
		time.Sleep(time.Second)

		status := s.transport.Status()
		if status.Waiting != 2 || status.Running != 1 || s.transport.QueueStats().Waiting != 2 {
			s.Errorf("%+v", status)
		}
		close(hold)
		clients.Wait()
	})
}

func TestOnlyARateLimitIsNoOutage(t *testing.T) {
	for status, want := range map[int]apispec.UpstreamState{429: apispec.UpstreamUp, 403: apispec.UpstreamDown} {
		withScript(t, Config{}, func(s *scripted) {
			s.status, s.header = status, http.Header{"Retry-After": {"90"}}
			s.request("GET", "/thing/x", "")

			if got := s.transport.Status().State; got != want || time.Until(s.transport.PausedUntil()) != 90*time.Second {
				s.Errorf("%d: %s until %v", status, got, s.transport.PausedUntil())
			}
		})
	}
}

func TestFailureOfTheNetworkNamesTheRelease(t *testing.T) {
	broken := func(c *Config) {
		c.Mirror.Release = Release{Name: "115"}
		c.Base = roundTrip(func(*http.Request) (*http.Response, error) { return nil, io.ErrClosedPipe })
	}

	withMirror(t, standin.Config{}, broken, func(m *mirrored) {
		wantFields(m.T, m.send(m.Context(), "PUT", "/other", "x"), 503, header.Release, "115")
	})
}

func TestResponseIsNotStoredBeforeTheReleaseIsKnown(t *testing.T) {
	noRelease := changing(func(r *http.Request, resp *http.Response) {
		if r.URL.Path == releasePath {
			resp.StatusCode, resp.Body = 400, io.NopCloser(strings.NewReader(`{"error":"x"}`))
		}
	})

	withMirror(t, standin.Config{}, noRelease, func(m *mirrored) {
		wantFields(m.T, m.get("/lookup/id/A"), 200, "Cache-Control", "no-store", header.Release, "")
	})
}

func TestOwnListOfReleases(t *testing.T) {
	for want, release := range map[string]Release{
		`{"releases":[62,99,115]}`: {Name: "115", Others: []string{"none", "99", "62"}},
		`{"releases":[0,62]}`:      {Name: "none", Others: []string{"62"}},
	} {
		if got := release.list(); got != want {
			t.Errorf("%+v: %s", release, got)
		}
	}
}

func TestOutageCountsOnlyItsOwnResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, _ := play("")
		m.CountResponse(true)

		m.PingsFailed(time.Now(), "no pong", false)
		for _, answered := range []bool{true, false, true} {
			m.CountResponse(answered)
		}

		time.Sleep(time.Minute)
		m.GotResults()
		m.CountResponse(false)

		if o := m.Status().Outage; o.Answered != 2 || o.Failed != 1 || o.Ended.Sub(o.Began) != time.Minute {
			t.Errorf("%+v", o)
		}
	})
}

func TestRefusedCredentialsPauseNobodyElse(t *testing.T) {
	withScript(t, Config{}, func(s *scripted) {
		s.status, s.header = 403, http.Header{"Retry-After": {"90"}}
		wantFields(s.T, s.request("GET", "/thing/x", "", "Authorization", "Basic eDp5"), 403)

		s.status = 200
		wantFields(s.T, s.request("GET", "/thing/x", ""), 200)
	})
}

func TestCheckConfirmsOnlyWhatWasStoredBeforeIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, began := unconfirmedStore{Store: memory.New(memory.Config{})}, time.Now()
		for _, key := range []string{"before", "at", "after"} {
			s.Put(t.Context(), &store.Response{Key: key}, time.Hour)
			time.Sleep(time.Second)
		}

		s.confirm(began.Add(time.Second))
		if left := s.take(); len(left) != 1 || left[0].key != "after" {
			t.Errorf("unconfirmed: %v", left)
		}
	})
}

func TestPingIsNotStoredAfterASwitch(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		m.SetRelease(116, nil)
		time.Sleep(70 * time.Second)

		wantFields(m.T, m.get("/lookup/id/A"), 200, "Cache-Control", probationFreshness)
		wantFields(m.T, m.get(pingPath), 200, "Cache-Control", "no-store", header.Release, "116")
	})
}
