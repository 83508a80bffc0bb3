package coverage

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/advice"
)

const chickenGene = "ENSGALG00010000001"

// loadsOf returns the species and kinds that lacks name, such as "homo_sapiens:variation".
func loadsOf(lacks []advice.Lack) string {
	var loads []string
	for _, lack := range lacks {
		loads = append(loads, strings.Join(lack.Species, ",")+":"+strings.Join(lack.Kinds, ","))
	}
	return strings.Join(loads, " ")
}

func TestUnloadedData(t *testing.T) {
	cov := Alone(genomeOf(t, human))

	variants := []ensembl.Data{datakind.Variation}
	optional := ensembl.Uses{From: ensembl.Dumps, Optional: variants}
	genes := dumpsWith()

	for name, c := range map[string]struct {
		query      query
		isOnDemand bool
		loads      string // that the refusal names; empty without one
		missing    string
	}{
		"nothing":    {query: query{uses: genes, species: "human"}},
		"named data": {query{uses: dumpsWith(variants...), species: "human"}, false, "homo_sapiens:variation", "variation"},
		"added data": {query{uses: ensembl.Uses{Added: variants}, species: "human"}, false, "", "variation"},
		"an option":  {query{uses: optional, species: "human"}, false, "", "variation"},
		"an option with strict=1": {
			query{uses: optional, species: "human", options: "strict=1"}, false, "homo_sapiens:variation", "variation"},

		"a species":          {query{uses: genes, species: "chicken"}, false, "gallus_gallus:core", ""},
		"an offered species": {query{uses: genes, species: "Rara avis", failed: true}, true, "rara_avis:core", ""},
		"an ID of a species": {
			query{uses: genes, missed: []string{chickenGene}, failed: true}, false, "gallus_gallus:core", "species:gallus_gallus"},
		"such an ID among others": {query{uses: genes, missed: []string{chickenGene}}, false, "", "species:gallus_gallus"},

		"an unknown ID of a loaded species": {query: query{uses: genes, missed: []string{"ENSG00000999999"}, failed: true}},
		"an ID without a species":           {query: query{uses: genes, missed: []string{"snR19"}}},
		"such an ID, on demand":             {query{uses: genes, missed: []string{"snR19"}}, true, "", OtherSpecies},
	} {
		c.query.onDemand = c.isOnDemand
		gap, call := c.query.gap(t.Context(), t, cov)

		var own *ensembl.Error
		if c.query.failed {
			own = ensembl.BadRequest("not found")
		}

		var loads string
		if refusal := gap.Unloaded.Refusal(call, own); refusal != nil {
			loads = loadsOf(refusal.Unloaded.Missing)
		}

		missing := gap.Unloaded.Missing()
		if !gap.Final || loads != c.loads || !slices.Equal(missing, strings.Fields(c.missing)) {
			t.Errorf("%s: final is %v, the refusal names %q, and %q is missing; want true, %q and %q", name, gap.Final,
				loads, missing, c.loads, c.missing)
		}
	}
}

func TestEarlyRefusalNeedsNoHandler(t *testing.T) {
	cov := Alone(genomeOf(t, human, humanVariants, mouse))

	for species, isRefused := range map[string]bool{"human": false, "mus_musculus": true, "": false} {
		e, call := query{uses: dumpsWith(datakind.Variation), species: species}.call(cov.genome)
		if got := cov.RefuseEarly(t.Context(), e, call); (got != nil) != isRefused {
			t.Errorf("variants of the species %q: %v, want refused to be %v", species, got, isRefused)
		}
	}
}

func TestOptionalLoads(t *testing.T) {
	cov := Alone(genomeOf(t, human))
	exons := coregroup.UnsearchedExons + "homo_sapiens"

	for _, c := range []struct {
		wanted    string
		isRefused bool
		loads     string
	}{
		{datakind.RefSeqModels, false, "homo_sapiens:otherfeatures"},
		{datakind.RefSeqModels, true, ""},
		{string(datakind.OtherFeatures), false, ""}, // the MANE partner serves
		{string(datakind.Variation), false, ""},     // it is too large
		{exons, false, "homo_sapiens:core"},
		{exons, true, "homo_sapiens:core"},
	} {
		gap, _ := query{uses: dumpsWith(), species: "human", wanted: c.wanted, onDemand: true}.gap(t.Context(), t, cov)
		if got := loadsOf(gap.Unloaded.OptionalLoads(c.isRefused)); got != c.loads {
			t.Errorf("a request that wants %s, refused: %v, loads %q, want %q", c.wanted, c.isRefused, got, c.loads)
		}
	}
}
