package haplotypes

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio"
)

func TestChanges(t *testing.T) {
	for _, c := range [][3]string{
		{"MKLV*", "MKLV*", "[]"}, {"MKLV*", "MRIV*", "[2KL>RI]"}, {"MKKKV*", "MKKV*", "[4delK]"},
		{"MKV*", "MKACDEV*", "[3ins{4}]"}, {"MACDEFGH", "MCDEFWGH", "[2delA 7insW]"},
		{"AC", "CA", "[1insC 3delC]"}, {"MKKV", "MKKKV", "[4insK]"}, {"MACV", "MKV", "[2A>K 3delC]"}, // ties
	} {
		if got := fmt.Sprint(align(c[0], c[1], 2).changes()); got != c[2] {
			t.Errorf("%s and %s: %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestSelenocysteineSurvivesOtherVariants(t *testing.T) {
	r := reference{cds: "ATGAAATGACCCTAA", protein: "MKUP*", literal: "MK*P*"}
	r.codons, _ = bio.Codons(1)
	for want, e := range map[string]*edit{"MUP*": {from: 3, to: 6}, "MKWP*": {from: 8, to: 9, bases: "G"},
		"M*": {from: 3, to: 4, bases: "T"}} {
		if got := r.proteinOf(r.apply([]*edit{e})); got != want {
			t.Errorf("%+v: %s, want %s", e, got, want)
		}
	}
}

func FuzzAlign(f *testing.F) {
	f.Add("ACGTACGT", "ACTTTACG", uint8(1))
	f.Fuzz(func(t *testing.T, ref, alt string, margin uint8) {
		letters := strings.NewReplacer("-", "").Replace
		ref, alt = letters(ref), letters(alt)
		for _, a := range []alignment{align(ref, alt, int(margin)), alignEnds(ref, alt)} {
			if len(a[0]) != len(a[1]) || letters(a[0]) != ref || letters(a[1]) != alt || (a.changes() == nil) != (ref == alt) {
				t.Errorf("%q and %q: %q", ref, alt, a)
			}
		}
	})
}

// bestScore tries all alignments.
func bestScore(a, b string) int {
	if a == "" || b == "" {
		return -len(a) - len(b)
	}

	pair := -1
	if a[0] == b[0] {
		pair = 1
	}
	return max(pair+bestScore(a[1:], b[1:]), bestScore(a[1:], b)-1, bestScore(a, b[1:])-1)
}

func TestAlignmentsAreOptimal(t *testing.T) {
	words := []string{""}
	for i := 0; len(words[i]) < 4; i++ {
		words = append(words, words[i]+"A", words[i]+"C")
	}

	for _, ref := range words {
		for _, alt := range words {
			a, total := align(ref, alt, 2), 0
			for i := range len(a[0]) {
				total += score(a[0][i], a[1][i])
			}

			letters := strings.ReplaceAll(a[0]+" "+a[1], "-", "")
			if letters != ref+" "+alt || total != bestScore(ref, alt) {
				t.Errorf("%q and %q: %q scores %d", ref, alt, a, total)
			}
		}
	}
}

func TestGapBeforeTheCommonSuffix(t *testing.T) {
	for _, c := range [][3]string{
		{"MACDEV", "MKEV", "[2A>K 3delCD]"}, {"EV", "MACEV", "[1insMAC]"}, {"MEV", "EV", "[1delM]"},
	} {
		if got := fmt.Sprint(alignEnds(c[0], c[1]).changes()); got != c[2] {
			t.Errorf("%s and %s: %s, want %s", c[0], c[1], got, c[2])
		}
	}
}
