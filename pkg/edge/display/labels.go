package display

import (
	"cmp"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// RegionLabels returns the labels of all regions. Regions that share a name are told apart by their places, or else
// by the names of their files.
func RegionLabels(regions []status.Region) map[region.Name]Label {
	names, titles := map[string]int{}, map[string]int{}
	for _, r := range regions {
		name, _ := splitTitle(r.Title)
		names[name]++
		titles[r.Title]++
	}

	labels := make(map[region.Name]Label, len(regions))
	colours := regionColours(regions)
	for _, r := range regions {
		name, place := splitTitle(r.Title)
		if name != "" && titles[r.Title] > 1 {
			place = string(r.Name)
		}
		if names[name] > 1 && place != "" {
			name += " (" + place + ")"
			place = ""
		}
		labels[r.Name] = Label{Name: cmp.Or(name, string(r.Name)), Place: place, Colour: colours[r.Name]}
	}
	return labels
}
