package sequence_test

import (
	"fmt"
	"strings"
	"testing"
)

// The start and end of a transcript's protein count bases of the unspliced transcript, from its 5' end.
func TestProteinIsTrimmedOnBothStrands(t *testing.T) {
	h := serve(t)

	for strand, id := range map[string]string{"forward": "ENST00000380152", "reverse": "ENST00000369980"} {
		at := "/sequence/id/" + id
		protein := text(t, h, at+"?type=protein")

		codingStart := strings.Index(text(t, h, at+"?type=genomic"), text(t, h, at+"?type=cds")[:24])
		if codingStart < 0 {
			t.Fatalf("%s: the first eight codons are not in one exon", strand)
		}

		// The middle base of a codon is safe from the Perl server's shifts by one.
		third, seventh := codingStart+3*3-1, codingStart+7*3-1
		for query, want := range map[string]string{
			fmt.Sprint("start=", third):                   protein[2:],
			fmt.Sprint("end=", seventh):                   protein[:7],
			fmt.Sprint("start=", third, "&end=", seventh): protein[2:7],
		} {
			if got := text(t, h, at+"?type=protein&"+query); got != want {
				t.Errorf("%s, %s: got %.20s, want %.20s", strand, query, got, want)
			}
		}
	}
}
