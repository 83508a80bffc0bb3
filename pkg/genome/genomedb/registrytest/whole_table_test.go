package registrytest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/test/kit/fixture"
)

func TestWholeTableIsReadWhenSingleQueriesHavePaidForIt(t *testing.T) {
	human, _ := fixture.OpenSample(t).Resolve("human")

	for _, c := range []struct {
		name          string
		rows, rowSize int64
		fault         error
		want          []int // the calls of Get that read the table
	}{
		{name: "small", rows: 100, rowSize: 1, want: []int{64}},
		{name: "large", rows: 1600, rowSize: 1, want: []int{164}},
		{name: "too large for the memory", rows: 100, rowSize: 1 << 30},
		{name: "unreadable", rows: 100, rowSize: 1, fault: errors.New("no disk"), want: []int{64, 128, 192}},
	} {
		var call int
		var reads []int

		table := &genomedb.WholeTable[string]{DB: human.Core(), Count: fmt.Sprint("SELECT ", c.rows), RowSize: c.rowSize,
			Read: func(context.Context) (*string, int64, error) {
				reads = append(reads, call)
				return new("rows"), 4, c.fault
			}}

		for call = 1; call <= 200; call++ {
			held := table.Get(t.Context()) != nil
			if want := len(reads) > 0 && c.fault == nil; held != want {
				t.Fatalf("%s: call %d gets the table: %v, want %v", c.name, call, held, want)
			}
		}

		if !slices.Equal(reads, c.want) {
			t.Errorf("%s: it is read at the calls %v, want %v", c.name, reads, c.want)
		}
	}
}
