package vep_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/protocol/apispec"
)

// A shuffled list is annotated in the genome's order. Each line still gets the result that it has alone, in its place.
func TestShuffledList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)

		kinds := []string{"rs699", "rs56116432", "COSM476", "rs1", "wibble", "BRAF:p.Val600Glu", "NOSUCH:c.1A>G",
			"ENSP00000288602:p.Val600Glu", "7 43810 . C A . . .", "7:43809:C:"}
		for i := range 20 {
			kinds = append(kinds, fmt.Sprintf("ENST00000288602:c.%ddel", 1+90*i), fmt.Sprintf("7:g.%ddel", 1000+9000*i),
				fmt.Sprintf("X:g.%ddup", 20_000+1000*i))
		}

		for _, format := range []string{apispec.NDJSON, apispec.VCF} {
			annotate := func(lines ...string) (records string) {
				_, got := post(t, server, "/vep/human/region?hgvs=1", format, strings.Join(lines, "\n"))
				if format == apispec.VCF {
					_, got, _ = strings.Cut(got, "\tINFO\n")
				}
				return got
			}

			var lines []string
			want := ""
			for _, i := range rand.New(rand.NewPCG(1, 2)).Perm(len(kinds)) {
				alone := annotate(kinds[i])
				if strings.Contains(alone, "line 1") { // it would have another number in the list
					continue
				}
				lines, want = append(lines, kinds[i]), want+alone
			}

			if got := annotate(lines...); got != want || len(lines) < 60 {
				t.Errorf("%d lines as %s give\n%s\nand alone they give\n%s", len(lines), format, got, want)
			}
		}
	})
}
