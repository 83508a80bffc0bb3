package variantstore

import "testing"

func TestCountDisplayed(t *testing.T) {
	var features []Feature

	for start := int64(1); start <= 6; start++ {
		for end := start - 1; end <= 6; end++ {
			for _, details := range []Details{{Displayed: true}, {Displayed: true, Somatic: true}, {}} {
				features = append(features,
					Feature{ID: int64(len(features)), Sequence: 1, Start: start, End: end, Details: details})
			}
		}
	}

	table, err := writeFeatures(t, append(features, Feature{ID: -1, Sequence: 2, Start: 1, End: 1,
		Details: features[0].Details}))
	must(t, err)

	store := table.features(t)

	for from := int64(1); from <= 7; from++ {
		for to := from; to <= 7; to++ {
			want := 0

			for _, f := range features {
				if f.Start >= from && f.End <= to && f.Displayed && !f.Somatic {
					want++
				}
			}

			if got, err := store.CountDisplayed(t.Context(), 1, from, to); err != nil || got != want {
				t.Errorf("%d-%d has %d, %v, want %d", from, to, got, err, want)
			}
		}
	}
}

func TestNamesIgnoreTheCaseOfEveryLetter(t *testing.T) {
	if got := lowerASCII("@AZ[az"); got != "@az[az" {
		t.Errorf("got %s", got)
	}
}

func TestAdjacentFeaturesWithOneID(t *testing.T) {
	if _, err := writeFeatures(t, []Feature{{ID: 1}, {ID: 1, Start: 2}}); err == nil {
		t.Error("they are accepted")
	}
}
