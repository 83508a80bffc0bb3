package assemble

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
)

// fetchMissing tries the neighbours, then the sources, then stale responses.
func (a *Assembly) fetchMissing(ctx context.Context) error {
	if a.queryNeighbours(ctx); a.complete() || a.job.Request.OriginsDown && a.useStale() {
		return nil
	}
	sources := a.job.Sources
	err := a.fetchFrom(ctx, sources)
	failed := err != nil && !errors.Is(err, ErrWhole) || a.Other != nil && httpcache.Unusable(a.Other.Response.StatusCode)
	if !failed || beforeOrigins(sources[len(sources)-1]) || ctx.Err() != nil || !a.useStale() {
		return err
	}
	if a.Other != nil {
		a.Other.Response.Body.Close()
		a.Other = nil
	}
	return nil
}

// beforeOrigins reports whether the origins are tried after s.
func beforeOrigins(s fetch.Source) bool { return s.Kind == fetch.Sibling || s.Kind == fetch.Parent }

// fetchFrom requests the missing elements. If a response is truncated or incomplete, it tries the next source.
func (a *Assembly) fetchFrom(ctx context.Context, sources []fetch.Source) error {
	for len(sources) > 0 {
		wanted, mode := a.positions(missing), elements.Part
		if a.job.Whole && len(wanted) == len(a.slots) {
			mode = elements.Whole
		}
		answer, err := a.job.Send(ctx, sources, a.request(wanted, mode))
		if err != nil && a.standby && ctx.Err() == nil {
			return httpcache.ErrOtherData
		}
		if err != nil {
			return err
		}
		if !hasResults(answer) && (mode == elements.Whole || httpcache.Unusable(answer.Response.StatusCode)) {
			a.Other = answer
			return nil
		}
		results, err := a.read(answer)
		if err == nil {
			err = a.adopt(ctx, answer, results)
		}
		if a.complete() || errors.Is(err, ErrWhole) {
			a.answer = answer
			return err
		}
		sources = a.remaining(sources, answer.Source)
	}

	if a.standby {
		return httpcache.ErrOtherData
	}
	return &fetch.Error{Unusable: true}
}

// remaining returns the sources to try after an incomplete response from one of them.
func (a *Assembly) remaining(sources []fetch.Source, tried fetch.Source) []fetch.Source {
	i := slices.IndexFunc(sources, func(s fetch.Source) bool { return s.Name == tried.Name })
	if a.standby { // an earlier source may only have been slower
		return slices.Concat(sources[:i], sources[i+1:])
	}
	return sources[i+1:]
}

// queryNeighbours sends one request to each neighbour at the same time. It ignores failures.
func (a *Assembly) queryNeighbours(ctx context.Context) {
	type reply struct {
		answer  *fetch.Answer
		results []elements.Result
	}
	limited, cancel := context.WithTimeout(ctx, a.job.NeighbourWait)
	defer cancel()
	replies, wanted := make(chan reply), a.positions(missing)
	for _, n := range a.job.Neighbours {
		go func() {
			req := a.request(wanted, elements.Stored)
			req.Header.Set("Cache-Control", "only-if-cached") // for an edge that does not know the mode
			var r reply
			if answer, err := a.Fetcher.Do(limited, []fetch.Source{n}, req); err == nil {
				r.answer = answer
				r.results, _ = a.read(answer)
			}
			replies <- r
		}()
	}
	for range a.job.Neighbours {
		if r := <-replies; len(r.results) > 0 && a.adopt(ctx, r.answer, r.results) == nil && a.complete() {
			cancel()
		}
	}
}

// request returns the request for the elements at the given positions.
func (a *Assembly) request(positions []int, mode string) fetch.Request {
	req, body := a.job.Outgoing, a.job.Request.Body
	req.Header, req.Total = WithMode(req.Header, mode), max(1, time.Until(a.deadline))
	if mode != elements.Whole {
		req.Target, req.Interim, body = a.job.Batch.Request.Target(), nil, a.job.Batch.Body(positions)
		for _, name := range httpcache.ConditionalHeaders {
			req.Header.Del(name)
		}
	}
	req.Body, req.ContentLength = bytes.NewReader(body), int64(len(body))
	return req
}

func hasResults(answer *fetch.Answer) bool {
	return answer.Response.StatusCode == http.StatusOK && answer.Response.Header.Get("Content-Type") == elements.MediaType
}

// read parses and closes the body of a response.
func (a *Assembly) read(answer *fetch.Answer) ([]elements.Result, error) {
	resp := answer.Response
	defer resp.Body.Close()
	answer.Within(max(1, time.Until(a.deadline)))
	content, length := elements.Content(resp)
	limit := length
	if limit < 0 {
		limit = elements.MaxBytes
	}
	if !hasResults(answer) || limit > elements.MaxBytes || !a.reserve(limit) {
		return nil, ErrWhole
	}
	body := bytes.NewBuffer(make([]byte, 0, length+bytes.MinRead))
	if n, err := body.ReadFrom(io.LimitReader(content, limit+1)); err != nil {
		return nil, err
	} else if n > limit {
		return nil, ErrWhole
	}
	return elements.Decode(body.Bytes(), len(a.slots))
}

// adopt stores the results for missing elements and fills their slots.
func (a *Assembly) adopt(ctx context.Context, answer *fetch.Answer, results []elements.Result) error {
	for _, r := range results {
		i, ok := a.job.Batch.Index(r.ID)
		if !ok || a.slots[i].state != missing {
			continue
		}
		s := &a.slots[i]
		p := s.get
		if r.BatchOnly {
			p = s.second
		}
		if date := answer.Response.Header["Date"]; r.Header["Date"] == nil && date != nil {
			r.Header["Date"] = date
		}
		if a.takeNull(ctx, s, answer, r) {
			continue
		}

		f := a.Cache.Adopt(ctx, p, answer, r.Header, bytes.Clone(r.Body)) // the store must not retain the other results
		switch {
		case f != nil && f.Standby && s.found == nil && a.job.Strict(answer.Source):
			return ErrWhole
		case (f == nil || f.Standby) && answer.Source.Kind.Edge(): // that edge is behind or ahead of this one
			continue
		case f == nil: // for example, it is of another release
			return ErrWhole
		case f.Standby:
			a.useStandby(s, answer.Source, f, r)
			continue
		case !answer.Source.Kind.Edge():
			s.state = done
			a.Split.Origin++
		case f.Reuse.TTL > 0:
			s.state = done
			a.Split.Peer++
		case a.job.Request.FromMirror && !f.Purged(): // a slow fetch can outlast the lifetime
			s.state = done
			a.Split.Stale++
		case !f.Reuse.StaleIfError:
			continue
		}
		s.found, s.batchOnly = f, r.BatchOnly
	}
	return nil
}

// useStandby fills a slot for which a standby has sent other data. A stored result is better, even if it is stale.
func (a *Assembly) useStandby(s *slot, standby fetch.Source, f *httpcache.Response, r elements.Result) {
	a.standby = true

	switch {
	case s.found != nil:
		s.state = done
		a.Split.Stale++
	case a.job.Admits(standby, f.Entry.Header, len(r.Body) == 0):
		s.state, s.found, s.batchOnly = done, f, r.BatchOnly
		a.Split.Origin++
	}
}
