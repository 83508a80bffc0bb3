package health

import "time"

// This file turns the results of one target's probes and client requests into its State. damping.go says how long a
// recovery is delayed.

// State is a target's availability to clients. Failures and Successes are fields of [Config].
//
//	state        the target enters it                   from
//	Unknown      when it is added
//	Serving      at its first success                   Unknown
//	             after Successes consecutive successes  Draining
//	             the same, and its hold time            Unreachable
//	Unreachable  after Failures consecutive failures    any state
//	Draining     when it tells a probe that it drains   any state
//
// Each return to Serving, even from a drain, must also lie at least two minutes after the previous return. Only
// [Health.EndHold] shortens the wait.
type State string

const (
	Unknown     State = "unknown" // no success yet, and too few failures
	Serving     State = "serving"
	Unreachable State = "unreachable"
	Draining    State = "draining" // responds, but accepts no new clients
)

// requestMemory is how long failed client requests count after the last of them.
const requestMemory = 30 * time.Second

// outcome says how a probe or a client request ended.
type outcome uint8

const (
	failed outcome = iota
	succeeded
	drains // the target responded that it accepts no new clients
)

// sample is the result of one probe or client request.
type sample struct {
	outcome   outcome
	request   bool   // a client request, not a probe; its outcome is never drains
	restarted bool   // a success from a new process
	warming   bool   // the target drains only because it is starting
	err       string // why it failed
	status    int    // of the response that failed a probe
}

// rules are the settings of a machine.
type rules struct {
	failureLimit    int // consecutive failures that make a target unreachable
	successesNeeded int // consecutive successes that it needs to recover
	// connectOnly is true if the probes are TCP connects. A hung server still accepts those, so client requests are
	// better evidence than probes.
	connectOnly bool
	damping     damping
}

// machine turns samples into a state. It is pure: time is an argument. Create one with newMachine.
type machine struct {
	rules

	state     State
	since     time.Time // when state began
	lastOK    time.Time // last successful probe or request, if any
	err       string    // last error, until a success clears it
	errStatus int       // see TargetStatus.ErrStatus

	failedProbes      int // consecutive
	failedRequests    int // consecutive
	lastFailedProbe   time.Time
	lastFailedRequest time.Time

	progress progress

	// The history sets the hold time.
	hasServed    bool
	lastRecovery time.Time // last return to Serving; the zero time counts as long ago
	outages      int       // since the last steady period, including the current one
}

// progress is how far a target has come on its way to Serving. It starts anew in each state.
type progress struct {
	successes int       // consecutive
	holdStart time.Time // when the hold time began, or zero
	setbacks  int       // failed probes, consecutive or not; reset when the hold time begins
	restarted bool      // the target came back as a new process
	warming   bool      // the target drains only because it is starting
	// back is true while an unreachable target has had enough successes, and only waits for its hold time. This node
	// may already send it requests; see TargetStatus.Back.
	back bool
}

func newMachine(r rules, now time.Time) machine {
	return machine{rules: r, state: Unknown, since: now}
}

// resumed returns m without its progress towards recovery, for use after a gap in probing.
func (m machine) resumed() machine {
	m.progress = progress{}
	return m
}

// step applies one sample and reports whether the state changed.
func (m *machine) step(s sample, now time.Time) (changed bool) {
	before := m.state

	// At a target with few clients, failures that lie far apart must not add up to an outage.
	if now.Sub(m.lastFailedRequest) > requestMemory {
		m.failedRequests = 0
	}

	switch {
	case s.outcome == drains:
		m.probeFoundDrain(s, now)
	case s.outcome == succeeded && s.request:
		m.requestSucceeded(now)
	case s.outcome == succeeded:
		m.probeSucceeded(s, now)
	case s.request:
		m.requestFailed(s, now)
	default:
		m.probeFailed(s, now)
	}

	return m.state != before
}

// probeFoundDrain starts or continues a drain. One probe suffices, because the target itself asks for it.
func (m *machine) probeFoundDrain(s sample, now time.Time) {
	m.failedProbes = 0
	m.failedRequests = 0
	m.err, m.errStatus = "", 0

	if m.state != Draining {
		m.enter(Draining, now)
	}
	m.progress.successes = 0
	m.progress.warming = s.warming

	// A node that fills its cache has not failed. Like any new node, it needs only one success to get clients.
	if s.warming {
		m.progress.successes = m.successesNeeded - 1
	}
}

func (m *machine) probeSucceeded(s sample, now time.Time) {
	m.failedProbes = 0

	// A response shows that the target works again. A mere connect does not outweigh failed requests.
	if !m.connectOnly {
		m.failedRequests = 0
	}

	if s.restarted {
		m.progress.restarted = true
	}
	m.countSuccess(now)
}

func (m *machine) requestSucceeded(now time.Time) {
	m.failedRequests = 0

	// A response outweighs failed connects. It does not outweigh failed HTTP probes, because a target may serve cache
	// hits while its health endpoint reports a fault.
	if m.connectOnly {
		m.failedProbes = 0
	}

	switch m.state {
	case Serving, Unknown:
		m.countSuccess(now)

	case Draining:
		// A draining target still serves its remaining clients, so their requests must not end the drain.
		m.lastOK = now

	case Unreachable:
		// A target with HTTP probes recovers only through them, again because of cache hits.
		if !m.connectOnly {
			m.lastOK = now
			return
		}

		// Client requests succeed in bursts, so a probe must supply the last success.
		mostByRequests := m.successesNeeded - 1
		m.progress.successes = min(m.progress.successes, mostByRequests-1) // countSuccess adds this request
		m.countSuccess(now)
	}
}

// countSuccess counts a success, and makes the target serve if it has earned that.
func (m *machine) countSuccess(now time.Time) {
	m.lastOK = now

	// Operators see the cause for as long as any failure counts.
	if m.failures() == 0 {
		m.err, m.errStatus = "", 0
	}

	if m.state == Serving {
		return
	}

	// A new target has no outage to recover from, so it gets clients at once.
	if m.state == Unknown {
		m.startServing(now)
		return
	}

	p := &m.progress
	p.successes++
	if p.holdStart.IsZero() {
		p.holdStart = now
		p.setbacks = 0
	}
	if p.successes < m.successesNeeded {
		return
	}

	// This node may use the target again, because a wrong guess costs it one try and moves no client. The failed
	// requests of the outage must not count against that new start.
	if m.state == Unreachable && !p.back {
		p.back = true
		m.failedRequests = 0
	}

	if m.hasWaitedEnough(now) {
		m.startServing(now)
	}
}

func (m *machine) startServing(now time.Time) {
	// A target's first start is no recovery, so it does not delay the next one.
	if m.hasServed {
		m.lastRecovery = now
	}

	m.hasServed = true
	m.failedRequests = 0
	m.err, m.errStatus = "", 0
	m.enter(Serving, now)
}

func (m *machine) probeFailed(s sample, now time.Time) {
	m.err, m.errStatus = s.err, s.status
	m.lastFailedProbe = now
	m.failedProbes = min(m.failedProbes+1, m.failureLimit)

	p := &m.progress
	p.successes = 0
	p.setbacks++

	// The hold time begins again only after several failures. Otherwise a region whose path loses an occasional packet
	// would never get its clients back.
	if p.setbacks >= m.failureLimit {
		p.holdStart = time.Time{}
		p.setbacks = 0

		// A restart explains only the failures before it. After these new ones, the target needs its hold time.
		p.restarted = false
	}

	m.judgeFailures(now)
}

func (m *machine) requestFailed(s sample, now time.Time) {
	m.err, m.errStatus = s.err, s.status
	m.lastFailedRequest = now

	if m.connectOnly {
		// Connects succeed even if the server never responds, so requests alone may make the target unreachable. They
		// also interrupt its recovery.
		m.failedRequests = min(m.failedRequests+1, m.failureLimit)
		m.progress.successes = 0
	} else {
		// The count stops one short, so a probe must fail too. Otherwise a few requests on one broken connection would
		// take a region out of service.
		m.failedRequests = min(m.failedRequests+1, m.failureLimit-1)
	}

	m.judgeFailures(now)
}

// judgeFailures makes the target unreachable if it has failed often enough. Nothing delays this, because clients
// are still being sent to the target.
func (m *machine) judgeFailures(now time.Time) {
	if m.failures() < m.failureLimit {
		return
	}

	// The outage continues. If the target seemed to be back, this node must stop using it.
	if m.state == Unreachable {
		m.progress.back = false
		return
	}

	m.countOutage(now)
	m.enter(Unreachable, now)
}

// enter changes to another state.
func (m *machine) enter(s State, now time.Time) {
	m.state = s
	m.since = now
	m.progress = progress{}
}

// failures returns the number of consecutive failures of probes and requests together.
func (m *machine) failures() int { return m.failedProbes + m.failedRequests }

// pending reports whether the target has failures that further probes could turn into an outage.
func (m *machine) pending() bool {
	if m.state == Unreachable {
		return false
	}

	// If the probes are mere connects, their success does not clear failed requests. If those counted here, one of
	// them would keep the probes at the fast pace for requestMemory.
	if m.connectOnly {
		return m.failedProbes > 0
	}
	return m.failures() > 0
}

// isServingOrBack reports whether the target serves, or only waits for its hold time to end.
func (m *machine) isServingOrBack() bool { return m.state == Serving || m.progress.back }

// settled reports whether a further success would change nothing.
func (m *machine) settled() bool { return m.state == Serving && m.failures() == 0 }
