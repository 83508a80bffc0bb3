package coverage

import (
	"slices"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

func TestSpeciesThatDiffer(t *testing.T) {
	genome := genomeOf(t, human, mouse, yeti)
	withMouse := func(s Species) func(*Complete) {
		return func(c *Complete) { c.Species["mus_musculus"] = s }
	}

	for name, c := range map[string]struct {
		change     func(*Complete)
		differing  []string
		isCompared bool
	}{
		"the same data":            {func(*Complete) {}, nil, true},
		"an assembly in capitals":  {withMouse(Species{Assembly: "GRCM39"}), nil, true},
		"nothing told of a mouse":  {withMouse(Species{}), nil, true},
		"another assembly":         {withMouse(Species{Assembly: "GRCm38"}), []string{"mus_musculus"}, true},
		"another release of mouse": {withMouse(Species{Release: 114}), []string{"mus_musculus"}, true},
		"another main release":     {func(c *Complete) { c.Release = "116" }, []string{"homo_sapiens", "mus_musculus"}, true},
		"ours as a further release": {
			func(c *Complete) { c.Release, c.OtherReleases = "116", []string{"115"} }, nil, true},
		"a yeti of Ensembl's": {func(c *Complete) { c.Species["yeti"] = Species{} }, []string{"yeti"}, true},
		"no release yet":      {func(c *Complete) { c.Release = "" }, nil, false},
		"no mouse yet":        {func(c *Complete) { delete(c.Species, "mus_musculus") }, nil, false},
	} {
		complete := ensembl115()
		c.change(&complete)
		cov := New(genome, complete)

		isAlike := func(species string) bool { return !cov.Differs(species) }
		differing := slices.DeleteFunc([]string{"homo_sapiens", "mus_musculus", "yeti"}, isAlike)
		if !slices.Equal(differing, c.differing) || len(cov.Conflicts()) != len(c.differing) {
			t.Errorf("%s: %v differ (%q), want %v", name, differing, cov.Conflicts(), c.differing)
		}
		if cov.Compared() != c.isCompared {
			t.Errorf("%s: Compared is %v, want %v", name, cov.Compared(), c.isCompared)
		}
	}
}

func TestAliasOfTheCompleteData(t *testing.T) {
	complete := ensembl115()
	complete.Species["rat"] = Species{Name: "rattus_norvegicus"}
	cov := New(genomeOf(t, human), complete)

	for alias, want := range map[string]string{"HSapiens": "homo_sapiens", "human": "human", "rat": "rat", "x": "x"} {
		asked := apispec.Request{Path: map[string]string{"species": alias},
			Query: []apispec.Value{{Name: "id", Value: alias}, {Name: "species", Value: alias}}}
		got := cov.InLocalTerms(asked)

		if got.Path["species"] != want || got.Query.Get("species") != want || got.Query.Get("id") != alias {
			t.Errorf("%s: got %v and %v, want the species %s", alias, got.Path, got.Query, want)
		}
		if asked.Path["species"] != alias || asked.Query.Get("species") != alias {
			t.Errorf("%s: the request for the upstream server has changed", alias)
		}
	}
}
