package genetable

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/util/lists"
)

// Output receives the rows of a [List]. They may be encoded in another order than they are written.
type Output struct {
	// Encode appends a row to b. It must not retain the row.
	Encode func(b []byte, row *Row) ([]byte, error)
	// Write gets each encoded row, which it must not retain. No open query waits for it.
	Write func(row []byte) error
	// HasLongRows tells that a row may have many kilobytes, so that only a few should wait in memory.
	HasLongRows bool
}

// inputWriter collects the selections of inputs, and loads them together. One input may fill many pages.
//
// In a shuffled list, each row lies on other pages of the database than the one before. So selections of one short row
// wait in large numbers, and are read in the order of their keys. All others are read a page at a time, in the list's
// order.
type inputWriter struct {
	*loader
	list List
	out  Output

	done     int // the parts before the waiting ones
	waiting  []inputPart
	hasLarge bool   // a waiting part may be more than one short row
	hasRows  bool   // for the input that is being written
	encoded  []byte // the buffer of a single row
	rowBytes int    // the mean length of the rows that were last written in the order of keys
}

// mostBytesWaiting limits the encoded rows of a batch, whose length depends on the columns and the format.
const mostBytesWaiting = 16 << 20

// inputPart is one selection of an input. An input without selections has one part with the zero selection.
type inputPart struct {
	Answer
	selection
	last bool // of its input
}

func (w *inputWriter) add(ctx context.Context, r *reading) error {
	found := r.result
	if len(found.selections) == 0 {
		found = result{match: cmp.Or(found.match, notFound), selections: []selection{{}}}
	}

	answer := Answer{Input: r.text, Index: r.index, Match: found.match}
	for i, s := range found.selections {
		if err := w.addPart(ctx, inputPart{answer, s, i == len(found.selections)-1}); err != nil {
			return err
		}
	}
	return nil
}

func (w *inputWriter) addPart(ctx context.Context, part inputPart) error {
	isLarge := !w.isOneShortRow(part.selection)

	// A large part would make one page of all that wait.
	if isLarge && len(w.waiting) >= w.size() {
		if err := w.flush(ctx); err != nil {
			return err
		}
	}

	w.waiting = append(w.waiting, part)
	w.hasLarge = w.hasLarge || isLarge

	room := min(w.list.batchAfter(w.done), mostBytesWaiting/max(w.rowBytes, 1))
	if w.hasLarge {
		room = w.size()
	}
	if len(w.waiting) < room {
		return nil
	}
	return w.flush(ctx)
}

func (w *inputWriter) isOneShortRow(s selection) bool {
	if s.gene == 0 {
		return true
	}

	isOneRow := w.Level == Genes || (w.Level == Transcripts && s.transcript != 0)

	// The filter of genes by MANE loads all their transcripts.
	loadsMuch := w.wants(TranscriptExons) || (w.Level == Genes && w.MANE)
	return isOneRow && !loadsMuch && !w.out.HasLongRows
}

// flush writes the rows of the waiting parts.
func (w *inputWriter) flush(ctx context.Context) error {
	write := w.writeInKeyOrder
	if w.hasLarge {
		write = w.writePage
	}
	err := write(ctx)

	w.done += len(w.waiting)
	w.waiting, w.hasLarge = w.waiting[:0], false
	return err
}

// writePage loads the waiting parts at once, and writes each row as soon as it is encoded.
func (w *inputWriter) writePage(ctx context.Context) error {
	genes, err := w.loadParts(ctx, w.waiting)
	if err != nil {
		return err
	}

	for _, part := range w.waiting {
		err := w.emitGene(genes[part.gene], part.selection, &Row{Answer: part.Answer}, func(row *Row) error {
			w.hasRows = true
			return w.writeRow(row)
		})
		if err != nil {
			return err
		}
		if err := w.endPart(part); err != nil {
			return err
		}
	}
	return nil
}

// writeInKeyOrder encodes the rows of the waiting parts in the order of their keys, and then writes them in the order
// of the list.
func (w *inputWriter) writeInKeyOrder(ctx context.Context) error {
	order := make([]keyPlace, 0, len(w.waiting))
	for i, part := range w.waiting {
		if part.gene != 0 {
			order = append(order, keyPlace{part.gene, i})
		}
	}
	sortByKey(order)

	rows := make([][]byte, len(w.waiting))
	for page := range slices.Chunk(order, keysAtOnce) {
		if err := w.encodePage(ctx, page, rows); err != nil {
			return err
		}
	}

	count, size := 0, 0
	for i, part := range w.waiting {
		if len(rows[i]) > 0 {
			count, size = count+1, size+len(rows[i])
			w.hasRows = true
			if err := w.out.Write(rows[i]); err != nil {
				return err
			}
		}
		if err := w.endPart(part); err != nil {
			return err
		}
	}

	if count > 0 {
		w.rowBytes = size / count
	}
	return nil
}

// encodePage sets the rows of some waiting parts. A part that the filters reject gets none.
func (w *inputWriter) encodePage(ctx context.Context, page []keyPlace, rows [][]byte) error {
	parts := make([]inputPart, len(page))
	for i, p := range page {
		parts[i] = w.waiting[p.place]
	}

	genes, err := w.loadParts(ctx, parts)
	if err != nil {
		return err
	}

	var row Row
	for i, part := range parts {
		row.Answer = part.Answer
		err := w.emitGene(genes[part.gene], part.selection, &row, func(row *Row) (err error) {
			w.encoded, err = w.out.Encode(w.encoded[:0], row)
			rows[page[i].place] = slices.Clone(w.encoded)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *inputWriter) loadParts(ctx context.Context, parts []inputPart) (map[int64]*Gene, error) {
	geneKeys, transcriptKeys := keysOf(parts)
	if w.filtersGenes() && (w.Canonical || w.MANE) { // any transcript may keep its gene
		transcriptKeys = nil
	}
	return w.load(ctx, geneKeys, transcriptKeys)
}

// endPart gives an input that has had no rows one that says why.
func (w *inputWriter) endPart(part inputPart) error {
	if !part.last {
		return nil
	}

	hadRows := w.hasRows
	w.hasRows = false
	if hadRows {
		return nil
	}

	// The input names a feature, but the filters have left nothing of it.
	if part.gene != 0 {
		part.Match = noRows
	}
	return w.writeRow(&Row{Answer: part.Answer})
}

func (w *inputWriter) writeRow(row *Row) (err error) {
	w.encoded, err = w.out.Encode(w.encoded[:0], row)
	if err != nil {
		return err
	}
	return w.out.Write(w.encoded)
}

// keysOf returns the genes of some parts. It also returns their transcripts, unless a part selects a whole gene.
func keysOf(parts []inputPart) (genes, transcripts []int64) {
	wholeGenes := false
	for _, part := range parts {
		if part.gene == 0 {
			continue
		}

		genes = append(genes, part.gene)
		transcripts = append(transcripts, part.transcript)
		wholeGenes = wholeGenes || part.transcript == 0
	}

	if wholeGenes {
		return lists.SortedSet(genes), nil
	}
	return lists.SortedSet(genes), lists.SortedSet(transcripts)
}
