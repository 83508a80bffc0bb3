package health

import "time"

// State is a target's availability to clients.
type State string

const (
	Unknown     State = "unknown" // no verdict yet
	Serving     State = "serving"
	Unreachable State = "unreachable"
	Draining    State = "draining" // responds, but accepts no new clients
)

// requestMemory is how long a failed client request counts.
const requestMemory = 30 * time.Second

// damping sets the hold time: how long an unreachable target must pass probes before it serves again. The zero
// value has no hold time.
type damping struct {
	first time.Duration // hold time after the first outage
	again time.Duration // after the second outage; doubles with each further one
	most  time.Duration // upper limit
	// between is the minimum time between two recoveries. A restarted target has no hold time, so only this
	// limit damps a crash loop.
	between time.Duration
	// steady is how long a target must serve before its earlier outages are forgotten.
	steady time.Duration
}

type outcome uint8

const (
	failed outcome = iota
	succeeded
	drains
)

// sample is the result of one probe or client request.
type sample struct {
	outcome   outcome
	request   bool   // a client request, not a probe; its outcome is never drains
	restarted bool   // a success from a new process
	warming   bool   // drains, because the node is starting
	err       string // why it failed
}

// machine turns samples into a state. It is pure: time is an argument. Create one with newMachine.
type machine struct {
	n, m int  // consecutive failures to become unreachable, and successes to recover
	weak bool // probes are TCP connects, so client requests are better evidence
	damp damping

	state  State
	since  time.Time // when state began
	lastOK time.Time // last successful probe or request, if any
	failed time.Time // last failed probe, if any
	err    string    // last error, until a success clears it

	bad          int       // consecutive failed probes
	good         int       // consecutive successes while not serving
	badRequests  int       // consecutive failed client requests
	badRequestAt time.Time // last failed client request

	// goodAt is the start of the current hold time, or zero. misses counts the failures since. Only n misses
	// reset goodAt, or a link that loses an occasional packet would never recover.
	goodAt    time.Time
	misses    int
	restarted bool      // the target came back as a new process
	served    bool      // the target has served before
	back      bool      // unreachable, but had m successes and no n failures since
	recovered time.Time // last recovery, if any
	level     int       // outages without a steady period between them
}

func newMachine(n, m int, weak bool, damp damping, now time.Time) machine {
	return machine{n: n, m: m, weak: weak, damp: damp, state: Unknown, since: now}
}

// resumed returns m without its progress towards recovery, for use after a gap in probing.
func (m machine) resumed() machine {
	m.good = 0
	m.goodAt = time.Time{}
	m.misses = 0
	m.back = false
	m.restarted = false
	return m
}

// step applies one sample and reports whether the state changed.
func (m *machine) step(s sample, now time.Time) bool {
	before := m.state
	if now.Sub(m.badRequestAt) > requestMemory {
		m.badRequests = 0
	}

	switch {
	case s.outcome == drains:
		m.bad = 0
		m.good = 0
		m.badRequests = 0
		m.err = ""
		m.enter(Draining, now)
		if s.warming { // like any new node, it serves after its first success
			m.good = m.m - 1
		}
	case s.outcome == succeeded && s.request:
		m.requestSuccess(now)
	case s.outcome == succeeded:
		m.bad = 0
		if !m.weak {
			m.badRequests = 0
		}
		m.restarted = m.restarted || s.restarted
		m.success(now)
	case s.request:
		m.requestFailure(s.err, now)
	default:
		m.bad = min(m.bad+1, m.n)
		m.good = 0
		m.misses++
		if m.misses >= m.n {
			m.goodAt = time.Time{}
			m.misses = 0
			m.restarted = false
		}
		m.back = m.back && m.bad+m.badRequests < m.n
		m.err, m.failed = s.err, now
		m.judge(now)
	}

	return m.state != before
}

// success counts a success towards recovery.
func (m *machine) success(now time.Time) {
	m.lastOK = now
	if m.bad == 0 && m.badRequests == 0 {
		m.err = ""
	}
	if m.state == Serving {
		return
	}
	m.good++
	if m.goodAt.IsZero() {
		m.goodAt, m.misses = now, 0
	}
	if m.state == Unreachable && m.good >= m.m && !m.back {
		m.back, m.badRequests = true, 0
	}
	steady := m.good >= m.m && now.Sub(m.goodAt) >= m.hold()
	if m.state == Unknown || (steady && m.mayRecover(now)) {
		if m.served {
			m.recovered = now
		}
		m.badRequests = 0
		m.err = ""
		m.enter(Serving, now)
	}
}

// hold returns how long the target must pass probes before it serves again.
func (m *machine) hold() time.Duration {
	switch {
	case m.state != Unreachable || m.restarted || !m.served:
		return 0
	case m.level <= 1:
		return m.damp.first
	}
	return min(m.damp.again<<min(m.level-2, 16), m.damp.most)
}

// mayRecover reports whether enough time has passed since the last recovery.
func (m *machine) mayRecover(now time.Time) bool {
	return now.Sub(m.recovered) >= m.damp.between
}

func (m *machine) requestSuccess(now time.Time) {
	m.badRequests = 0
	if m.weak { // a response outweighs failed connects
		m.bad = 0
	}
	switch {
	case m.state == Serving || m.state == Unknown:
		m.success(now)
	case m.weak && m.state == Unreachable:
		// Client requests succeed in bursts, so a probe must complete the recovery.
		m.good = min(m.good, m.m-2)
		m.success(now)
	default:
		// A draining target is expected to serve requests. An unreachable target recovers only through probes:
		// it may serve cache hits while its health endpoint reports a fault.
		m.lastOK = now
	}
}

func (m *machine) requestFailure(err string, now time.Time) {
	m.badRequestAt = now
	m.err = err
	// A probe must fail too, or n requests on one broken connection would take a region out of service.
	// TCP probes are the exception, because they succeed even if the server never responds.
	most := m.n - 1
	if m.weak {
		most = m.n
		m.good = 0
	}
	m.badRequests = min(m.badRequests+1, most)
	m.back = m.back && m.bad+m.badRequests < m.n
	m.judge(now)
}

func (m *machine) judge(now time.Time) {
	if m.state != Unreachable && m.bad+m.badRequests >= m.n {
		if now.Sub(m.recovered) > m.damp.steady {
			m.level = 0
		}
		m.level++
		m.enter(Unreachable, now)
	}
}

func (m *machine) enter(s State, now time.Time) {
	if s != m.state {
		m.state, m.since = s, now
		m.served = m.served || s == Serving

		m.good = 0
		m.goodAt = time.Time{}
		m.misses = 0
		m.restarted = false
		m.back = false
	}
}

// pending reports whether the target has failures that more probes could turn into a verdict.
func (m *machine) pending() bool {
	return m.state != Unreachable && (m.bad > 0 || (m.badRequests > 0 && !m.weak))
}

// answers reports whether the target passes its probes, even if its hold time has not ended.
func (m *machine) answers() bool { return m.state == Serving || m.back }

// settled reports whether a further success would change nothing.
func (m *machine) settled() bool {
	return m.state == Serving && m.bad == 0 && m.badRequests == 0
}
