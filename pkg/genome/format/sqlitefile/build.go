package sqlitefile

import "fmt"

// Table builds a table from rows in rowid order. Writes to different trees must not be interleaved.
type Table struct {
	tree tree
	cell []byte
	rows int64
}

// Table starts a new table.
func (f *File) Table() *Table { return &Table{tree: tree{file: f, table: true}} }

// Add adds a row. Rowids must increase.
func (t *Table) Add(rowid int64, record []byte) error {
	if t.rows > 0 && rowid <= t.tree.rowid {
		return fmt.Errorf("rowid %d after %d", rowid, t.tree.rowid)
	}
	cell := appendVarint(t.cell[:0], uint64(len(record)))
	cell = appendVarint(cell, uint64(rowid))
	cell, err := t.tree.payload(cell, record)
	if err != nil {
		return err
	}
	t.cell = cell
	if err := t.tree.put(cell); err != nil {
		return err
	}
	t.tree.rowid = rowid
	t.rows++
	return nil
}

// Finish completes the table and returns its root page.
func (t *Table) Finish() (uint32, error) { return t.tree.finish() }

// Index builds an index from its entries in order.
type Index struct {
	tree tree
	cell []byte
}

// Index starts a new index.
func (f *File) Index() *Index { return &Index{tree: tree{file: f}} }

// Add adds an entry: the record of the indexed values and the rowid.
func (idx *Index) Add(record []byte) error {
	cell := appendVarint(idx.cell[:0], uint64(len(record)))
	cell, err := idx.tree.payload(cell, record)
	if err != nil {
		return err
	}
	idx.cell = cell
	return idx.tree.put(cell)
}

// Finish completes the index and returns its root page.
func (idx *Index) Finish() (uint32, error) { return idx.tree.finish() }
