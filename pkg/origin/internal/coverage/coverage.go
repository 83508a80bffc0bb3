// Package coverage tells whether partial data gives the same response to a request as the complete data would. It does
// not decide what happens to the other requests.
//
// # Decisions
//
// Doubt counts as a gap. An endpoint that declares nothing, an error and an unknown option are all gaps.
//
// A species that the complete data lacks has no gaps, because nobody else knows more about it.
package coverage

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genomedb"
)

// Complete describes the complete data, as far as it is known.
type Complete struct {
	Release       string   // "" if it is unknown
	OtherReleases []string // of single species
	// Species holds the species that the complete data is known to have, by production name and by alias, in lower case.
	Species map[string]Species
	// Absent holds the production names of the local species that it is known to lack.
	Absent map[string]bool
}

// Species describes a species of the complete data.
type Species struct {
	Name     string   `json:"name"`
	Aliases  []string `json:"aliases"`
	Assembly string   `json:"assembly"` // "" if it is unknown
	Release  int      `json:"release"`  // 0 if it is unknown
	Kinds    []string `json:"groups"`   // of its databases; nil if they are unknown
}

// HasRelease reports whether the complete data has a release of this name.
func (c Complete) HasRelease(name string) bool {
	return name == c.Release || slices.Contains(c.OtherReleases, name)
}

// Coverage compares the local data with the complete data. It is immutable.
type Coverage struct {
	Complete Complete

	genome       *genomedb.Registry
	conflicts    map[string]string // by production name
	anyOnlyLocal bool              // the complete data lacks a local species
}

// New returns the coverage of genome.
func New(genome *genomedb.Registry, complete Complete) *Coverage {
	c := &Coverage{Complete: complete, genome: genome, conflicts: map[string]string{}}

	for _, s := range genome.Species() {
		c.anyOnlyLocal = c.anyOnlyLocal || c.onlyLocal(s)

		conflict := c.conflict(s)
		if conflict != "" {
			c.conflicts[s.Name] = conflict
		}
	}
	return c
}

// Compared reports whether each local species has been looked for in the complete data.
func (c *Coverage) Compared() bool {
	return c.Complete.Release != "" && !slices.ContainsFunc(c.genome.Species(), func(s *genomedb.Species) bool {
		_, listed := c.Complete.Species[s.Name]
		return !listed && !c.Complete.Absent[s.Name]
	})
}

// Conflicts describes each local species whose release or assembly differs from the complete data's.
func (c *Coverage) Conflicts() (list []string) {
	for _, conflict := range c.conflicts {
		list = append(list, conflict)
	}
	slices.Sort(list)
	return list
}

// Usable reports whether a local species agrees with the complete data.
func (c *Coverage) Usable(s *genomedb.Species) bool { return c.conflicts[s.Name] == "" }

// onlyLocal reports whether the complete data lacks a species. Until that is known, only a genome without a release
// number counts, because it cannot be a part of any release.
func (c *Coverage) onlyLocal(s *genomedb.Species) bool {
	_, listed := c.Complete.Species[s.Name]
	return !listed && (c.Complete.Absent[s.Name] || s.Core().ReleaseName() == genomedb.NoRelease)
}

// conflict describes how a local species differs from its namesake, or returns "".
func (c *Coverage) conflict(s *genomedb.Species) string {
	if c.Complete.Release == "" || c.onlyLocal(s) {
		return ""
	}

	other, release := c.Complete.Species[s.Name], s.Core().ReleaseName()
	const differs = "%s has %s %s here and %s on the upstream server"

	// Single databases of a release may state an older schema version. They belong to the file's main release.
	ofMainRelease := !s.Core().FromAnnotation() && c.genome.ReleaseName() == c.Complete.Release

	switch {
	case other.Assembly != "" && s.Assembly != "" && !strings.EqualFold(other.Assembly, s.Assembly):
		return fmt.Sprintf(differs, s.Name, "assembly", s.Assembly, other.Assembly)
	case other.Release > 0 && other.Release != s.Release:
		return fmt.Sprintf(differs, s.Name, "release", release, strconv.Itoa(other.Release))
	case !ofMainRelease && !c.Complete.HasRelease(release):
		return fmt.Sprintf(differs, s.Name, "release", release, c.Complete.Release)
	}
	return ""
}
