package sqlitefile

import "encoding/binary"

// Kinds of page.
const (
	indexInterior = 2
	tableInterior = 5
	indexLeaf     = 10
	tableLeaf     = 13
)

// node is a page that is being filled.
type node struct {
	cells []byte
	ends  []int // end offset of each cell
}

func (n *node) add(cell []byte) {
	n.cells = append(n.cells, cell...)
	n.ends = append(n.ends, len(n.cells))
}

func (n *node) last() []byte {
	start := 0
	if k := len(n.ends); k > 1 {
		start = n.ends[k-2]
	}
	return n.cells[start:]
}

func (n *node) pop() {
	n.cells = n.cells[:len(n.cells)-len(n.last())]
	n.ends = n.ends[:len(n.ends)-1]
}

func (n *node) reset() { n.cells, n.ends = n.cells[:0], n.ends[:0] }

// tree fills the leaves from the left and keeps one page of each level in
// memory.
//
// An interior cell holds a child's page number and a separator. In a table, the separator is the child's last rowid. In
// an index, it is an entry that is not stored in any leaf.
type tree struct {
	file  *File
	table bool
	leaf  node
	above []node // interior levels from the lowest
	cell  []byte // scratch
	rowid int64  // a table's last rowid
}

// leafRoom and interiorRoom return the bytes available for cells and their pointers.
func (t *tree) leafRoom() int     { return t.file.usable - 8 }
func (t *tree) interiorRoom() int { return t.file.usable - 12 }

func (n *node) fits(cell, room int) bool { return len(n.cells)+cell+2*len(n.ends)+2 <= room }

// write appends a page. For an interior page, right is its last child.
func (t *tree) write(n *node, right uint32) (uint32, error) {
	page, number, err := t.file.page()
	if err != nil {
		return 0, err
	}
	kind, head := byte(indexLeaf), 8
	switch {
	case t.table && right != 0:
		kind = tableInterior
	case t.table:
		kind = tableLeaf
	case right != 0:
		kind = indexInterior
	}
	if right != 0 {
		head = 12
		binary.BigEndian.PutUint32(page[8:], right)
	}
	page[0] = kind
	binary.BigEndian.PutUint16(page[3:], uint16(len(n.ends)))
	start := t.file.usable - len(n.cells)
	binary.BigEndian.PutUint16(page[5:], uint16(start)) // 65536 is stored as 0
	copy(page[start:], n.cells)
	at := 0
	for i, end := range n.ends {
		binary.BigEndian.PutUint16(page[head+2*i:], uint16(start+at))
		at = end
	}
	return number, nil
}

// put adds a cell to the leaves.
func (t *tree) put(cell []byte) error {
	if !t.leaf.fits(len(cell), t.leafRoom()) {
		if err := t.split(); err != nil {
			return err
		}
	}
	t.leaf.add(cell)
	return nil
}

// split writes the current leaf and starts a new one.
func (t *tree) split() error {
	var separator []byte
	if t.table {
		separator = appendVarint(t.cell[:0], uint64(t.rowid))
	} else {
		separator = append(t.cell[:0], t.leaf.last()...)
		t.leaf.pop()
	}
	t.cell = separator
	number, err := t.write(&t.leaf, 0)
	t.leaf.reset()
	if err != nil {
		return err
	}
	return t.addToParent(0, number, separator)
}

// addToParent adds a page to an interior level.
func (t *tree) addToParent(level int, number uint32, separator []byte) error {
	if level == len(t.above) {
		t.above = append(t.above, node{})
	}
	n := &t.above[level]
	if !n.fits(4+len(separator), t.interiorRoom()) {
		// The last child becomes the right pointer, and its separator moves up a level. This way no page has only one
		// child.
		last := append([]byte(nil), n.last()...)
		n.pop()
		full, err := t.write(n, binary.BigEndian.Uint32(last))
		if err != nil {
			return err
		}
		n.reset()
		if err := t.addToParent(level+1, full, last[4:]); err != nil {
			return err
		}
		n = &t.above[level]
	}
	n.cells = binary.BigEndian.AppendUint32(n.cells, number)
	n.cells = append(n.cells, separator...)
	n.ends = append(n.ends, len(n.cells))
	return nil
}

// finish writes the remaining pages and returns the root page.
func (t *tree) finish() (uint32, error) {
	number, err := t.write(&t.leaf, 0)
	for i := range t.above {
		if err != nil {
			break
		}
		number, err = t.write(&t.above[i], number)
	}
	return number, err
}

// localSize returns how many bytes of a payload stay in its cell.
func (f *File) localSize(size int, table bool) int {
	most := f.usable - 35
	if !table {
		most = (f.usable-12)*64/255 - 23
	}
	if size <= most {
		return size
	}

	least := (f.usable-12)*32/255 - 23
	fillingPages := least + (size-least)%(f.usable-4)
	if fillingPages <= most {
		return fillingPages
	}
	return least
}

// payload appends the local part of data to a cell and writes the rest to overflow pages.
func (t *tree) payload(cell, data []byte) ([]byte, error) {
	local := t.file.localSize(len(data), t.table)
	cell = append(cell, data[:local]...)

	first := true
	for rest := data[local:]; len(rest) > 0; {
		page, number, err := t.file.page()
		if err != nil {
			return nil, err
		}
		if first {
			cell = binary.BigEndian.AppendUint32(cell, number)
			first = false
		}
		n := copy(page[4:t.file.usable], rest)
		rest = rest[n:]
		if len(rest) > 0 {
			binary.BigEndian.PutUint32(page, t.file.nextUsablePage(number))
		}
	}
	return cell, nil
}
