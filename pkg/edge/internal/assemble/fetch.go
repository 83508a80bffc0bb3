package assemble

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/edge/internal/leader"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/internal/cache/gather"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/store"
)

// Fetch is [gather.Source.Fetch]. It asks the neighbours, and then the sources.
func (s *Source) Fetch(ctx context.Context, batch *gather.Results, wanted []int) error {
	s.queryNeighbours(ctx, batch, wanted)

	wanted = batch.StillMissing(wanted)
	if len(wanted) == 0 || (s.InOutage && !batch.Renewal && batch.UseStale()) {
		return nil
	}

	mode := elements.Part
	if s.Whole && !batch.Renewal && len(wanted) == len(batch.Batch.IDs) {
		mode = elements.Whole
	}

	answer, err := s.Send(ctx, s.request(batch, wanted, mode))
	if err != nil {
		return err
	}

	status := answer.Response.StatusCode
	failed := httpcache.Unusable(status) || status == http.StatusMisdirectedRequest
	if !hasResults(answer) && (mode == elements.Whole || failed) {
		return &Other{answer}
	}

	list, err := s.read(batch, answer)
	if err == nil {
		err = s.adopt(ctx, batch, answer, list)
	}

	isCut := err == nil && answer.Response.Header[elements.MoreField] != nil
	answer.Response.Header.Del(elements.MoreField)

	// Another region's elements are stale only if it has no origin either.
	if err == nil && !isCut && answer.Source.Kind == fetch.Region {
		for _, i := range batch.StillMissing(wanted) {
			batch.UseStaleAt(i)
		}
	}

	missing := len(batch.StillMissing(wanted))
	goesOn := isCut && missing < len(wanted)
	if missing > 0 && !goesOn && !errors.Is(err, gather.ErrWhole) {
		return s.Refuse(answer, batch.Irregular)
	}

	batch.Answer = answer
	return err
}

// queryNeighbours sends one request to each neighbour at the same time. It ignores failures.
func (s *Source) queryNeighbours(ctx context.Context, batch *gather.Results, wanted []int) {
	type reply struct {
		answer  *fetch.Answer
		results []elements.Result
	}
	limited, cancel := context.WithTimeout(ctx, s.NeighbourWait)
	defer cancel()

	replies := make(chan reply)
	for _, n := range s.Neighbours {
		go func() {
			req := s.request(batch, wanted, elements.Stored)
			req.Header.Set("Cache-Control", "only-if-cached") // for an edge that does not know the mode
			var r reply
			if answer, err := s.Network.Do(limited, []fetch.Source{n}, req); err == nil {
				r.answer = answer
				r.results, _ = s.read(batch, answer)
			}
			replies <- r
		}()
	}

	for range s.Neighbours {
		r := <-replies
		if len(r.results) == 0 {
			continue
		}

		err := s.adopt(ctx, batch, r.answer, r.results)
		if err == nil && len(batch.StillMissing(wanted)) == 0 {
			cancel()
		}
	}
}

// request returns the request for the elements at the given positions.
func (s *Source) request(batch *gather.Results, positions []int, mode string) fetch.Request {
	req, body := s.Outgoing, batch.Request.Body
	req.Header, req.Total = WithMode(req.Header, mode), max(1, time.Until(s.Deadline))
	req.Header.Set(elements.TagsField, "1")
	req.Header.Set(elements.MoreField, "1")
	if mode != elements.Whole {
		req.Target = batch.Batch.Request.Target()
		req.Interim = nil
		body = batch.Batch.Body(positions)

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
func (s *Source) read(batch *gather.Results, answer *fetch.Answer) ([]elements.Result, error) {
	resp := *answer.Response
	resp.Body = batch.Cache.Timed(answer, s.Deadline)
	defer resp.Body.Close()

	content, length := elements.Content(&resp)
	limit := length
	if limit < 0 {
		limit = elements.MaxBytes
	}
	if !hasResults(answer) || limit > elements.MaxBytes || !batch.Budget.Reserve(limit, limit) {
		return nil, gather.ErrWhole
	}
	defer batch.Budget.Release(limit) // each result counts from its adoption

	body := bytes.NewBuffer(make([]byte, 0, length+bytes.MinRead))
	if n, err := body.ReadFrom(io.LimitReader(content, limit+1)); err != nil {
		return nil, err
	} else if n > limit {
		return nil, gather.ErrWhole
	}
	return elements.Decode(body.Bytes(), len(batch.Batch.IDs))
}

// adopt stores the results for missing elements, and fills them in.
func (s *Source) adopt(ctx context.Context, batch *gather.Results, answer *fetch.Answer,
	results []elements.Result) error {
	adopter, fromEdge := batch.Cache.NewAdopter(answer, http.StatusOK), answer.Source.Kind.Edge()

	for _, r := range results {
		i, ok := batch.Batch.Index(r.ID)
		if !ok || batch.Elements[i].From != gather.Missing {
			continue
		}
		if date := answer.Response.Header["Date"]; r.Header["Date"] == nil && date != nil {
			r.Header["Date"] = date
		}
		if len(r.Body) == 0 && s.takeNull(ctx, batch, i, answer, r.Header) {
			continue
		}

		element := &batch.Elements[i]
		request := element.Get
		if r.BatchOnly {
			request = element.Second
		}
		resp := adopter.Adopt(ctx, request, r.Header, bytes.Clone(r.Body)) // the store must not retain other results

		data := leader.Expected
		if resp != nil && resp.OtherData {
			data = s.Judge(answer.Source, resp.Entry.Header, len(r.Body) == 0)
		}
		standby := data == leader.Standby || data == leader.Refused
		unusable := resp == nil || resp.OtherData

		switch {
		case standby && element.Response == nil && s.Strict(answer.Source):
			return gather.ErrWhole
		case unusable && fromEdge: // that edge is behind or ahead of this one
		case standby: // a stored result is better, even if it is stale
			batch.Irregular = true
			if !batch.UseStaleAt(i) && data != leader.Refused {
				batch.Put(i, resp, r.BatchOnly, gather.FromOrigin)
			}
		case unusable: // the leading origin's data may have changed
			return gather.ErrWhole
		case !fromEdge:
			batch.Put(i, resp, r.BatchOnly, gather.FromOrigin)
		case resp.Reuse.TTL > 0:
			batch.Put(i, resp, r.BatchOnly, gather.FromPeer)
		case s.FromMirror && !resp.Purged(): // a slow fetch can outlast the lifetime
			batch.Put(i, resp, r.BatchOnly, gather.FromStaleCopy)
		case resp.Reuse.StaleIfError:
			batch.Put(i, resp, r.BatchOnly, gather.Missing)
		}
	}
	return nil
}

// takeNull fills in element i if its null is doubted and must not be stored.
func (s *Source) takeNull(ctx context.Context, batch *gather.Results, i int, answer *fetch.Answer, h http.Header) bool {
	if answer.Response.Header.Get(gather.SourceField) == fromUpstream {
		h.Set(gather.SourceField, fromUpstream)
	}
	if !batch.Doubts(h) {
		return false
	}
	if batch.UseStoredAnswer(ctx, i) {
		return true
	}

	noStore := strings.Contains(h.Get("Cache-Control"), "no-store")
	if !noStore || s.Judge(answer.Source, h, true) == leader.Refused {
		return false
	}

	null := &httpcache.Response{Entry: &store.Response{Status: http.StatusOK, Header: h}}
	batch.Put(i, null, true, gather.FromOrigin)
	return true
}
