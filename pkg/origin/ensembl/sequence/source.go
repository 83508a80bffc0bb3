package sequence

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

const (
	// A sequence of more than streamFrom bases is streamed. In a batch the threshold is streamEachFrom.
	streamFrom     = 1 << 20
	streamEachFrom = 1 << 16
	// block is the number of bases streamed at once. It is a multiple of the FASTA line width.
	block = 4096 * bio.FASTAWidth
)

// streamed reports whether the length of a single streamed sequence is known in advance in this format.
func streamed(format string) bool {
	switch format {
	case apispec.JSON, apispec.FASTA, apispec.Plain, SeqXML:
		return true
	}
	return false
}

// maskedBases reads parts of a slice's sequence and masks them.
type maskedBases struct {
	slice  assembly.Slice
	layout *assembly.Layout
	hidden []assembly.Span // written as N
	lower  []assembly.Span // in lower case
	flip   bool            // swap upper and lower case
}

// read returns the bases from start to end, counted along the slice's strand.
func (bases *maskedBases) read(ctx context.Context, start, end int64) ([]byte, error) {
	if start > end || bases.layout == nil {
		return nil, nil
	}
	part, ok := bases.slice.Sub(start, end)
	if !ok {
		return nil, errors.New("sequence: range is outside the slice")
	}
	seq, err := bases.layout.Bases(ctx, part)
	if err != nil {
		return nil, err
	}
	for _, at := range bases.hidden {
		p := within(seq, shift(at, start))
		copy(p, bytes.Repeat([]byte{'N'}, len(p)))
	}
	for _, at := range bases.lower {
		toLower(within(seq, shift(at, start)))
	}
	if bases.flip {
		for i, c := range seq {
			if strings.IndexByte("ACGTacgt", c) >= 0 {
				seq[i] = c ^ 0x20
			}
		}
	}
	return seq, nil
}

// shift makes s relative to start.
func shift(s assembly.Span, start int64) assembly.Span {
	return assembly.Span{Start: s.Start - start + 1, End: s.End - start + 1}
}

// within returns the part of seq that s covers. s may extend past either end.
func within(seq []byte, s assembly.Span) []byte {
	start, end := max(s.Start, 1), min(s.End, int64(len(seq)))
	if start > end {
		return nil
	}
	return seq[start-1 : end]
}

func toLower(b []byte) {
	for i, c := range b {
		if 'A' <= c && c <= 'Z' {
			b[i] = c + 'a' - 'A'
		}
	}
}

// write streams the sequence. If width is positive, it wraps lines, and width must divide block.
func (bases *maskedBases) write(ctx context.Context, w io.Writer, width int) error {
	n := bases.slice.Length()
	for at := int64(1); at <= n; at += block {
		seq, err := bases.read(ctx, at, min(at+block-1, n))
		if err != nil {
			return err
		}
		if width > 0 {
			seq = bio.Wrap(seq, width)
		}
		if _, err := w.Write(seq); err != nil {
			return err
		}
	}
	return nil
}

// stream returns a stream of known length for a piece that has a source.
func stream(ctx context.Context, c ensembl.Call, p piece) (*ensembl.Stream, error) {
	n := p.long.slice.Length()
	var before, after string
	length, width := n, 0
	marked := p
	marked.seq, marked.long = mark, nil

	switch c.Format {
	case apispec.FASTA:
		before = p.fastaName()
		width = bio.FASTAWidth
		length += (n + bio.FASTAWidth - 1) / bio.FASTAWidth // one newline per line
	case SeqXML:
		var b strings.Builder
		if err := writeSeqXML(ctx, &b, []piece{marked}); err != nil {
			return nil, err
		}
		before, after, _ = strings.Cut(b.String(), string(mark))
	case apispec.JSON:
		b, err := encode(marked.value())
		if err != nil {
			return nil, err
		}
		before, after, _ = strings.CutLast(b, jsonMark) // seq is the last field
	}

	return &ensembl.Stream{Length: int64(len(before)) + length + int64(len(after)),
		Write: func(ctx context.Context, w io.Writer) error {
			if _, err := io.WriteString(w, before); err != nil {
				return err
			}
			if err := p.long.write(ctx, w, width); err != nil {
				return err
			}
			_, err := io.WriteString(w, after)
			return err
		}}, nil
}

// mark is the placeholder for the sequence. The encoders escape it in client input.
var mark = []byte("\x00")

const jsonMark = `\u0000`

// encode writes JSON as the origin does.
func encode(v any) (string, error) {
	var b strings.Builder
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	err := enc.Encode(v)
	return strings.TrimSuffix(b.String(), "\n"), err
}
