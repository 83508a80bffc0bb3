package cigar_test

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/cigar"
)

func TestExpand(t *testing.T) {
	for _, c := range []struct {
		line, sequence string
		width          int
		want           string
	}{
		{"2M2DM", "ACG", 1, "AC--G"},
		{"XM2Ig0DM", "ACGT", 1, ".A-T"},
		{"MDM", "ATGC", 3, "ATG---CNN"},
		{"M", "ATGTAA", 3, "ATG"},
	} {
		line, err := cigar.Parse(c.line)
		if got := line.Expand(c.sequence, c.width); err != nil || got != c.want {
			t.Errorf("%s: got %q, %v; want %q", c.line, got, err, c.want)
		}
	}
}

func TestParseErrors(t *testing.T) {
	for text, want := range map[string]string{
		"3M2S": "character 4", "3M2": "ends with a count", "99999999999999999999999M": "limit",
	} {
		if _, err := cigar.Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestInsertionsAtBoundaries(t *testing.T) {
	line, _ := cigar.Parse("2M3ID2MIM4IM")
	if part, before := line.Restrict(2, 6); part.String() != "D2MIM" || before != 5 {
		t.Errorf("Restrict: got %s after %d residues", part, before)
	}

	for residues, want := range map[[2]int][2]int{{3, 11}: {3, 6}, {2, 6}: {3, 4}, {1, 5}: {1, 2}, {2, 5}: {0, 0}} {
		if from, to := line.Span(residues[0], residues[1]); from != want[0] || to != want[1] {
			t.Errorf("Span of %v: got %d to %d, want %v", residues, from, to, want)
		}
	}
}

// FuzzLine compares operations on a line with the same operations on its aligned sequence.
func FuzzLine(f *testing.F) {
	f.Add("2X3M2D4M2IMX", uint8(3), uint8(9))
	f.Add("I5MGI", uint8(0), uint8(6))
	f.Fuzz(func(t *testing.T, text string, a, b uint8) {
		line, err := cigar.Parse(text)
		if err != nil || line.Columns()+line.Residues() > 1e4 {
			return
		}
		if again, err := cigar.Parse(line.String()); err != nil || !slices.Equal(again, line.Reverse().Reverse()) {
			t.Fatalf("%s was read back as %s, %v", line, again, err)
		}
		sequence := strings.Repeat("ACDEFGHIKLM", line.Residues()/11+1)
		aligned := line.Expand(sequence, 1)
		from, to := min(int(min(a, b)), len(aligned)), min(int(max(a, b)), len(aligned))
		part, before := line.Restrict(from, to)
		if got := part.Expand(sequence[before:], 1); got != aligned[from:to] {
			t.Fatalf("Restrict: got %q, want %q", got, aligned[from:to])
		}
		if lo, hi := line.Span(before, before+part.Residues()); aligned[lo:hi] != strings.Trim(aligned[from:to], "-.") {
			t.Fatalf("Span: got %q for %q", aligned[lo:hi], aligned[from:to])
		}
		if got := cigar.FromAligned(aligned).Expand(strings.NewReplacer("-", "", ".", "").Replace(aligned),
			1); got != aligned {
			t.Fatalf("FromAligned: got %q, want %q", got, aligned)
		}
	})
}
