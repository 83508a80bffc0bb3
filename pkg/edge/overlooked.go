package edge

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/httpcache"
)

// askOverlooked repeats a request that has failed with err, at the origins that have had no fair try. It returns nil
// if none of them has the data.
//
// The origins are asked one at a time. A hedged request would let a quick response with old data end a better attempt.
func (p *plan) askOverlooked(ctx context.Context, sources []fetch.Source, r fetch.Request, err error) *fetch.Answer {
	body, rewinds := r.Body.(*bytes.Reader)
	if !r.Repeatable || (r.Body != nil && !rewinds) {
		return nil
	}

	deadline := time.Now().Add(lastResortTimeout)
	for _, origin := range p.overlooked(sources, err) {
		r.Total = time.Until(deadline)
		if r.Total <= 0 {
			break
		}
		if rewinds {
			_, _ = body.Seek(0, io.SeekStart) // cannot fail; Do has copied the bytes
		}

		origin.Up = nil
		a, err := p.screened(p.planner.fetcher.Do(ctx, []fetch.Source{origin}, r))
		if err != nil {
			continue
		}
		if !httpcache.Unusable(a.Response.StatusCode) {
			return a
		}
		a.Response.Body.Close()
	}
	return nil
}

// overlooked returns the origins that may have the data although a request has failed with err. An excluded replica
// may have pulled it since its last poll. Another origin may have come back since its last health check, or its attempt
// was ended by a response with other data.
func (p *plan) overlooked(sources []fetch.Source, err error) []fetch.Source {
	view, refused := p.dataset.catalogue.View(), errors.Is(err, httpcache.ErrOtherData)

	var replicas, others []fetch.Source
	for _, s := range sources {
		published, _ := view.Published(s.Name)
		cancelled := s.Up != nil && s.Up.Err() != nil

		switch {
		case s.Kind != fetch.Origin:
		case view.Excludes(s.Name) && published != nil:
			replicas = append(replicas, s)
		case !view.Excludes(s.Name) && (cancelled || refused):
			others = append(others, s)
		}
	}
	return slices.Concat(replicas, others)
}
