package assemble

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"mirrornet/pkg/edge/internal/leader"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
)

// fetchMissing asks the neighbours for the missing elements, and then the sources.
func (a *Assembly) fetchMissing(ctx context.Context) error {
	a.queryNeighbours(ctx)
	if a.complete() || (a.job.UseStale && a.useStale()) {
		return nil
	}
	if len(a.job.Sources) == 0 {
		return &fetch.Error{}
	}

	wanted, mode := a.positions(missing), elements.Part
	if a.job.Whole && len(wanted) == len(a.slots) {
		mode = elements.Whole
	}

	answer, err := a.job.Send(ctx, a.request(wanted, mode))
	if err != nil {
		return err
	}

	status := answer.Response.StatusCode
	failed := httpcache.Unusable(status) || status == http.StatusMisdirectedRequest
	if !hasResults(answer) && (mode == elements.Whole || failed) {
		a.Other = answer
		return nil
	}

	results, err := a.read(answer)
	if err == nil {
		err = a.adopt(ctx, answer, results)
	}
	if err == nil && answer.Source.Kind == fetch.Region { // its elements are stale only if it has no origin either
		a.useStale()
	}
	if !a.complete() && !errors.Is(err, ErrWhole) {
		return &Incomplete{Answer: answer, OtherData: a.standby}
	}

	a.answer = answer
	return err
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
	req.Header.Set(elements.TagsField, "1")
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
	adopter := a.Cache.NewAdopter(answer)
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

		f := adopter.Adopt(ctx, p, r.Header, bytes.Clone(r.Body)) // the store must not retain the other results

		data := leader.Expected
		if f != nil && f.OtherData {
			data = a.job.Judge(answer.Source, f.Entry.Header, len(r.Body) == 0)
		}
		standby := data == leader.Standby || data == leader.Refused

		switch {
		case standby && s.found == nil && a.job.Strict(answer.Source):
			return ErrWhole
		case (f == nil || f.OtherData) && answer.Source.Kind.Edge(): // that edge is behind or ahead of this one
			continue
		case standby:
			a.useStandby(s, data, f, r)
			continue
		case f == nil, f.OtherData: // the leading origin's data may have changed
			return ErrWhole
		case !answer.Source.Kind.Edge():
			s.state = done
			a.Split.Origin++
		case f.Reuse.TTL > 0:
			s.state = done
			a.Split.Peer++
		case a.job.FromMirror && !f.Purged(): // a slow fetch can outlast the lifetime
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
func (a *Assembly) useStandby(s *slot, data leader.Verdict, f *httpcache.Response, r elements.Result) {
	a.standby = true

	switch {
	case s.found != nil:
		s.state = done
		a.Split.Stale++
	case data != leader.Refused:
		s.state, s.found, s.batchOnly = done, f, r.BatchOnly
		a.Split.Origin++
	}
}
