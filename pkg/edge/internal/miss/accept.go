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

// accept applies the [rules] to a source's response. An error refuses it. reserve means that it only serves if no later
// step does better. cached is nil if the request bypasses the cache.
func (m *miss) accept(at attempt, a *fetch.Answer, cached *httpcache.Fetched) (reserve bool, err error) {
	at.stored = m.AfterPurges(at.stored, m.now)
	v := decide(m.factsOf(at, a, cached))

	switch {
	case v.action == confirm:
		return false, m.confirm(at, a, cached.Response)
	case v.action == nextSource:
		return false, refuse(a, v.reason)
	case v.action == useSpare && v.reason == ErrOtherData:
		return false, preferCopy(a, v.reason, "the standby has other data")
	case v.action == useSpare:
		return false, preferCopy(a, v.reason, httpcache.InsteadOfError)
	}
	return v.action == holdBack, v.reason
}

func (m *miss) factsOf(at attempt, a *fetch.Answer, cached *httpcache.Fetched) facts {
	status, header := a.Response.StatusCode, a.Response.Header

	f := facts{
		step: at.kind, unsafe: !m.Safe, passed: cached == nil,
		originsDown: m.Snapshot.Down, originsLag: m.Snapshot.Down || m.Snapshot.Slow || m.fromMirror,
		spare: at.spare(), stored: at.stored.Found(), guarded: m.Endpoint != nil && at.stored.Status() == http.StatusOK,
		outcome: gather.OutcomeOf(status, header), timedOut: a.TimedOut, denial: isDenial(status),
		fromCache: a.Source.Kind == fetch.Sibling || a.Source.Kind == fetch.Parent,
	}

	// A 421 would tell a client to use another connection (RFC 9110 §15.5.20). Other servers than replicas send that
	// status for a wrong hostname.
	mayBeReplica := !m.Strict && (m.Catalogue.Current() == nil || m.Catalogue.Replicated())
	f.declined = status == http.StatusMisdirectedRequest && mayBeReplica
	f.invalid = !f.passed && cached.Response == nil
	f.missedPurge = f.passed && a.Source.Kind.Edge() && m.isPurged(m.Request.Request, header)

	if isValid(f).action != nextRule || f.outcome == httpcache.Failed { // judging the data may wait for a poll
		return f
	}

	f.data = m.judgeAnswer(a)
	f.madeUp = m.Catalogue.View().RefusesSample(a.Source, header)
	if !f.passed {
		m.addFreshness(&f, cached.Response)
	}
	if f.fromCache && m.Htslib != nil && httpcache.HasDetail(header, httpcache.InsteadOfError) { // however fresh it is
		f.expired, f.mayBeStale = true, true
	}
	return f
}

func (m *miss) addFreshness(f *facts, fetched *httpcache.Response) {
	isCopy := f.step.caches && len(fetched.Entry.Header["Age"]) > 0 // one without an age was fetched for this request
	isStale := fetched.Reuse.TTL < 0 && fetched.Reuse.Verdict != rfc9111.StaleWhileRevalidate

	f.private = isCopy && !fetched.Storable() && !m.CanReuse(fetched, m.now())
	f.expired = isCopy && fetched.Storable() && isStale
	f.mayBeStale = fetched.Reuse.StaleIfError || m.Public
	f.softPurged = fetched.Purged()

	// The site has just failed the other node, and a long file cannot be held back.
	f.originsLag = f.originsLag || (m.Public && fetched.Stream != nil)
}

func (m *miss) judgeAnswer(a *fetch.Answer) leader.Verdict {
	if assemble.IsJoined(a.Response) { // its elements have been judged one by one
		return m.View.Compare(a.Source, a.Response.Header)
	}

	m.Catalogue.CatchUp(a.Source, a.Response.Header)
	return m.judge(a.Source, a.Response.Header, m.reportsAbsence(a.Response))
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
