package monitor

import (
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// State returns the latest conclusion, without a lock.
func (m *Monitor) State() apispec.UpstreamState { return m.current.Load().state }

// Down returns a channel that is closed as soon as the server counts as down.
func (m *Monitor) Down() <-chan struct{} { return m.current.Load().down }

// Refresh draws the conclusions that follow from the passing of time.
func (m *Monitor) Refresh() { m.update(func(time.Time) {}) }

// Unreachable reports whether the server itself fails, so that requests should not be sent.
func (m *Monitor) Unreachable() bool {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.unreachable
}

// HeardData returns the time of the last answer with data.
func (m *Monitor) HeardData() time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.heardData
}

// AnsweredPromptly reports whether a request that was sent after a time has needed the database, and was not late.
func (m *Monitor) AnsweredPromptly(since time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.promptSince.After(since)
}

// WorthRetrying reports whether a failed request to an endpoint may succeed soon.
func (m *Monitor) WorthRetrying(endpoint string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()

	run := m.byEndpoint[endpoint]
	hopeless := run.failures >= hopelessFailures && time.Since(run.first) >= hopelessTime

	return m.pingFailure == "" && !hopeless
}

// CountResponse counts the response to a client, if the server is down.
func (m *Monitor) CountResponse(answered bool) {
	r := m.current.Load()

	if r.state != apispec.UpstreamDown {
		return
	}

	if answered {
		r.outage.answered.Add(1)
	} else {
		r.outage.failed.Add(1)
	}
}

// Status returns the state, its reason and the latest outage.
func (m *Monitor) Status() apispec.UpstreamStatus {
	m.Refresh()

	r := m.current.Load()
	status := apispec.UpstreamStatus{State: r.state, Since: r.since, Reason: r.reason}
	if r.outage != nil {
		status.Outage = &apispec.UpstreamOutage{Began: r.outage.began, Ended: r.ended,
			Answered: r.outage.answered.Load(), Failed: r.outage.failed.Load()}
	}

	return status
}
