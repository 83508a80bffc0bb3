package genetable

import (
	"cmp"
	"context"

	"mirrornet/pkg/util/lists"
)

// ForInputs emits the rows of each input, in order. An input without rows gets one that says why. If inputDatabase is
// not empty, the inputs are read as accessions and labels of that external database. Otherwise only the
// bare numbers are, in the database that knows most of them.
//
// An input that names nothing is split at its separators. If one of its parts names something, each part gets rows.
// An empty input gets no row, and nor does a title at the top of the list.
func (ex *Export) ForInputs(ctx context.Context, inputs []string, inputDatabase string, emit Emit) error {
	pages, err := newLoader(ctx, ex)
	if err != nil {
		return err
	}
	names, err := newResolver(ctx, ex, inputs, inputDatabase)
	if err != nil {
		return err
	}

	w := &inputWriter{loader: pages, emit: emit}
	for group := range groupsOf(inputs) {
		if err := group.resolve(ctx, names); err != nil {
			return err
		}

		for _, r := range group.chosen() {
			if err := w.add(ctx, r); err != nil {
				return err
			}
		}
	}
	return w.flush(ctx)
}

// LacksAny reports whether [Export.ForInputs] would not find one of some inputs. It stops soon after the first such.
func (ex *Export) LacksAny(ctx context.Context, inputs []string) (bool, error) {
	names, err := newResolver(ctx, ex, inputs, "")
	if err != nil {
		return false, err
	}

	for group := range groupsOf(inputs) {
		if err := group.resolve(ctx, names); err != nil {
			return false, err
		}

		for _, r := range group.chosen() {
			if r.result.match == "" {
				return true, nil
			}
		}
	}
	return false, nil
}

// inputWriter collects the selections of inputs until they fill a page. One input may fill many pages.
type inputWriter struct {
	*loader
	emit Emit

	waiting []inputPart
	hasRows bool // for the input that is being emitted
}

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
		w.waiting = append(w.waiting, inputPart{answer, s, i == len(found.selections)-1})
		if len(w.waiting) < w.size() {
			continue
		}
		if err := w.flush(ctx); err != nil {
			return err
		}
	}
	return nil
}

// flush emits the rows of the waiting parts.
func (w *inputWriter) flush(ctx context.Context) error {
	geneKeys, transcriptKeys := keysOf(w.waiting)
	if w.filtersGenes() && (w.Canonical || w.MANE) { // any transcript may keep its gene
		transcriptKeys = nil
	}

	genes, err := w.load(ctx, geneKeys, transcriptKeys)
	if err != nil {
		return err
	}

	for _, part := range w.waiting {
		if err := w.emitPart(genes[part.gene], part); err != nil {
			return err
		}
	}

	w.waiting = w.waiting[:0]
	return nil
}

func (w *inputWriter) emitPart(g *Gene, part inputPart) error {
	row := Row{Answer: part.Answer}
	err := w.emitGene(g, part.selection, &row, func(r *Row) error {
		w.hasRows = true
		return w.emit(r)
	})
	if err != nil || !part.last {
		return err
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
	return w.emit(&Row{Answer: part.Answer})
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
