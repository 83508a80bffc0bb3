package vep_test

import (
	"testing"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/goldentest"
	"mirrornet/pkg/ensembl/vep"
)

// TestGolden compares the module with the Perl server's recorded responses.
func TestGolden(t *testing.T) {
	groups := []string{"vep", "variant_recoder"}

	rep := goldentest.Run(t, []ensembl.Module{vep.Module()}, goldentest.Groups(groups...))
	for _, group := range groups {
		if rep.Groups[group] == nil {
			t.Errorf("no record of the group %s was compared", group)
		}
	}
	for _, d := range rep.Diffs {
		if goldentest.ByLot[d.Record.ID] == "" {
			t.Errorf("%s differs: %s", d.Record.ID, d.Why)
		}
	}
}
