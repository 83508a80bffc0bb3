package acme

import (
	"errors"
	"strings"
	"time"
)

// maxMessage limits the stored error message of a failed order.
const maxMessage = 1000

// noteFailure postpones a hostname's next order, for the whole network or only for this node.
func (m *Manager) noteFailure(name string, err error) error {
	_, refused := errors.AsType[refusal](err)
	_, postponed := errors.AsType[postponement](err)

	// The cause may be this node's firewall or its list of authorities, so the other nodes must not wait.
	if !refused && !postponed {
		return m.own.put(m.failureIn(m.own, name).failedAgain(err, time.Now()))
	}

	shared := m.sharedFailure(name).failedAgain(err, time.Now())
	if err := m.records.put(shared); err != nil {
		return err
	}

	if m.acmePeers() == 0 {
		return nil
	}

	// A refusal may be due to this node too, as to its proxy or its clock. So another node gets the next turn.
	return m.own.put(shared.delayed(peerTimeout))
}

// failureIn returns the record of the failed orders since the name's latest certificate. If no order has failed, its
// Text is empty.
func (m *Manager) failureIn(recs *records, name string) record {
	current := m.records.get(kindCertificate, name).Version
	if r := recs.get(kindFailure, name); r.Text != "" && r.Replaces == current {
		return r
	}
	return record{Kind: kindFailure, Name: name, Replaces: current}
}

// sharedFailure returns the failure for which all nodes wait. It disregards two kinds that 0.10.0 has saved in
// its state folder.
func (m *Manager) sharedFailure(name string) record {
	r := m.failureIn(m.records, name)
	ofOneNode := r.Refusals == 0 && r.RetryAfter.IsZero()
	ofWrongClock := time.Until(r.Due) > maxRetryAfter+queryTimeout

	if ofOneNode || ofWrongClock {
		return record{Kind: kindFailure, Name: name, Replaces: r.Replaces}
	}
	return r
}

// failure returns the failure that sets the time of this node's next order.
func (m *Manager) failure(name string) record {
	shared, own := m.sharedFailure(name), m.failureIn(m.own, name)
	if own.Due.After(shared.Due) {
		return own
	}
	return shared
}

// unavailable reports whether the CA has asked all orders to wait.
func (m *Manager) unavailable(now time.Time) bool {
	for _, name := range m.config.Names() {
		for _, failure := range []record{m.sharedFailure(name), m.failureIn(m.own, name)} {
			if failure.Outage && now.Before(failure.RetryAfter) {
				return true
			}
		}
	}
	return false
}

// Retry makes this node's failed orders and the shared ones due now, or as soon as the CA's Retry-After allows.
func (m *Manager) Retry() {
	for _, recs := range []*records{m.records, m.own} {
		for _, r := range recs.all() {
			if r.Kind == kindFailure && time.Now().Before(r.Due) {
				r.Due = later(time.Now(), r.RetryAfter)
				_ = recs.put(r) // r is already validated
			}
		}
	}
}

// delayed returns a failure whose times are later by d.
func (r record) delayed(d time.Duration) record {
	r.Due = r.Due.Add(d)
	if !r.RetryAfter.IsZero() {
		r.RetryAfter = r.RetryAfter.Add(d)
	}
	return r
}

// failedAgain adds a failed order to r. Refusals are retried slowly, because Let's Encrypt allows five failed
// validations of a name per hour. Other errors, such as an unreachable CA, are retried sooner. No retry comes before
// the CA's Retry-After.
func (r record) failedAgain(err error, now time.Time) record {
	if _, refused := errors.AsType[refusal](err); refused {
		r.Due = now.Add(min(time.Minute<<(2*min(uint(r.Refusals), 3)), time.Hour))
		r.Refusals++
	} else {
		r.Due = now.Add(min(5*time.Second<<min(uint(r.Errors), 7), 10*time.Minute))
		r.Errors++
	}

	postponed, _ := errors.AsType[postponement](err)
	r.RetryAfter, r.Outage = postponed.until, postponed.outage()
	r.Due = later(r.Due, r.RetryAfter)

	text := strings.Join(strings.Fields(err.Error()), " ")
	r.Text = strings.ToValidUTF8(text[:min(len(text), maxMessage)], "")
	return r
}
