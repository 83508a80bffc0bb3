package leader

import (
	"context"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
)

// label is what a response says about its data.
type label struct {
	release, fingerprint string
	sample               bool
}

func labelOf(h http.Header) label {
	return label{release: h.Get(apispec.ReleaseField), fingerprint: h.Get(apispec.FingerprintField),
		sample: h.Get(apispec.DataField) == apispec.SampleData}
}

// mayHaveProduced reports whether a response may come from the data of v. It reports false if v is nil.
func (v *Version) mayHaveProduced(l label) bool {
	if v == nil || (l.sample && v.isReal()) {
		return false
	}

	spec := v.Index.Catalogue()
	if l.release == "" || spec.Release == "" {
		return true
	}
	return v.hasRelease(l.release) && (l.fingerprint == "" || spec.Fingerprints.Match(l.fingerprint))
}

func (v *Version) hasRelease(release string) bool {
	spec := v.Index.Catalogue()
	return release == spec.Release || slices.Contains(spec.OtherReleases, release)
}

// Verdict says what a response's data means for a request.
type Verdict int

const (
	Expected Verdict = iota // the data of the request's catalogue
	Changed                 // other data of the leading origin; the client gets it, but it is not stored
	Standby                 // other data of another source; a stale copy is better
	Refused                 // the client must not get it
)

// CatchUp returns once the region has decided whether to switch to the data of a source's response. Newer data must not
// reach a client while the region still serves the old data.
func (k *Keeper) CatchUp(source fetch.Source, h http.Header) {
	current := k.Current()
	got := labelOf(h)
	p := k.poller.Load()

	if p == nil || current.mayHaveProduced(got) {
		return
	}

	switch {
	case source.Kind == fetch.Region && k.Replicated():
		p.catchUpWithRegion(source, got)
	case source.Kind != fetch.Origin:
	case got.sample && !current.isSample():
		p.catchUpWithOrigin(source.Name, got)
	case current == nil:
	case k.Replicated() || !newer(current.data.Release, got.release) || current.hasRelease(got.release):
		p.catchUpWithOrigin(source.Name, got) // a higher serial may have an older release
	}
}

// Judge returns the verdict on a source's response with the header h, for a request that arrived under the view asked.
// absence means that the response says, or may say, that something does not exist.
func (k *Keeper) Judge(asked *View, source fetch.Source, h http.Header, absence bool) Verdict {
	return k.Settled(func() {}).judge(asked, source, h, absence)
}

// judge is [Keeper.Judge] under the latest view.
func (v *View) judge(asked *View, source fetch.Source, h http.Header, absence bool) Verdict {
	if v.RefusesSample(source, h) {
		return Refused
	}
	if v.Current == nil {
		return Expected
	}

	// Among replicas, a source with other data is merely early or late, so clients never get that data. An origin that
	// has taken the lead may have responded before it got the data with which it leads.
	if !v.Current.mayHaveProduced(labelOf(h)) && v.replicated() {
		tookTheLead := source.Name == v.Leader && source.Name != asked.Leader && asked.Leader != ""
		if tookTheLead || v.strict(source) {
			return Refused
		}
	}

	if !v.Admits(source, h, absence) {
		return Refused
	}
	return asked.Compare(source, h)
}

// Compare is the part of [Keeper.Judge] that never refuses.
func (v *View) Compare(source fetch.Source, h http.Header) Verdict {
	switch {
	case v.Current == nil, v.Current.Matches(h):
		return Expected
	case v.Leader == "", v.Leader == source.Name:
		return Changed
	}
	return Standby
}

// Matches reports whether a response with the header h has the release and the content of v. One that names no release
// does, unless it has a sample's data in place of real data.
func (v *Version) Matches(h http.Header) bool {
	spec, got := v.Index.Catalogue(), labelOf(h)
	if got.sample && v.isReal() {
		return false
	}

	unnamed := got.release == "" || spec.Release == ""
	return unnamed || (v.hasRelease(got.release) && spec.Fingerprints.Match(got.fingerprint))
}

// Fingerprint returns the fingerprint of all the data.
func (v *Version) Fingerprint() string { return v.Index.Catalogue().Fingerprints[apispec.AllData] }

// MustNotMix reports whether a source's results with other data must stay out of a batch. That includes the leading
// origin, which may have been a standby when the batch began.
func (k *Keeper) MustNotMix(source fetch.Source) bool {
	view := k.View()
	return source.Name == view.Leader || (view.replicated() && view.strict(source))
}

// strict reports whether, among replicas, clients must never get other data than the catalogue's from a source.
func (v *View) strict(source fetch.Source) bool {
	o := v.originStatus(source.Name)

	switch {
	case o == &unlisted: // a sibling or parent with other data is skipped anyway
		return source.Kind == fetch.Region || source.Kind == fetch.Origin
	case o.name == v.Leader: // the node cannot follow it yet
		return o.failed || o.round < o.owed || v.state.Borrowed
	}
	return o.version == nil || o.replica != nil || v.state.prefers(v.event, o.observation)
}

// Replicated reports whether the data in use, or that of any origin, comes from a published folder.
func (k *Keeper) Replicated() bool { return k.View().replicated() }

func (v *View) replicated() bool {
	published := func(o observation) bool { return o.version.published() != nil }
	return v.Current != nil && (v.Current.published() != nil || slices.ContainsFunc(v.event.origins, published))
}

// catchUpWithOrigin has an origin polled, and tells Run if a miss needs its data.
func (p *poller) catchUpWithOrigin(name string, got label) {
	o, since := p.View().originStatus(name), p.round.Load()
	if o == &unlisted { // the list has just changed
		o = p.send(message{}).originStatus(name)
	}

	claim := name + " " + got.release + " " + got.fingerprint
	_, unexplained := p.unexplained.Get(claim, time.Now())
	if !unexplained && (o.failed || !o.version.mayHaveProduced(got)) {
		polled := p.awaitPoll(name, since, time.Now().Add(silentAfter+2*o.source.Latency))
		o = p.View().originStatus(name)

		// A load balancer's servers may differ, or the catalogue may be unavailable. Not each response must wait.
		// Among replicas, a failed poll is repeated, because it makes the node refuse the response.
		repeats := o.failed && p.Replicated()
		hopeless := (polled && !o.version.mayHaveProduced(got)) || (!polled && !repeats)
		if hopeless {
			p.unexplained.Put(claim, true, time.Now().Add(pollInterval), time.Now())
		}
	}

	view := p.View()
	leads, ifAway := view.mayLeadForMiss(name)
	if ifAway {
		latency := view.originStatus(view.Leader).source.Latency
		leads = !p.awaitPoll(view.Leader, since, time.Now().Add(originWait+2*latency))
	}
	if leads {
		p.send(message{needed: name})
	}
}

// mayLeadForMiss reports whether a standby leads if a miss needs it: now, or only if the leading origin proves to be
// away.
func (v *View) mayLeadForMiss(name string) (now, ifAway bool) {
	s := v.state
	e := v.event
	o := v.originStatus(name)

	if name == v.Leader || !o.answers() || !v.replicated() {
		return false, false
	}

	e.needed = name
	succeeds := o.replica != nil && s.succeeds(o.observation)
	now = s.returns(e, o.observation) || (succeeds && s.isAway(s.leader(e)))
	return now, succeeds && !now
}

// catchUpWithRegion follows a node of another region. All requests that have got the same data from it share one call.
func (p *poller) catchUpWithRegion(node fetch.Source, got label) {
	key := node.Name + " " + got.release + " " + got.fingerprint

	_, _, _ = p.consulting.Do(p.ctx, key, func(ctx context.Context) (struct{}, error) {
		_, err := p.queryPeer(ctx, node, silentAfter, false)
		return struct{}{}, err
	})
}
