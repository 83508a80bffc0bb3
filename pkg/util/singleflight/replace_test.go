package singleflight

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestLaterCallersJoinTheReplacement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Group[string, int]

		// Run n publishes its number, and ends n seconds later. Callers refuse the first one.
		ask := func(n int) int {
			run := func(_ context.Context, publish func(int) bool) (int, error) {
				publish(n)
				time.Sleep(time.Duration(n) * time.Second)
				return n, nil
			}

			got, _, _ := g.Do(t.Context(), "key", Work[int]{Run: run, Replaces: func(v int) bool { return v == 1 }})
			return got
		}

		first, second, third := ask(1), ask(2), ask(3)
		time.Sleep(1500 * time.Millisecond)
		afterFirstRun := ask(4)

		if got, want := [...]int{first, second, third, afterFirstRun}, [...]int{1, 2, 2, 2}; got != want {
			t.Errorf("the callers got the results %v, want %v", got, want)
		}
		time.Sleep(time.Minute)
	})
}
