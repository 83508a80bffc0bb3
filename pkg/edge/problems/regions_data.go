package problems

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

const differentDataAdvice = "That is normal while new data spreads. If it lasts, run edge check --live in a region " +
	"that is behind, and compare origins in the nodes' edge.yaml."

// servedData is what one node serves of a dataset.
type servedData struct {
	region      region.Name
	release     string
	fingerprint string         // empty for a mirror
	species     status.Species // see [status.Figures.Species]
}

// checkRegionsData adds each dataset of which the nodes serve different data. It leaves out a node that has no
// figures or no data, because other entries name those.
func (l *List) checkRegionsData(r *status.Report) {
	byDataset := map[region.DatasetName][]servedData{}
	for _, n := range r.Nodes {
		if n.Figures == nil {
			continue
		}

		for name, e := range n.Figures.Editions() {
			byDataset[name] = append(byDataset[name], servedData{n.Region, e.Release, e.Fingerprint, n.Figures.Species[name]})
		}
	}

	for _, name := range slices.Sorted(maps.Keys(byDataset)) {
		versions := describeVersions(byDataset[name])
		if len(versions) == 1 {
			continue
		}

		text := "The regions serve different data"
		if name != region.DefaultDataset {
			text += " of dataset " + string(name)
		}

		details := cmp.Or(describeSpecies(byDataset[name]), ": "+strings.Join(versions, "; ")+".")
		l.add(OfOrigins, problem.RegionsDiffer, one(string(name)), "%s%s", text, details).advise(differentDataAdvice)
	}
}

// describeSpecies ends a sentence, and adds one like "For homo_sapiens: release 111 in europe; release 112 in asia."
// It returns "" if a node has not told its species, or if they are all the same.
func describeSpecies(all []servedData) string {
	const mostSentences = 3

	if slices.ContainsFunc(all, func(d servedData) bool { return len(d.species) == 0 }) {
		return ""
	}

	// Species that differ in the same way share a sentence.
	var differences []string
	namesOf := map[string][]string{}
	for _, name := range slices.SortedFunc(maps.Keys(all[0].species), status.HumanFirst) {
		var ofSpecies []servedData
		for _, d := range all {
			ofSpecies = append(ofSpecies, servedData{d.region, d.species[name].Release, d.species[name].Fingerprint, nil})
		}

		// A node that has stopped answering may have been the only one to differ in this species.
		versions := describeVersions(ofSpecies)
		if len(versions) == 1 {
			continue
		}

		difference := strings.Join(versions, "; ")
		if namesOf[difference] == nil {
			differences = append(differences, difference)
		}
		namesOf[difference] = append(namesOf[difference], name)
	}
	if len(differences) == 0 {
		return ""
	}

	text := "."
	for _, difference := range differences[:min(len(differences), mostSentences)] {
		text += fmt.Sprintf(" For %s: %s.", display.Listed(namesOf[difference]), difference)
	}

	if len(differences) > mostSentences || len(all[0].species) == status.MaxDifferingSpecies {
		text += " Further species may differ."
	}
	return text
}

// describeVersions returns a text like "release 115 in asia, europe" for each version of the data.
func describeVersions(all []servedData) (texts []string) {
	// A fingerprint is shown only where it tells two versions of a release apart.
	first := map[string]string{}
	hasVersions := map[string]bool{}
	for _, d := range all {
		first[d.release] = cmp.Or(first[d.release], d.fingerprint)
		if d.fingerprint != "" && d.fingerprint != first[d.release] {
			hasVersions[d.release] = true
		}
	}

	regions := map[string][]string{}
	for _, d := range all {
		version := "release " + d.release
		if d.release == "" {
			version = "none"
		} else if hasVersions[d.release] {
			version += fmt.Sprintf(" (fingerprint %.8s)", cmp.Or(d.fingerprint, "unknown"))
		}
		regions[version] = append(regions[version], string(d.region))
	}

	for _, version := range slices.Sorted(maps.Keys(regions)) {
		slices.Sort(regions[version])
		texts = append(texts, version+" in "+strings.Join(slices.Compact(regions[version]), ", "))
	}
	return texts
}
