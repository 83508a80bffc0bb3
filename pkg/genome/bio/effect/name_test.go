package effect

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// spellings returns every way to write the edit of v with at most two bases of padding on each side. It compares
// whole sequences, so it shares no logic with the shift.
func (w world) spellings(v *Variant) (all []Variant) {
	edited := w.apply(v)
	for start := 1; start <= len(w.bases); start++ {
		for size := 0; size <= len(v.Ref)+4 && start-1+size <= len(w.bases); size++ {
			before, after := w.bases[:start-1], w.bases[start-1+size:]
			fits := len(before)+len(after) <= len(edited)
			if !fits || !strings.HasPrefix(edited, before) || !strings.HasSuffix(edited, after) {
				continue
			}

			all = append(all, Variant{
				Range: Range{start, start + size - 1},
				Ref:   w.bases[start-1 : start-1+size],
				Alt:   edited[len(before) : len(edited)-len(after)],
				Mixed: len(all)%2 == 0,
				Rules: v.Rules,
			})
		}
	}
	return all
}

func TestAllSpellingsAgree(t *testing.T) {
	type forms struct {
		genomic, transcript, protein string
		left, right                  Variant
	}
	bare := func(v Variant) Variant { return Variant{Range: v.Range, Ref: v.Ref, Alt: v.Alt} }

	rapid.Check(t, func(t *rapid.T) {
		w := drawWorld(t)
		genome := Stretch{1, w.bases}
		formsOf := func(v *Variant) forms {
			c := w.p.Predict(v)
			names := w.p.NameOf(v, &c, genome)
			return forms{GenomicName("1", 'g', v, genome), names.HGVSTranscript, names.HGVSProtein,
				bare(v.Leftmost(genome)), bare(v.Rightmost(genome))}
		}

		v := w.drawVariant(t)
		v.Rules = rapid.SampledFrom([]Rules{Rules115, Rules116}).Draw(t, "rules")
		want := formsOf(v)

		for _, other := range w.spellings(v) {
			if got := formsOf(&other); got != want {
				t.Fatalf("%+v has %+v,\nbut %+v has %+v", other, got, v, want)
			}
		}
	})
}

func TestNames(t *testing.T) {
	stopEndsExon := func(t *Transcript) { t.CodingEnd = 40 }
	stopBeginsExon := func(t *Transcript) { t.CodingStart, t.CodingEnd = 12, 41 }
	incomplete := func(t *Transcript) { t.CodingStart, t.StartPhase = 12, 1 }

	for _, c := range []struct {
		name       string
		change     func(*Transcript)
		start, end int
		alt        string
		in115      string
		in116      string
	}{
		{"padded SNV", nil, 115, 117, "CCT", "c.6T>C p.Ala2=", "c.6T>C p.Ala2="},
		{"the genome's own base", nil, 116, 116, "T", "c.6= p.Ala2=", "c.6= p.Ala2="},
		{"padded inversion", nil, 125, 128, "AAAG", "c.16_18inv p.Leu6Lys", "c.16_18inv p.Leu6Lys"},
		{"three copies", nil, 114, 114, "GGG", "c.3_4dup p.Ala2GlyfsTer31", "c.3_4dup p.Ala2GlyfsTer31"},
		{"in the start codon", nil, 113, 115, "", "c.3_5del p.Met1?", "c.3_5del p.Met1?"},
		{"SNV after an incomplete codon", incomplete, 115, 115, "A", "c.5C>A p.Ala2Asp", "c.5C>A p.Ala2Asp"},
		{"padded SNV after an incomplete codon", incomplete, 114, 115, "GA", "c.5C>A p.Ala2Asp", "c.5C>A p.Ala2Asp"},
		{"two bases after an incomplete codon", incomplete, 114, 115, "AA", "c.3_4delinsAA p.Ala2Asn",
			"c.3_4delinsAA p.Ala2Asn"},
		{"intron after an incomplete codon", incomplete, 141, 141, "C", "c.29+1G>C", "c.29+1G>C"},
		{"intron after the stop", stopEndsExon, 141, 141, "C", "c.30+1G>C", "c.30+1G>C"},
		{"intron within the stop", stopBeginsExon, 199, 199, "C", "c.30-2A>C", "c.30-2A>C"},
		{"over the 5' end", nil, 99, 102, "", "", "c.-10_-9del"},
		{"over the 3' end", nil, 329, 331, "", "", "c.*24_*25del"},
		{"substituted over the 3' end", nil, 330, 331, "AT", "", "c.*25C>A"},
		{"replaced over the 3' end", nil, 330, 331, "ATT", "", "c.*25delinsATT"},
		{"shifted over the 3' end", nil, 328, 331, "", "", "c.*25del"},
		{"copy after the 3' end", nil, 331, 330, "C", "c.*25dup", "c.*25dup"},
		{"whole transcript", nil, 90, 340, "", "", "c.-10_*25del"},
		{"base of the stop deleted", nil, 303, 303, "", "c.73del p.Ter25LysextTer6", "c.73del p.Ter25LysextTer6"},
	} {
		transcript := gene()
		if c.change != nil {
			c.change(transcript)
		}
		forward, reverse := prepare(t, transcript), prepare(t, mirrorTranscript(len(bases), transcript))

		for rules, want := range map[Rules]string{Rules115: c.in115, Rules116: c.in116} {
			v := at(c.start, c.end, c.alt)
			v.Rules = rules

			for _, names := range []Names{
				forward.Name(v, Stretch{1, bases}),
				reverse.Name(mirrorVariant(len(bases), v), Stretch{1, onStrand(bases, -1)}),
			} {
				if got := strings.TrimSpace(summary(Consequence{Names: names})); got != want {
					t.Errorf("%s, rules %v: %q, want %q", c.name, rules, got, want)
				}
			}
		}
	}
}

// countedBases counts the bases that are read.
type countedBases struct {
	Stretch
	reads int
}

func (c *countedBases) Base(place int) byte {
	c.reads++
	return c.Stretch.Base(place)
}

func TestLongDeletionIsNotCopied(t *testing.T) {
	genome := Bases(Stretch{1, bases})
	p, v := prepare(t, gene()), at(1, 333, "")
	v.Rules = Rules116

	var names []byte
	var offset int
	allocations := testing.AllocsPerRun(10, func() { names, _, offset = p.AppendNames(names[:0], v, nil, genome) })

	if got := string(names); got != "ENST00000000001.2:c.-10_*25del" || offset != 1 || allocations > 0 {
		t.Errorf("%s at offset %d with %v allocations", got, offset, allocations)
	}
}

func TestLongRepeats(t *testing.T) {
	unit := strings.Repeat("AC", 25_000) + "G"
	genome := "T" + unit + unit + unit + "T"

	for _, c := range []struct {
		v    Variant
		want string
	}{
		{Variant{Range: Range{2, 1}, Alt: unit}, "100004_150004dup"},
		{Variant{Range: Range{2, 50_002}, Ref: unit}, "100004_150004del"},
		{Variant{Range: Range{2, 1}, Alt: "AC"}, "50000_50001dup"},
		{Variant{Range: Range{1, 50_002}, Ref: "T" + unit, Alt: "T" + unit + unit, Mixed: true}, "100004_150004dup"},
	} {
		counted := &countedBases{Stretch: Stretch{1, genome}}
		if got := GenomicName("1", 'g', &c.v, counted); got != "1:g."+c.want {
			t.Errorf("%v: %.60s, want g.%s", c.v.Range, got, c.want)
		}
		if counted.reads > 2*len(genome) {
			t.Errorf("%v: read %d bases of %d", c.v.Range, counted.reads, len(genome))
		}

		p := prepare(t, &Transcript{ID: "T", Strand: 1, Exons: []Range{{1, len(genome)}}})
		if got := p.Name(&c.v, counted).HGVSTranscript; got != "T:n."+c.want {
			t.Errorf("%v: %.60s, want n.%s", c.v.Range, got, c.want)
		}
	}
}
