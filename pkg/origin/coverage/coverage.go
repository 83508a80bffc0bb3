// Package coverage tells what a request reads, and what of that is not loaded. Beside an upstream server, it also tells
// whether the local data gives the same response as that server's complete data would.
//
// # Decisions
//
// Doubt counts as a gap. An endpoint that declares nothing, an error and an unknown option are all gaps.
//
// A species that the complete data lacks has no gaps, because nobody else knows more about it. Neither has a species
// of another release or assembly, because releases must not mix. Both are "only local".
package coverage

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/protocol/apispec"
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
	anyOnlyLocal bool
	alone        bool
}

// Alone returns the coverage of an origin that asks no upstream server.
func Alone(genome *genomedb.Registry) *Coverage { return &Coverage{genome: genome, alone: true} }

// New returns the coverage of genome.
func New(genome *genomedb.Registry, complete Complete) *Coverage {
	c := &Coverage{Complete: complete, genome: genome, conflicts: map[string]string{}}

	for _, s := range genome.Species() {
		conflict := c.conflict(s)
		if conflict != "" {
			c.conflicts[s.Name] = conflict
		}

		c.anyOnlyLocal = c.anyOnlyLocal || c.onlyLocal(s)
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

// Differs reports whether the local species of a production name has another release or assembly in the complete data.
func (c *Coverage) Differs(name string) bool { return c.conflicts[name] != "" }

// onlyLocal reports whether the complete data can add nothing to a species.
func (c *Coverage) onlyLocal(s *genomedb.Species) bool { return c.absent(s) || c.Differs(s.Name) }

// absent reports whether the complete data lacks a species. Until that is known, only a genome without a release
// number counts, because it cannot be a part of any release.
func (c *Coverage) absent(s *genomedb.Species) bool {
	_, listed := c.Complete.Species[s.Name]
	return !listed && (c.Complete.Absent[s.Name] || s.Core().ReleaseName() == genomedb.NoRelease)
}

// conflict describes how a local species differs from its namesake, or returns "".
func (c *Coverage) conflict(s *genomedb.Species) string {
	if c.Complete.Release == "" || c.absent(s) {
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

// InLocalTerms returns a request with the production name in place of an alias that only the complete data knows, if
// that species is loaded.
func (c *Coverage) InLocalTerms(req apispec.Request) apispec.Request {
	if name := c.localName(req.Path["species"]); name != "" {
		req.Path = maps.Clone(req.Path)
		req.Path["species"] = name
	}

	for i, v := range req.Query {
		if v.Name != "species" {
			continue
		}
		if name := c.localName(v.Value); name != "" {
			req.Query = slices.Clone(req.Query)
			req.Query[i].Value = name
		}
	}
	return req
}

// localName returns the loaded species that has an alias only in the complete data, or "".
func (c *Coverage) localName(alias string) string {
	other, listed := c.Complete.Species[strings.ToLower(alias)]
	if !listed {
		return ""
	}

	_, understood := c.genome.Resolve(alias)
	s, loaded := c.genome.Resolve(other.Name)
	if understood || !loaded || s.Name != other.Name {
		return ""
	}
	return s.Name
}
