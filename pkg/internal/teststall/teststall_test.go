package teststall

import (
	"testing"
	"time"
)

// verdict records a failure instead of failing.
type verdict struct {
	testing.TB
	failed bool
}

func (v *verdict) Fail() { v.failed = true }

func TestOnlyAFailureAfterAStallIsExcused(t *testing.T) {
	for _, c := range []struct {
		gap          time.Duration
		last, counts bool
	}{
		{gap: -time.Hour, counts: true},
		{gap: time.Second},
		{gap: time.Second, last: true, counts: true},
	} {
		v := &verdict{TB: t}
		a := &attempt{TB: v, last: c.last, ticked: time.Now().Add(-c.gap)}
		a.Error("wrong")

		if v.failed != c.counts || a.void.Load() == c.counts {
			t.Errorf("%+v: the failure counts: %t, and the attempt is void: %t", c, v.failed, a.void.Load())
		}
	}
}

func TestRepeatsUntilAnAttemptPasses(t *testing.T) {
	runs := 0
	Repeat(t, func(t testing.TB) {
		if runs++; runs == 1 {
			a := t.(*attempt)
			a.mu.Lock()
			a.stalled = true
			a.mu.Unlock()

			t.Fatal("too late")
		}
	})

	if runs != 2 {
		t.Errorf("%d runs, want 2", runs)
	}
}
