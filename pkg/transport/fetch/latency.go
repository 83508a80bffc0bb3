package fetch

import (
	"slices"
	"time"
)

const (
	// hedgeFloor is the shortest hedge delay.
	hedgeFloor = 250 * time.Millisecond
	// hedgeUnknown is the hedge delay for an origin without latency samples.
	hedgeUnknown = time.Second
	// An origin may be hedged once per hedgeShare requests, in bursts of at most hedgeBurst.
	hedgeShare = 20
	hedgeBurst = 10
)

// latency holds an origin's response times and its hedge budget.
type latency struct {
	took  [128]time.Duration // ring of recent samples
	n     int                // number of samples
	p95   time.Duration      // 95th percentile of the samples; 0 without samples
	saved int                // hedge budget, in requests
	begun bool               // saved is initialised
}

// add records a response time, or a lower bound for one.
func (l *latency) add(took time.Duration) {
	l.took[l.n%len(l.took)] = took
	l.n++
	if l.n > 32 && l.n%16 != 0 {
		return // with many samples the percentile changes slowly
	}
	samples := l.took // a copy
	sorted := samples[:min(l.n, len(samples))]
	slices.Sort(sorted)
	l.p95 = sorted[len(sorted)*95/100]
}

// addToBudget adds one request to the hedge budget.
func (l *latency) addToBudget() {
	if !l.begun {
		l.saved, l.begun = hedgeShare*hedgeBurst, true
	}
	l.saved = min(l.saved+1, hedgeShare*hedgeBurst)
}

// takeFromBudget reports whether one more request may be hedged.
func (l *latency) takeFromBudget() bool {
	if l.saved < hedgeShare {
		return false
	}
	l.saved -= hedgeShare
	return true
}

// beginRequest adds a request to an origin's hedge budget, and returns its hedge delay.
func (t *originTracker) beginRequest(name string) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := &t.origin(name).latency
	p.addToBudget()
	if p.p95 == 0 {
		return hedgeUnknown
	}
	return max(hedgeFloor, p.p95+p.p95/4)
}

// noteResponseTime records an origin's response time.
func (t *originTracker) noteResponseTime(name string, d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.origin(name).latency.add(d)
}

// grantHedge reports whether a request that began at start may be hedged, and charges the origin's budget for it.
func (t *originTracker) grantHedge(name string, start time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	// The origin has lost a request to a hedge, and has sent nothing since this one began. It seems to hang, so all its
	// waiting clients get a hedge, free of charge.
	o := t.origin(name)
	if !o.losingSince.IsZero() && !o.activeSince(start) {
		return true
	}
	return o.latency.takeFromBudget()
}
