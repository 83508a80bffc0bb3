package monitor

import "time"

// Cause is a reason to count a server as down although it answers.
type Cause uint8

const (
	OtherRelease Cause = iota // it has another release than the pinned one
	Refusal                   // it refuses all requests
)

// Exclude starts such an outage. An empty reason ends it.
func (m *Monitor) Exclude(cause Cause, reason string) {
	m.update(func(time.Time) { m.excluded[cause] = reason })
}

// Sent records that a request has gone out. The caller passes its outcome to the returned function, or nil if it has
// given the request up. If a GET is late while no other has got data in time, Sent calls suspect.
func (m *Monitor) Sent(kind Kind, suspect func()) (finish func(*Outcome) (needsPing bool)) {
	began := time.Now()
	var overdue, finished bool // guarded by m.mu

	if kind == Ping {
		m.update(func(time.Time) {
			if m.pinged.IsZero() {
				m.pinged = began
			}
		})
	}

	timer := time.AfterFunc(LateAfter, func() {
		late := false
		m.update(func(now time.Time) {
			late = !finished && !m.heardInTime.After(began)

			switch {
			case late && kind == Data:
				overdue, m.lateData = true, now
				m.overdue++
			case late && kind == Ping:
				m.latePing = true
			}
		})

		if late && kind != Ping {
			suspect()
		}
	})

	return func(o *Outcome) (needsPing bool) {
		timer.Stop()

		m.update(func(now time.Time) {
			finished = true
			if overdue {
				m.overdue--
			}

			switch {
			case o == nil:
			case o.Failure != "":
				m.failed(kind, o, now)
				needsPing = kind != Ping && m.failures >= suspectFailures
			default:
				m.answered(kind, o, began, now)
			}
		})
		return needsPing
	}
}

func (m *Monitor) failed(kind Kind, o *Outcome, now time.Time) {
	if kind == Ping { // see PingsFailed
		return
	}

	m.failures++
	m.byEndpoint[o.Endpoint] = m.byEndpoint[o.Endpoint].plusOne(now)
	if kind == Info || o.OwnFault {
		return
	}

	if now.Sub(m.dataFailures.last) >= evidenceLasts {
		m.dataFailures = streak{}
	}
	m.dataFailures, m.dataFailure = m.dataFailures.plusOne(now), o.Failure
}

func (m *Monitor) answered(kind Kind, o *Outcome, began, now time.Time) {
	if m.unreachable {
		clear(m.byEndpoint)
	}
	delete(m.byEndpoint, o.Endpoint)
	m.heard = now
	m.failures = 0
	m.unreachable = false

	took := now.Sub(began)
	late := took > LateAfter
	if late && kind != Batch {
		m.latency = took
	}
	if !late && kind != Info && !o.NoData && began.After(m.promptSince) {
		m.promptSince = began
	}

	switch {
	case kind == Ping:
		recovered := m.pingFailure != "" || (m.latePing && !late)
		if recovered { // the requests for data have shared its trouble
			m.dataFailures, m.lateData = streak{}, time.Time{}
			clear(m.byEndpoint)
		}
		if recovered && !late {
			m.heardInTime, m.latency = now, 0
		}
		m.pinged, m.pingFailure = time.Time{}, ""
		m.latePing = late && !m.heardInTime.After(began)
	case o.NoData:
	case kind == Data && late:
		m.gotData(now)
		if !m.heardInTime.After(began) {
			m.lateData = now
		}
	case kind == Data:
		m.gotData(now)
		m.heardInTime = now
		m.lateData = time.Time{}
		m.latePing = false
		m.latency = 0
	}
}

func (m *Monitor) gotData(now time.Time) {
	m.heardData = now
	m.dataFailures = streak{}
	m.pingFailure = ""
	m.pinged = time.Time{}
}

// GotResults records that the answer to a batch has held data.
func (m *Monitor) GotResults() { m.update(m.gotData) }

// PingsFailed records that all pings since began have failed. serverFailed is false if the server has responded that
// its database fails. PingsFailed reports whether the server has become unreachable.
func (m *Monitor) PingsFailed(began time.Time, reason string, serverFailed bool) (lost bool) {
	m.update(func(time.Time) {
		m.pinged = time.Time{}
		if m.heardData.After(began) {
			return
		}

		wasUnreachable := m.unreachable
		m.pingFailure = reason
		m.unreachable = serverFailed && m.failures > 0 && !m.heard.After(began)
		lost = m.unreachable && !wasUnreachable
	})

	return lost
}
