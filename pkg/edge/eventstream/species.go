package eventstream

import (
	"maps"
	"net/url"
	"slices"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// This file finds the species in which the nodes' data differs. Ensembl has hundreds, so they travel only while the
// fingerprints of all data differ: a node names its own when it asks for figures, and gets the species of any other.

// maxToldSpecies keeps the species of all datasets well within maxReport.
const maxToldSpecies = 4000

// FiguresQuery returns the query with which a node asks another for its figures. own is its own report.
func FiguresQuery(own status.Report) string {
	var fingerprints []string
	for _, served := range own.Served {
		fingerprints = append(fingerprints, served.Fingerprint)
	}
	return "own&" + url.Values{"data": fingerprints}.Encode()
}

// TellSpecies prepares a report for a node that has sent a [FiguresQuery].
func TellSpecies(r *status.Report, query url.Values) {
	told := map[region.DatasetName]status.Species{}
	room := maxToldSpecies

	for _, name := range slices.Sorted(maps.Keys(r.Served)) {
		served := r.Served[name]
		differs := query.Has("data") && !slices.Contains(query["data"], served.Fingerprint)
		if differs && len(served.Species) <= room {
			told[name] = served.Species
			room -= len(served.Species)
		}
	}

	for i := range r.Nodes {
		if n := &r.Nodes[i]; n.Self && n.Figures != nil {
			n.Figures = withSpecies(n.Figures, told)
		}
	}
}

// withSpecies returns a copy of f, because reports share their figures.
func withSpecies(f *status.Figures, species map[region.DatasetName]status.Species) *status.Figures {
	changed := *f
	changed.Species = species
	return &changed
}

// boundedSpecies leaves out a dataset that no node would tell, because the rest of a cut list would seem to be lacking.
func boundedSpecies(told map[region.DatasetName]status.Species) (bounded map[region.DatasetName]status.Species) {
	room := maxToldSpecies

	for _, dataset := range slices.Sorted(maps.Keys(told)) {
		if len(told[dataset]) == 0 || len(told[dataset]) > room {
			continue
		}
		room -= len(told[dataset])

		species := status.Species{}
		for name, e := range told[dataset] {
			species[printable(name)] = status.Edition{Release: printable(e.Release), Fingerprint: printable(e.Fingerprint)}
		}

		if bounded == nil {
			bounded = map[region.DatasetName]status.Species{}
		}
		bounded[dataset] = species
	}
	return bounded
}

// keepDifferingSpecies gives each node's figures the species in which the nodes differ, in place of those that it told.
func keepDifferingSpecies(r *status.Report) {
	hasTold := func(n status.Node) bool { return n.Figures != nil && n.Figures.Species != nil }
	if !slices.ContainsFunc(r.Nodes, hasTold) {
		return
	}

	differing := map[region.DatasetName][]string{}
	for dataset, own := range r.Served {
		differing[dataset] = differingSpecies(r, dataset, own.Species)
	}

	for i := range r.Nodes {
		n := &r.Nodes[i]
		if n.Figures == nil {
			continue
		}

		kept := map[region.DatasetName]status.Species{}
		for dataset, names := range differing {
			all := speciesAt(r, n.Figures, dataset)
			if len(all) == 0 || len(names) == 0 {
				continue
			}

			kept[dataset] = status.Species{}
			for _, name := range names {
				kept[dataset][name] = all[name]
			}
		}
		n.Figures = withSpecies(n.Figures, kept)
	}
}

// speciesAt returns all species of a dataset at the node with the figures f, or nil if they are unknown.
func speciesAt(r *status.Report, f *status.Figures, dataset region.DatasetName) status.Species {
	if own := r.Served[dataset]; f.Editions()[dataset] == own.Edition {
		return own.Species
	}
	return f.Species[dataset]
}

// differingSpecies returns the first species in which any node differs from own.
func differingSpecies(r *status.Report, dataset region.DatasetName, own status.Species) []string {
	differs := map[string]bool{}

	for _, n := range r.Nodes {
		if n.Figures == nil || n.Figures.Species[dataset] == nil {
			continue
		}

		theirs := n.Figures.Species[dataset]
		for _, all := range []status.Species{own, theirs} {
			for name := range all {
				if own[name].DiffersFrom(theirs[name]) {
					differs[name] = true
				}
			}
		}
	}
	return firstN(slices.SortedFunc(maps.Keys(differs), status.HumanFirst), status.MaxDifferingSpecies)
}
