package miss

import (
	"errors"
	"net/http"
	"strings"

	"mirrornet/pkg/edge/internal/assemble"
	"mirrornet/pkg/edge/internal/leader"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/gather"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/rfc9111"
)

// staleIfError is the detail in Cache-Status of a stale copy that replaces an error.
const staleIfError = "stale-if-error"

// Reasons for which a response is refused, in addition to the exported errors.
var (
	errInvalid     = &fetch.Error{Unusable: true}
	errFailing     = errors.New("miss: the source responded with an error")
	errPurged      = errors.New("miss: the other node has not applied a purge")
	errTooStale    = errors.New("miss: the other node's copy is too stale")
	errUnconfirmed = errors.New("miss: the source denies a stored response")
)

// refusal is the error of an attempt whose response was not accepted.
type refusal struct {
	reason error // what the client learns if no source does better
	source string
	status int

	othersMayHelp bool   // the step goes on with its other sources
	detail        string // for Cache-Status, if the response was refused in favour of a stale copy
}

func (r *refusal) Error() string { return r.source + ": " + r.reason.Error() }
func (r *refusal) Unwrap() error { return r.reason }

// refuse returns the refusal after which the step's other sources are asked.
func refuse(a *fetch.Answer, reason error) *refusal {
	return &refusal{reason: reason, source: a.Source.Name, status: a.Response.StatusCode, othersMayHelp: true}
}

// preferCopy returns the refusal that ends a step, because a stale copy is better than the response.
func preferCopy(a *fetch.Answer, reason error, detail string) *refusal {
	return &refusal{reason: reason, source: a.Source.Name, status: a.Response.StatusCode, detail: detail}
}

// copyPreferred returns the refusal in err if [preferCopy] has made it, or else nil.
func copyPreferred(err error) *refusal {
	if refused, ok := errors.AsType[*refusal](err); ok && refused.detail != "" {
		return refused
	}
	return nil
}

// accept decides whether the client gets a source's response. An error refuses it. reserve means that it only serves if
// no later step does better. cached is nil if the request bypasses the cache.
func (m *miss) accept(at attempt, a *fetch.Answer, cached *httpcache.Fetched) (reserve bool, err error) {
	resp, status := a.Response, a.Response.StatusCode
	originStep := at.validates && !at.caches
	at.stored = m.AfterPurges(at.stored, m.now)

	// Has a partial replica declined? Its 421 would tell a client to use another connection (RFC 9110 §15.5.20). Other
	// servers send that status for a wrong hostname.
	mayBeReplica := !m.Strict && (m.Catalogue.Current() == nil || m.Catalogue.Replicated())
	if status == http.StatusMisdirectedRequest && mayBeReplica {
		return false, ErrNotHeld
	}

	// Is the response valid, and does its source know this node's purges?
	switch {
	case cached != nil && cached.Response == nil:
		return false, refuse(a, errInvalid)
	case cached == nil && a.Source.Kind.Edge() && m.isPurged(m.Request.Request, resp.Header):
		return false, errPurged
	}

	// Is the source failing? Its error then says nothing about the data.
	if httpcache.Unusable(status) {
		switch {
		case at.stored.StaleIfError() || (originStep && at.otherCopy.exists()):
			return false, preferCopy(a, errFailing, staleIfError)
		case a.TimedOut: // another source would only start the slow server's work again
			return false, nil
		case at.decides, at.remote && cached == nil:
			return true, nil
		}
		return false, errFailing
	}

	// Does it lack what a stale copy has?
	hasAnswer := (at.stored.StaleIfError() && at.stored.Status() == http.StatusOK) || (originStep && at.otherCopy.exists())
	if gather.IsProvisional(resp.Header) && hasAnswer {
		return false, preferCopy(a, errFailing, staleIfError)
	}

	// Does it have the right data? The elements of a joined batch have been judged one by one.
	var data leader.Verdict
	if assemble.IsJoined(resp) {
		data = m.View.Compare(a.Source, resp.Header)
	} else {
		m.Catalogue.CatchUp(a.Source, resp.Header)
		data = m.judge(a.Source, resp.Header, m.reportsAbsence(resp))
	}

	fromCache := a.Source.Kind == fetch.Sibling || a.Source.Kind == fetch.Parent
	switch {
	case !m.Safe: // the source may have carried out the request, so the client must learn the result
	case data == leader.Refused, data != leader.Expected && fromCache:
		return false, refuse(a, ErrOtherData)
	case data == leader.Standby && at.hasCopy() && !at.fromStore:
		return false, preferCopy(a, ErrOtherData, "the standby has other data")
	}
	if cached == nil || at.fromStore {
		return false, nil
	}

	// Is another node's copy fresh enough? One without an age was fetched for this request.
	fetched := cached.Response
	isCopy := at.caches && len(fetched.Entry.Header["Age"]) > 0
	expired := isCopy && fetched.Storable() && fetched.Reuse.TTL < 0 &&
		fetched.Reuse.Verdict != rfc9111.StaleWhileRevalidate

	switch {
	case isCopy && !fetched.Storable() && !m.CanReuse(fetched, m.now()):
		// An older version of the edge stored it for another client.
		return false, errTooStale
	case expired && (!fetched.Reuse.StaleIfError || at.stored.Found()):
		return false, errTooStale
	case fetched.Purged():
		return !at.caches || !m.Snapshot.Down, nil
	case expired:
		originsWouldNotHelp := m.Snapshot.Down || m.Snapshot.Slow || m.fromMirror
		return !originsWouldNotHelp, nil
	}

	// May it replace a stored 200?
	if m.Endpoint == nil || at.stored.Status() != http.StatusOK || !at.validates || data == leader.Standby {
		return false, nil
	}
	if at.caches && isDenial(status) { // it only repeats one origin's response
		return false, errUnconfirmed
	}
	return false, m.confirm(at, a, fetched)
}

// judge is [leader.Keeper.Judge] for this request. It has the catalogue polled if the source may be ahead of it.
func (m *miss) judge(source fetch.Source, h http.Header, absence bool) leader.Verdict {
	verdict := m.Catalogue.Judge(m.View, source, h, absence)
	if verdict != leader.Expected {
		m.Catalogue.PollNow()
	}
	return verdict
}

// reportsAbsence reports whether a response says that something does not exist, or may say so in its body.
func (m *miss) reportsAbsence(resp *http.Response) bool {
	if isDenial(resp.StatusCode) || resp.StatusCode == http.StatusGone {
		return true
	}
	if resp.StatusCode != http.StatusOK {
		return false
	}

	namesSpecies := m.Endpoint != nil && strings.Contains(m.Endpoint.Path, "{species}")
	if namesSpecies || leader.Species(resp.Header) != "" { // the source holds the species
		return false
	}

	emptyList := resp.ContentLength >= 0 && resp.ContentLength <= int64(len("[]\n"))
	return emptyList || m.Method == http.MethodPost // a batch leaves out what it does not find
}
