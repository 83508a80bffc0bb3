// Package teststall is for tests of real timeouts that cannot run in simulated time. On busy cores, a process can stand
// still for seconds, and such a test then says nothing about the product.
package teststall

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const (
	attempts = 4
	// A stall is a gap of more than shortestStall between two ticks.
	tick          = 20 * time.Millisecond
	shortestStall = 100 * time.Millisecond
)

// Repeat runs test as a subtest, and runs it again if it fails after the process has stood still. Any other failure
// counts, and so does a failure of the last attempt.
func Repeat(t *testing.T, test func(testing.TB)) {
	for n := 1; n <= attempts; n++ {
		a := &attempt{last: n == attempts, ticked: time.Now()}

		t.Run(fmt.Sprint("attempt ", n), func(t *testing.T) {
			a.TB = t
			go a.watch()
			test(a)
		})
		if !a.void.Load() {
			return
		}
	}
}

// attempt only logs the failures that follow a stall.
type attempt struct {
	testing.TB
	last bool
	void atomic.Bool // a failure was only logged

	mu      sync.Mutex // guards the fields below
	ticked  time.Time
	stalled bool
}

func (a *attempt) watch() {
	for {
		select {
		case <-time.After(tick):
			a.hasStalled()
		case <-a.Context().Done():
			return
		}
	}
}

// hasStalled counts as a tick.
func (a *attempt) hasStalled() bool {
	a.mu.Lock()
	defer a.mu.Unlock()

	a.stalled = a.stalled || time.Since(a.ticked) > shortestStall
	a.ticked = time.Now()
	return a.stalled
}

func (a *attempt) Fail() {
	if a.last || !a.hasStalled() {
		a.TB.Fail()
		return
	}
	a.void.Store(true)
}

func (a *attempt) FailNow() {
	a.Fail()
	if a.TB.Failed() {
		a.TB.FailNow()
	}
	a.Skip("the process stood still")
}

func (a *attempt) Error(args ...any) {
	a.Helper()
	a.Log(args...)
	a.Fail()
}

func (a *attempt) Errorf(format string, args ...any) {
	a.Helper()
	a.Logf(format, args...)
	a.Fail()
}

func (a *attempt) Fatal(args ...any) {
	a.Helper()
	a.Log(args...)
	a.FailNow()
}

func (a *attempt) Fatalf(format string, args ...any) {
	a.Helper()
	a.Logf(format, args...)
	a.FailNow()
}
