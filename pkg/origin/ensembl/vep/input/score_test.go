package input

import "testing"

func TestScore(t *testing.T) {
	for _, c := range []struct {
		counts         counts
		isContradicted bool
		want           int
	}{
		{counts{}, false, 0},
		{counts{fits: 3}, false, -6},
		{counts{fits: 1, neither: 2}, false, 6},
		{counts{fits: 1, swapped: 1}, false, 1},
		{counts{fits: 2, swapped: 8}, false, -4}, // the swapped reading is the better one
		{counts{either: 5, neither: 3}, false, 7},
		{counts{}, true, 21},
		{counts{fits: 8}, true, 5},
		{counts{swapped: 30}, true, -3},
	} {
		if got := score(c.counts, c.isContradicted); got != c.want {
			t.Errorf("%+v, contradicted %t: %d, want %d", c.counts, c.isContradicted, got, c.want)
		}
	}
}

func TestBothSumsOfAStreamAreBounded(t *testing.T) {
	for _, c := range []struct {
		before, after counts
		want          int
	}{
		{counts{fits: 1000}, counts{neither: 5}, 0},
		{counts{swapped: 1000}, counts{neither: 5}, 0},
		{counts{neither: 1000}, counts{fits: 10}, 0},
		{counts{neither: 1000}, counts{swapped: 20}, 0},
	} {
		if got := (sums{}).plus(c.before).bounded().plus(c.after).score(); got != c.want {
			t.Errorf("%+v and then %+v: %d, want %d", c.before, c.after, got, c.want)
		}
	}
}
