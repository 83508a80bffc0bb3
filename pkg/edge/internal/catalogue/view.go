package catalogue

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/status"
)

// View is the catalogue in use, and how each origin's data relates to it. It is immutable.
type View struct {
	Current *Version // nil without a catalogue
	Leader  string   // the name of the leading origin

	origins []standing      // in the configured order
	differ  bool            // an origin was last seen with other data
	tags    map[string]bool // of the origins' catalogues; true for the one in use

	warnings []string
	metered  map[string]bool // by origin
}

// standing describes one origin's data.
type standing struct {
	name               string
	role               status.Role // empty if its catalogue is unknown
	answers            bool
	release            string
	lacking, differing int      // species
	covers             bool     // it has all the data in use, and perhaps more
	replica            *replica // nil unless it serves a published folder
	pull               *apispec.Pull
	limits             map[string]int64
	upstream           *apispec.Upstream // nil unless it forwards requests to another server
}

func (l *lead) view(current *Version, origins []*origin, now time.Time) *View {
	v := &View{Current: current, Leader: l.Leader, tags: map[string]bool{}}
	if current == nil { // a mirror that waits for the release of a slow server already takes requests
		for _, o := range origins {
			if o.upstream != nil {
				v.origins = append(v.origins, standing{name: o.Name, upstream: o.upstream})
			}
		}
		return v
	}

	for _, o := range origins {
		s := standing{name: o.Name, role: l.role(o, current), answers: o.answers(now), replica: newReplica(o.version)}
		if o.version != nil {
			e, want := o.version.edition(), current.edition()
			s.release, s.pull, s.upstream = e.Release, o.pull, o.version.Index.Catalogue().Upstream
			s.limits = o.version.Index.Catalogue().Limits
			s.lacking, s.differing = o.version.compareSpecies(current)

			comparable := e.Fingerprint != "" && len(current.Index.Catalogue().Fingerprints) > 1
			s.covers = comparable && e != want && s.lacking+s.differing == 0
			v.tags[o.tag()] = o.version.Hash == current.Hash
		}

		v.differ = v.differ || s.role.Differs()
		v.origins = append(v.origins, s)
	}
	return v
}

func (l *lead) role(o *origin, current *Version) status.Role {
	switch {
	case o.Name == l.Leader:
		return status.Leading
	case o.version == nil:
		return ""
	}

	e, want := o.version.edition(), current.edition()
	rolledBack := slices.Contains(l.Replaced, e)
	switch {
	case e == want:
		return status.SameData
	case e.Release == want.Release, l.awaits(e), newer(e.Release, want.Release) && !rolledBack:
		return status.OtherData
	}
	return status.Excluded
}

// standing returns the zero value for a source that is not an origin.
func (v *View) standing(name string) standing {
	for _, s := range v.origins {
		if s.name == name {
			return s
		}
	}
	return standing{}
}

// Excludes reports whether an origin must get no requests, because its release is older or was rolled back.
func (v *View) Excludes(origin string) bool { return v.standing(origin).role == status.Excluded }

// excludesAs reports whether both views exclude the same origins.
func (v *View) excludesAs(other *View) bool {
	return !slices.ContainsFunc(slices.Concat(v.origins, other.origins), func(s standing) bool {
		return v.Excludes(s.name) != other.Excludes(s.name)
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
		case v.standing(s.Name).role == status.OtherData:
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

	spec, from := v.Current.Index.Catalogue(), v.standing(source.Name)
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

// Describe adds the roles to a report's origins, which are in the configured order.
func (v *View) Describe(origins []status.Origin) {
	if len(origins) != len(v.origins) { // the settings have just changed
		return
	}

	for i, s := range v.origins {
		o := &origins[i]
		if !s.answers && s.role != status.Leading { // it may come back with any data
			continue
		}

		o.Role, o.Release = s.role, cmp.Or(s.release, o.Release)
		o.Published, o.Pull = s.replica.summary(), s.pull
		o.OtherLimits = v.otherLimits(s)
		if s.role.Differs() {
			o.LackingSpecies, o.DifferingSpecies = s.lacking, s.differing
		}
		if s.role == status.Excluded {
			o.State = "unused"
		}
	}
}
