// Package tabix looks up the lines of a table by genomic interval. The table must be sorted by position, compressed
// with bgzip, and indexed with tabix (.tbi or .csi).
package tabix

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"mirrornet/pkg/genome/format/bgzip"
)

// File is an open table. It is safe for concurrent use.
type File struct {
	table *bgzip.File
	index *index

	mu    sync.Mutex
	lists map[chunk][]blockStart // see blocksOf
}

// maxIndex limits a decompressed index; the index of all human variants takes 3 MB. maxLine limits a line.
const (
	maxIndex = 256 << 20
	maxLine  = 16 << 20
)

// Open opens a table and its index. Of two indexes it takes the newer, unless only the older fits the table: a copy
// gives files any order of times.
func Open(name string) (*File, error) {
	table, err := bgzip.Open(name)
	if err != nil {
		return nil, err
	}

	var firstErr error
	for _, indexFile := range indexesOf(name) {
		f, err := withIndex(table, indexFile)
		if err == nil {
			return f, nil
		}
		firstErr = cmp.Or(firstErr, err)
	}

	table.Close()
	return nil, cmp.Or(firstErr, fmt.Errorf("%s has no index: neither %[1]s.tbi nor %[1]s.csi exists. Copy it too, or "+
		"make it with tabix", name))
}

// indexesOf returns the index files of a table, the newest first.
func indexesOf(name string) (files []string) {
	written := map[string]time.Time{}
	for _, file := range []string{name + ".tbi", name + ".csi"} {
		info, err := os.Stat(file)
		if err == nil {
			written[file] = info.ModTime()
		}
		if !errors.Is(err, fs.ErrNotExist) { // opening the file reports any other error
			files = append(files, file)
		}
	}

	slices.SortStableFunc(files, func(a, b string) int { return written[b].Compare(written[a]) })
	return files
}

// withIndex reads an index, and fails unless it fits the table.
func withIndex(table *bgzip.File, indexFile string) (*File, error) {
	packed, err := os.Open(indexFile)
	if err != nil {
		return nil, err
	}
	defer packed.Close()

	x, err := unpackIndex(packed)
	if err != nil {
		return nil, fmt.Errorf("%s is not a valid index (%w): make it again with tabix, or copy it again",
			indexFile, err)
	}
	if int64(x.last>>16) > table.Size() {
		return nil, fmt.Errorf("%s is shorter than its index %s expects: copy or download both again", table.Name(),
			indexFile)
	}

	f := &File{table: table, index: x, lists: map[chunk][]blockStart{}}
	if err := f.check(); err != nil {
		return nil, fmt.Errorf("%s has an outdated or mismatched index (%w): make %s again with tabix, or copy both "+
			"again", table.Name(), err, indexFile)
	}
	return f, nil
}

// check verifies that the index matches the table: each sequence starts at its indexed offset, and no data follows the
// last indexed line.
func (f *File) check() error {
	next := func(from uint64) (sequence string, err error) {
		s := splitter{each: func(line []byte) (bool, error) {
			if len(line) == 0 || line[0] == f.index.Comment {
				return true, nil
			}
			sequence = string(cut(line, f.index.Sequence))
			return false, nil
		}}
		return sequence, s.read(f.table, from, nil)
	}

	for i, s := range f.index.sequences {
		first := uint64(math.MaxUint64)
		for _, b := range s.bins {
			for _, k := range b.chunks {
				first = min(first, k.from)
			}
		}
		if len(s.bins) == 0 {
			continue
		}

		found, err := next(first)
		if err != nil {
			return err
		}
		if found != f.index.names[i] {
			return fmt.Errorf("found sequence %q where the index expects %q", found, f.index.names[i])
		}
	}

	more, err := next(f.index.last)
	if err == nil && more != "" {
		err = fmt.Errorf("the table continues after the last indexed line")
	}
	return err
}

func unpackIndex(r io.Reader) (*index, error) {
	z, err := gzip.NewReader(r)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(z, maxIndex+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxIndex {
		return nil, fmt.Errorf("it has more than %d MB", maxIndex>>20)
	}
	return readIndex(data)
}

// Close closes the file.
func (f *File) Close() error { return f.table.Close() }

// Name returns the table's path.
func (f *File) Name() string { return f.table.Name() }

// Version returns a hash of the index.
func (f *File) Version() string { return f.index.version }

// Sequences returns the table's sequence names.
func (f *File) Sequences() []string { return f.index.names }

// Columns returns the table's position columns.
func (f *File) Columns() Columns { return f.index.Columns }

// Header returns the lines before the first data line, without line endings.
func (f *File) Header() (lines []string, err error) {
	s := splitter{each: func(line []byte) (bool, error) {
		if len(lines) >= f.index.Skip && (len(line) == 0 || line[0] != f.index.Comment) {
			return false, nil
		}
		lines = append(lines, string(line))
		return true, nil
	}}
	return lines, s.read(f.table, 0, nil)
}

// Each calls each, in file order, for the lines that overlap a 1-based, inclusive interval. line is valid only during
// the call.
func (f *File) Each(ctx context.Context, sequence string, start, end int, each func(line []byte) error) error {
	if start > end { // an insertion: use both flanking bases
		start, end = end, start
	}
	return f.scan(ctx, sequence, start, end, f.index.Columns.place, false, each)
}

// scan calls each for the lines whose interval, as returned by place, overlaps start to end. If seek is set, it passes
// over the lines that begin before start without reading them.
func (f *File) scan(ctx context.Context, sequence string, start, end int,
	place func(line []byte) (first, last int, err error), seek bool, each func(line []byte) error) error {
	c := f.index.Columns
	s := splitter{each: func(line []byte) (bool, error) {
		if len(line) == 0 || line[0] == c.Comment || string(cut(line, c.Sequence)) != sequence {
			return true, nil
		}
		first, last, err := place(line)
		if err != nil || first > end {
			return false, err
		}
		if last < start {
			return true, nil
		}
		return true, each(line)
	}}
	if seek {
		s.skip = func(data []byte) []byte { return c.skipLines(data, sequence, start) }
	}

	for _, k := range f.index.chunks(sequence, start-1, end) {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		from, to := k.from, offset(k.to)
		if seek {
			from = f.skip(k, sequence, start)
		}
		if err := s.read(f.table, from, &to); err != nil || s.done {
			return err
		}
	}
	return nil
}

// Interval returns the 1-based, inclusive interval of a line of the table.
func (f *File) Interval(line []byte) (start, end int, err error) { return f.index.Columns.place(line) }

// Start returns the first position of [File.Interval], which is cheaper.
func (f *File) Start(line []byte) (int, error) { return f.index.Columns.begin(line) }

// place returns a line's 1-based, inclusive interval.
func (c Columns) place(line []byte) (start, end int, err error) {
	if start, err = c.begin(line); err != nil {
		return 0, 0, err
	}
	end = start
	switch {
	case c.VCF:
		end, _ = vcfEnd(line, start)
	case c.End != 0 && c.End != c.Start:
		if end, err = strconv.Atoi(string(cut(line, c.End))); err != nil {
			return 0, 0, c.noPlace(c.End, line)
		}
	}
	return start, max(start, end), nil
}

func (c Columns) noPlace(column int, line []byte) error {
	return fmt.Errorf("column %d is not a position: %.100q", column, line)
}

// splitter splits blocks into lines.
type splitter struct {
	each func(line []byte) (more bool, err error)
	skip func(data []byte) []byte // if not nil, it drops unwanted lines from the first block
	rest []byte                   // a line that continues in the next block
	done bool                     // each returned false
}

func (s *splitter) read(f *bgzip.File, from uint64, to *bgzip.Offset) error {
	s.rest = s.rest[:0]
	err := f.Read(offset(from), to, func(at bgzip.Offset, data []byte) (bool, error) {
		if s.skip != nil && at == offset(from) {
			data = s.skip(data)
		}

		for !s.done {
			line, after, whole := bytes.Cut(data, []byte("\n"))
			if !whole {
				s.rest = append(s.rest, data...)
				return true, checkLength(f, s.rest)
			}
			if len(s.rest) > 0 {
				s.rest = append(s.rest, line...)
				line = s.rest
			}
			if err := s.line(f, line); err != nil {
				return false, err
			}
			s.rest, data = s.rest[:0], after
		}
		return false, nil
	})
	if err == nil && len(s.rest) > 0 && !s.done { // the last line has no newline
		err = s.line(f, s.rest)
	}
	return err
}

// checkLength fails if the beginning of a line is too long for a table.
func checkLength(f *bgzip.File, line []byte) error {
	if len(line) > maxLine {
		return fmt.Errorf("%s has a line of more than %d MB: it is not a table", f.Name(), maxLine>>20)
	}
	return nil
}

func (s *splitter) line(f *bgzip.File, line []byte) error {
	more, err := s.each(bytes.TrimSuffix(line, []byte("\r")))
	s.done = !more
	if err != nil {
		return fmt.Errorf("%s: %w", f.Name(), err)
	}
	return nil
}
