package effect

import (
	"testing"

	"mirrornet/pkg/genome/bio/hgvs"

	"pgregory.net/rapid"
)

// world is a random sequence with one transcript on a random strand.
type world struct {
	bases string
	p     *Prepared
}

func drawBases(t *rapid.T, n int) string {
	// A small alphabet produces repeats, in which variants shift.
	letters := rapid.SampledFrom([]string{"ACGT", "AC", "AAAT", "ACG"}).Draw(t, "letters")
	b := make([]byte, n)
	for i := range b {
		b[i] = letters[rapid.IntRange(0, len(letters)-1).Draw(t, "base")]
	}
	return string(b)
}

func drawWorld(t *rapid.T) world {
	at := rapid.IntRange(5, 30).Draw(t, "before")
	tr := &Transcript{ID: "T.1", Biotype: "protein_coding", Strand: 1, ProteinID: "P.1"}
	text := drawBases(t, at)
	for i := range rapid.IntRange(1, 4).Draw(t, "exons") {
		if i > 0 {
			intron := drawBases(t, rapid.IntRange(14, 60).Draw(t, "intron"))
			text, at = text+intron, at+len(intron)
		}
		exon := drawBases(t, rapid.IntRange(8, 40).Draw(t, "exon"))
		tr.Exons = append(tr.Exons, Range{at + 1, at + len(exon)})
		tr.Spliced += exon
		text, at = text+exon, at+len(exon)
	}
	text += drawBases(t, 30)
	if n := len(tr.Spliced) / 3; rapid.Bool().Draw(t, "coding") {
		tr.CodingStart = rapid.IntRange(1, 3).Draw(t, "coding start")
		tr.CodingEnd = tr.CodingStart - 1 + 3*rapid.IntRange(1, n-1).Draw(t, "codons")
	} else {
		tr.Biotype = "lncRNA"
	}
	if rapid.Bool().Draw(t, "reverse") {
		tr, text = mirrorTranscript(len(text), tr), onStrand(text, -1)
	}
	p, err := Prepare(tr)
	if err != nil {
		t.Fatal(err)
	}
	return world{text, p}
}

// drawVariant returns a random trimmed variant.
func (w world) drawVariant(t *rapid.T) *Variant {
	start := rapid.IntRange(2, len(w.bases)-12).Draw(t, "start")
	end := start - 1 + rapid.IntRange(0, 6).Draw(t, "length")
	alt := drawBases(t, rapid.IntRange(0, 6).Draw(t, "new"))
	v := Variant{Range: Range{start, end}, Ref: w.bases[start-1 : end], Alt: alt}
	v = v.Trim()
	if v.Ref == v.Alt {
		t.Skip("nothing changes")
	}
	return &v
}

func (w world) apply(v *Variant) string {
	if w.bases[v.Start-1:v.End] != v.Ref {
		return "reference allele mismatch"
	}
	return w.bases[:v.Start-1] + v.Alt + w.bases[v.End:]
}

func TestShiftPreservesSequence(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawWorld(t)
		v := w.drawVariant(t)
		for _, strand := range []int{1, -1} {
			moved := v.Shift(strand, Stretch{1, w.bases})
			if moved.Moved*strand < 0 || moved.Start-moved.Moved != v.Start {
				t.Fatalf("%+v moved to %+v", v, moved)
			}
			if got, want := w.apply(&moved), w.apply(v); got != want {
				t.Fatalf("%+v and %+v make %s and %s", v, moved, want, got)
			}
			if again := moved.Shift(strand, Stretch{1, w.bases}); again != moved {
				t.Fatalf("%+v moves on to %+v", moved, again)
			}
		}
	})
}

func TestNameOfEqualsName(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawWorld(t)
		v := w.drawVariant(t)
		if rapid.Bool().Draw(t, "single") { // exercise the fast path of NameOf
			start := rapid.IntRange(2, len(w.bases)-1).Draw(t, "at")
			v = &Variant{Range: Range{start, start}, Ref: w.bases[start-1 : start], Alt: drawBases(t, 1)}
		}
		c := w.p.Predict(v)
		if one, other := w.p.NameOf(v, &c, Stretch{1, w.bases}), w.p.Name(v, Stretch{1, w.bases}); one != other {
			t.Fatalf("%+v of %+v has NameOf %+v, but Name %+v", v, w.p.Transcript, one, other)
		}
	})
}

func TestMirroringChangesOnlyStrand(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawWorld(t)
		v := w.drawVariant(t)
		size := len(w.bases)
		m, err := Prepare(mirrorTranscript(size, w.p.Transcript))
		if err != nil {
			t.Fatal(err)
		}
		o := mirrorVariant(size, v)
		one, other := w.p.Predict(v), m.Predict(o)
		one.Names, other.Names = w.p.Name(v, Stretch{1, w.bases}), m.Name(o, Stretch{1, onStrand(w.bases, -1)})
		other.HGVSOffset = -other.HGVSOffset
		if one != other {
			t.Fatalf("%+v of %+v:\n%+v, mirrored\n%+v", v, w.p.Transcript, one, other)
		}
	})
}

func TestHGVSRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawWorld(t)
		v := w.drawVariant(t)
		genome := Stretch{1, w.bases}
		check := func(text string, locate func(hgvs.Name) (Variant, error)) {
			if text == "" {
				return
			}
			n, err := hgvs.Parse(text)
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			back, err := locate(n)
			if err != nil {
				t.Fatalf("%+v is named %s: %v", v, text, err)
			}
			if got, want := w.apply(&back), w.apply(v); got != want {
				t.Fatalf("%+v is named %s, which is read as %+v", v, text, back)
			}
		}
		check(GenomicName("1", 'g', v, genome), func(n hgvs.Name) (Variant, error) { return Locate(n, genome) })
		check(w.p.Name(v, genome).HGVSTranscript, func(n hgvs.Name) (Variant, error) { return w.p.Locate(n, genome) })
	})
}

// TestInconsistentInput checks that wrong reference alleles, arbitrary RNA edits and unknown bases cause no panic.
func TestInconsistentInput(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawWorld(t)
		tr := *w.p.Transcript
		tr.StartPhase = rapid.IntRange(0, 2).Draw(t, "phase")
		tr.Spliced += "NNNNNNNNNNNN"
		for range rapid.IntRange(0, 2).Draw(t, "edits") {
			start := rapid.IntRange(1, len(tr.Spliced)).Draw(t, "edit")
			tr.RNAEdits = append(tr.RNAEdits, Edit{Range{start, start + rapid.IntRange(-1, 3).Draw(t, "edited")},
				drawBases(t, rapid.IntRange(0, 4).Draw(t, "edit"))})
		}
		if rapid.Bool().Draw(t, "protein edit") {
			tr.ProteinEdits = []Edit{{Range{2, 4}, "U"}}
		}
		p, err := Prepare(&tr)
		if err != nil {
			t.Skip(err)
		}
		start := rapid.IntRange(1, len(w.bases)).Draw(t, "start")
		v := &Variant{
			Range: Range{start, start + rapid.IntRange(-1, 40).Draw(t, "length")},
			Ref:   rapid.SampledFrom([]string{"", "A", "ACGT", "N"}).Draw(t, "ref"),
			Alt:   rapid.SampledFrom([]string{"", "A", "ACGTT", "N", "acg", "<DEL>"}).Draw(t, "alt"),
			Kind:  Kind(rapid.IntRange(0, int(OtherKind)).Draw(t, "kind")),
		}
		for _, v := range []Variant{*v, v.Shift(p.Strand, Stretch{1, w.bases})} {
			if c := p.Predict(&v); c.Terms == 0 {
				t.Fatalf("%+v has no terms", v)
			}
			p.Name(&v, Stretch{1, w.bases})
		}
	})
}
