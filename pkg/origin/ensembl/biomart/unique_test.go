package biomart

import (
	"strconv"
	"testing"

	"mirrornet/pkg/genome/genomedb/memory"
)

func TestDistinctLinesInLimitedMemory(t *testing.T) {
	const distinct = 5 * linesPerBlock

	for _, c := range []struct {
		name       string
		borrowed   int64 // the blocks that the budget allows
		onePass    bool
		keepsOrder bool
	}{
		{"no budget", 0, false, false},
		{"a small budget", 1, false, false},
		{"enough", 5, true, false},
		{"in order, without a budget", 0, false, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			defer memory.SetBudget(memory.SetBudget(2 * c.borrowed * linesPerBlock * bytesPerLine))

			s := lineSet{keepsOrder: c.keepsOrder}
			passes, largest := 0, 0

			// A line comes again both soon and much later.
			generate := func(add addLine) error {
				passes++
				for i := range 4 * distinct {
					if err := add(strconv.AppendInt(nil, int64(i/2%distinct), 10)); err != nil {
						return err
					}
					largest = max(largest, len(s.seen))
				}
				return nil
			}

			sent := make([]int, distinct)
			next := 0
			err := s.distinct(generate, func(line []byte) error {
				n, err := strconv.Atoi(string(line))
				if c.keepsOrder && n != next {
					t.Fatalf("line %d was sent in the place of line %d", n, next)
				}

				next++
				sent[n]++
				return err
			})
			s.release()
			if err != nil {
				t.Fatal(err)
			}

			for line, times := range sent {
				if times != 1 {
					t.Fatalf("line %d was sent %d times", line, times)
				}
			}
			if int64(largest) > (1+c.borrowed)*linesPerBlock || (passes == 1) != c.onePass || borrowedBlocks.Load() != 0 {
				t.Errorf("%d passes held up to %d lines, and kept %d blocks", passes, largest, borrowedBlocks.Load())
			}
		})
	}
}
