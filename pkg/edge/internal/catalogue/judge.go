package catalogue

import (
	"context"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
)

// label is what a response says about its data.
type label struct{ release, fingerprint string }

func labelOf(h http.Header) (l label) {
	if values := h[apispec.ReleaseField]; len(values) > 0 {
		l.release = values[0]
	}
	if values := h[apispec.FingerprintField]; len(values) > 0 {
		l.fingerprint = values[0]
	}
	return l
}

// explains reports whether a response may come from the data of s. A nil s explains nothing.
func (s *Version) explains(l label) bool {
	if s == nil {
		return false
	}

	spec := s.Index.Catalogue()
	if l.release == "" || spec.Release == "" {
		return true
	}
	return s.hasRelease(l.release) && (l.fingerprint == "" || spec.Fingerprints.Match(l.fingerprint))
}

func (s *Version) hasRelease(release string) bool {
	spec := s.Index.Catalogue()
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
func (c *Keeper) CatchUp(source fetch.Source, h http.Header) {
	current, got, p := c.Current(), labelOf(h), c.poller.Load()
	if current == nil || p == nil || current.explains(got) {
		return
	}

	older := newer(current.edition().Release, got.release) && !current.hasRelease(got.release)
	if !older {
		p.catchUp(source, got)
	}
}

// Judge returns the verdict on a source's response with the header h, for a request that arrived under the view asked.
// absence means that the response says, or may say, that something does not exist.
func (c *Keeper) Judge(asked *View, source fetch.Source, h http.Header, absence bool) Verdict {
	latest := c.Settled(func() {})
	if latest.Current == nil {
		return Expected
	}

	// Among replicas, a source with other data is merely early or late, so clients never get that data. An origin that has
	// taken the lead may have responded before it got the data with which it leads.
	if !latest.Current.explains(labelOf(h)) && c.Replicated() {
		tookTheLead := source.Name == latest.Leader && source.Name != asked.Leader && asked.Leader != ""

		c.mu.Lock()
		strict := c.strict(source)
		c.mu.Unlock()

		if tookTheLead || strict {
			return Refused
		}
	}

	if !latest.Admits(source, h, absence) {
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

// Matches reports whether a response with the header h has the release and the content of s. One that names no release
// does.
func (s *Version) Matches(h http.Header) bool {
	spec, got := s.Index.Catalogue(), labelOf(h)
	if got.release == "" || spec.Release == "" {
		return true
	}
	return s.hasRelease(got.release) && spec.Fingerprints.Match(got.fingerprint)
}

// Fingerprint returns the fingerprint of all the data.
func (s *Version) Fingerprint() string { return s.Index.Catalogue().Fingerprints[apispec.AllData] }

// MustNotMix reports whether a source's results with other data must stay out of a batch. That includes the leading
// origin, which may have been a standby when the batch began.
func (c *Keeper) MustNotMix(source fetch.Source) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	return source.Name == c.lead.Leader || c.strict(source)
}

// strict reports whether clients must never get other data than the catalogue's from a source. The caller holds c.mu.
func (c *Keeper) strict(source fetch.Source) bool {
	if !c.Replicated() {
		return false
	}

	position := slices.IndexFunc(c.origins, func(o *origin) bool { return o.Name == source.Name })
	if position < 0 {
		return source.Kind == fetch.Region // a sibling or parent with other data is skipped anyway
	}

	o, leader := c.origins[position], c.lead.leader(c.origins)
	if position == leader {
		return o.failed || o.owesCatalogue() // the node cannot follow it yet
	}
	return position < leader || o.version == nil || o.version.published() != nil
}

// Replicated reports whether the data in use, or that of any origin, comes from a published folder.
func (c *Keeper) Replicated() bool {
	view := c.View()
	return view.Current.published() != nil ||
		slices.ContainsFunc(view.origins, func(s standing) bool { return s.replica != nil })
}

// catchUp returns once the node has decided whether to switch to the data of a response.
func (p *poller) catchUp(source fetch.Source, got label) {
	switch source.Kind {
	case fetch.Origin:
		p.catchUpWithOrigin(source.Name, got)
	case fetch.Region:
		if p.Replicated() {
			p.catchUpWithRegion(source, got)
		}
	}
}

func (p *poller) catchUpWithOrigin(name string, got label) {
	p.mu.Lock()
	defer p.mu.Unlock()

	position := slices.IndexFunc(p.origins, func(o *origin) bool { return o.Name == name })
	if position < 0 {
		return
	}
	o, since := p.origins[position], p.round

	claim := name + " " + got.release + " " + got.fingerprint
	_, unexplained := p.unexplained.Get(claim, time.Now())
	if !unexplained && (o.failed || !o.version.explains(got)) {
		lastRound := p.demandPolls()
		polled := p.awaitPoll(o, lastRound, time.Now().Add(silentAfter+2*o.Latency))
		if !polled {
			o.demanded = max(o.demanded, lastRound+1)
		}

		// A load balancer's servers may differ, or the catalogue may be unavailable. Not each response must wait for that.
		// Among replicas, a failed poll is repeated, because it makes the node refuse the response.
		repeats := o.failed && p.Replicated()
		hopeless := (polled && !o.version.explains(got)) || (!polled && !repeats)
		if hopeless {
			p.unexplained.Put(claim, true, time.Now().Add(pollInterval), time.Now())
		}
	}

	if !p.lead.mayOvertake(p.situation(), o) {
		return
	}

	leader := p.leader()
	stays := !p.lead.prefers(p.situation(), o) && !leader.away(p.Settings().Now()) &&
		p.awaitPoll(leader, since, time.Now().Add(originWait+2*leader.Latency))
	if stays || !p.lead.mayOvertake(p.situation(), o) {
		return
	}

	before := p.lead.Leader
	p.install(p.ctx, p.lead.handOver(p.situation(), o, false), before, "it has answered a request with newer data")
}

// catchUpWithRegion follows a node of another region. All requests that have got the same data from it share one call.
func (p *poller) catchUpWithRegion(node fetch.Source, got label) {
	key := node.Name + " " + got.release + " " + got.fingerprint

	_, _, _ = p.consulting.Do(p.ctx, key, func(ctx context.Context) (struct{}, error) {
		theirs, err := p.ask(ctx, node, silentAfter, nil)
		if theirs != nil {
			p.follow(theirs, false)
		}
		return struct{}{}, err
	})
}
