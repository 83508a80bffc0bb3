package tabix

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

func TestSpreadCoversAllPartsOfTheSequences(t *testing.T) {
	const most = 8
	wanted := []string{"1", "3"}

	for _, c := range []struct {
		name                  string
		rows, distance, width int // on each of three sequences
	}{
		{"one block", 100, 10, 1},
		{"many blocks in one bin", 2000, 1, 300},
		{"many bins", 2000, 1000, 300},
		{"lines that are longer than a block", 12, 20_000, 150_000},
	} {
		var table strings.Builder
		for _, sequence := range []string{"1", "2", "3"} {
			for i := range c.rows {
				fmt.Fprintf(&table, "%s\t%d\t%d\t%s\n", sequence, 1+i*c.distance, i, strings.Repeat("x", c.width))
			}
		}

		name := filepath.Join(t.TempDir(), "table.gz")
		write(t, name, table.String(), 2)
		f, err := Open(name)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()

		lines, err := f.Spread(t.Context(), wanted, most)
		if err != nil {
			t.Fatal(err)
		}

		halves := map[string]bool{}
		for _, line := range lines {
			row, _ := strconv.Atoi(string(cut(line, 3)))
			halves[fmt.Sprintf("%s:%d", cut(line, 1), 2*row/c.rows)] = true
		}
		if got := fmt.Sprint(halves); len(lines) != most || got != "map[1:0:true 1:1:true 3:0:true 3:1:true]" {
			t.Errorf("%s: %d lines from the halves %s, want %d from both halves of %q", c.name, len(lines), got, most, wanted)
		}
	}
}
