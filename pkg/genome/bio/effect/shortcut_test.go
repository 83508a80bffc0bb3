package effect

import (
	"testing"

	"pgregory.net/rapid"
)

func TestShortcutsEqualGeneralRules(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawWorld(t)
		tr := *w.p.Transcript
		tr.StartPhase = rapid.IntRange(0, 2).Draw(t, "phase")
		tr.StartNotFound = rapid.Bool().Draw(t, "start not found")
		tr.GeneticCode = rapid.IntRange(1, 2).Draw(t, "genetic code")
		tr.Biotype = rapid.SampledFrom([]string{"protein_coding", "lncRNA", "nonsense_mediated_decay"}).Draw(t, "biotype")
		if tr.CodingStart > 0 {
			tr.CodingStart = rapid.IntRange(1, tr.CodingEnd).Draw(t, "later coding start")
		}
		fast, err := Prepare(&tr)
		if err != nil {
			t.Fatal(err)
		}
		rules := rapid.SampledFrom([]Rules{Rules115, Rules116}).Draw(t, "rules")
		general := *fast
		general.regular = false
		var genome Bases = Stretch{1, w.bases}
		for start := rapid.IntRange(2, 5).Draw(t, "first"); start < len(w.bases)-3; start += 4 {
			for length := range 3 {
				for _, alt := range []string{"A", "C", "G", "T", "N", "", "TGCA"} {
					v := &Variant{Range: Range{start, start + length - 1}, Ref: w.bases[start-1:][:length], Alt: alt}
					v.Rules = rules
					if length == 0 && alt == "" {
						continue
					}
					got, want := fast.Predict(v), general.Predict(v)
					got.Names, want.Names = fast.NameOf(v, &got, genome), general.NameOf(v, &want, genome)
					if got != want {
						t.Fatalf("%+v on %+v:\ngot  %+v\nwant %+v", v, tr, got, want)
					}
				}
			}
		}
	})
}
