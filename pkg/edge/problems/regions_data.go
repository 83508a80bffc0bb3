package problems

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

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
	fingerprint string // empty for a mirror
}

// checkRegionsData adds each dataset of which the nodes serve different data. It leaves out a node that has no
// figures or no data, because other entries name those.
func (l *List) checkRegionsData(r *status.Report) {
	byDataset := map[region.DatasetName][]servedData{}
	for _, n := range r.Nodes {
		if n.Figures == nil {
			continue
		}

		// Only a network with further datasets lists them, and then the default one too.
		datasets := n.Figures.Datasets
		if len(datasets) == 0 {
			datasets = []status.Dataset{{Name: region.DefaultDataset, Release: n.Figures.Release,
				Fingerprint: n.Figures.Fingerprint}}
		}

		for _, d := range datasets {
			if d.Release != "" {
				byDataset[d.Name] = append(byDataset[d.Name], servedData{n.Region, d.Release, d.Fingerprint})
			}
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
		l.add(OfOrigins, problem.RegionsDiffer, one(string(name)), "%s: %s.", text, strings.Join(versions, "; ")).
			advise(differentDataAdvice)
	}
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
		if hasVersions[d.release] {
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
