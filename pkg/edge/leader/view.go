package leader

import (
	"slices"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/transport/fetch"
)

// View is the catalogue in use, and how each origin's data relates to it. It is immutable.
type View struct {
	Current *Version // nil without a catalogue
	Leader  string   // the name of the leading origin; empty without a catalogue or without origins

	state      state
	event      event           // the last one
	origins    []originStatus  // in the configured order
	anyDiffers bool            // an origin was last seen with other data
	tags       map[string]bool // of the origins' catalogues; true for the one in use
	outdated   chan struct{}   // closed when the next view is in use
}

// originStatus describes one origin's data.
type originStatus struct {
	origin
	role      status.Role // empty if its catalogue is unknown
	lacking   int         // how many species of the data in use it lacks
	differing int         // for how many of them it has other data
	covers    bool        // its data differs only by further species
	limits    map[string]int64
	lagsSince time.Time // zero unless it [status.Origin.Lags]
}

func newView(current *Version, s state, e event, origins []*origin) *View {
	v := &View{
		Current:  current,
		state:    s,
		event:    e,
		origins:  make([]originStatus, len(origins)),
		tags:     map[string]bool{},
		outdated: make(chan struct{}),
	}

	for i, o := range origins {
		v.origins[i] = originStatus{origin: *o, role: s.role(o.observation)}
		if v.origins[i].role.Differs() {
			v.anyDiffers = true
		}
	}

	// An empty node has nothing to compare its origins with. It keeps the time limit that a mirror has stated in place
	// of a catalogue, because a mirror that waits for the release of a slow server already takes requests.
	if current == nil {
		return v
	}

	if len(origins) > 0 {
		v.Leader = s.Leader
	}
	for i := range v.origins {
		v.addCatalogue(&v.origins[i])
	}
	return v
}

// addCatalogue fills in what follows from an origin's last catalogue. The view must have a catalogue in use.
func (v *View) addCatalogue(o *originStatus) {
	if o.version == nil {
		o.upstream = nil // the catalogue in use supplies its time limit
		return
	}

	spec := o.version.Index.Catalogue()
	o.upstream = spec.Upstream
	o.limits = spec.Limits
	v.tags[o.tag()] = o.version.Hash == v.Current.Hash

	lacking, differing := o.version.compareSpecies(v.Current)
	o.lacking, o.differing = len(lacking), differing
	o.covers = v.isCoveredBy(o)
}

// isCoveredBy reports whether an origin has all the data in use, and more. A client may then get its "not found",
// although the response's fingerprint differs.
func (v *View) isCoveredBy(o *originStatus) bool {
	// Species can be compared only by their fingerprints. One entry of the map is that of all data.
	inUseNamesSpecies := len(v.Current.Index.Catalogue().Fingerprints) > 1
	if !inUseNamesSpecies || o.version.Fingerprint() == "" {
		return false
	}

	// An origin with exactly the content in use needs no such exception, because its fingerprints match. If one does
	// not, the origin's data has changed since the poll, and its "not found" must be refused.
	if v.state.sharesContent(o.observation) {
		return false
	}
	return o.lacking == 0 && o.differing == 0
}

// role says how an origin's data relates to the data in use. It is empty if either is unknown.
func (s *state) role(o observation) status.Role {
	if s.hasBarredSample(o) {
		return status.Excluded
	}
	if s.current == nil {
		return ""
	}

	// A leading origin that lags with other content would give clients earlier data. It gets the role of a standby.
	if o.name == s.Leader {
		if !s.lags(o) || s.sharesContent(o) {
			return status.Leading
		}
	}

	if o.version == nil {
		return ""
	}
	if s.sharesContent(o) {
		return status.SameData
	}
	return s.roleWithOtherData(o)
}

// roleWithOtherData decides whether a standby with other content gets requests and health checks.
func (s *state) roleWithOtherData(o observation) status.Role {
	d := o.version.data

	// The node would store its responses, and give them to clients who expect the assembly in use.
	if o.version.passesFor(s.current) {
		return status.Excluded
	}

	// It can answer for the species that have not changed.
	if d.Release == s.Data.Release {
		return status.OtherData
	}

	// It may take the lead, for which it must pass health checks or answer a miss.
	if s.awaits(d) || s.isSuccessor(o) {
		return status.OtherData
	}

	// It cannot take the lead, perhaps because it lacks a species. But its later data is better than a 503.
	if d.isLaterThan(s.Data) && !s.hasLeft(d) {
		return status.OtherData
	}

	// Its release is older, or was rolled back.
	return status.Excluded
}

// unlisted is the status of any source that is not among the view's origins.
var unlisted originStatus

// originStatus returns &unlisted for an unknown name. The caller must not modify the result.
func (v *View) originStatus(name string) *originStatus {
	for i := range v.origins {
		if v.origins[i].name == name {
			return &v.origins[i]
		}
	}
	return &unlisted
}

// Excludes reports whether an origin must get no requests. Its release is older or was rolled back, it has a sample
// in place of real data, or it mirrors another assembly.
func (v *View) Excludes(origin string) bool { return v.originStatus(origin).role == status.Excluded }

// HasOtherRelease reports whether an origin is a standby that is not excluded, and has another release than the one in
// use.
func (v *View) HasOtherRelease(origin string) bool {
	o := v.originStatus(origin)
	return o.role == status.OtherData && o.version.data.Release != v.state.Data.Release
}

// ListsArchive reports whether an origin's last catalogue lists an archive.
func (v *View) ListsArchive(origin, archive string) bool {
	theirs := v.originStatus(origin).version
	return theirs != nil && slices.Contains(theirs.Index.Catalogue().Archives, archive)
}

// HasSeveralReleases reports whether some species of the data in use count their releases apart.
func (v *View) HasSeveralReleases() bool {
	return v.Current != nil && len(v.Current.Index.Catalogue().OtherReleases) > 0
}

// SharesRelease reports whether an origin has any of the releases in use.
func (v *View) SharesRelease(origin string) bool {
	theirs := v.originStatus(origin).version
	if theirs == nil || v.Current == nil {
		return false
	}
	return slices.ContainsFunc(releasesOf(v.Current.Index.Catalogue(), ""), theirs.hasRelease)
}

// routesAs reports whether both views exclude and meter the same origins.
func (v *View) routesAs(other *View) bool {
	for _, o := range slices.Concat(v.event.origins, other.event.origins) {
		if v.Excludes(o.name) != other.Excludes(o.name) {
			return false
		}
		if v.Metered(o.name) != other.Metered(o.name) {
			return false
		}
	}
	return true
}

// rank is a source's place in the order of a miss.
type rank int

const (
	rankNode        rank = iota // another node
	rankSameData                // a reachable origin that is not known to have other data
	rankOtherData               // a reachable origin with other data, whose response is not stored
	rankUnreachable             // an origin that fails its health checks
)

// Order returns the sources in the order in which a miss tries them, without the excluded origins. If no origin has
// other data, the order stays. Order does not modify its arguments.
func (v *View) Order(sources, reachable []fetch.Source) []fetch.Source {
	if !v.anyDiffers {
		return sources
	}

	rankOf := func(s fetch.Source) rank {
		switch {
		case s.Kind != fetch.Origin:
			return rankNode
		case !slices.ContainsFunc(reachable, func(r fetch.Source) bool { return r.Name == s.Name }):
			return rankUnreachable
		case v.originStatus(s.Name).role == status.OtherData:
			return rankOtherData
		}
		return rankSameData
	}

	sources = slices.DeleteFunc(slices.Clone(sources), func(s fetch.Source) bool { return v.Excludes(s.Name) })
	slices.SortStableFunc(sources, func(a, b fetch.Source) int { return int(rankOf(a) - rankOf(b)) })
	return sources
}
