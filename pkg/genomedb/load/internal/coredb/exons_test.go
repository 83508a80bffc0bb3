package coredb

import (
	"testing"

	"mirrornet/pkg/genomedb/load/internal/gff"
)

func TestPhasesAtTheEndsOfTheCDS(t *testing.T) {
	cds := &gff.CDS{Start: 11, End: 40}

	for _, tt := range []struct {
		first, last     int
		phase, endPhase int8
	}{
		{1, 10, -1, -1},
		{1, 11, -1, 1},
		{10, 21, -1, 2},
		{11, 22, 0, 0},
		{12, 39, 1, 2},
		{13, 40, 2, 0},
		{40, 41, 2, -1},
		{41, 50, -1, -1},
	} {
		if phase, endPhase := phases(cds, tt.first, tt.last); phase != tt.phase || endPhase != tt.endPhase {
			t.Errorf("%+v: got %d and %d", tt, phase, endPhase)
		}
	}
}
