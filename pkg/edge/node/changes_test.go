package node

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestChangesShareRefreshes(t *testing.T) {
	const ms = time.Millisecond

	for _, c := range []struct {
		name    string
		takes   time.Duration   // one refresh
		notices []time.Duration // times since the start
		want    []time.Duration // when each refresh begins
	}{
		{"rare changes do not wait", ms, []time.Duration{0, 50 * ms}, []time.Duration{0, 50 * ms}},
		{"a burst shares one refresh", 2 * ms, []time.Duration{0, ms, 5 * ms, 19 * ms}, []time.Duration{0, 20 * ms}},
		{"the pause has a limit", 100 * ms, []time.Duration{0, 150 * ms}, []time.Duration{0, 300 * ms}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start, network := time.Now(), newChanges()

				var mu sync.Mutex
				var got []time.Duration
				go network.follow(t.Context(), func() {
					mu.Lock()
					got = append(got, time.Since(start))
					mu.Unlock()

					time.Sleep(c.takes)
				})

				for _, at := range c.notices {
					time.Sleep(at - time.Since(start))
					network.notice()
				}
				time.Sleep(time.Minute)

				mu.Lock()
				defer mu.Unlock()
				if !slices.Equal(got, c.want) {
					t.Errorf("refreshes at %v, want %v", got, c.want)
				}
			})
		})
	}
}
