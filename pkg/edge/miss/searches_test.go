package miss

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// All slots are taken when the request arrives, and the origins still count as working.
func TestWaitForASearchSlot(t *testing.T) {
	const after = 10 * outagePoll

	for name, tt := range map[string]struct {
		then      outlook
		frees     bool
		cancels   bool
		wantOK    bool
		wantAfter time.Duration
	}{
		"a search ends":                {frees: true, wantOK: true, wantAfter: after},
		"another region has an origin": {then: otherOrigin, wantOK: true, wantAfter: after},
		"no region has an origin":      {then: onlyCaches, wantAfter: after},
		"the client leaves":            {cancels: true, wantAfter: after},
		"nothing changes":              {wantOK: true, wantAfter: searchWait},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()

				begin := time.Now()
				latest := func() outlook {
					if time.Since(begin) < after {
						return uncertain
					}
					return tt.then
				}

				slots, taken := newSearchSlots(), maxSearches
				var leaveOne func()
				for range taken {
					leaveOne, _ = slots.enter(ctx, latest)
				}

				if tt.frees {
					time.AfterFunc(after, leaveOne)
					taken--
				}
				if tt.cancels {
					time.AfterFunc(after, cancel)
				}

				leave, ok := slots.enter(ctx, latest)
				if took := time.Since(begin); ok != tt.wantOK || took != tt.wantAfter {
					t.Errorf("got %t after %s, want %t after %s", ok, took, tt.wantOK, tt.wantAfter)
				}

				if ok {
					leave()
				}
				if len(slots) != taken {
					t.Errorf("%d slots stay taken, want %d", len(slots), taken)
				}
			})
		})
	}
}
