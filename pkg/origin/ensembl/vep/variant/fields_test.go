package variant

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio"
)

type bases string

func (b bases) Base(place int) byte {
	if place < 1 || place > len(b) {
		return 'N'
	}
	return b[place-1]
}

// differenceInVCF compares two whole sequences. It returns the shortest record that turns one into the other, and of
// those the first.
func differenceInVCF(before, after string) string {
	for length := 1; length <= len(before); length++ {
		for start := 0; start+length <= len(before); start++ {
			head, tail := before[:start], before[start+length:]
			if len(after) > len(head)+len(tail) && strings.HasPrefix(after, head) && strings.HasSuffix(after, tail) {
				return fmt.Sprintf("1-%d-%s-%s", start+1, before[start:start+length], after[start:len(after)-len(tail)])
			}
		}
	}
	return "none"
}

func TestVCFStringsDependOnlyOnTheEditedSequence(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(n int) string {
		b := make([]byte, n)
		for i := range b {
			b[i] = "AAAC"[random.IntN(4)] // so that most alleles lie in a repeat
		}
		return string(b)
	}

	for range 5000 {
		sequence := draw(6 + random.IntN(10))
		start := random.IntN(len(sequence) + 1)
		end := min(start+random.IntN(5), len(sequence))

		var want []string
		alleles := []string{sequence[start:end]}
		for range 1 + random.IntN(3) {
			if alt := draw(random.IntN(5)); !slices.Contains(alleles, alt) {
				alleles = append(alleles, alt)
				want = append(want, differenceInVCF(sequence, sequence[:start]+alt+sequence[end:]))
			}
		}

		v := &Variant{Sequence: "1", Start: start + 1, End: end, Strand: 1 - 2*random.IntN(2)}
		for i, a := range alleles {
			if v.Strand < 0 {
				a = string(bio.ReverseComplement([]byte(a)))
			}
			alleles[i] = a
			if a == "" {
				alleles[i] = "-"
			}
		}

		v.Alleles = strings.Join(alleles, "/")
		input := fmt.Sprintf("%s at %v on strand %d of %s", v.Alleles, v.Range, v.Strand, sequence)
		v.SetAlleles(v.Alleles, random.IntN(2) == 0)

		if got := v.VCFStrings(bases(sequence)); !slices.Equal(got, want) {
			t.Fatalf("%s is %q, want %q", input, got, want)
		}

		var ofRecoder []string
		v.EachInVCF(bases(sequence), func(_ int, text string) { ofRecoder = append(ofRecoder, text) })
		if !slices.Equal(ofRecoder, want) {
			t.Fatalf("the recoder gives %s as %q, want %q", input, ofRecoder, want)
		}
	}
}

func TestVCFStringsAtLimits(t *testing.T) {
	long := "GT" + strings.Repeat("CA", 50_000) + "G"
	for name, c := range map[string]struct {
		sequence   string
		start, end int
		alleles    string
		want       string
	}{
		"a long repeat":           {long, 100_001, 100_002, "CA/-", "1-2-TCA-T"},
		"a repeat at the start":   {"AAAC", 3, 3, "A/-", "1-1-AA-A"},
		"a repeat after a gap":    {"GNNAAC", 5, 5, "A/-", "1-3-NA-N"},
		"a deletion within a gap": {"GNNNC", 4, 4, "N/-", "1-3-NN-N"},
		"a wrong reference":       {"GAACT", 4, 4, "A/-", "1-3-AA-A"},
		"a spanning deletion":     {"GAAAT", 4, 4, "A/-/*", "1-1-GA-G 1-3-AA-*"},
	} {
		v := &Variant{Sequence: "1", Start: c.start, End: c.end, Strand: 1, Alleles: c.alleles}
		if got := strings.Join(v.VCFStrings(bases(c.sequence)), " "); got != c.want {
			t.Errorf("%s: %s at %d is %s, want %s", name, c.alleles, c.start, got, c.want)
		}
	}
}
