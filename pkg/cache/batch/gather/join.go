package gather

import (
	"context"
	"io"
	"maps"
	"net/http"
	"slices"

	"mirrornet/pkg/cache/batch/elements"
)

// length estimates the length of the joined response.
func (r *Results) length() int {
	return r.Batch.JoinedLength(func(i int) int { return r.Elements[i].Length })
}

// Join returns the body that the origin would give to the batch. It treats a missing element as absent.
//
// It returns either short, which is the whole body, or long, which joins the results while it is read. Closing long
// closes the Results.
func (r *Results) Join(ctx context.Context) (short []byte, long io.ReadCloser, err error) {
	ctx = context.WithoutCancel(ctx)

	joiner, err := r.Batch.NewJoiner(func(i int) ([]byte, error) { return r.content(ctx, i) })
	if err != nil {
		return nil, nil, ErrWhole
	}

	length := r.length()
	hasMemory := false
	if length <= elements.MaxBytes {
		hasMemory = r.reserve(length)
	}

	// A body without memory is joined while it is sent. A batch without any answer is the exception, because only the
	// origin may know its response. That must turn out before the client gets a status.
	if !hasMemory && r.HasAnswer() {
		return nil, joining{joiner, r}, nil
	}

	short, err = joiner.AppendAll(make([]byte, 0, length))
	if err != nil {
		return nil, nil, ErrWhole
	}
	return short, nil, nil
}

// joining is a long body that is joined while it is read.
type joining struct {
	io.Reader
	results *Results
}

func (j joining) Close() error {
	j.results.Close()
	return nil
}

// HasAnswer reports whether at least one element is complete and has a body.
func (r *Results) HasAnswer() bool {
	return slices.ContainsFunc(r.Elements, func(e Element) bool { return e.From != Missing && e.Length > 0 })
}

// Encode returns the results for another edge, as many as one list may hold. request is that edge's header. Each result
// also gets the fields of extra, and loses those that have no value there.
func (r *Results) Encode(ctx context.Context, request, extra http.Header) *elements.Encoder {
	out := elements.NewEncoder(request)

	for i := range r.Elements {
		e := &r.Elements[i]
		if e.From == Missing {
			continue
		}

		// The other edge asks again for the elements that a cut list lacks.
		if !out.HasRoom(e.Length) {
			out.Cut = true
			continue
		}

		content, err := r.content(ctx, i)
		if err != nil { // the other edge asks its next source
			continue
		}

		h := maps.Clone(e.Entry.Header)
		maps.Copy(h, extra)
		if e.Reuse.Age > 0 {
			h.Set("Age", Seconds(e.Reuse.Age))
		}
		out.Add(elements.Result{ID: r.Batch.IDs[i], BatchOnly: e.BatchOnly, Header: h, Body: content})
	}
	return &out
}
