package pace

import (
	"net/http"
	"testing"
	"time"
)

func TestBanDoublesUntilATrialSucceeds(t *testing.T) {
	p, now := New(0), time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	send := func(status int) (pause time.Duration) {
		permit, wait := p.Take(now)
		if permit == nil {
			t.Fatalf("the request is held for another %v", wait)
		}

		p.Finish(permit, &http.Response{StatusCode: status}, status == http.StatusForbidden, now)
		until, _ := p.Paused()
		return until.Sub(now)
	}

	for range 2 {
		for _, minutes := range []time.Duration{1, 2, 4, 8, 15, 15} {
			if got := send(http.StatusForbidden); got != minutes*time.Minute {
				t.Fatalf("the pause lasts %v, want %v", got, minutes*time.Minute)
			}
			now = now.Add(minutes * time.Minute)
		}

		send(http.StatusOK)
		now = now.Add(time.Minute)
	}
}
