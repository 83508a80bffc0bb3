package mapping_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// The sample's two assemblies of chromosome 7 differ in two places. The positions are on GRCh38.
const (
	gapStart, gapLength          = 42_001, 150 // GRCh37 lacks these bases
	inversionStart, inversionEnd = 210_001, 212_000
)

func TestEachPartNamesItsOriginalBases(t *testing.T) {
	h := serve(t)
	tests := []struct {
		name, target string
		want         []string
	}{
		{"forward into the inversion", "GRCh37/7:209128-209851:1/GRCh38", []string{
			"7:209128-209850:1 onto 7:209278-210000:1",
			"7:209851-209851:1 onto 7:212000-212000:-1",
		}},
		{"reverse into the inversion", "GRCh37/7:209128-209851:-1/GRCh38", []string{
			"7:209851-209851:-1 onto 7:212000-212000:1",
			"7:209128-209850:-1 onto 7:209278-210000:-1",
		}},
		{"reverse into the gap", "GRCh38/7:41991-42100:-1/GRCh37", []string{
			"7:41991-42000:-1 onto 7:41991-42000:-1",
		}},
		{"reverse across the gap", "GRCh38/7:41991-42155:-1/GRCh37", []string{
			"7:42151-42155:-1 onto 7:42001-42005:-1",
			"7:41991-42000:-1 onto 7:41991-42000:-1",
		}},
		{"reverse past the end, onto itself", "GRCh38/7:419991-420100:-1/GRCh38", []string{
			"7:419991-420000:-1 onto 7:419991-420000:-1",
		}},
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []string
			for _, part := range converted(t, h, "/map/human/"+tt.target) {
				got = append(got, fmt.Sprintf("%v onto %v", part.Original, part.Mapped))
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

// Mapping to another assembly and back returns the original interval, apart from gaps.
func TestAssemblies(t *testing.T) {
	h := serve(t)

	rapid.Check(t, func(t *rapid.T) {
		from, to := "GRCh37", "GRCh38"
		if rapid.Bool().Draw(t, "backward") {
			from, to = to, from
		}

		start, end := drawInterval(t)
		strand := rapid.SampledFrom([]int{1, -1}).Draw(t, "strand")
		interval := fmt.Sprintf("7:%d-%d:%d", start, end, strand)

		missing := end - start + 1
		for _, part := range converted(t, h, "/map/human/"+from+"/"+interval+"/"+to) {
			original, mapped := part.Original, part.Mapped
			missing -= original.End - original.Start + 1

			sameLength := original.End-original.Start == mapped.End-mapped.Start
			if !sameLength || original.Assembly != from || mapped.Assembly != to {
				t.Fatalf("%s: %v onto %v", interval, original, mapped)
			}

			back := converted(t, h, fmt.Sprintf("/map/human/%s/%v/%s", to, mapped, from))
			if len(back) != 1 || back[0].Mapped != original {
				t.Fatalf("%s: %v maps to %v, and back to %v", interval, original, mapped, back)
			}
		}

		if missing < 0 || missing > gapLength {
			t.Fatalf("%s: %d bases do not map", interval, missing)
		}
	})
}

// drawInterval draws an interval of chromosome 7. Many of them cross a place where the assemblies differ.
func drawInterval(t *rapid.T) (start, end int64) {
	const reach = 850

	inside := rapid.OneOf(
		rapid.Int64Range(reach+1, 419_000),
		rapid.SampledFrom([]int64{gapStart, inversionStart, inversionEnd}),
	).Draw(t, "inside")

	before := rapid.Int64Range(0, reach).Draw(t, "before")
	after := rapid.Int64Range(0, reach).Draw(t, "after")
	return inside - before, inside + after
}
