package overlap

import (
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
)

// The characters are those that the specification of GFF3 reserves in column 9.
func TestGFF3EscapesReservedCharacters(t *testing.T) {
	const want = "%1B%7F%09%0A%0D%3B%3D%25%26%2C a:b/'é'"

	if got := string(appendEscaped(nil, "\x1b\x7f\t\n\r;=%&, a:b/'é'")); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestColumnsHaveNoControlCharacters(t *testing.T) {
	if got := string(appendColumn(nil, "a\tb\nc\x1bé")); got != "a b c é" {
		t.Errorf("got %q", got)
	}
}

// GFF3 forbids an end before the start.
func TestGFF3Positions(t *testing.T) {
	for want, at := range map[string]Place{
		"10\t20\t.\t+":    {Start: 10, End: 20, Strand: 1},
		"10\t10\t.\t.":    {Start: 10, End: 10},
		"11\t11\t.\t+":    {Start: 11, End: 10, Strand: 1}, // an insertion, as the Perl server writes it
		"990\t1020\t.\t-": {Start: 990, End: 20, Strand: -1, Circle: 1000},
	} {
		at.Sequence = &assembly.Sequence{Name: "p", System: &assembly.CoordSystem{Version: "A"}}
		v, fields := &structural{at, "v"}, Fields{keep: true}
		v.Fields(&fields)

		want = "p\tlab\tstructural_variant\t" + want + "\t.\tID=structural_variant:v;assembly_name=A\n"
		if got := string(appendLine(nil, v, fields.kept, "lab")); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
