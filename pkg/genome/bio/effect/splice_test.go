package effect

import (
	"strings"
	"syscall"
	"testing"
	"time"
)

// A longer allele spans more introns. Its time must not be the product of the two.
func TestTimeOfLongAlleleDoesNotGrowWithIntrons(t *testing.T) {
	if testing.Short() {
		t.Skip("benchmark: a ratio of CPU times")
	}

	const length = 40_000
	v := &Variant{Range: Range{1, length}, Ref: strings.Repeat("AC", length/2), Alt: strings.Repeat("GC", length/2)}

	// CPU time does not grow when the cores are busy.
	cost := func(exons int) time.Duration {
		transcript := &Transcript{Strand: 1}
		for start := 1; start < length; start += length / exons {
			transcript.Exons = append(transcript.Exons, Range{start, start + 9})
		}
		p := prepare(t, transcript)

		var before, after syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &before)
		p.Predict(v)
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &after)

		return time.Duration(after.Utime.Nano() - before.Utime.Nano())
	}

	few, many := cost(2), cost(1000)
	t.Logf("%v, %v", few, many)
	if many > 30*max(few, 2*time.Millisecond) {
		t.Errorf("2 exons take %v, and 1,000 take %v", few, many)
	}
}
