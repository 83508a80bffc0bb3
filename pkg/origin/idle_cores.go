package origin

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// activity counts the requests for all hostnames.
type activity struct {
	arrivals  atomic.Int64 // all requests so far, of every kind
	computing atomic.Int64 // those that have a worker now
}

// arrivalPeriod is the least time for which a new request counts as a busy core. It is longer than the 10 to 20 ms for
// which Go leaves a request unread while all cores compute.
const arrivalPeriod = 50 * time.Millisecond

// idleCores tells one export how many cores it may use to read ahead.
type idleCores struct {
	admission *admission

	mu          sync.Mutex // guards the fields below
	periodStart time.Time
	// These are the values of activity.arrivals when the current period and the previous one began.
	beforeCurrent, beforePrevious int64
}

func (a *admission) newIdleCores() *idleCores {
	arrivals := a.activity.arrivals.Load()
	return &idleCores{admission: a, periodStart: time.Now(), beforeCurrent: arrivals, beforePrevious: arrivals}
}

// count returns the number of cores that no request needs.
func (c *idleCores) count() int {
	a := c.admission

	// Pages that are read ahead wait in memory.
	if a.isShortOfMemory() {
		return 0
	}

	// A small --memory allows fewer workers than there are cores.
	usable := min(runtime.GOMAXPROCS(0), a.workerLimit)

	// The workers show only the long computations. A short request spends much of its time without a worker, and a
	// mirrored answer or a file needs none.
	busy := int(a.activity.computing.Load()) + c.recentArrivals()

	return max(usable-busy, 0)
}

// recentArrivals returns the number of requests that have arrived in the current period and the previous one.
func (c *idleCores) recentArrivals() int {
	c.mu.Lock()
	defer c.mu.Unlock()

	arrivals := c.admission.activity.arrivals.Load()
	if time.Since(c.periodStart) >= arrivalPeriod {
		c.periodStart = time.Now()
		c.beforePrevious = c.beforeCurrent
		c.beforeCurrent = arrivals
	}
	return int(arrivals - c.beforePrevious)
}
