package gather

import (
	"context"
	"errors"

	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/store"
)

const (
	// partBytes is the expected length of the results of one fetch. It leaves room for results above the average.
	partBytes = elements.MaxBytes * 3 / 4
	// resultOverhead is the room for a result's ID and header in a list.
	resultOverhead = 512
)

var errEvicted = errors.New("gather: a result has left the store while its batch was sent")

// partSize returns how many elements one fetch should ask for, by the average length of the known results.
func (r *Results) partSize() int {
	var total, count int
	for _, e := range r.Elements {
		total += e.Length
		count += min(e.Length, 1)
	}

	if total == 0 {
		return len(r.Elements)
	}
	return max(1, partBytes/(total/count))
}

// FitsList reports whether one list can hold all results.
func (r *Results) FitsList() bool {
	return r.length()+len(r.Elements)*resultOverhead <= elements.MaxBytes
}

// leaveToStore drops the body of element i, for which there is no memory. A body that the store lacks is kept.
func (r *Results) leaveToStore(ctx context.Context, i int) {
	e := &r.Elements[i]

	stored := e.Response
	if !e.Hit {
		stored = r.peek(ctx, i, e.BatchOnly)
	}
	if !isAnswer(stored) || (!e.Hit && !stored.Entry.Body.Equal(e.Entry.Body)) {
		r.Budget.Add(int64(e.Length))
		r.reserved.Add(int64(e.Length))
		return
	}

	bare, entry := *e.Response, *e.Entry
	bare.Entry = &entry
	e.Response = &bare

	// The memory tier's copy costs nothing, and a fetch may soon evict it.
	entry.Body = stored.Entry.Body
	if stored.Tier != store.TierMemory {
		entry.Body = store.Body{}
		e.dropped = true
	}
}

// content returns the JSON of element i.
func (r *Results) content(ctx context.Context, i int) ([]byte, error) {
	e := &r.Elements[i]

	switch {
	case e.From == Missing:
		return nil, nil
	case !e.dropped:
		return e.Entry.Body.Identity()
	}

	if again := r.peek(ctx, i, e.BatchOnly); isAnswer(again) {
		return again.Entry.Body.Identity()
	}
	return nil, errEvicted
}
