package leader

import (
	"net/http"
	"slices"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
)

// This file decides whether a client may get a response whose data differs from the catalogue in use. catchup.go has
// given the node the chance to switch to that data before.

// Verdict says what a response's data means for a request.
type Verdict int

const (
	Expected Verdict = iota // the data of the request's catalogue
	Changed                 // other data of the leading origin; the client gets it, but it is not stored
	Standby                 // other data of any other source, even a node; the package's doc says who gets it
	Refused                 // the client must not get it
)

// Judge returns the verdict on a source's response with the header h, for a request that arrived under the view asked.
// absence means that the response says, or may say, that something does not exist.
func (k *Keeper) Judge(asked *View, source fetch.Source, h http.Header, absence bool) Verdict {
	view := k.Settled(func() {})
	verdict := view.judge(asked, source, h, absence)

	// The leading origin has only been slow, or has failed this one request. The next client would get its old release.
	if verdict == Standby && k.isUpWithOtherRelease(view, h) {
		return Refused
	}

	if verdict != Refused && k.mayContradictName(view.Current, source, h) {
		return Refused
	}
	return verdict
}

// isUpWithOtherRelease reports whether the leading origin is up, and has another release than a response with the
// header h.
func (k *Keeper) isUpWithOtherRelease(v *View, h http.Header) bool {
	return k.leaderIsUp(v) && v.IsOtherRelease(h)
}

// leaderIsUp reports whether a view has a leading origin that is not away. Only Run can find that out.
func (k *Keeper) leaderIsUp(v *View) bool {
	return k.poller.Load() != nil && v.Leader != "" && v.state.awaySince.IsZero()
}

// WithoutVainHedges marks the standbys that have other data, while the leading origin is up. Their data may be
// another genome of the same release, and a slow request is no reason to deliver that. It does not modify its argument.
func (k *Keeper) WithoutVainHedges(sources []fetch.Source) []fetch.Source {
	view := k.View()
	if !view.anyDiffers || !k.leaderIsUp(view) {
		return sources
	}

	sources = slices.Clone(sources)
	for i, source := range sources {
		sources[i].NoHedge = view.originStatus(source.Name).role.Differs()
	}
	return sources
}

// judge is [Keeper.Judge] under the latest view.
func (v *View) judge(asked *View, source fetch.Source, h http.Header, absence bool) Verdict {
	if v.RefusesSample(source, h) {
		return Refused
	}

	// An empty node passes its requests on, and has nothing to compare the response with.
	if v.Current == nil {
		return Expected
	}

	// Where data is published, a source with other data is merely early or late. A client that got its response would
	// see old data after new.
	if !v.Current.mayHaveProduced(labelOf(h)) && v.hasPublishedData() {
		// The origin may have responded before it got the data with which it has taken the lead.
		if v.tookLeadSince(asked, source) {
			return Refused
		}
		if v.mustMatch(source) {
			return Refused
		}
	}

	if !v.Admits(source, h, absence) {
		return Refused
	}
	return asked.Compare(source, h)
}

// tookLeadSince reports whether a source has taken the lead from another origin since an earlier view.
func (v *View) tookLeadSince(earlier *View, source fetch.Source) bool {
	if source.Name != v.Leader {
		return false
	}
	return earlier.Leader != "" && earlier.Leader != v.Leader
}

// mustMatch reports whether clients may get only the catalogue's data from a source. It applies where data is
// published.
func (v *View) mustMatch(source fetch.Source) bool {
	o := v.originStatus(source.Name)

	// The source is another node, or an origin that the view does not list. A sibling or a parent needs no refusal,
	// because package miss skips its response after any verdict but Expected.
	if o == &unlisted {
		return source.Kind == fetch.Region || source.Kind == fetch.Origin
	}

	if o.name == v.Leader {
		// The node cannot switch without the new catalogue. After this response it would go on serving the old data.
		if o.gotError || o.owesPoll() {
			return true
		}

		// The origin has yet to get the data in use, so its other data is earlier.
		return v.state.Borrowed
	}

	// The standby is a replica, or may be one for all that the node knows.
	if o.replica != nil || o.version == nil {
		return true
	}

	// A preferred origin takes the lead if its data is new. This one has not, so its data is old or unconfirmed.
	return v.state.prefers(v.event, o.observation)
}

// Admits is the part of [Keeper.Judge] that refuses an older release, and a "not found" from a source that cannot know.
// It reports whether a source's response with the header h passes. absence is as in Judge.
func (v *View) Admits(source fetch.Source, h http.Header, absence bool) bool {
	// These checks do not apply to the leading origin. Without a catalogue, there is nothing to compare with.
	if v.Current == nil || source.Name == v.Leader {
		return true
	}

	spec, from := v.Current.Index.Catalogue(), v.originStatus(source.Name)
	release := h.Get(header.Release)

	// The response does not describe its data, so the source's last catalogue decides. A source with other data cannot
	// tell what does not exist.
	if release == "" || spec.Release == "" {
		return !absence || !from.role.Differs()
	}

	// Of another release, a client may get only what exists in a newer one.
	expected := releasesOf(spec, Species(h))
	if !slices.Contains(expected, release) {
		return !absence && newer(release, expected[0])
	}

	if !absence {
		return true
	}

	// "Not found" is true only if the source has searched all the data in use. It may lack a species or a correction.
	return from.covers || spec.Fingerprints.Match(h.Get(header.Fingerprint))
}

// Compare is the part of [Keeper.Judge] that never refuses.
func (v *View) Compare(source fetch.Source, h http.Header) Verdict {
	if v.Current == nil || v.Current.Matches(h) {
		return Expected
	}

	// A view without origins has no leading origin, so no source is a standby.
	if v.Leader == "" || v.Leader == source.Name {
		return Changed
	}
	return Standby
}

// MustNotMix reports whether a source's results with other data must stay out of a batch.
func (k *Keeper) MustNotMix(source fetch.Source) bool {
	view := k.View()

	// The origin may have been a standby when the batch began. The batch would then join elements of two releases.
	if source.Name == view.Leader {
		return true
	}

	// Only an unsplit response waits until the node knows whether the leading origin has just failed (catchup.go).
	if view.HasOtherRelease(source.Name) && k.leaderIsUp(view) {
		return true
	}
	return view.hasPublishedData() && view.mustMatch(source)
}

// Replicated reports whether data is published: the data in use is a publication, or any origin is a replica.
func (k *Keeper) Replicated() bool { return k.View().hasPublishedData() }

func (v *View) hasPublishedData() bool {
	if v.Current == nil {
		return false
	}

	isPublished := func(o observation) bool { return o.version.published() != nil }
	return v.Current.published() != nil || slices.ContainsFunc(v.event.origins, isPublished)
}
