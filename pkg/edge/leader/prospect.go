package leader

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// Prospect tells whether a replica will answer a request with the data of the catalogue in use.
type Prospect uint8

const (
	Unlikely Prospect = iota // it is no replica, lacks the species, or has other data
	Possible                 // only its response can tell
	Certain                  // unless its data has changed since the last poll
)

// streamedKinds are the kinds of databases that a stream of lines may read.
var streamedKinds = []string{"core", "variation", "funcgen", "otherfeatures"}

// replica describes an origin that serves a published folder.
type replica struct {
	version   *Version
	endpoints map[string]string           // hashes by ID; they cover the release
	holdings  map[string]*apispec.Holding // by each name of a species; empty unless the replica is partial
}

// newReplica returns nil unless the catalogue is that of a published folder. version may be nil.
func newReplica(version *Version) *replica {
	if version.published() == nil {
		return nil
	}

	spec := version.Index.Catalogue()
	r := &replica{version: version, endpoints: map[string]string{}, holdings: map[string]*apispec.Holding{}}
	for i := range spec.Endpoints {
		r.endpoints[spec.Endpoints[i].ID] = version.Index.Hash(&spec.Endpoints[i])
	}

	for i := range spec.Published.Owners {
		holding := &spec.Published.Owners[i]
		r.holdings[strings.ToLower(holding.Name)] = holding
		for _, alias := range holding.Aliases {
			r.holdings[alias] = cmp.Or(r.holdings[alias], holding)
		}
	}
	return r
}

// Published describes the published folder that an origin serves, and returns the canaries that work on its part of it.
// Both are nil for any other origin.
func (v *View) Published(origin string) (*apispec.Published, []apispec.Canary) {
	r := v.originStatus(origin).replica
	if r == nil {
		return nil, nil
	}
	return r.version.published(), r.version.canaries
}

// Prospect judges an origin by its last catalogue. A request outside the catalogue is Unlikely, so a replica that pulls
// through an edge never gets its own files. So is a request that is not read-only.
func (v *View) Prospect(origin, method, target string, header http.Header) Prospect {
	from := v.originStatus(origin)
	if from.replica == nil || v.Current == nil {
		return Unlikely
	}

	path, query, _ := strings.Cut(target, "?")
	req, _, ok := v.Current.Index.Resolve(method, path, query, header)
	if !ok || !isReadOnly(req.Endpoint) {
		return Unlikely
	}
	if from.replica.endpoints[req.Endpoint.ID] != v.Current.Index.Hash(req.Endpoint) { // another release or program
		return Unlikely
	}

	species, byHoldings := from.replica.holds(req)
	return min(byHoldings, v.compareData(from, species, req.Streams()))
}

// disuse tells why the Prospect of a replica is Unlikely for every request, or returns "".
func (v *View) disuse(from *originStatus) status.Disuse {
	if from.role == status.Excluded {
		return status.ReplicaOtherData
	}
	if from.replica == nil {
		return ""
	}

	current := v.Current.Index
	own, want := from.replica.version.Index.Catalogue(), current.Catalogue()
	otherRelease := own.Release != want.Release || own.Data != want.Data
	if otherRelease || v.differsInAllItHolds(from) {
		return status.ReplicaOtherData
	}

	endpoints := want.Endpoints
	for i := range endpoints {
		if from.replica.endpoints[endpoints[i].ID] == current.Hash(&endpoints[i]) {
			return ""
		}
	}
	return status.ReplicaOtherEndpoints
}

// differsInAllItHolds reports whether a replica has other data in each of its species. The fingerprints of a partial
// replica also cover the species that it lacks.
func (v *View) differsInAllItHolds(from *originStatus) bool {
	want := v.Current.Index.Catalogue().Fingerprints

	var held, differing int
	for _, owner := range from.replica.version.published().Owners {
		if owner.Group {
			continue
		}

		held++
		removed := len(want) > 1 && want[owner.Name] == ""
		if removed || v.compareData(from, owner.Name, false) == Unlikely {
			differing++
		}
	}
	return (held > 0 && differing == held) || v.compareData(from, "", false) == Unlikely
}

func isReadOnly(e *apispec.Endpoint) bool {
	return e.Method == http.MethodGet || (e.Body != nil && e.Body.Safe)
}

// holds judges a replica by its databases. It also returns the species of the URL, by its production name if that is
// known.
func (r *replica) holds(req apispec.Request) (species string, p Prospect) {
	species = strings.ToLower(req.Path["species"])
	holding := r.holdings[species]

	switch {
	case r.version.Index.Catalogue().Published.Complete():
		return species, Certain
	case species == "":
		return "", Possible
	case holding == nil:
		return species, Unlikely
	}

	mayBeRead := func(kind string) bool { return slices.Contains(streamedKinds, kind) }
	if req.Streams() && !slices.ContainsFunc(holding.Lacks, mayBeRead) {
		return holding.Name, Certain
	}
	return holding.Name, Possible
}

// compareData judges a replica by its fingerprints. species may be empty or an alias. A stream reads no other species.
func (v *View) compareData(from *originStatus, species string, streams bool) Prospect {
	if from.version.data.edition == v.Current.data.edition {
		return Certain
	}

	want, own := v.Current.Index.Catalogue().Fingerprints, from.replica.version.Index.Catalogue().Fingerprints
	allSpecies := len(want) - 1 // without apispec.AllData

	switch {
	case from.lacking+from.differing >= allSpecies:
		return Unlikely
	case want[species] == "":
		return Possible
	case want[species] != own[species]:
		return Unlikely
	case streams:
		return Certain
	}
	return Possible
}

// maxListedSpecies limits the species of one origin in a status report. The origin's catalogue has them all.
const maxListedSpecies = 12

// summary describes the replica's folder for a status report. It returns nil if r is nil.
func (r *replica) summary() *status.Published {
	if r == nil {
		return nil
	}

	p := r.version.published()
	summary := &status.Published{Serial: p.Serial, Databases: p.Databases, Lacking: p.Lacking}
	for _, owner := range p.Owners {
		if owner.Group {
			continue
		}

		switch {
		case len(summary.Species) == maxListedSpecies:
			summary.MoreSpecies++
		case len(owner.Lacks) == 0:
			summary.Species = append(summary.Species, status.HeldSpecies{Name: owner.Name})
		default:
			summary.Species = append(summary.Species, status.HeldSpecies{Name: owner.Name, Kinds: owner.Holds})
		}
	}
	return summary
}
