package tabix

import (
	"bytes"
	"context"
	"maps"
	"math"
	"slices"
)

// Spread returns up to so many lines of some sequences, from all parts of the file and in its order.
func (f *File) Spread(ctx context.Context, sequences []string, most int) (lines [][]byte, _ error) {
	blocks := f.blocksWith(sequences, most)

	// So few blocks would give too few lines, and can be read whole.
	if len(blocks) < most {
		return f.spreadOfAll(ctx, sequences, most)
	}

	for _, block := range evenly(slices.Sorted(maps.Keys(blocks)), most) {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}

		line, err := f.lineOf(block, blocks[block], sequences)
		if err != nil {
			return nil, err
		}
		if line != nil {
			lines = append(lines, line)
		}
	}
	return lines, nil
}

// blocksWith returns blocks that hold lines of some sequences, each with a chunk that reaches into it. It leaves out
// the later blocks of a chunk if there are enough without them, because each must be read to find the next.
func (f *File) blocksWith(sequences []string, enough int) map[int64]chunk {
	var chunks []chunk
	for i, name := range f.index.names {
		if !slices.Contains(sequences, name) {
			continue
		}
		for _, b := range f.index.sequences[i].bins {
			chunks = append(chunks, b.chunks...)
		}
	}

	blocks := map[int64]chunk{}
	keep := func(block int64, k chunk) {
		// The choice must not depend on the order of the bins.
		if kept, ok := blocks[block]; !ok || k.from < kept.from {
			blocks[block] = k
		}
	}

	for _, k := range chunks {
		keep(offset(k.from).File, k)
	}
	if len(blocks) >= enough {
		return blocks
	}

	for _, k := range chunks {
		later := f.blocksOf(k)
		for i := range later {
			keep(later[i].block, k)
		}
	}
	return blocks
}

// lineOf returns a line of some sequences in or near a block that the chunk k reaches into. It may return nil.
func (f *File) lineOf(block int64, k chunk, sequences []string) (found []byte, _ error) {
	take := func(line []byte) {
		isRow := len(line) > 0 && line[0] != f.index.Comment
		if isRow && slices.Contains(sequences, string(cut(line, f.index.Sequence))) {
			found = bytes.Clone(line)
		}
	}

	// This spares the decompression of the whole block.
	err := f.table.Peek(block, func(data []byte) bool {
		_, line, isWhole := lineAfter(data, 0)
		if isWhole {
			take(line)
		}
		return isWhole
	})
	if found != nil || err != nil {
		return found, err
	}

	// The block begins with another sequence, or its lines are longer than it.
	s := splitter{each: func(line []byte) (bool, error) {
		take(line)
		return false, nil
	}}
	err = s.read(f.table, k.from, nil)
	return found, err
}

// spreadOfAll is like Spread, but reads all lines of the sequences.
func (f *File) spreadOfAll(ctx context.Context, sequences []string, most int) (lines [][]byte, _ error) {
	for _, name := range sequences {
		err := f.Each(ctx, name, 1, math.MaxInt32, func(line []byte) error {
			lines = append(lines, bytes.Clone(line))
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return evenly(lines, most), nil
}

// evenly returns up to so many items of a list, at equal distances.
func evenly[T any](list []T, most int) []T {
	if len(list) <= most {
		return list
	}

	chosen := make([]T, most)
	for i := range chosen {
		chosen[i] = list[(2*i+1)*len(list)/(2*most)]
	}
	return chosen
}
