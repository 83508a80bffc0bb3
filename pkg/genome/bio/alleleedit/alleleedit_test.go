package alleleedit_test

import (
	"testing"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/alleleedit"
	"mirrornet/pkg/genome/bio/effect"
)

type sequence string

func (s sequence) Base(place int) byte {
	if place < 1 || place > len(s) {
		return 'N'
	}
	return s[place-1]
}

// Among all short changes of a sequence with repeats, two are the same exactly if they yield the same sequence.
func TestSame(t *testing.T) {
	const bases = "ACACAAAC"
	type spelling struct {
		start            int
		ref, alt, edited string
	}
	var all []spelling
	for start := range len(bases) + 1 {
		for end := start; end <= min(start+4, len(bases)); end++ {
			for _, alt := range []string{"", "A", "C", "AA", "AC", "CA", "ACA", "CAC", "AAA", "ACAC", "CACAC"} {
				if alt != bases[start:end] {
					all = append(all, spelling{start + 1, bases[start:end], alt, bases[:start] + alt + bases[end:]})
				}
			}
		}
	}

	reverse := func(s string) string { return string(bio.ReverseComplement([]byte(s))) }
	for _, a := range all {
		asked := alleleedit.Stored(a.start, 1, a.ref, a.alt)
		asked.Extend(sequence(bases))
		search := asked.Search()

		for _, b := range all {
			stored, want := alleleedit.Stored(b.start, -1, reverse(b.ref), reverse(b.alt)), a.edited == b.edited
			if asked.Same(&stored) != want || stored.Same(&asked) != want {
				t.Fatalf("%+v and %+v: the same is %v", a, b, !want)
			}

			end := b.start + len(b.ref) - 1
			if want && (min(b.start, end) > search.End || max(b.start, end) < search.Start) {
				t.Fatalf("the search for %+v in %v misses %+v", a, search, b)
			}
		}
	}
}

func TestWithoutTheGenome(t *testing.T) {
	for _, c := range []struct {
		name   string
		bases  sequence
		stored alleleedit.Edit
		want   bool
	}{
		{"the stored padding shows the repeat", "NNNNNN", alleleedit.Stored(2, 1, "CCCC", "CCC"), true},
		{"nothing shows a repeat", "NNNNNN", alleleedit.Stored(4, 1, "C", "-"), false},
		{"the deleted base is wrong", "AAGCCA", alleleedit.Stored(4, 1, "C", "-"), false},
	} {
		asked := alleleedit.Stored(3, 1, "C", "-")
		asked.Extend(c.bases)
		if asked.Same(&c.stored) != c.want {
			t.Errorf("%s: the same is %v", c.name, !c.want)
		}
	}
}

func TestFills(t *testing.T) {
	e := alleleedit.Stored(1, 1, "GAC", "G")
	e.Extend(sequence("GACACT"))
	for r, want := range map[effect.Range]bool{{Start: 2, End: 3}: true, {Start: 4, End: 5}: true,
		{Start: 1, End: 3}: false, {Start: 5, End: 6}: false, {Start: 3, End: 3}: false} {
		if e.Fills(r) != want {
			t.Errorf("%v: %v", r, !want)
		}
	}
}
