package sqlitefile

import (
	"encoding/binary"
	"fmt"
	"sort"
)

// Reader reads rows of a table that its File has written. It is not safe for concurrent use, but the File may write
// further tables meanwhile.
type Reader struct {
	file     *File
	root     uint32
	path     []loadedPage // the last page that was read on each level
	overflow loadedPage
}

type loadedPage struct {
	number uint32
	data   []byte
}

// Reader returns a Reader for the finished table with the given root page.
func (f *File) Reader(root uint32) (*Reader, error) {
	return &Reader{file: f, root: root}, f.flush()
}

// AppendRecord appends the record of a row.
func (r *Reader) AppendRecord(to []byte, rowid int64) ([]byte, error) {
	leaf, err := r.leafOf(rowid)
	if err != nil {
		return nil, err
	}

	for i := range cellCount(leaf) {
		size, cell := cutVarint(cellAt(leaf, i))
		found, cell := cutVarint(cell)
		if found == rowid {
			return r.appendPayload(to, cell, int(size))
		}
	}
	return nil, fmt.Errorf("the table has no row %d", rowid)
}

func (r *Reader) leafOf(rowid int64) ([]byte, error) {
	number := r.root
	for level := 0; ; level++ {
		if level == len(r.path) {
			r.path = append(r.path, loadedPage{})
		}
		if err := r.load(&r.path[level], number); err != nil {
			return nil, err
		}

		page := r.path[level].data
		if page[0] == tableLeaf {
			return page, nil
		}

		child := sort.Search(cellCount(page), func(i int) bool {
			last, _ := cutVarint(cellAt(page, i)[4:])
			return last >= rowid
		})
		number = binary.BigEndian.Uint32(page[8:]) // the rightmost child
		if child < cellCount(page) {
			number = binary.BigEndian.Uint32(cellAt(page, child))
		}
	}
}

func (r *Reader) appendPayload(to, cell []byte, size int) ([]byte, error) {
	local := r.file.localSize(size, true)
	to = append(to, cell[:local]...)

	pointer := cell[local:]
	for rest := size - local; rest > 0; {
		if err := r.load(&r.overflow, binary.BigEndian.Uint32(pointer)); err != nil {
			return nil, err
		}
		pointer = r.overflow.data

		n := min(rest, r.file.usable-4)
		to = append(to, r.overflow.data[4:4+n]...)
		rest -= n
	}
	return to, nil
}

func (r *Reader) load(page *loadedPage, number uint32) error {
	if page.number == number {
		return nil
	}
	if page.data == nil {
		page.data = make([]byte, r.file.size)
	}

	page.number = 0
	if _, err := r.file.f.ReadAt(page.data, int64(number-1)*int64(r.file.size)); err != nil {
		return err
	}
	page.number = number
	return nil
}

func cellCount(page []byte) int { return int(binary.BigEndian.Uint16(page[3:])) }

func cellAt(page []byte, i int) []byte {
	header := 12
	if page[0] == tableLeaf {
		header = 8
	}
	return page[binary.BigEndian.Uint16(page[header+2*i:]):]
}

// cutVarint is the inverse of appendVarint.
func cutVarint(data []byte) (value int64, rest []byte) {
	for i := range 8 {
		value = value<<7 | int64(data[i]&0x7f)
		if data[i] < 0x80 {
			return value, data[i+1:]
		}
	}
	return value<<8 | int64(data[8]), data[9:]
}
