package fetch

import (
	"slices"
	"time"
)

const (
	// hedgeFloor is the shortest wait before hedging.
	hedgeFloor = 250 * time.Millisecond
	// hedgeAgain is how often a waiting request checks the hedge budget.
	hedgeAgain = 100 * time.Millisecond
	// hedgeUnknown is the wait before hedging for an origin without latency samples.
	hedgeUnknown = time.Second
	// An active origin may be hedged once per hedgeShare requests, in bursts of at most hedgeBurst.
	hedgeShare = 20
	hedgeBurst = 10
	// An origin that loses every request to hedges for hedgeLost counts as silent.
	hedgeLost = time.Second
	// hedgeBody is the size of a request body, about 100 IDs, that counts as the work of one more request.
	hedgeBody = 2 << 10
)

// allowForBody lengthens the wait before hedging for a large batch. Such batches always take longer than most requests,
// and repeating them would double the origins' costliest work.
func allowForBody(usual time.Duration, length int64) time.Duration {
	requests := 1 + min(max(length, 0)/hedgeBody, 100)
	return max(usual, min(usual*time.Duration(requests), silence))
}

// latency holds an origin's response times and its hedge budget.
type latency struct {
	took  [128]time.Duration // ring of recent samples
	n     int                // number of samples
	usual time.Duration      // 95th percentile; 0 without samples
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
	l.usual = sorted[len(sorted)*95/100]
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

// begin counts a request to an origin and returns the wait before hedging it.
func (t *originTracker) begin(name string) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := &t.origin(name).latency
	p.addToBudget()
	if p.usual == 0 {
		return hedgeUnknown
	}
	return max(hedgeFloor, p.usual+p.usual/4)
}

// noteResponseTime records an origin's response time.
func (t *originTracker) noteResponseTime(name string, d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.origin(name).latency.add(d)
}

// hedge reports whether a request that started at since may be hedged. While the origin serves other requests,
// the hedge budget applies.
func (t *originTracker) hedge(name string, since time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	o := t.origin(name)
	if !o.losingSince.IsZero() && !o.heard.After(since) && !o.sent.After(since) {
		return true
	}
	return o.latency.takeFromBudget()
}

// noteLostHedge records that a hedge won against a request that started at since.
func (t *originTracker) noteLostHedge(name string, since, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	o := t.origin(name)
	if o.heard.After(since) { // only this request is slow; the sample is a lower bound
		o.latency.add(now.Sub(since))
		return
	}
	if o.losingSince.IsZero() {
		o.losingSince = since
	}
	if !o.silent && now.Sub(o.losingSince) >= hedgeLost {
		o.silent, o.tried = true, now
	}
}
