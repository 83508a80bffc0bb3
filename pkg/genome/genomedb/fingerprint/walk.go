package fingerprint

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"hash"
	"io"
)

// Page types and limits of https://sqlite.org/fileformat2.html.
const (
	tableInterior = 5
	tableLeaf     = 13
	maxDepth      = 20
)

var errPage = errors.New("a page is damaged or does not belong to a rowid table")

// walker hashes the rows of tables in rowid order. It reads the pages directly, which avoids decoding the values.
type walker struct {
	file             io.ReaderAt
	pageSize, usable int
	unread           int64 // pages; a cycle of pages exhausts it
	sum              hash.Hash
	buffers          [maxDepth][]byte // one for each level
}

func newWalker(file io.ReaderAt, size int64) (*walker, error) {
	var header [21]byte
	if _, err := file.ReadAt(header[:], 0); err != nil {
		return nil, err
	}
	pageSize := int(binary.BigEndian.Uint16(header[16:]))
	if pageSize == 1 {
		pageSize = 1 << 16
	}
	if pageSize < 512 {
		return nil, errPage
	}
	return &walker{file: file, pageSize: pageSize, usable: pageSize - int(header[20]), unread: size / int64(pageSize),
		sum: sha256.New()}, nil
}

func (w *walker) read(number uint32, depth int) ([]byte, error) {
	w.unread--
	if w.unread < 0 || number < 2 || depth >= maxDepth {
		return nil, errPage
	}
	if w.buffers[depth] == nil {
		w.buffers[depth] = make([]byte, w.usable)
	}
	_, err := w.file.ReadAt(w.buffers[depth], int64(number-1)*int64(w.pageSize))
	return w.buffers[depth], err
}

// walk hashes the rows in and below a page.
func (w *walker) walk(ctx context.Context, number uint32, depth int) error {
	page, err := w.read(number, depth)
	if err := errors.Join(err, ctx.Err()); err != nil {
		return err
	}

	leaf := page[0] == tableLeaf
	cells := int(binary.BigEndian.Uint16(page[3:]))
	pointers := page[12:]
	if leaf {
		pointers = page[8:]
	}
	if (!leaf && page[0] != tableInterior) || 2*cells > len(pointers) {
		return errPage
	}
	for i := 0; i < cells && err == nil; i++ {
		switch at := int(binary.BigEndian.Uint16(pointers[2*i:])); {
		case at+4 > len(page):
			err = errPage
		case leaf:
			err = w.row(page[at:], depth)
		default:
			err = w.walk(ctx, binary.BigEndian.Uint32(page[at:]), depth+1)
		}
	}
	if err != nil || leaf {
		return err
	}
	return w.walk(ctx, binary.BigEndian.Uint32(page[8:]), depth+1)
}

// row hashes the length, rowid and record of a leaf cell. A long record continues on overflow pages.
func (w *walker) row(cell []byte, depth int) error {
	length, n := varint(cell)
	_, m := varint(cell[n:])
	if length >= 1<<31 {
		return errPage
	}
	local := int(length)
	if most := w.usable - 35; local > most {
		least := (w.usable-12)*32/255 - 23
		local = least + (local-least)%(w.usable-4)
		if local > most {
			local = least
		}
	}
	end, rest := n+m+local, int(length)-local
	if end > len(cell) || (rest > 0 && end+4 > len(cell)) {
		return errPage
	}
	w.sum.Write(cell[:end])
	for next := cell[end:]; rest > 0; rest -= w.usable - 4 {
		var err error
		if next, err = w.read(binary.BigEndian.Uint32(next), depth+1); err != nil {
			return err
		}
		w.sum.Write(next[4:][:min(rest, w.usable-4)])
	}
	return nil
}

// varint decodes SQLite's variable-length integer and returns its size in bytes.
func varint(b []byte) (value uint64, size int) {
	for i, c := range b {
		if i == 8 {
			return value<<8 | uint64(c), 9
		}
		value = value<<7 | uint64(c&0x7f)
		if c < 0x80 {
			return value, i + 1
		}
	}
	return value, len(b)
}
