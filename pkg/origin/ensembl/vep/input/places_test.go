package input

import (
	"fmt"
	"slices"
	"testing"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/test/kit/fixture"
)

func TestOrderOfItems(t *testing.T) {
	registry := fixture.OpenSample(t)
	species, err := source.OpenSpecies(t.Context(), registry, nil, "human")
	if err != nil {
		t.Fatal(err)
	}
	databases, err := new(database.Cache).Source(t.Context(), registry, species.Species, annotation.Ensembl)
	if err != nil {
		t.Fatal(err)
	}
	data := &source.Data{SpeciesData: species, Source: databases, Transcripts: databases}

	for name, c := range map[string]struct {
		items []string
		want  []int
	}{
		"sorted":               {[]string{"X 5 . A C", "X 9 . A C", "7 1 . A C", "10 1 . A C"}, nil},
		"one shifted indel":    {[]string{"7 5 . A C", "7 4 . AA A", "7 6 . A C", "7 7 . A C"}, nil},
		"alternating":          {[]string{"X 1 . A C", "7 2 . A C", "X 3 . A C", "7 4 . A C"}, []int{1, 3, 0, 2}},
		"each format":          {[]string{"7:g.50del", "7:39:A:C", "7-30-A-C", "7 20 20 A/C +", "7:10-10:1/C"}, []int{4, 3, 2, 1, 0}},
		"a transcript":         {[]string{"7 400000 . A C", "ENST00000288602:c.1del", "7 1 . A C"}, []int{2, 1, 0}},
		"a symbol":             {[]string{"7 400000 . A C", "BRAF:p.Val600Glu", "7 1 . A C"}, []int{2, 1, 0}},
		"an ID":                {[]string{"7 400000 . A C", "COSM476", "7 1 . A C"}, []int{2, 1, 0}},
		"items without places": {[]string{"7 3 . A C", "rs0", "7 2 . A C", "", "7 1 . A C"}, []int{1, 3, 4, 2, 0}},
	} {
		places := NewPlaces(len(c.items), spelling.Unknown)
		for _, item := range c.items {
			places.Add(item, PlainSeparator(item))
		}

		_, err := places.LookUp(t.Context(), data)
		if got := places.Order(); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: the order is %v (%v), want %v", name, got, err, c.want)
		}
	}
}

// Reordering costs the reading ahead, which a file still needs if only its neighbours have changed places.
func TestNearlySortedItemsKeepTheirOrder(t *testing.T) {
	const items = 1000

	for name, c := range map[string]struct {
		position    func(i int) int
		isReordered bool
	}{
		"swapped pairs":    {func(i int) int { return i ^ 1 }, false},
		"reversed by tens": {func(i int) int { return i/10*10 + 9 - i%10 }, false},
		"reversed":         {func(i int) int { return items - i }, true},
		"scattered":        {func(i int) int { return i * i * 7919 % 100003 }, true},
	} {
		places := NewPlaces(items, spelling.Unknown)
		for i := range items {
			places.Add(fmt.Sprintf("7 %d . A C", 1+c.position(i)), ' ')
		}

		if got := places.Order() != nil; got != c.isReordered {
			t.Errorf("%s: reordered is %t, want %t", name, got, c.isReordered)
		}
	}
}

func TestClaimOfTheFirstLineCounts(t *testing.T) {
	var counts Counts
	for _, c := range []struct {
		line  int
		claim string
	}{{5, "later"}, {1, ""}, {2, "first"}, {3, "later"}} {
		counts.Add([]*variant.Variant{{Sequence: "7", Evidence: variant.RefFits}}, c.line, Claims{Title: c.claim})
	}

	if got := counts.parts[chromosomes].claim; got != "first" {
		t.Errorf("the claim is %q, want that of line 2", got)
	}
}
