package wake

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestSignalsMerge(t *testing.T) {
	c := make(chan struct{}, 1)
	Signal(c)
	Signal(c)

	if len(c) != 1 {
		t.Errorf("%d signals are pending, want 1", len(c))
	}
}

func TestWaitsEndWithTheContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 4500*time.Millisecond)
		defer cancel()

		if !After(ctx, time.Second) {
			t.Error("After ended before its context")
		}

		calls := 0
		Every(ctx, time.Second, func() { calls++ })
		if calls != 3 {
			t.Errorf("Every made %d calls in 3.5 intervals", calls)
		}

		if After(ctx, time.Second) {
			t.Error("After outlasted its context")
		}
	})
}
