package genetable

import (
	"context"
)

// List is a list of IDs, symbols and other names.
type List struct {
	Inputs []string
	// Database makes the inputs accessions and labels of that external database. If it is empty, only the bare numbers
	// are read so, in the database that knows most of them.
	Database string
	// Limit is the number of rows after which the caller stops, or 0. It only spares work.
	Limit int
}

// A list is worked on in batches, which are read in the database's order. The first is small, so that the response
// begins at once.
const (
	firstBatch = 2048
	mostAtOnce = 100_000
)

// keysAtOnce is the number of a batch's IDs or keys in one query.
const keysAtOnce = 512

// batchAfter returns the size of the batch that follows some inputs or rows.
func (l List) batchAfter(done int) int {
	size := mostAtOnce
	if done == 0 {
		size = firstBatch
	}

	// Nearly each input has a row, so a preview needs no more inputs than rows.
	if l.Limit > 0 {
		size = min(size, l.Limit)
	}
	return size
}

// ForInputs writes the rows of each input, in order. An input without rows gets one that says why.
//
// An input that names nothing is split at its separators. If one of its parts names something, each part gets rows.
// An empty input gets no row, and nor does a title at the top of the list.
func (ex *Export) ForInputs(ctx context.Context, list List, out Output) error {
	pages, err := newLoader(ctx, ex)
	if err != nil {
		return err
	}
	names, err := newResolver(ctx, ex, list.Inputs, list.Database)
	if err != nil {
		return err
	}

	w := &inputWriter{loader: pages, list: list, out: out}
	w.waiting = make([]inputPart, 0, min(len(list.Inputs), list.batchAfter(firstBatch)))
	ahead := &lookahead{}

	for group := range groupsOf(list.Inputs) {
		if len(group.inputs) > 0 && group.inputs[0].index >= ahead.end() {
			start := group.inputs[0].index
			end := min(start+list.batchAfter(ahead.end()), len(list.Inputs))
			if ahead, err = names.lookAhead(ctx, list.Inputs, start, end); err != nil {
				return err
			}
		}
		if err := group.resolve(ctx, names, ahead); err != nil {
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
		if err := group.resolve(ctx, names, &lookahead{}); err != nil {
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
