package gzipbody_test

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"mirrornet/pkg/transport/gzipbody"
)

// rows returns text that compresses to about a third, and refers back to earlier rows.
func rows(length int) []byte {
	var text bytes.Buffer
	for random := rand.New(rand.NewPCG(1, 1)); text.Len() < length; {
		fmt.Fprintf(&text, "ENSG%011d\tprotein_coding\t%d\n", random.IntN(60_000), random.IntN(1e8))
	}
	return text.Bytes()[:length]
}

// compress uses the standard library, so the gzip is not that of the library under test. It flushes after each piece,
// or makes each a member of its own.
func compress(content []byte, level, piece int, members bool) []byte {
	var coded bytes.Buffer
	w, _ := gzip.NewWriterLevel(&coded, level)

	for part := range slices.Chunk(content, piece) {
		w.Write(part)
		if members {
			w.Close()
			w.Reset(&coded)
		} else {
			w.Flush()
		}
	}

	w.Close()
	return coded.Bytes()
}

func decompress(coded []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(coded))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

func drawGzip(t *rapid.T, content []byte) []byte {
	level := rapid.SampledFrom([]int{gzip.NoCompression, gzip.HuffmanOnly, 1, 6}).Draw(t, "level")
	piece := rapid.SampledFrom([]int{3000, 65280, 1 << 30}).Draw(t, "piece")
	return compress(content, level, piece, rapid.Bool().Draw(t, "members"))
}

// feed passes coded to a Checker in pieces, and appends what it releases.
func feed(c *gzipbody.Checker, released, coded []byte, piece int) ([]byte, error) {
	for part := range slices.Chunk(coded, piece) {
		more, err := c.Add(part)
		if err != nil {
			return nil, err
		}
		released = append(released, more...)
	}
	return released, nil
}

// However often its source breaks off, the released bytes are one intact gzip of the content.
func TestResumedGzipHasTheContent(t *testing.T) {
	text := rows(400 << 10)

	rapid.Check(t, func(t *rapid.T) {
		content := text[:rapid.SampledFrom([]int{0, 1, 5000, len(text)}).Draw(t, "length")]
		coded := drawGzip(t, content)
		piece := rapid.SampledFrom([]int{7, 1400, 1 << 20}).Draw(t, "read")

		c := gzipbody.NewChecker()
		defer c.Close()

		var released []byte
		var err error
		for range rapid.IntRange(0, 3).Draw(t, "breaks") {
			cut := rapid.OneOf(rapid.IntRange(0, len(coded)), rapid.IntRange(max(0, len(coded)-12), len(coded))).Draw(t, "cut")
			if released, err = feed(c, released, coded[:cut], piece); err != nil {
				t.Fatalf("the first %d bytes: %v", cut, err)
			}

			if rapid.Bool().Draw(t, "the response looks complete") {
				c.End()
			}

			offset, ok := c.ResumesAt()
			if !ok {
				t.Fatalf("the gzip cannot be resumed after %d bytes", cut)
			}
			coded, _ = io.ReadAll(c.Resume(io.NopCloser(bytes.NewReader(content[offset:]))))
		}

		if released, err = feed(c, released, coded, piece); err != nil {
			t.Fatalf("the rest: %v", err)
		}
		if err := c.End(); err != nil || c.Length() != int64(len(content)) {
			t.Fatalf("the end: a content of %d bytes, %v; want %d", c.Length(), err, len(content))
		}

		if got, err := decompress(released); err != nil || !bytes.Equal(got, content) {
			t.Fatalf("the released gzip has %d bytes of content, %v; want %d", len(got), err, len(content))
		}
	})
}

func TestFlushedRowsPassAtOnce(t *testing.T) {
	var coded, content bytes.Buffer
	source := gzip.NewWriter(&coded)

	c, client := gzipbody.NewChecker(), gzipbody.NewWriter(&content)
	defer c.Close()
	defer client.Close()

	for _, row := range []string{"first\n", "second\n"} {
		io.WriteString(source, row)
		source.Flush()

		released, _ := c.Add(coded.Next(coded.Len()))
		client.Write(released)
		if got := string(content.Next(content.Len())); got != row {
			t.Errorf("after a flush the client has %q, want %q", got, row)
		}
	}
}

// countedReader counts the bytes that are read.
type countedReader struct {
	io.ReaderAt
	read int
}

func (r *countedReader) ReadAt(p []byte, offset int64) (int, error) {
	n, err := r.ReaderAt.ReadAt(p, offset)
	r.read += n
	return n, err
}

func TestSeekerReadsLittleBeforeAnOffset(t *testing.T) {
	content := rows(6 << 20)

	for name, coded := range map[string][]byte{
		"one member":   compress(content, 1, 1<<30, false),
		"many members": compress(content, 1, 65280, true),
	} {
		c := gzipbody.NewChecker()
		defer c.Close()
		if _, err := c.Add(coded); err != nil {
			t.Fatalf("%s: %v", name, err)
		}

		stored := make([]byte, c.Index.Size())
		c.Index.ReadAt(stored, 0)

		file := &countedReader{ReaderAt: bytes.NewReader(coded)}
		s := gzipbody.NewSeeker(io.NewSectionReader(file, 0, int64(len(coded))), bytes.NewReader(stored))

		for _, offset := range []int{len(content) - 1, 0, 3 << 20, 3<<20 + 1, 3<<20 - 1, 5<<20 + 500_000, 1 << 20} {
			file.read = 0
			got, err := s.From(int64(offset))
			if err != nil || len(got) == 0 || !bytes.HasPrefix(content[offset:], got) {
				t.Errorf("%s, offset %d: %.30q, %v; want %.30q", name, offset, got, err, content[offset:])
			}
			if file.read > len(coded)/4 {
				t.Errorf("%s, offset %d: %d of %d bytes were read", name, offset, file.read, len(coded))
			}
		}

		if _, err := s.From(int64(len(content))); err != io.EOF {
			t.Errorf("%s, at the end: %v, want EOF", name, err)
		}
	}
}

func TestIndexOfALongContentStaysSmall(t *testing.T) {
	const members = 600 // of 1 MiB
	coded := bytes.Repeat(compress(make([]byte, 1<<20), 1, 1<<30, false), members)

	c := gzipbody.NewChecker()
	defer c.Close()
	if _, err := c.Add(coded); err != nil || c.Index.Size() > 9<<20 {
		t.Fatalf("an index of %d bytes, %v; want about 8 MiB at most", c.Index.Size(), err)
	}

	file := &countedReader{ReaderAt: bytes.NewReader(coded)}
	s := gzipbody.NewSeeker(io.NewSectionReader(file, 0, int64(len(coded))), &c.Index)
	if _, err := s.From(members<<20 - 1); err != nil || file.read > len(coded)/50 {
		t.Errorf("the last byte: %d of %d bytes were read, %v", file.read, len(coded), err)
	}
}

// FuzzGzip compares a Checker and a Writer with the standard library, and gives a Seeker any index.
func FuzzGzip(f *testing.F) {
	coded := compress(rows(300), 6, 100, false)
	for _, seed := range [][]byte{nil, coded, coded[:len(coded)-1], slices.Concat(coded, coded), append(coded, 0)} {
		f.Add(seed, []byte{}, uint16(200))
	}
	f.Add(coded, append(make([]byte, 15), 10, 3), uint16(7))

	f.Fuzz(func(t *testing.T, coded, point []byte, offset uint16) {
		want, wantErr := decompress(coded)
		if len(coded) == 0 {
			wantErr = nil
		}

		c := gzipbody.NewChecker()
		defer c.Close()
		released, checkErr := c.Add(coded)
		checkErr = cmp.Or(checkErr, c.End())

		var content bytes.Buffer
		w := gzipbody.NewWriter(&content)
		w.Write(coded)
		writeErr := w.Close()

		if (checkErr == nil) != (writeErr == nil) || (wantErr == nil && checkErr != nil && coded[3]>>5 == 0) {
			t.Fatalf("the checker says %v, the writer %v, and the standard library %v", checkErr, writeErr, wantErr)
		}

		padding := coded[len(released):]
		if checkErr == nil && len(padding) > 0 && len(bytes.Trim(padding, "\x00\r\n")) == 0 {
			coded = coded[:len(released)]
			want, wantErr = decompress(coded)
		}
		if checkErr == nil && (wantErr != nil || !bytes.Equal(released, coded) || !bytes.Equal(content.Bytes(), want)) {
			t.Fatalf("%d bytes of content, want %d and %v", content.Len(), len(want), wantErr)
		}

		index := bytes.NewReader(append(point, make([]byte, 33<<10)...))
		gzipbody.NewSeeker(io.NewSectionReader(bytes.NewReader(coded), 0, int64(len(coded))), index).From(int64(offset))
	})
}
