package ensembl

import "testing"

func TestDefaultLimitsAreThoseOfEnsembl(t *testing.T) {
	want := Limits{Sequence: 10_000_000, Overlap: 5_000_000, Alignment: 10_000_000, StructuralVariant: 10_000_000,
		Post: 1000, PostSequence: 50, PostVEP: 200}
	if got := (Limits{}).WithDefaults(); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}

	own := Limits{Sequence: 1, Overlap: 2, Alignment: 3, StructuralVariant: -1, Post: 4, PostSequence: 5, PostVEP: 6}
	if got := own.WithDefaults(); got != own {
		t.Errorf("%+v became %+v", own, got)
	}
}
