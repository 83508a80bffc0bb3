package vepcache

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"mirrornet/pkg/genome/format/tabix"
)

// binSize is the number of bases whose known variants are read from an indexed file together.
const binSize = 4096

// indexedLines calls each with the known variants of every bin from start to end. The index knows only where a variant
// starts.
func (c *Cache) indexedLines(ctx context.Context, chromosome string, start, end int, each func(*lines) error) error {
	folder := c.names.folder(chromosome)
	l, err := c.list(ctx, folder)
	if err != nil || !l.indexed {
		return err
	}

	for n := (max(start, 1) - 1) / binSize; n*binSize < min(end, maxStart); n++ {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}

		bin, err := c.bins.Get(ctx, key{"bin", folder, n}, func(ctx context.Context) (any, int64, error) {
			return c.loadBin(ctx, folder, n)
		})
		if err != nil {
			return err
		}
		if err := each(bin.(*lines)); err != nil {
			return err
		}
	}
	return nil
}

// loadBin reads the known variants that start in the n-th bin.
func (c *Cache) loadBin(ctx context.Context, folder string, n int) (*lines, int64, error) {
	table, err := c.table(ctx, folder)
	if err != nil {
		return nil, 0, err
	}

	sequence := folder
	if names := table.Sequences(); len(names) == 1 { // the folder may have been renamed, as from 7 to chr7
		sequence = names[0]
	}

	var text strings.Builder
	err = table.EachFrom(ctx, sequence, n*binSize+1, (n+1)*binSize, func(line []byte) error {
		text.Write(line)
		return text.WriteByte('\n')
	})
	if err != nil {
		return nil, 0, err
	}

	l, err := c.columns.index(text.String(), "\t")
	if err != nil {
		return nil, 0, fmt.Errorf("%s: from position %d, %w. Unpack the VEP cache again", table.Name(), n*binSize+1, err)
	}
	return l, l.size() + int64(text.Cap()-text.Len()), nil
}

// table opens the indexed file of a folder.
func (c *Cache) table(ctx context.Context, folder string) (*tabix.File, error) {
	table, err := c.memory.Get(ctx, key{"all_vars", folder, 0}, func(context.Context) (any, int64, error) {
		if err := c.unchanged(); err != nil {
			return nil, 0, err
		}
		t, err := tabix.Open(filepath.Join(c.info.Folder, folder, indexedFile))
		return t, openTable, err
	})
	if err != nil {
		return nil, err
	}
	return table.(*tabix.File), nil
}

// openTable is the estimated memory of an open table, including its index and blocks. The garbage collector closes the
// file of an evicted table.
const openTable = 4 << 20
