package leader

import (
	"net/http"
	"slices"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
)

// isSample reports whether v describes made-up data. v may be nil.
func (v *Version) isSample() bool { return v != nil && v.Index.Catalogue().Data == apispec.SampleData }

// isReal reports whether v describes real data. v may be nil. A mirror without a release has yet to see its server.
func (v *Version) isReal() bool { return v != nil && !v.isSample() && v.data.Release != "" }

// noteRealData remembers that the node has served real data, or has seen it at one of its origins.
func (s *state) noteRealData(e event) {
	hasRealData := func(o observation) bool { return o.version.isReal() }
	if s.current.isReal() || slices.ContainsFunc(e.origins, hasRealData) {
		s.HadRealData = true
	}
}

// barsSamples reports whether the node has had real data, and no operator has chosen a sample in its place. A sample
// is then an accident, as after a start of Compose without the overlay that has the data.
func (s *state) barsSamples() bool { return s.HadRealData && !s.SampleChosen }

// barsSampleAt reports whether a sample at an origin may neither answer nor lead.
func (s *state) barsSampleAt(o observation) bool {
	return s.barsSamples() || (o.regional && !s.current.isSample())
}

func (s *state) hasBarredSample(o observation) bool { return o.version.isSample() && s.barsSampleAt(o) }

// dropSample empties a node that serves a barred sample. Its stored responses go out of use with the catalogue.
func (s *state) dropSample() {
	if !s.current.isSample() || !s.barsSamples() {
		return
	}

	*s = state{record: record{Leader: s.Leader, LastPromotion: s.LastPromotion, HadRealData: true,
		switchHistory: switchHistory{Switches: s.Switches}}}
}

// withoutSamples returns an event in which each origin with a barred sample is away. It omits a peer that serves one.
func (s *state) withoutSamples(e event) event {
	if e.peer != nil && e.peer.version.isSample() && !e.peer.SampleChosen && s.barsSamples() {
		e.peer = nil
	}

	for i, o := range e.origins {
		if s.hasBarredSample(o) {
			e.origins = slices.Clone(e.origins)
			e.origins[i].pollFailed = true
		}
	}
	return e
}

// LeaderHasBarredSample reports whether the leading origin responds, but counts as down because of its sample.
func (v *View) LeaderHasBarredSample() bool {
	leader := v.originStatus(v.state.Leader)
	return leader.responds() && v.state.hasBarredSample(leader.observation)
}

// RefusesSample reports whether a source's response has made-up data in place of real data. No client may get it,
// whatever the request. Call [Keeper.CatchUp] first for an origin's response.
func (v *View) RefusesSample(source fetch.Source, h http.Header) bool {
	if !labelOf(h).sample {
		return false
	}

	if source.Name != v.Leader && v.Current.isReal() {
		return true
	}
	return v.state.barsSampleAt(v.originStatus(source.Name).observation)
}
