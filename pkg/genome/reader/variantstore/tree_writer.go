package variantstore

// treeWriter writes a tree from sorted rows. It keeps one block of each height in memory.
type treeWriter struct {
	out    *streamWriter
	levels []*level // by height
	rows   int64
}

// level is the block that is being filled at one height.
type level struct {
	block   *blockWriter
	summary child // of the block's rows
	last    child // the last row of a directory
}

func newTreeWriter(out *streamWriter, l layout) *treeWriter {
	return &treeWriter{out: out, levels: []*level{{block: newBlockWriter(l)}}}
}

func (w *treeWriter) add(r row) error {
	covered := child{key: r.numbers[0], reach: r.numbers[0], firstRow: w.rows, rows: 1}
	if w.levels[0].block.layout.intervals {
		covered.reach += max(r.numbers[1], 0)
	}

	w.rows++
	return w.addAt(0, r, covered)
}

func (w *treeWriter) addAt(height int, r row, covered child) error {
	if height == len(w.levels) {
		w.levels = append(w.levels, &level{block: newBlockWriter(directoryLayout)})
	}

	l := w.levels[height]
	if l.block.rows() == 0 {
		l.summary = child{key: covered.key, reach: covered.reach, firstRow: covered.firstRow, height: int64(height)}
	}
	l.summary.reach = max(l.summary.reach, covered.reach)
	l.summary.rows += covered.rows
	l.last = covered
	l.block.add(r)

	if !l.block.full() {
		return nil
	}
	return w.flush(height)
}

// flush writes a block and enters it in the directory above.
func (w *treeWriter) flush(height int) (err error) {
	written := w.levels[height].summary
	written.offset, written.length, err = w.out.write(w.levels[height].block)
	if err != nil {
		return err
	}

	return w.addAt(height+1, written.row(), written)
}

// finish writes the remaining blocks, and adds the tree to the stream's roots.
func (w *treeWriter) finish() error {
	var root child
	for height := 0; height < len(w.levels); height++ {
		l := w.levels[height]
		isTopDirectory := height > 0 && height == len(w.levels)-1
		if isTopDirectory && l.block.rows() == 1 {
			root = l.last
			break
		}

		if l.block.rows() == 0 {
			continue
		}
		if err := w.flush(height); err != nil {
			return err
		}
	}

	w.out.roots.add(root.row())
	return nil
}
