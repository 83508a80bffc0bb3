package leader

import (
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
)

// This file keeps a failure or a drain from changing a client's assembly. A standby or another region may answer with
// a correction, because the client's positions still hold. In another assembly they are wrong, and few responses show
// that. A later release or publication may bring a new assembly, because the node is about to switch to it anyway.
//
// The source's catalogue tells its assemblies (inquiry.go). An assembly that neither side names counts as the same.

// HasOtherAssembly reports whether a source's response with the header h has another assembly of a requested species
// than the data in use, or may have. The node may first have to ask the source for its catalogue.
func (k *Keeper) HasOtherAssembly(source fetch.Source, method, target string, h http.Header) bool {
	view, got := k.View(), labelOf(h)

	// An operator has given the leading origin its data. An empty node has nothing to compare with.
	if view.Current == nil || source.Name == view.Leader {
		return false
	}

	// A page or an edge's own error comes from no data.
	if got.release == "" && got.fingerprint == "" {
		return false
	}
	if view.Current.isProvenBy(got) {
		return false
	}

	requested := view.Current.requestedSpecies(method, target, h)
	if len(requested) == 0 {
		return false
	}

	// The source has sent no catalogue, or is a node that passes on its standby's release. The assembly may be any.
	theirs := k.catalogueOf(source, got)
	if theirs == nil || !theirs.hasRelease(got.release) {
		isLater := newer(got.release, releasesOf(view.Current.Index.Catalogue(), Species(h))[0])
		return !isLater
	}
	return k.contradicts(view.Current, source, theirs, requested)
}

// SkipOtherAssemblies returns the nodes from the first one that is not known to have another assembly of a requested
// species. An upload can be sent only once, so a refusal of the response would come too late.
func (k *Keeper) SkipOtherAssemblies(nodes []fetch.Source, method, target string) []fetch.Source {
	current := k.Current()
	if current == nil {
		return nodes
	}

	requested := current.requestedSpecies(method, target, nil)
	if len(requested) == 0 {
		return nodes
	}

	for i, node := range nodes {
		theirs := k.catalogueOf(node, label{})
		if theirs == nil || !k.contradicts(current, node, theirs, requested) {
			return nodes[i:]
		}
	}
	return nil
}

// contradicts reports whether a source with the catalogue theirs has another assembly of any of the species, and not
// from a later release or publication.
func (k *Keeper) contradicts(current *Version, source fetch.Source, theirs *Version, species []apispec.Species) bool {
	if bothPublished(theirs.data, current.data) && theirs.data.isLaterThan(current.data) {
		return false
	}

	spec := theirs.Index.Catalogue()
	return slices.ContainsFunc(species, func(inUse apispec.Species) bool {
		if newer(releasesOf(spec, inUse.Name)[0], releasesOf(current.Index.Catalogue(), inUse.Name)[0]) {
			return false
		}

		// A mirror's catalogue does not list the species of its upstream server.
		held, isListed := apispec.FindSpecies(spec.KnownSpecies(), inUse.Name)
		if !isListed && len(spec.Species) == 0 {
			held, _ = apispec.FindSpecies(k.speciesOf(source), inUse.Name)
		}
		return differInAssembly(held, inUse)
	})
}

func differInAssembly(a, b apispec.Species) bool {
	return a.Assembly != "" && b.Assembly != "" && !apispec.SameAssembly(a.Assembly, b.Assembly)
}

// isProvenBy reports whether a response's fingerprint shows that it has the data of v. v may be nil.
func (v *Version) isProvenBy(l label) bool { return v != nil && v.Fingerprint() != "" && v.matches(l) }

// requestedSpecies returns the species of v whose positions a response may have. h is the response's header, or nil
// before there is one.
func (v *Version) requestedSpecies(method, target string, h http.Header) (requested []apispec.Species) {
	known := v.Index.Catalogue().KnownSpecies()

	inPath := v.Index.SpeciesIn(method, target)
	if species, isKnown := apispec.FindSpecies(known, inPath); isKnown {
		return []apispec.Species{species}
	}

	// The request has only IDs, or spells the species in a way that the catalogue does not list.
	names := speciesNamedBy(h)
	for _, name := range names {
		if species, isKnown := apispec.FindSpecies(known, name); isKnown {
			requested = append(requested, species)
		}
	}
	if inPath != "" || len(names) > 0 {
		return requested
	}

	if !apispec.HasPositions(target) {
		return nil
	}
	return known
}

// speciesNamedBy returns the species that a response's fingerprint or tags name.
func speciesNamedBy(h http.Header) (names []string) {
	if only := Species(h); only != "" {
		return []string{only}
	}

	for tag := range strings.SplitSeq(h.Get("Cache-Tag"), ", ") {
		if name, isSpecies := strings.CutPrefix(tag, "species:"); isSpecies {
			names = append(names, name)
		}
	}
	return names
}

// passesFor reports whether v has another assembly than current, although its responses would count as having the
// data of current. That is so for mirrors of GRCh37 and GRCh38, which have the same releases and no fingerprints.
func (v *Version) passesFor(current *Version) bool {
	if current.Fingerprint() != "" || v.data.Release != current.data.Release {
		return false
	}
	return differInAssembly(humanOf(v.Index.Catalogue()), humanOf(current.Index.Catalogue()))
}

// hasOtherAssembly reports whether v has another assembly of a species than current, in the same release.
func (v *Version) hasOtherAssembly(current *Version) bool {
	theirs, ours := v.Index.Catalogue(), current.Index.Catalogue()

	inUse := map[string]apispec.Species{}
	for _, species := range ours.KnownSpecies() {
		inUse[species.Name] = species
	}

	return slices.ContainsFunc(theirs.KnownSpecies(), func(held apispec.Species) bool {
		return differInAssembly(held, inUse[held.Name]) && releasesOf(theirs, held.Name)[0] == releasesOf(ours, held.Name)[0]
	})
}

// humanOf returns the zero value if a catalogue does not tell of human data.
func humanOf(spec *apispec.Catalogue) apispec.Species {
	human, _ := apispec.FindSpecies(spec.KnownSpecies(), apispec.Human)
	return human
}
