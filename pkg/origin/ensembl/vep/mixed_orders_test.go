package vep_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/protocol/apispec"
)

func TestIndelsAreMarkedAmongSwappedSNVs(t *testing.T) {
	// The genome has CAG, so the last indel fits only as it is written.
	indels := []string{"7-43810-CA-C", "7-43810-C-CA", "7-43810-C-CT"}

	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		for _, c := range []struct {
			query          string
			sound, swapped int
			marked         int
		}{
			{"", 20, 3, 2}, {"", 20, 2, 0}, {"", 147, 3, 2}, {"", 197, 3, 0}, {"?input_assembly=GRCh38", 20, 3, 2},
		} {
			snvs := slices.Concat(slices.Repeat([]string{swapped}, c.swapped), slices.Repeat([]string{fits}, c.sound))
			list := listOf("variants", slices.Concat(indels, snvs)...)

			// A list is judged as a whole. A stream counts the lines so far.
			for _, request := range [][2]string{{apispec.JSON, list}, {apispec.NDJSON, list},
				{apispec.NDJSON, strings.Join(slices.Concat(snvs, indels), "\n")},
				{apispec.NDJSON, "##assembly-verdict=none\n" + strings.Join(slices.Concat(indels, snvs), "\n")}} {
				_, got := post(t, server, "/vep/human/region"+c.query, request[0], request[1])
				if marked := strings.Count(got, `"ambiguous_input"`); marked != c.marked {
					t.Errorf("%+v as %s, %.40q: %d indels are marked", c, request[0], request[1], marked)
				}
			}
		}
	})
}
