package coverage

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

func TestGap(t *testing.T) {
	cov := New(genomeOf(t, human, humanVariants, mouse, yeti), ensembl115())

	genes := dumpsWith()
	consulting := func(data ensembl.Data) ensembl.Uses {
		return ensembl.Uses{From: ensembl.Dumps, Consulted: []ensembl.Data{data}}
	}
	lacking := func(kinds ...string) Gap { return Gap{Lacking: kinds} }

	for name, c := range map[string]struct {
		query query
		want  Gap
	}{
		"a loaded species":      {query{uses: genes, species: "human"}, Gap{Certain: true}},
		"a loaded database":     {query{uses: consulting(datakind.Variation), species: "human"}, Gap{Certain: true}},
		"a database not loaded": {query{uses: consulting(datakind.Regulation), species: "human"}, lacking("funcgen")},
		"a database that Ensembl lacks": {
			query{uses: consulting(datakind.Variation), species: "mus_musculus"}, Gap{Certain: true}},
		"a database of all species": {query{uses: consulting(datakind.Compara), species: "human"}, lacking("compara")},
		"a database by db_type":     {query{uses: genes, species: "human", options: "db_type=funcgen"}, lacking("funcgen")},
		"a database by the handler": {query{uses: genes, species: "human", wanted: "funcgen"}, lacking("funcgen")},
		"a file of another release": {
			query{uses: ensembl.Uses{From: ensembl.Dumps, OtherRelease: true}, species: "human"}, lacking("release")},

		"an unknown option":        {query{uses: genes, options: "a+b=1"}, lacking("option:a+b")},
		"an unknown option is off": {query{uses: genes, species: "human", options: "CADD=0"}, Gap{Certain: true}},
		"any species":              {query{}, lacking(OtherSpecies)},
		"a species not loaded": {
			query{uses: genes, species: "rat"}, Gap{Unusable: "the species rat is not loaded", Certain: true}},

		"an ID that is found": {query{uses: genes, found: map[string]string{"h": "homo_sapiens"}}, Gap{}},
		"an ID tells the species": {
			query{uses: consulting(datakind.Regulation), found: map[string]string{"h": "homo_sapiens"}}, lacking("funcgen")},
		"unknown IDs": {query{uses: genes, missed: []string{"b", "a", "b"}}, Gap{Unknown: []string{"a", "b"}}},
		"an unknown ID of a whole species": {
			query{uses: genes, species: "human", missed: []string{"a"}}, Gap{Unknown: []string{"a"}, Certain: true}},

		"an error":             {query{uses: genes, failed: true}, Gap{Failed: true}},
		"an error of strict=1": {query{uses: genes, failed: true, options: "strict=1"}, Gap{}},

		"an own species":       {query{species: "yeti", failed: true, options: "CADD=1"}, Gap{Final: true}},
		"an own species by ID": {query{uses: genes, found: map[string]string{"y": "yeti"}}, Gap{Final: true}},
		"an own ID among others": {query{uses: genes, found: map[string]string{"y": "yeti"}, missed: []string{"a"}},
			Gap{Unknown: []string{"a"}, OnlyLocal: []string{"y"}}},
		"an own score": {query{uses: ensembl.Uses{From: ensembl.Dumps, OwnTable: true}}, Gap{Own: Own{Table: true}}},
	} {
		got, _ := c.query.gap(t.Context(), t, cov)
		if diff := cmp.Diff(c.want, got, cmpopts.IgnoreTypes(Unloaded{}), cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// Releases must not mix, so the server adds nothing to such a species, and must not answer for its new IDs.
func TestGapOfAnotherRelease(t *testing.T) {
	complete := ensembl115()
	complete.Release = "116"
	cov := New(genomeOf(t, human), complete)

	named, call := query{uses: dumpsWith(datakind.Variation), species: "human"}.gap(t.Context(), t, cov)
	if !named.Final || !cov.MayNeedOnlyLocal(call) {
		t.Errorf("a request for human has the gap %+v, want a final one", named)
	}

	unnamed, call := query{uses: dumpsWith(), missed: []string{"new"}}.gap(t.Context(), t, cov)
	if unnamed.Final || !cov.MayHideDiffering(call, unnamed) {
		t.Errorf("an unknown ID has the gap %+v, want it to be located first", unnamed)
	}
}

func TestGapBeforeTheHandler(t *testing.T) {
	cov := New(genomeOf(t, human), ensembl115())

	for species, isWhole := range map[string]bool{"human": false, "rat": false, "": true} {
		e, call := query{uses: dumpsWith(datakind.Variation), species: species}.call(cov.genome)

		gap, err := cov.Before(t.Context(), e, call)
		if err != nil || gap.Whole() != isWhole {
			t.Errorf("variants of the species %q: %+v and %v, want whole to be %v", species, gap, err, isWhole)
		}
	}
}

func TestWhatAGapTellsTheClient(t *testing.T) {
	_, call := query{missed: []string{"a"}}.call(nil)

	for _, c := range []struct {
		gap          Gap
		missing      string
		findsNothing bool
	}{
		{Gap{}, "", false},
		{Gap{Lacking: []string{"variation"}}, "variation", false},
		{Gap{Unknown: []string{"a"}}, "ids", true},
		{Gap{Unknown: []string{"a"}, Certain: true}, "", false},
		{Gap{Unknown: []string{"b"}, Lacking: []string{"funcgen"}}, "funcgen ids", false},
	} {
		if got := c.gap.Missing(); !slices.Equal(got, strings.Fields(c.missing)) {
			t.Errorf("%+v misses %q, want %q", c.gap, got, c.missing)
		}
		if got := c.gap.FindsNothing(call); got != c.findsNothing {
			t.Errorf("%+v: FindsNothing is %v for the ID a, want %v", c.gap, got, c.findsNothing)
		}
	}
}
