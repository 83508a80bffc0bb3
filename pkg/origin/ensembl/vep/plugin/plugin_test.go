package plugin

import (
	"testing"

	"mirrornet/pkg/genome/bio/effect"
)

func TestBlosum62(t *testing.T) {
	for change, want := range map[string]int{"K/R": 2, "R/K": 2, "V/I": 3, "W/D": -4, "A/C": 0, "Y/F": 3} {
		if got, ok := Blosum62(change); !ok || got != want {
			t.Errorf("%s has %d, %v; want %d", change, got, ok, want)
		}
	}

	for _, change := range []string{"", "K", "K/*", "U/C", "K/X", "-/K", "KL/RL"} {
		if _, ok := Blosum62(change); ok {
			t.Errorf("%q has a score", change)
		}
	}
}

func TestEscapesNMD(t *testing.T) {
	span := func(start, end int) effect.Range { return effect.Range{Start: start, End: end} }
	forward := &effect.Transcript{Strand: 1, Exons: []effect.Range{span(1, 300), span(401, 700), span(801, 900)}}
	reverse := &effect.Transcript{Strand: -1, Exons: []effect.Range{span(801, 900), span(401, 700), span(1, 300)}}
	single := &effect.Transcript{Strand: 1, Exons: []effect.Range{span(1, 900)}}

	for _, c := range []struct {
		on         *effect.Transcript
		term       effect.Term
		place, cds int
		want       bool
	}{
		{forward, effect.StopGained, 101, 101, true},
		{forward, effect.StopGained, 102, 102, false},
		{forward, effect.Frameshift, 648, 548, false},
		{forward, effect.Frameshift, 649, 549, true},
		{forward, effect.StopGained, 801, 601, true},
		{forward, effect.SpliceAcceptor, 801, 601, true},
		{forward, effect.SpliceDonor, 700, 600, true},
		{forward, effect.Missense, 801, 601, false},
		{forward, effect.SpliceAcceptor, 800, 0, false},
		{reverse, effect.StopGained, 649, 152, false},
		{reverse, effect.StopGained, 453, 348, false},
		{reverse, effect.StopGained, 452, 349, true},
		{reverse, effect.StopGained, 10, 691, true},
		{single, effect.StopGained, 400, 400, true},
	} {
		if got := EscapesNMD(c.on, effect.SetOf(c.term), span(c.place, c.place), span(c.cds, c.cds)); got != c.want {
			t.Errorf("%s at %d on strand %d: got %v", c.term, c.place, c.on.Strand, got)
		}
	}
}

func TestMeant(t *testing.T) {
	options := []string{"hgvs", "GO", "CADD", "canonical", "pick", "pick_allele", "shift_3prime", "tsl", "mane"}

	for name, want := range map[string]string{
		"HGVS": "hgvs", "hgsv": "hgvs", "hgv": "hgvs", "go": "GO", "cadd": "CADD", "cannonicle": "", "canonicle": "canonical",
		"pick-allele": "pick_allele", "shift3prime": "shift_3prime", "_": "", "t": "", "g": "", "ts": "", "name": "",
		"page": "", "api_key": "", "": "",
	} {
		if got := Meant(name, options); got != want {
			t.Errorf("%q means %q, want %q", name, got, want)
		}
	}
}

// The sums are those of the rows of NCBI's matrix.
func TestEveryRowOfBlosum62(t *testing.T) {
	const all = "ARNDCQEGHILKMFPSTWYV"
	for i, want := range []int{
		-16, -21, -18, -26, -31, -12, -17, -34, -17, -27, -25, -17, -13, -25, -32, -11, -14, -32, -16, -22,
	} {
		sum := 0
		for _, other := range all {
			score, _ := Blosum62(all[i:i+1] + "/" + string(other))
			sum += score
		}
		if sum != want {
			t.Errorf("the scores of %c add up to %d, want %d", all[i], sum, want)
		}
	}
}
