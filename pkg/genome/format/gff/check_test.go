package gff

import (
	"strings"
	"testing"
)

// Copies under a Parent or a transcript row stay joined, so these signs are all that shows them.
func TestSignsOfJoinedCopies(t *testing.T) {
	for sign, rows := range map[string]string{
		"several start or stop codons": `1 . mRNA 1 109 . + . ID=t
1 . CDS 1 6 . + 0 Parent=t
1 . start_codon 1 3 . + 0 Parent=t
1 . CDS 101 106 . + 0 Parent=t
1 . start_codon 101 103 . + 0 Parent=t
`,
		"an exon number": `1 . ncRNA 1 109 . + . ID=t
1 . exon 1 9 . + . Parent=t;exon_number=1
1 . exon 101 109 . + . Parent=t;exon_number=1
`,
		"run of exons": `1 . exon 1 9 . + . Parent=t
1 . exon 21 40 . + . Parent=t
1 . exon 30001 30009 . + . Parent=t
1 . exon 30021 30040 . + . Parent=t
`,
		"of exons": `1 . exon 1 20 . + . Parent=t
1 . CDS 12 20 . + 0 Parent=t
1 . exon 41 70 . + . Parent=t
1 . CDS 41 49 . + 0 Parent=t
1 . exon 30001 30020 . + . Parent=t
1 . CDS 30012 30020 . + 0 Parent=t
1 . exon 30041 30070 . + . Parent=t
1 . CDS 30041 30049 . + 0 Parent=t
`,
		"no row spans": `1 . exon 1 9 . + . Parent=t
1 . exon 3000001 3000009 . + . Parent=t
`,
		"Mb apart": `1 . ncRNA 1 9 . + . ID=t;Parent=g
1 . ncRNA 3000001 3000009 . + . ID=u;Parent=g
`,
	} {
		warnings := mustRead(t, withTabs(rows)).Warnings
		if len(warnings) != 1 || warnings[0].Code != JoinedCopies || !strings.Contains(warnings[0].Message, sign) {
			t.Errorf("%s: got %+v", sign, warnings)
		}
	}
}
