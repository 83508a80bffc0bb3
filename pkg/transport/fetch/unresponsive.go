package fetch

import (
	"sync"
	"time"
)

// This file detects unresponsive origins: origins that get requests and respond to none. Health checks miss them,
// because an origin may pass its checks and hang on other requests.

const (
	// An origin that has a request, and responds to no request for this long, is unresponsive.
	unresponsiveAfter = 2 * time.Second
	// A winning hedge cancels the slow request, often before unresponsiveAfter. So an origin is also unresponsive if
	// it loses to a hedge, losingLimit or more after the start of its first lost request, and has responded to nothing
	// in between. One lost request can be enough.
	losingLimit = time.Second
	// probeAfter is how long an origin that has a request may send nothing before a health check is triggered.
	probeAfter = time.Second
	// trialEvery is how often an unresponsive origin gets a trial. A trial is a client's request that goes to this
	// origin and to the next source at once, so it shows a recovery without delaying the client.
	trialEvery = 5 * time.Second
)

// originState says where an origin stands among the sources of a request.
//
//	state         is asked             the origin enters it when
//	responsive    in the given order   it sends a response header or an interim response, for any request
//	unresponsive  last, or in a trial  it has sent neither for unresponsiveAfter, or has lost to hedges for losingLimit
type originState int

const (
	responsive originState = iota
	unresponsive
)

// isPromptOrigin reports whether a source is an origin that is expected to respond promptly. Only such a source is
// hedged, or becomes unresponsive.
func (s Source) isPromptOrigin() bool {
	// An edge signals its progress itself; see [Source.Life].
	if s.Kind != Origin {
		return false
	}

	// An origin with Patience waits for a slow server. Its delay is no sign of a fault, and a hedge would only ask that
	// server again.
	return s.Patience == 0
}

// originTracker keeps what the requests of a [Client] have shown of each origin.
type originTracker struct {
	mu     sync.Mutex // guards the field below
	byName map[string]*originActivity
}

// originActivity is the record of one origin.
type originActivity struct {
	state        originState
	lastResponse time.Time // of a response header or an interim response
	lastBodyData time.Time
	lastTrial    time.Time // or when it became unresponsive, if that is later
	losingSince  time.Time // hedges have won every request since then; zero after a response
	latency      latency
	instance     string // see failed_origins.go
}

// activeSince reports whether the origin has sent anything after start.
func (o *originActivity) activeSince(start time.Time) bool {
	return o.lastResponse.After(start) || o.lastBodyData.After(start)
}

func (o *originActivity) markUnresponsive(now time.Time) {
	// Further requests that wait in vain must not postpone the next trial.
	if o.state == unresponsive {
		return
	}
	o.state, o.lastTrial = unresponsive, now
}

// origin returns an origin's record, and creates it if necessary. The caller holds t.mu.
func (t *originTracker) origin(name string) *originActivity {
	o := t.byName[name]
	if o != nil {
		return o
	}

	if t.byName == nil {
		t.byName = map[string]*originActivity{}
	}
	o = &originActivity{}
	t.byName[name] = o
	return o
}

// noteResponse records that the origin sent a response header or an interim response.
func (t *originTracker) noteResponse(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	o := t.origin(name)
	o.state = responsive
	o.lastResponse = time.Now()
	o.losingSince = time.Time{}
}

// noteBodyData records that the origin sent a part of a body. This shows that the origin is active, but not that it
// serves new requests. So its state stays as it is.
func (t *originTracker) noteBodyData(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.origin(name).lastBodyData = time.Now()
}

// noteUnanswered records that a request has waited for unresponsiveAfter, from start on. It returns the origin's new
// state.
func (t *originTracker) noteUnanswered(name string, start time.Time) originState {
	t.mu.Lock()
	defer t.mu.Unlock()

	// The origin has responded to another request meanwhile, so only this one is slow.
	o := t.origin(name)
	if o.lastResponse.After(start) {
		return responsive
	}

	o.markUnresponsive(time.Now())
	return unresponsive
}

// noteLostHedge records that a hedge won against a request that began at start.
func (t *originTracker) noteLostHedge(name string, start, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()

	// The origin has responded to another request meanwhile, so only this one is slow. It is cancelled now, and the
	// time so far stands in for its response time. The usual time would otherwise know only the quick requests.
	o := t.origin(name)
	if o.lastResponse.After(start) {
		o.latency.add(now.Sub(start))
		return
	}

	if o.losingSince.IsZero() {
		o.losingSince = start
	}
	if now.Sub(o.losingSince) >= losingLimit {
		o.markUnresponsive(now)
	}
}

// lastResponse returns the time of the origin's last response header or interim response.
func (t *originTracker) lastResponse(name string) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.origin(name).lastResponse
}

// activeSince reports whether the origin has sent anything after start.
func (t *originTracker) activeSince(name string, start time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	o := t.byName[name]
	return o != nil && o.activeSince(start)
}

// Works reports whether the origin is active: it sent any data in the last two seconds. If connections to such an
// origin time out, it is overloaded rather than down.
func (c *Client) Works(name string) bool {
	return c.origins.activeSince(name, time.Now().Add(-unresponsiveAfter))
}

// unresponsiveLast moves the unresponsive origins to the end, so that clients do not wait for them.
//
// If the first source is due for a trial, the order stays and trial is true. The caller must then start the first two
// sources together. mayTrial says whether its request allows that.
func (t *originTracker) unresponsiveLast(sources []Source, mayTrial bool, now time.Time) (_ []Source, trial bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	count := 0
	for _, s := range sources {
		if t.isUnresponsive(s) {
			count++
		}
	}

	// If none or all are unresponsive, the order stays. The first source then gets the request without a trial.
	if count == 0 || count == len(sources) {
		return sources, false
	}

	// An origin that is asked last gets no requests while another responds, so only a trial can show its recovery.
	if mayTrial && t.isDueForTrial(sources[0], now) {
		t.origin(sources[0].Name).lastTrial = now
		return sources, true
	}

	var first, last []Source
	for _, s := range sources {
		if t.isUnresponsive(s) {
			last = append(last, s)
		} else {
			first = append(first, s)
		}
	}
	return append(first, last...), false
}

// isUnresponsive reports whether a source is an unresponsive origin. The caller holds t.mu.
func (t *originTracker) isUnresponsive(s Source) bool {
	if !s.isPromptOrigin() {
		return false
	}

	o := t.byName[s.Name]
	return o != nil && o.state == unresponsive
}

// isDueForTrial reports whether a source is unresponsive, and has had no trial lately. The caller holds t.mu.
func (t *originTracker) isDueForTrial(s Source, now time.Time) bool {
	return t.isUnresponsive(s) && now.Sub(t.byName[s.Name].lastTrial) >= trialEvery
}
