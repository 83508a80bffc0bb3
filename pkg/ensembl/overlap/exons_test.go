package overlap

import "testing"

// As in the Perl server, an exon that shares only an end of the slice counts only if it has no other base.
func TestExonsAtTheEndsOfASlice(t *testing.T) {
	const from, to = 10, 20

	for exon, want := range map[[2]int64]bool{
		{5, 9}: false, {5, 10}: false, {5, 11}: true, {10, 10}: true, {10, 20}: true, {12, 18}: true, {5, 25}: true,
		{20, 20}: true, {19, 25}: true, {20, 25}: false, {21, 25}: false,
	} {
		if got := touches(exon[0], exon[1], from, to); got != want {
			t.Errorf("%v touches %d-%d: %t", exon, from, to, got)
		}
	}

	for position, want := range map[int64]bool{4: false, 5: true, 7: true, 9: true, 10: false} {
		if got := touches(5, 9, position, position); got != want {
			t.Errorf("5-9 touches the base %d: %t", position, got)
		}
	}
}
