package gff

import (
	"fmt"
	"slices"
	"testing"
)

// The codons of a CDS begin after its phase. A selenocysteine counts only if it is one of them.
func TestRecodingsInEveryPhase(t *testing.T) {
	const rows = "1 . mRNA 101 200 . %[1]s . ID=t\n1 . exon 101 200 . %[1]s . Parent=t\n" +
		"1 . CDS 101 200 . %[1]s %[2]d Parent=t\n1 . selenocysteine %[3]d %[4]d . %[1]s . Parent=t\n"

	for phase := range 3 {
		for shift := range 3 {
			position := 31 + shift
			var want []Recoding
			if shift == phase {
				want = []Recoding{{position, 'U'}}
			}

			for strand, start := range map[string]int{"+": 100 + position, "-": 199 - position} {
				annotation := mustRead(t, withTabs(fmt.Sprintf(rows, strand, phase, start, start+2)))
				if got := annotation.Genes[0].Transcripts[0].CDS.Recodings; !slices.Equal(got, want) {
					t.Errorf("strand %s, phase %d, base %d: got %v, want %v", strand, phase, position, got, want)
				}
			}
		}
	}
}
