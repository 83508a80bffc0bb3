package leader

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/status"
)

// View is the catalogue in use, and how each origin's data relates to it. It is immutable.
type View struct {
	Current *Version // nil without a catalogue
	Leader  string   // the name of the leading origin

	state    state
	event    event           // the last one
	origins  []originStatus  // in the configured order
	differ   bool            // an origin was last seen with other data
	tags     map[string]bool // of the origins' catalogues; true for the one in use
	outdated chan struct{}   // closed when the next view is in use
}

// originStatus describes one origin's data.
type originStatus struct {
	origin
	role               status.Role // empty if its catalogue is unknown
	lacking, differing int         // species
	covers             bool        // it has all the data in use, and perhaps more
	limits             map[string]int64
}

func newView(current *Version, s state, e event, origins []*origin) *View {
	v := &View{Current: current, state: s, event: e, origins: make([]originStatus, len(origins)), tags: map[string]bool{},
		outdated: make(chan struct{})}

	for i, o := range origins {
		from := &v.origins[i]
		from.origin = *o
		from.role = s.role(o.observation)
		v.differ = v.differ || from.role.Differs()
		if current == nil { // a mirror that waits for the release of a slow server already takes requests
			continue
		}

		v.Leader = s.Leader
		from.upstream = nil
		if o.version == nil {
			continue
		}

		from.upstream, from.limits = o.version.Index.Catalogue().Upstream, o.version.Index.Catalogue().Limits
		lacking, differing := o.version.compareSpecies(current)
		from.lacking, from.differing = len(lacking), differing

		comparable := o.version.Fingerprint() != "" && len(current.Index.Catalogue().Fingerprints) > 1
		from.covers = comparable && !s.hasContent(o.observation) && from.lacking+from.differing == 0
		v.tags[o.tag()] = o.version.Hash == current.Hash
	}
	return v
}

// role treats a leading origin that lags as a standby.
func (s *state) role(o observation) status.Role {
	switch {
	case s.hasBarredSample(o):
		return status.Excluded
	case s.current == nil:
		return ""
	case o.name == s.Leader && (!s.lags(o) || s.hasContent(o)):
		return status.Leading
	case o.version == nil:
		return ""
	case s.hasContent(o):
		return status.SameData
	}

	d := o.version.data
	mayLead := s.awaits(d) || s.succeeds(o) || (d.follows(s.Data) && !s.hasLeft(d))
	if mayLead || d.Release == s.Data.Release {
		return status.OtherData
	}
	return status.Excluded
}

// unlisted is the standing of a source that is not an origin.
var unlisted originStatus

// originStatus never returns nil. The caller must not modify the result.
func (v *View) originStatus(name string) *originStatus {
	for i := range v.origins {
		if v.origins[i].name == name {
			return &v.origins[i]
		}
	}
	return &unlisted
}

// Excludes reports whether an origin must get no requests. Its release is older or was rolled back, or it has a sample
// in place of real data.
func (v *View) Excludes(origin string) bool { return v.originStatus(origin).role == status.Excluded }

// routesAs reports whether both views exclude and meter the same origins.
func (v *View) routesAs(other *View) bool {
	return !slices.ContainsFunc(slices.Concat(v.event.origins, other.event.origins), func(o observation) bool {
		return v.Excludes(o.name) != other.Excludes(o.name) || v.Metered(o.name) != other.Metered(o.name)
	})
}

// Order returns the sources without the excluded origins. Among the reachable origins, those with other data come last.
// It does not modify its arguments.
func (v *View) Order(sources, reachable []fetch.Source) []fetch.Source {
	if !v.differ {
		return sources
	}

	rank := func(s fetch.Source) int {
		switch {
		case s.Kind != fetch.Origin:
			return 0
		case !slices.ContainsFunc(reachable, func(r fetch.Source) bool { return r.Name == s.Name }):
			return 3
		case v.originStatus(s.Name).role == status.OtherData:
			return 2
		}
		return 1
	}

	sources = slices.DeleteFunc(slices.Clone(sources), func(s fetch.Source) bool { return v.Excludes(s.Name) })
	slices.SortStableFunc(sources, func(a, b fetch.Source) int { return rank(a) - rank(b) })
	return sources
}

// Admits reports whether a client may get a source's response with the header h. notFound means that the response says,
// or may say, that something does not exist.
//
// The leading origin is always right. Another source with other data must not have an older release, and cannot tell
// what does not exist.
func (v *View) Admits(source fetch.Source, h http.Header, notFound bool) bool {
	if v.Current == nil || source.Name == v.Leader {
		return true
	}

	spec, from := v.Current.Index.Catalogue(), v.originStatus(source.Name)
	release, fingerprint := h.Get(apispec.ReleaseField), h.Get(apispec.FingerprintField)
	if release == "" || spec.Release == "" { // the response does not describe its data
		return !notFound || !from.role.Differs()
	}

	expected := releasesOf(spec, Species(h))
	if slices.Contains(expected, release) {
		return !notFound || spec.Fingerprints.Match(fingerprint) || from.covers
	}
	return !notFound && newer(release, expected[0])
}

// Species returns the only species on which a response depends, or "" if it may depend on any.
func Species(h http.Header) string {
	scope, _, _ := strings.Cut(h.Get(apispec.FingerprintField), "=")
	if scope == apispec.AllData {
		return ""
	}
	return scope
}

// releasesOf returns the releases that a response for a species may name, the most likely first.
func releasesOf(spec *apispec.Catalogue, species string) []string {
	if spec.Fingerprints[species] != "" && len(spec.SpeciesReleases) > 0 {
		return []string{cmp.Or(spec.SpeciesReleases[species], spec.Release)}
	}
	return append([]string{spec.Release}, spec.OtherReleases...)
}

// Describe adds the roles and the mirrored servers to a report's origins, which are in the configured order.
func (v *View) Describe(origins []status.Origin) {
	if len(origins) != len(v.origins) { // the settings may have just changed
		return
	}

	for i, s := range v.origins {
		o := &origins[i]
		if s.mirror != nil && o.State != "unreachable" {
			o.Upstream = &status.Upstream{UpstreamStatus: *s.mirror}
		}
		if s.failed && s.pull != nil { // it has sent its progress in place of a catalogue
			o.FirstPull, o.Pull = true, s.pull
			o.Unused = ""
		}
		if s.role == "" || (!s.answers() && s.role != status.Leading) { // it may come back with any data
			continue
		}

		o.Role, o.Published = s.role, s.replica.summary()
		if s.version != nil {
			o.Release, o.Pull = cmp.Or(s.version.data.Release, o.Release), s.pull
			o.BarredSample = v.state.hasBarredSample(s.observation)
			o.OtherKey = s.name != v.Leader && s.replica != nil && v.state.Key != "" && v.state.isForeign(s.observation)
		}
		o.OtherLimits = v.otherLimits(s)

		actsAsReplica := i > 0 && o.Near && s.replica != nil && s.name != v.Leader
		if o.Replica || actsAsReplica {
			o.Unused = cmp.Or(v.disuse(&s), o.Unused)
		}
		if s.role.Differs() {
			o.LackingSpecies, o.DifferingSpecies = s.lacking, s.differing
		}
		if s.role == status.Excluded {
			o.State = "unused"
		}
	}
}
