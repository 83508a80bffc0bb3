package apispec

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Human is the production name of the species whose assembly Ensembl's hostnames promise.
const Human = "homo_sapiens"

var patchLevel = regexp.MustCompile(`(?i)\.p[0-9]+$`)

// SameAssembly reports whether two names stand for the same positions. It ignores case and a patch level such as .p14,
// and knows the usual names of the human assemblies.
func SameAssembly(a, b string) bool { return a == b || plainAssembly(a) == plainAssembly(b) }

// plainAssembly keeps any suffix but the patch level, because that may name a version with other positions.
func plainAssembly(name string) string {
	name = strings.ToLower(patchLevel.ReplaceAllString(name, ""))
	return cmp.Or(humanBuilds[name], name)
}

// HasPositions reports whether the response to a target may depend on an assembly although it names no species.
func HasPositions(target string) bool {
	return !slices.Contains([]string{"info", "ontology", "taxonomy"}, ClassOf(target))
}

// KnownSpecies returns the species of which the catalogue tells. Of the species that a mirror forwards, that is only
// human, and only if the upstream server has one of Ensembl's hostnames. The caller must not modify the result.
func (c *Catalogue) KnownSpecies() []Species {
	if len(c.Species) > 0 {
		return c.Species
	}

	_, hasLocalHuman := FindSpecies(c.LocalSpecies, Human)
	if hasLocalHuman || c.Upstream == nil {
		return c.LocalSpecies
	}

	promise, isEnsembl := PromiseOf(c.Upstream.Host)
	if !isEnsembl || !promise.REST {
		return c.LocalSpecies
	}

	human := Species{Name: Human, Assembly: promise.HumanAssembly(), Aliases: []string{"human", "hsapiens", "9606"}}
	return append(slices.Clip(c.LocalSpecies), human)
}

// FindSpecies returns the species that has a production name, or else an alias. It ignores case.
func FindSpecies(list []Species, name string) (Species, bool) {
	isName := func(other string) bool { return strings.EqualFold(other, name) }

	i := slices.IndexFunc(list, func(s Species) bool { return isName(s.Name) })
	if i < 0 {
		i = slices.IndexFunc(list, func(s Species) bool { return slices.ContainsFunc(s.Aliases, isName) })
	}
	if i < 0 {
		return Species{}, false
	}
	return list[i], true
}

// SpeciesIn returns the species that the path of a request's target names, as the client has spelled it, or "".
func (ix *Index) SpeciesIn(method, target string) string {
	path, _, _ := strings.Cut(target, "?")
	_, params, _ := ix.Match(method, path)
	return params["species"]
}
