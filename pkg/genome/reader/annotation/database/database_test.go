package database_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/test/kit/fixture"
)

func source(t testing.TB, reg *genomedb.Registry, species string) *database.Source {
	t.Helper()
	s, ok := reg.Resolve(species)
	if !ok {
		t.Fatalf("no species %s", species)
	}
	kept := &database.Cache{Skipped: func(err error) { t.Error(err) }}
	src, err := kept.Source(t.Context(), reg, s, annotation.Ensembl)
	if err != nil {
		t.Fatal(err)
	}
	return src
}

// The sample genome can produce every transcript consequence of a small variant.
func TestSampleHasAllTerms(t *testing.T) {
	human := source(t, fixture.OpenSample(t), "human")
	var seen effect.Terms
	for _, chromosome := range []string{"7", "13", "X"} {
		all, err := human.Transcripts(t.Context(), chromosome, 1, 2_000_000)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range all {
			text, err := human.Bases(t.Context(), chromosome, p.Start-10, p.End+10)
			if err != nil {
				t.Fatal(err)
			}
			for at := p.Start - 5; at <= p.End+5; at++ {
				for _, change := range []struct {
					length int
					alt    string
				}{{1, "T"}, {1, "A"}, {1, ""}, {3, ""}, {0, "GCA"}, {3, "GCATTG"}} {
					v := effect.Variant{Start: at, End: at + change.length - 1, Alt: change.alt}
					v.Ref = text[at-p.Start+10:][:change.length]
					if v.Ref != v.Alt {
						seen |= p.Predict(&v).Terms
					}
				}
			}
		}
	}
	for term := effect.TranscriptAblation; term < effect.TFBSAblation; term++ {
		switch term {
		// of structural variants
		case effect.TranscriptAblation, effect.TranscriptAmplification, effect.FeatureElongation,
			effect.FeatureTruncation, effect.CodingTranscript:
		default:
			if !seen.Has(term) {
				t.Errorf("no variant is a %s", term)
			}
		}
	}
}

func TestBases(t *testing.T) {
	human := source(t, fixture.OpenSample(t), "human")
	const end = 1_050_000
	whole, err := human.Bases(t.Context(), "X", 1, end)
	if err != nil || len(whole) != end {
		t.Fatalf("%d bases, %v", len(whole), err)
	}
	for _, r := range [][2]int{{20_000, 20_100}, {1 << 18, 1<<18 + 1}, {1<<18 - 5, 1<<19 + 5}, {-3, 20_000},
		{end - 20_000, end + 4}, {20_000, 19_999}, {end + 1, end + 3}, {-5, -1}} {
		want := ""
		for i := r[0]; i <= r[1]; i++ {
			if i < 1 || i > end {
				want += "N"
			} else {
				want += whole[i-1 : i]
			}
			if len(want) > 300 { // append the rest in one step
				want += whole[i:min(r[1], end)] + strings.Repeat("N", max(r[1]-end, 0))
				break
			}
		}
		if got, err := human.Bases(t.Context(), "chrX", r[0], r[1]); err != nil || got != want {
			t.Errorf("%v has %d bases %.20s, %v; want %d, %.20s", r, len(got), got, err, len(want), want)
		}
	}
	if got, err := human.Bases(t.Context(), "wibble", 5, 7); err != nil || got != "NNN" {
		t.Errorf("an unknown sequence has %q, %v", got, err)
	}
}

// An interval has the same features, in the same order, as its subintervals together.
func TestParts(t *testing.T) {
	human := source(t, fixture.OpenSample(t), "human")
	for name, list := range map[string]func(start, end int) ([]string, error){
		"transcripts": func(start, end int) (ids []string, err error) {
			all, err := human.Transcripts(t.Context(), "X", start, end)
			for _, x := range all {
				ids = append(ids, x.ID)
			}
			return ids, err
		},
		"regulatory": func(start, end int) (ids []string, err error) {
			all, err := human.Regulatory(t.Context(), "X", start, end)
			for _, x := range all {
				ids = append(ids, x.ID)
			}
			return ids, err
		},
		"motifs": func(start, end int) (ids []string, err error) {
			all, err := human.Motifs(t.Context(), "X", start, end)
			for _, x := range all {
				ids = append(ids, x.ID)
			}
			return ids, err
		},
		"known": func(start, end int) (ids []string, err error) {
			all, err := human.Known(t.Context(), "X", start, end)
			for _, x := range all {
				ids = append(ids, x.Name)
			}
			return ids, err
		},
	} {
		whole, err := list(1, 1_050_000)
		if err != nil || len(whole) < 10 {
			t.Fatalf("%s: %v, %v", name, whole, err)
		}
		seen := map[string]bool{}
		for start := 1; start < 1_050_000; start += 3000 {
			part, err := list(start, start+2999)
			if err != nil {
				t.Fatal(err)
			}
			at := 0
			for _, id := range part {
				i := slices.Index(whole, id)
				if i < at {
					t.Fatalf("%s: %v on %d is not in the order of %v", name, part, start, whole)
				}
				at, seen[id] = i+1, true
			}
		}
		if len(seen) != len(whole) {
			t.Errorf("%s: the parts have %d, the whole %d", name, len(seen), len(whole))
		}
	}
}

func TestKnown(t *testing.T) {
	human := source(t, fixture.OpenSample(t), "human")
	at := annotation.Known{Name: "rs699", Start: 43810, End: 43810, Strand: 1, Alleles: "C/A",
		MinorAllele: "A", MinorFrequency: 0.1873, PubMed: []string{"1", "26318936"}}
	for _, q := range []struct {
		start, end int
		want       []annotation.Known
	}{{43810, 43810, []annotation.Known{at}}, {43811, 43810, []annotation.Known{at}}, {43811, 43811, nil}} {
		got, err := human.Known(t.Context(), "7", q.start, q.end)
		if diff := cmp.Diff(q.want, got); diff != "" || err != nil {
			t.Errorf("%d-%d: %v %s", q.start, q.end, err, diff)
		}
	}
}

func TestRegulation(t *testing.T) {
	human := source(t, fixture.OpenSample(t), "human")
	motifs, err := human.Motifs(t.Context(), "7", 1, 420_000)
	if err != nil || len(motifs) == 0 {
		t.Fatalf("%d motifs, %v", len(motifs), err)
	}
	for _, m := range motifs {
		text, err := human.Bases(t.Context(), "7", m.Start, m.End)
		if m.Strand < 0 {
			text = string(bio.ReverseComplement([]byte(text)))
		}
		if err != nil || m.Sequence != text || len(m.Matrix) != len(text) || m.MatrixID != "ENSPFM9001" ||
			!slices.Equal(m.Factors, []string{"SMPF1", "SMPF2"}) {
			t.Errorf("%+v reads %s, %v", m, text, err)
		}
	}
	if r, err := human.Regulatory(t.Context(), "7", 25891, 25891); err != nil || len(r) != 1 || r[0].Type != "enhancer" {
		t.Errorf("%+v, %v; want an enhancer", r, err)
	}
}

func TestNamed(t *testing.T) {
	human := source(t, fixture.OpenSample(t), "human")
	for name, want := range map[string]string{
		"ENST00000288602":   "7 ENST00000288602",
		"ENST00000288602.5": "7 ENST00000288602",
		"ENST00000288602.4": "",
		"ENSP00000288602":   "7 ENST00000288602",
		"ENSG00000157764":   "7 ENST00000646891 ENST00000288602 ENST00000496384 ENST00000469930",
		"BRAF":              "7 ENST00000646891 ENST00000288602 ENST00000496384 ENST00000469930",
		"braf":              "7 ENST00000646891 ENST00000288602 ENST00000496384 ENST00000469930",
		"Z90001":            "7 ENST00000646891",
		"wibble":            "",
		"":                  "",
	} {
		found, err := human.Named(t.Context(), name)
		got := ""
		for _, f := range found {
			if got == "" {
				got = f.Sequence
			}
			got += " " + f.ID
		}
		if err != nil || got != want {
			t.Errorf("%q is %q, %v; want %q", name, got, err, want)
		}
	}
}

// A Cache stays usable when callers alternate between two registries.
func TestReplaced(t *testing.T) {
	var kept database.Cache
	count := func(reg *genomedb.Registry, species string) string {
		s, _ := reg.Resolve(species)
		from, err := kept.Source(t.Context(), reg, s, annotation.Merged)
		if err != nil {
			t.Fatal(err)
		}
		all, err := from.Transcripts(t.Context(), "X", 1, 2_000_000)
		if err != nil || len(all) == 0 {
			t.Fatalf("%d transcripts, %v", len(all), err)
		}
		return fmt.Sprint(all[0].ID, all[0].Collection)
	}
	first, second := fixture.OpenSample(t), fixture.OpenSample(t)
	for range 2 {
		for _, reg := range []*genomedb.Registry{first, second} {
			if got := count(reg, "human"); !strings.HasPrefix(got, "ENST") || !strings.HasSuffix(got, "Ensembl") {
				t.Errorf("human has %s", got)
			}
			if got := count(reg, "mouse"); !strings.HasPrefix(got, "ENSMUST") {
				t.Errorf("mouse has %s", got)
			}
		}
	}
}
