package variation

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcfstore"
)

func TestOverlapOnACircle(t *testing.T) {
	const length = 5

	basesOf := func(start, end int64) (set int) {
		for at := start; at != end; at = at%length + 1 {
			set |= 1 << at
		}
		return set | 1<<end
	}

	for i := range int64(length * length * length * length) {
		start, end, from, to := i%5+1, i/5%5+1, i/25%5+1, i/125+1

		if got := overlapsOnCircle(start, end, from, to); got != (basesOf(start, end)&basesOf(from, to) != 0) {
			t.Errorf("%d-%d and %d-%d: %v", start, end, from, to, got)
		}
	}
}

func TestSubstitution(t *testing.T) {
	for _, c := range []struct {
		was, is  string
		position int64
		want     bool
	}{
		{"A", "Y", 1, true}, {"Z", "A", 1, true}, {"A", "Y", 0, false}, {"A", "A", 1, false}, {"A", "YY", 1, false},
		{"AA", "Y", 1, false}, {"*", "Y", 1, false}, {"a", "Y", 1, false}, {"A", "*", 1, false},
	} {
		e := Effect{ProteinStart: c.position, Alleles: []Allele{{Peptide: c.was}, {Peptide: c.is}}}

		if residue, ok := e.Substitution(); ok != c.want || (ok && residue != c.is[0]) {
			t.Errorf("%+v: %c, %v", c, residue, ok)
		}
	}
}

func TestOnlyTheSamePlaceIsCovered(t *testing.T) {
	record := func(sequence, start, end int64) *vcfstore.Variant {
		return &vcfstore.Variant{ID: 2, File: new(vcfstore.File), On: &assembly.Sequence{ID: sequence}, Start: start,
			End: end, Alleles: []string{"A", "C"}}
	}
	first := record(1, 5, 6)
	first.ID = 1

	for other, want := range map[*vcfstore.Variant]bool{
		record(1, 5, 6): true, record(2, 5, 6): false, record(1, 6, 6): false, record(1, 5, 5): false,
	} {
		if covers(first, other) != want || covers(other, first) {
			t.Errorf("%+v: want %v", other, want)
		}
	}
}

func TestSomaticClassKeepsItsName(t *testing.T) {
	if got := ClassName("copy_number_variation", true); got != "somatic CNV" {
		t.Errorf("got %q", got)
	}
}

func TestFrequenciesOfRecords(t *testing.T) {
	population := &vcfstore.Population{Name: "P"}

	for want, stated := range map[string][]vcfstore.Frequency{
		"A=0.5 C=0.25": {{Allele: 0, Value: 0.5}, {Allele: 1, Value: 0.25}},
		"A=0.75":       {{Allele: 1, Value: 0}, {Allele: -1, Value: 0.25}},
		"":             {{Allele: -1, Value: 0.25}},
	} {
		for i := range stated {
			stated[i].Population = population
		}

		var table frequencyTable
		table.add(&vcfstore.Variant{On: &assembly.Sequence{ID: 1}, Alleles: []string{"A", "C"}}, stated)
		table.add(&vcfstore.Variant{On: &assembly.Sequence{ID: 2}, Alleles: []string{"A", "G"}}, stated)

		var got []string
		for _, f := range table.list() {
			got = append(got, fmt.Sprint(f.Of, "=", f.Frequency))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}
}
