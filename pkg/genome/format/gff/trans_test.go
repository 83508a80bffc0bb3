package gff

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestTransSplicingInAnyOrder(t *testing.T) {
	cases := map[string]struct{ rows, want string }{
		"by the UTRs": {
			"exon 501 520 . - .|CDS 501 509 . - .|exon 401 409 . - .|CDS 401 409 . - .|exon 101 120 . + .|" +
				"CDS 101 109 . + .|exon 601 610 . - .|exon 201 210 . + .",
			"610-601 520-501 409-401 101-120 201-210 t 22..48",
		},
		"by the codons": {
			"CDS 501 509 . - 0|start_codon 507 509 . - 0|CDS 401 409 . - 0|CDS 101 106 . + 0|stop_codon 107 109 . + 0",
			"509-501 409-401 101-109 t 1..27",
		},
		"by the phases": {
			"CDS 501 510 . - 0|CDS 401 410 . - 2|CDS 101 109 . + 1",
			"510-501 410-401 101-109 t 1..29",
		},
		"there and back": {
			"CDS 701 710 . + 0|start_codon 701 703 . + 0|CDS 401 410 . - 2|CDS 101 107 . + 1|stop_codon 108 110 . + 0",
			"701-710 410-401 101-110 t 1..30",
		},
	}

	for title, c := range cases {
		rows := strings.Split(c.rows, "|")
		random := rand.New(rand.NewPCG(1, 2))

		for range 50 {
			random.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })

			var text strings.Builder
			for _, row := range rows {
				fmt.Fprintf(&text, "1 . %s gene_id \"g\"; transcript_id \"t\";\n", row)
			}

			got := summary(mustRead(t, withTabs(text.String())))
			if want := "g t protein_coding " + c.want + " trans_spliced"; got != want {
				t.Fatalf("%s: got %s, want %s, from\n%s", title, got, want, &text)
			}
		}
	}
}
