package biomart

import (
	"bytes"
	"context"
	"io"
	"slices"
	"strconv"
	"unicode/utf8"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/protocol/martquery"
)

const (
	// writeFrom is the number of bytes that are collected before they are written.
	writeFrom = 32 << 10
	// fastaWidth is the number of letters on a line of FASTA.
	fastaWidth = 60
	// noSequence stands for the letters of a feature that lacks the kind of sequence.
	noSequence = "Sequence unavailable"
)

// addLine receives a row in the query's format, without its final newline. It must not retain the line.
type addLine func(line []byte) error

// result is the table that answers a query.
type result struct {
	columns []*attribute

	// lines generates the rows, in the same order each time. It calls endOfPage after each page of genes.
	lines func(ctx context.Context, add addLine, endOfPage func() error) error
	// distinct is set if no line comes twice in a query with uniqueRows.
	distinct bool
}

// write writes the whole response. The stamp follows only if nothing has failed.
func (r *result) write(ctx context.Context, w io.Writer, q *martquery.Query) (err error) {
	var b []byte
	if q.Header && !q.Count && q.Format != martquery.FASTA {
		b = r.appendHeader(b, q.Format)
	}

	flush := func() error {
		_, err := w.Write(b)
		b = b[:0]
		return err
	}
	add := func(line []byte) error {
		b = append(append(b, line...), '\n')
		if len(b) < writeFrom {
			return nil
		}
		return flush()
	}

	if q.UniqueRows && !r.distinct {
		var seen lineSet
		defer seen.release()
		err = seen.distinct(func(add addLine) error { return r.lines(ctx, add, flush) }, add)
	} else {
		err = r.lines(ctx, add, flush)
	}
	if err != nil {
		return err
	}

	if q.CompletionStamp && !q.Count {
		b = append(b, completionStamp...)
	}
	return flush()
}

const completionStamp = "[success]\n"

func (r *result) appendHeader(b []byte, format martquery.Format) []byte {
	for i, a := range r.columns {
		if i > 0 {
			b = append(b, separatorOf(format))
		}
		b = finishCell(append(b, a.display...), len(b), format)
	}
	return append(b, '\n')
}

// separatorOf returns the byte between two cells.
func separatorOf(format martquery.Format) byte {
	switch format {
	case martquery.CSV:
		return ','
	case martquery.FASTA:
		return '|'
	}
	return '\t'
}

// special marks the bytes for which a cell may have to change.
var special = func() (set [256]bool) {
	for c := range set {
		set[c] = c < ' ' || c >= utf8.RuneSelf || c == '"' || c == ','
	}
	return set
}()

// blankControl keeps a cell on its line and in its column.
func blankControl(r rune) rune { return max(r, ' ') }

// finishCell makes the plain value b[start:] a cell of a format.
func finishCell(b []byte, start int, format martquery.Format) []byte {
	isPlain := true
	for _, c := range b[start:] {
		if special[c] {
			isPlain = false
			break
		}
	}
	if isPlain {
		return b
	}

	if !utf8.Valid(b[start:]) {
		b = append(b[:start], bytes.ToValidUTF8(b[start:], []byte(string(utf8.RuneError)))...)
	}
	for i := start; i < len(b); i++ {
		b[i] = max(b[i], ' ')
	}

	switch format {
	case martquery.CSV:
		return quoteCSV(b, start)
	case martquery.TSV:
		return pairQuotes(b, start)
	}
	return b
}

// pairQuotes turns a cell's unpaired double quote into two apostrophes. R would read on to the next quote, and so
// swallow rows. R itself removes paired quotes, unless getBM has quote = "".
func pairQuotes(b []byte, start int) []byte {
	if bytes.Count(b[start:], []byte{'"'})%2 == 0 {
		return b
	}

	last := start + bytes.LastIndexByte(b[start:], '"')
	b[last] = '\''
	return slices.Insert(b, last, '\'')
}

// quoteCSV quotes a cell that has a comma or a quote, as RFC 4180 does.
func quoteCSV(b []byte, start int) []byte {
	if !bytes.ContainsAny(b[start:], `,"`) {
		return b
	}

	for i := len(b) - 1; i >= start; i-- {
		if b[i] == '"' {
			b = slices.Insert(b, i, '"')
		}
	}
	return append(slices.Insert(b, start, '"'), '"')
}

// appendWrapped appends the lines of a FASTA record's sequence, each after a newline.
func appendWrapped(b, letters []byte) []byte {
	for line := range slices.Chunk(letters, fastaWidth) {
		b = append(append(b, '\n'), line...)
	}
	return b
}

// appendNumber appends a number, unless it is missing.
func appendNumber(b []byte, n int64) []byte {
	if n == genetable.None {
		return b
	}
	return strconv.AppendInt(b, n, 10)
}
