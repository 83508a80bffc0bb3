package miss

import (
	"net/http"
	"strings"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/edge/miss/assemble"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// This file collects the facts of a source's response, and carries out what rules.go decides from them.

// accept applies the [rules] to a source's response. An error refuses the response. reserve means that the response
// only serves if no later step does better. evaluated is what the cache has made of the response. It is nil if the
// request bypasses the cache.
func (m *miss) accept(at attempt, a *fetch.Answer, evaluated *httpcache.Fetched) (reserve bool, err error) {
	m.noteWithdrawal(a)

	// This node's copy may have been purged or withdrawn while the source worked. The rules must not count on it then.
	at.stored = m.AfterPurges(at.stored, m.now)

	v := decide(m.factsOf(at, a, evaluated))
	switch v.action {
	case keepInReserve:
		if !httpcache.Unusable(a.Response.StatusCode) {
			noteRefusal(a, errTooStale)
		}
		return true, nil
	case confirm:
		return false, m.confirm(at, a, evaluated.Response)
	case nextSource:
		return false, refuse(a, v.reason)
	case nextStep:
		// One sibling's store says nothing about the next. After a 5xx, package fetch has asked them all.
		if at.asksStores && a.Response.StatusCode < http.StatusInternalServerError {
			return false, refuse(a, v.reason)
		}
		noteRefusal(a, v.reason)
		return false, v.reason
	case useStaleCopy:
		return false, preferCopy(a, v.reason, staleDetail(v.reason))
	}
	return false, nil // deliver
}

// staleDetail returns the detail in Cache-Status that tells a client why it gets a stale copy.
func staleDetail(reason error) string {
	if reason == ErrOtherData {
		return "the standby has other data"
	}
	return httpcache.InsteadOfError
}

// factsOf returns all that the rules need to know about a response. It may wait for a poll of the source's catalogue.
func (m *miss) factsOf(at attempt, a *fetch.Answer, evaluated *httpcache.Fetched) facts {
	status, header := a.Response.StatusCode, a.Response.Header

	f := m.factsOfRequest(at)
	f.bypassesCache = evaluated == nil
	f.outcome = gather.OutcomeOf(status, header)
	f.timedOut = a.TimedOut
	f.denial = isDenial(status)
	f.standsIn = httpcache.StandsIn(header)
	f.fromSiblingOrParent = a.Source.Kind == fetch.Sibling || a.Source.Kind == fetch.Parent

	// A mirrored site may deny its files during an outage, so a stored copy is the better response.
	f.doubtful = m.Doubts(status, header)
	if f.doubtful {
		f.outcome = httpcache.Provisional
	}

	// A replica answers 421 for data that it lacks. A client would take that as a demand to use another connection
	// (RFC 9110 §15.5.20). Other servers send 421 for a wrong hostname, and the client gets theirs.
	f.lacksData = status == http.StatusMisdirectedRequest && m.mayHaveReplicas()

	// The cache gives no Response for one that predates a purge of this node, or for a 304 that nobody has asked for.
	// A response that bypasses the cache may still come from another edge's store, so it is checked for purges here.
	// No edge stores the response to a form or an upload.
	if evaluated != nil {
		f.invalid = evaluated.Response == nil
	} else if a.Source.Kind.Edge() && m.Resendable {
		m.addPurges(&f, header)
	}

	// The other node has not met the site's denial of its copy.
	if m.IsWithdrawnCopy(a) {
		f.invalid = true
	}

	// The first rule needs no further facts. If it refuses the response, the client need not wait for a poll.
	isRefused := checkValidity(f).reason != nil
	if isRefused {
		return f
	}

	// The error of a failing source says nothing about its data.
	if f.outcome == httpcache.Failed {
		return f
	}

	f.data = m.judgeAnswer(a)
	f.madeUp = m.Catalogue.View().RefusesSample(a.Source, header)
	if evaluated != nil {
		m.addFreshness(&f, evaluated.Response)
		f.isOldCopy = f.softPurged && !a.Source.Kind.Edge()
	}

	// htslib must get a file and its index in the same version, so its requests are validated at the site. Another node
	// that has failed to do so sends its copy instead. That copy counts as stale, however young it is.
	if m.Htslib != nil && f.fromSiblingOrParent {
		if httpcache.HasDetail(header, httpcache.InsteadOfError) {
			f.expired, f.mayBeStale = true, true
		}
	}
	return f
}

// factsOfRequest returns the facts that do not depend on the response.
func (m *miss) factsOfRequest(at attempt) facts {
	return facts{
		step:         at.kind,
		unsafe:       !m.Safe,
		originsDown:  m.Snapshot.Down,
		originsLag:   m.originsLag(),
		staleCopy:    at.staleCopyAtHand(),
		afterFailure: at.sawFailure || at.asksStores || m.Snapshot.Down,
		stored:       at.stored.Found() && !at.stored.Withdrawn(),
		guarded:      m.Endpoint != nil && at.stored.Status() == http.StatusOK,
	}
}

// originsLag reports whether a client should not expect a quick response from the origins. Another node's stale copy
// then serves at once.
func (m *miss) originsLag() bool {
	// Health checks have found that out.
	if m.Snapshot.Down || m.Snapshot.Slow {
		return true
	}

	// A mirror passes its health checks, however slow the server behind it is.
	return m.fromMirror
}

// mayHaveReplicas reports whether any of the sources may be a replica.
func (m *miss) mayHaveReplicas() bool {
	// The dataset is an ordinary site or API, which has no replicas.
	if m.Kind.IsStrict() {
		return false
	}

	// Only its catalogue shows that an origin is a replica. Until the first one has arrived, any origin may be.
	if m.Catalogue.Current() == nil {
		return true
	}
	return m.Catalogue.Replicated()
}

// addPurges adds what this node's purges say about another edge's response that bypasses the cache.
func (m *miss) addPurges(f *facts, h http.Header) {
	verdict := m.purgeOf(m.Request.Request, h)

	// A soft purge keeps a mirrored file for outages, also for its ranges and for HEAD. A node that has a copy of its own
	// serves that instead.
	if verdict == purge.Soft && m.Kind.OutlastsOutages() && !f.stored {
		f.softPurged = true
		return
	}
	f.missedPurge = verdict != purge.Valid
}

// addFreshness adds the facts that tell whether a response is too old for the client.
func (m *miss) addFreshness(f *facts, fetched *httpcache.Response) {
	f.softPurged = fetched.Purged()

	// A file of a mirrored site serves at any age while its site fails.
	f.mayBeStale = fetched.Reuse.StaleIfError || m.Kind.OutlastsOutages()

	// A long file cannot be kept in reserve while the origins are tried. If it is stale, the site has just failed the
	// other node, so the client gets the file at once.
	f.isLongFile = m.Kind == httpcache.File && fetched.Stream != nil

	// Age counts only in the steps of the siblings and of the parent or shield. That includes the near replicas in such a
	// step. Any other step ignores the age.
	if !f.step.asksCaches {
		return
	}

	// A response without an age is no copy. The other node has fetched it for this request.
	if len(fetched.Entry.Header["Age"]) == 0 {
		return
	}

	// This node would not have stored the response. So the other node's copy may be meant for another client.
	if !fetched.Storable() {
		f.private = !m.CanReuse(fetched, m.now())
		return
	}

	// The response allows stale-while-revalidate, and the other node revalidates it in the background.
	if fetched.Reuse.Verdict == rfc9111.StaleWhileRevalidate {
		return
	}
	f.expired = fetched.Reuse.TTL < 0
}

// judgeAnswer compares the data of a response with that of the catalogue.
func (m *miss) judgeAnswer(a *fetch.Answer) leader.Verdict {
	// This node has joined the response from elements, and has already refused those that no client may get.
	if assemble.IsJoined(a.Response) {
		return m.View.Compare(a.Source, a.Response.Header)
	}

	// Newer data must not reach a client while the region still serves the old data. The region decides first.
	m.Catalogue.CatchUp(a.Source, a.Response.Header)
	m.Catalogue.CheckLeader(a.Source, a.Response.Header)
	return m.judge(a.Source, a.Response.Header, m.reportsAbsence(a.Response))
}

// judge is [leader.Keeper.Judge] for this request.
func (m *miss) judge(source fetch.Source, h http.Header, absence bool) leader.Verdict {
	verdict := m.Catalogue.Judge(m.View, source, h, absence)

	// The rules skip a sibling's or a parent's other data in any case.
	isSkipped := source.Kind == fetch.Sibling || source.Kind == fetch.Parent
	if verdict != leader.Refused && !isSkipped && m.Catalogue.HasOtherAssembly(source, m.Method, m.Target, h) {
		verdict = leader.Refused
	}

	// The source may be ahead of the catalogue. Its responses are not stored until a poll has shown that.
	if verdict != leader.Expected {
		m.Catalogue.PollNow()
	}
	return verdict
}

// reportsAbsence reports whether a response says that something does not exist, or may say so in its body. A standby
// with other data cannot know that, so a client must not get such a response from it.
func (m *miss) reportsAbsence(resp *http.Response) bool {
	if isDenial(resp.StatusCode) || resp.StatusCode == http.StatusGone {
		return true
	}
	if resp.StatusCode != http.StatusOK {
		return false
	}

	// The URL or the response names one species. The source has answered with 200, so it holds that species.
	if m.Endpoint != nil && strings.Contains(m.Endpoint.Path, "{species}") {
		return false
	}
	if leader.Species(resp.Header) != "" {
		return false
	}

	// A batch leaves out what it does not find.
	if m.Method == http.MethodPost {
		return true
	}

	// So short a body is an empty list.
	hasLength := resp.ContentLength >= 0
	return hasLength && resp.ContentLength <= int64(len("[]\n"))
}
