package apispec

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
)

// This file judges the data of a whole dataset or archive by its name. pinned.go judges single requests.

// An Edition is what a name such as e115 or grch37 says about one species.
type Edition struct{ Species, Release, Assembly string }

// Compare tells how some species contradict the pin, and whether any has just the named data. A species may do neither,
// as one without a release number does.
func (p Pin) Compare(editions []Edition) (contradictions []string, anyFits bool) {
	for _, e := range editions {
		build := ""
		if p.human != "" && e.Species == Human {
			build = humanBuild(e.Assembly)
		}

		switch {
		case p.excludes(e.Release):
			contradictions = append(contradictions,
				fmt.Sprintf("%s stands for release %d, but %s has release %s", p.host, p.release, e.Species, e.Release))
		case build != "" && build != p.human:
			contradictions = append(contradictions,
				fmt.Sprintf("%s stands for %s, but %s has %s", p.host, p.human, e.Species, e.Assembly))
		case build != "", p.release != 0 && e.Release == strconv.Itoa(p.release):
			anyFits = true
		}
	}
	return contradictions, anyFits
}

// Pins is what the name and the hostnames of a dataset say about its data. Most say nothing.
type Pins []Pin

// PinsOf returns the [LabelPin] of each name that has one.
func PinsOf(names ...string) (pins Pins) {
	for _, name := range names {
		if pin, isPinned := LabelPin(name); isPinned {
			pins = append(pins, pin)
		}
	}
	return pins
}

// Contradiction tells why a dataset must not serve the data of a catalogue, or returns "". One species of the named
// release suffices, because a lab's strains count their releases apart.
func (pins Pins) Contradiction(c *Catalogue) string {
	// A tutorial may give the sample any name, and its responses say that they are made up.
	if len(pins) == 0 || c.Data == SampleData {
		return ""
	}

	editions := c.editions()
	for _, pin := range pins {
		contradictions, anyFits := pin.Compare(editions)
		if len(contradictions) > 0 && !anyFits {
			return contradictions[0]
		}
	}
	return ""
}

// Excludes reports whether a release is another than the named one.
func (pins Pins) Excludes(release string) bool {
	return slices.ContainsFunc(pins, func(p Pin) bool { return p.excludes(release) })
}

// NamesAssembly reports whether the release alone cannot tell if data fits.
func (pins Pins) NamesAssembly() bool {
	return slices.ContainsFunc(pins, func(p Pin) bool { return p.human != "" })
}

// editions describes each release of the catalogue, and human. A mirror names its releases, but not its species.
func (c *Catalogue) editions() []Edition {
	const unnamed = "its origin"

	editions := []Edition{{Species: unnamed, Release: c.Release}}
	for _, release := range c.OtherReleases {
		editions = append(editions, Edition{Species: unnamed, Release: release})
	}

	if human, hasHuman := FindSpecies(c.KnownSpecies(), Human); hasHuman {
		editions = append(editions, Edition{Human, cmp.Or(c.SpeciesReleases[human.Name], c.Release), human.Assembly})
	}
	return editions
}
