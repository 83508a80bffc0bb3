package varfile

import (
	"strings"
	"sync/atomic"
	"testing"
)

func TestOnlyFormulasOfTheUserAreGuarded(t *testing.T) {
	const (
		kept    = "0/1 1/1 1/2 1|1 0/1/1 ./. ./1 1/10 12/12 -/A -|AT +/- +/fl + -inf +1.5 '=1 03/04 SEPT2"
		guarded = `=1/1 -1/2 +A1/B1 -A/B @A/B +1+1 -cmd|x`
	)

	for prefix, texts := range map[string]string{"": kept, "'": guarded} {
		for text := range strings.FieldsSeq(texts) {
			cells := Cells{Guarded: new(atomic.Int64)}
			got, apostrophes := cells.OfUser([]string{text})
			cells.Count(apostrophes)
			if count := int(cells.Guarded.Load()); got != prefix+text+"\t" || count != len(prefix) {
				t.Errorf("%s becomes %q and counts %d times, want %q", text, got, count, prefix+text)
			}
		}
	}
}

func TestRawCellsKeepTheirValues(t *testing.T) {
	got, _ := Cells{Raw: true}.OfUser([]string{"=1+1", "SEPT2", "a\tb\nc", `"a" b`, `5" x`, " a "})
	want := "=1+1\tSEPT2\t\"a\tb\nc\"\t" + `"""a"" b"` + "\t5\" x\t a \t"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestGuardStandsInsideTheQuotes(t *testing.T) {
	got, _ := Cells{}.OfUser([]string{"\t=1", "a\n=1", `"=1"`, " =1"})
	want := "\"'\t=1\"\t\"a\n=1\"\t" + `"""=1"""` + "\t' =1\t"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCountGuarded(t *testing.T) {
	cells := Cells{Guarded: new(atomic.Int64)}
	cells.CountGuarded([]byte("1\t'-3-5\t'@x\t'SEPT2\t5'-UTR\t'x' is unknown\n2\t'=a'=b\n"))
	if got := cells.Guarded.Load(); got != 3 {
		t.Errorf("counted %d cells, want 3", got)
	}
}
