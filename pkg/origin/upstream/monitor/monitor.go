// Package monitor concludes from the outcomes of requests whether a server is up, slow or down.
//
// # Decisions
//
// Ensembl's server fails by halves. It answers /info/data from memory, and /info/ping from one of its databases. So
// only the answer to a request for data shows that all is well, and only a failure of the server itself keeps requests
// from being sent.
//
// Failed requests alone never do that, because Ensembl responds to some bad requests with 500. They ask for a ping.
//
// A slow server and a hung one look alike until the slow one answers. A silent server is therefore reported as down,
// but still gets requests.
package monitor

import (
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

const (
	// LateAfter is the time from which the answer to a GET is late.
	LateAfter = 5 * time.Second
	// A server is silent if a ping has waited for silentAfter, and for twice as long as the last late answer took.
	silentAfter = time.Minute

	// suspectFailures failures in a row ask for a ping.
	suspectFailures = 5
	// outageFailures failed attempts to get data are an outage. One request alone makes fewer.
	outageFailures = 6
	// An endpoint's requests are not repeated after hopelessFailures failures in a row over hopelessTime.
	hopelessFailures = 10
	hopelessTime     = 5 * time.Second

	// evidenceLasts is how long failed or late requests for data count, if no others follow.
	evidenceLasts = 5 * time.Minute
)

// Kind tells what the outcome of a request shows.
type Kind uint8

const (
	// Data is a GET that needs the server's database.
	Data Kind = iota
	// Batch is a POST. It may take long, and the server may answer it without its database.
	Batch
	// Info is a GET that the server may answer from memory.
	Info
	// Ping is a check of the server.
	Ping
)

// Outcome is the end of one attempt.
type Outcome struct {
	Endpoint string
	// Failure says what went wrong, as a clause about the server. It is empty if the server has answered.
	Failure string
	// OwnFault means that the request may have caused its failure.
	OwnFault bool
	// NoData means that an answer shows nothing about the server's database.
	NoData bool
}

// Monitor follows one server. It is safe for concurrent use.
type Monitor struct {
	// Patience, if it is over a minute, is how long a server may be silent before it counts as down. It is set before
	// the first request.
	Patience time.Duration

	logger  *slog.Logger
	current atomic.Pointer[report] // replaced while mu is held

	mu          sync.Mutex // guards the fields below
	heard       time.Time  // the last answer of any kind
	heardData   time.Time  // the last answer with data
	promptSince time.Time  // the latest start of a request that has needed the database, and was answered in time
	heardInTime time.Time  // the last such answer that was not late, or the ping that ended a bad phase

	failures   int // in a row, without pings
	byEndpoint map[string]streak

	dataFailures streak
	dataFailure  string    // the reason of the last one
	overdue      int       // requests for data that are late and unanswered
	lateData     time.Time // when one was last known to be late; zero after a timely answer
	latency      time.Duration

	pinged      time.Time // the first ping that no answer has followed; zero if none waits
	latePing    bool
	pingFailure string

	unreachable bool
	excluded    [2]string // by Cause
}

// report is the conclusion. Only its outage's counters change.
type report struct {
	state  apispec.UpstreamState
	since  time.Time
	reason string
	outage *outage // the current or latest one; nil without any
	ended  time.Time
	down   chan struct{} // closed if the state is down, and otherwise once it becomes so
}

type outage struct {
	began            time.Time
	answered, failed atomic.Uint64
}

// streak is a run of failures.
type streak struct {
	failures    int
	first, last time.Time
}

func (s streak) plusOne(now time.Time) streak {
	if s.failures == 0 {
		s.first = now
	}

	s.failures, s.last = s.failures+1, now
	return s
}

// New returns a Monitor that takes the server to be up. It logs each change of the state.
func New(logger *slog.Logger) *Monitor {
	m := &Monitor{logger: logger, byEndpoint: map[string]streak{}}
	m.current.Store(&report{state: apispec.UpstreamUp, since: time.Now(), down: make(chan struct{})})
	return m
}

// update applies a change, and draws the conclusion.
func (m *Monitor) update(change func(now time.Time)) {
	m.mu.Lock()
	defer m.mu.Unlock()

	now := time.Now()
	change(now)

	old := m.current.Load()
	state, reason := m.conclude(now)
	if state == old.state && reason == old.reason {
		return
	}

	next := *old
	next.state, next.reason = state, reason
	if state != old.state {
		next.since = now
		m.logChange(state, reason)
	}

	switch {
	case state == old.state:
	case state == apispec.UpstreamDown:
		next.outage, next.ended = &outage{began: now}, time.Time{}
		close(next.down)
	case old.state == apispec.UpstreamDown:
		next.ended = now
		next.down = make(chan struct{})
	}
	m.current.Store(&next)
}

func (m *Monitor) conclude(now time.Time) (state apispec.UpstreamState, reason string) {
	silent := !m.pinged.IsZero() && now.Sub(m.pinged) >= max(silentAfter, m.Patience, 2*m.latency)
	failing := m.dataFailures.failures >= outageFailures && now.Sub(m.dataFailures.last) < evidenceLasts
	lateData := !m.lateData.IsZero() && (m.overdue > 0 || now.Sub(m.lateData) < evidenceLasts)

	switch {
	case m.pingFailure != "":
		return apispec.UpstreamDown, m.pingFailure
	case m.excluded[OtherRelease] != "":
		return apispec.UpstreamDown, m.excluded[OtherRelease]
	case m.excluded[Refusal] != "":
		return apispec.UpstreamDown, m.excluded[Refusal]
	case silent:
		return apispec.UpstreamDown, "it has not answered for over a minute"
	case failing:
		return apispec.UpstreamDown, m.dataFailure
	case m.latePing || lateData:
		seconds := max(m.latency, LateAfter).Round(time.Second) / time.Second
		return apispec.UpstreamSlow, fmt.Sprintf("it takes %d seconds or more to answer", seconds)
	}

	return apispec.UpstreamUp, ""
}

func (m *Monitor) logChange(state apispec.UpstreamState, reason string) {
	switch state {
	case apispec.UpstreamDown:
		m.logger.Warn("the upstream server is down; serving what is stored", "reason", reason)
	case apispec.UpstreamSlow:
		m.logger.Warn("the upstream server is slow", "reason", reason)
	default:
		m.logger.Info("the upstream server is up again")
	}
}
