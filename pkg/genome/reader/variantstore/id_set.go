package variantstore

import "context"

// FailedTable stands beside failed_variation. It holds the IDs of the variants that have a row there.
const FailedTable = "failed_variation_blocks"

var idLayout = layout{numbers: 1, sortedBy: 1, blockRows: maxBlockRows}

// IDSet reads a set of variant IDs. It is safe for concurrent use.
type IDSet struct{ ids tree }

// Has reports whether the set contains id.
func (s *IDSet) Has(ctx context.Context, id int64) (found bool, err error) {
	err = s.ids.search(ctx, id, id, func(*block, int) error {
		found = true
		return nil
	})
	return found, err
}

// IDSetWriter writes a set from IDs that come in any order and may repeat.
type IDSetWriter struct {
	ids     *sortedRows
	last    row
	started bool
}

// NewIDSetWriter returns an empty IDSetWriter. The caller closes it.
func NewIDSetWriter(newSorter NewSorter) *IDSetWriter {
	return &IDSetWriter{ids: newSortedRows(idLayout, newSorter()), last: newRow(idLayout)}
}

// Add adds an ID.
func (w *IDSetWriter) Add(id int64) error {
	if w.started && id == w.last.numbers[0] {
		return nil
	}

	w.started, w.last.numbers[0] = true, id
	return w.ids.add(w.last)
}

// Finish writes the table.
func (w *IDSetWriter) Finish(ctx context.Context, output Output) error {
	var last int64

	return w.ids.writeTable(ctx, output, idLayout, func(tree *treeWriter, r row) error {
		if tree.rows > 0 && r.numbers[0] == last {
			return nil
		}

		last = r.numbers[0]
		return tree.add(r)
	})
}

// Close frees the sorter.
func (w *IDSetWriter) Close() error { return w.ids.sorter.Close() }
