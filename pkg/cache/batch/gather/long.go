package gather

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/header"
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

// CanList reports whether an edge with this request header can get the results as a list. That is so if they fit into
// one, or if it asks again for those that do not.
func (r *Results) CanList(request http.Header) bool {
	isHuge := func(e Element) bool { return e.Length > partBytes }
	mayCut := request[header.MoreElements] != nil && !slices.ContainsFunc(r.Elements, isHuge)

	return mayCut || r.length()+len(r.Elements)*resultOverhead <= elements.MaxBytes*15/16
}

// holdLess keeps the result of element i with less memory than its content needs. A fetched result is compressed. The
// body of a stored one is dropped.
func (r *Results) holdLess(i int) {
	e := &r.Elements[i]

	bare, entry := *e.Response, *e.Entry
	bare.Entry = &entry
	e.Response = &bare

	if e.Hit && e.Length > 0 {
		entry.Body = store.Body{}
		e.dropped = true
		return
	}

	held := e.Length
	if coded, ok := entry.Body.Gzip(); ok {
		entry.Body = entry.Body.Packed(entry.Header)
		held = len(coded)
	}

	r.Budget.Add(int64(held))
	r.reserved.Add(int64(held))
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

	if again := r.peekIgnoringDirectives(ctx, i, e.BatchOnly); isAnswer(again) {
		return again.Entry.Body.Identity()
	}
	return nil, errEvicted
}
