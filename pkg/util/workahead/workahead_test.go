package workahead

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// All tests run in simulated time, in which a sleep stands for work.

func numbers(n int) (all []int) {
	for i := range n {
		all = append(all, i)
	}
	return all
}

func withIdle(t *testing.T, cores int) context.Context {
	t.Cleanup(func() {
		if taken := takenCores.Load(); taken != 0 {
			t.Errorf("%d cores are still taken", taken)
		}
	})
	return WithIdleCores(t.Context(), func() int { return cores })
}

// worker takes a second for each input.
type worker struct{ begun, running atomic.Int64 }

func (w *worker) work(_ context.Context, n int) (int, error) {
	w.begun.Add(1)
	w.running.Add(1)
	defer w.running.Add(-1)

	time.Sleep(time.Second)
	return n, nil
}

func discard(int) error { return nil }

func TestResultsKeepTheirOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		uneven := func(_ context.Context, n int) (int, error) {
			time.Sleep(time.Duration(n*7%11) * time.Second)
			return n, nil
		}

		for idle := range 6 {
			for length := range 3 * window {
				var got []int
				err := Each(withIdle(t, idle), numbers(length), uneven, func(n int) error {
					got = append(got, n)
					return nil
				})
				if err != nil || !slices.Equal(got, numbers(length)) {
					t.Errorf("%d inputs with %d idle cores: got %v, %v", length, idle, got, err)
				}
			}
		}
	})
}

func TestHelpersFollowTheIdleCores(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var idle atomic.Int64
		ctx := WithIdleCores(t.Context(), func() int { return int(idle.Load()) })

		const callers = 2
		var w worker
		var loops sync.WaitGroup
		defer loops.Wait()
		for range callers {
			loops.Go(func() { Each(ctx, numbers(100), w.work, discard) })
		}

		time.Sleep(time.Second / 2)
		for _, cores := range []int64{0, 1, 0, 2, 0} {
			idle.Store(cores)
			time.Sleep(time.Second)

			if got := w.running.Load(); got != callers+cores {
				t.Errorf("with %d idle cores, %d inputs are worked on", cores, got)
			}
		}
	})
}

func TestStalledCallerHoldsNoCore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for ctx, want := range map[context.Context]int64{t.Context(): 1, withIdle(t, 0): 1, withIdle(t, 64): window} {
			var w worker
			Each(ctx, numbers(100), w.work, func(int) error {
				time.Sleep(time.Hour)

				if w.begun.Load() != want || takenCores.Load() != 0 {
					t.Errorf("%d results and %d cores are held, want %d and 0", w.begun.Load(), takenCores.Load(), want)
				}
				return errors.New("the client has left")
			})
		}
	})
}

func TestWaitingCallerLendsItsCore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w worker
		start := time.Now()

		// The helper gets the second input. The caller has nothing to do by the time that the inner loop begins.
		Each(withIdle(t, 1), []int{0, 10}, func(ctx context.Context, n int) (int, error) {
			time.Sleep(time.Duration(n) * time.Millisecond)
			return n, Each(ctx, numbers(n), w.work, discard)
		}, discard)

		if took := time.Since(start).Round(time.Second); took != 5*time.Second {
			t.Errorf("ten seconds of work took %v on two cores", took)
		}
	})
}

func TestFirstErrorInOrderEndsAllWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := errors.New("first")
		var canceled bool

		err := Each(withIdle(t, 3), numbers(4), func(ctx context.Context, n int) (int, error) {
			switch n {
			case 1:
				time.Sleep(time.Second)
				return 0, first
			case 2:
				return 0, errors.New("sooner, but second")
			case 3:
				<-ctx.Done()
				time.Sleep(time.Second)
				canceled = true
			}
			return n, nil
		}, discard)

		if err != first || !canceled {
			t.Errorf("got %v; the last work has ended: %t", err, canceled)
		}
	})
}

func panicAtOne(_ context.Context, n int) (int, error) {
	if n == 1 {
		panic("broken")
	}
	return n, nil
}

func TestPanicOfAHelperReachesTheCaller(t *testing.T) {
	defer func() {
		got := fmt.Sprint(recover())
		if strings.Contains(got, "broken") || !strings.Contains(got, "panicAtOne") {
			t.Errorf("got %s, want the panic's stack without its text", got)
		}
	}()
	Each(withIdle(t, 1), numbers(20), panicAtOne, discard)
}
