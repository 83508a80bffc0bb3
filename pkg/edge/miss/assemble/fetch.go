package assemble

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
)

// Fetch is [gather.Source.Fetch]. It asks the neighbours for the wanted elements, and then the sources.
//
//	result                      what has happened
//	nil                         the batch has the elements, or some of them if the source has cut its list
//	[*Other]                    the source has sent the ordinary response or an error; the caller uses that
//	[gather.ErrWhole]           the batch cannot be built from elements; the caller sends it again, unsplit
//	the error of Source.Refuse  the source's response lacks usable elements, or has broken off
//	the error of Source.Send    no source has responded
func (s *Source) Fetch(ctx context.Context, gathered *gather.Results, wanted []int) error {
	s.queryNeighbours(ctx, gathered, wanted)

	wanted = gathered.StillMissing(wanted)
	if len(wanted) == 0 {
		return nil
	}

	// A client need not wait for origins that are known to be down, if stale elements complete its batch. A background
	// revalidation has no client, and must try the origins.
	if s.InOutage && !gathered.InBackground {
		isComplete := gathered.UseStale()
		if isComplete {
			return nil
		}
	}

	mode := s.modeFor(gathered, wanted)
	answer, err := s.Send(ctx, s.request(gathered, wanted, mode))
	if err != nil {
		return err
	}

	if servesAsOrdinary(answer, mode) {
		return &Other{answer}
	}
	return s.takeResults(ctx, gathered, wanted, answer)
}

// modeFor returns the value of [header.Elements] for a request to the sources. [elements.Whole] lets a source that
// cannot split the batch send the ordinary response, which saves the client a second request.
func (s *Source) modeFor(gathered *gather.Results, wanted []int) string {
	// Another edge or a background revalidation has use only for elements.
	isForEdge := !s.Whole
	if isForEdge || gathered.InBackground {
		return elements.Part
	}

	// The ordinary response to some of the IDs is not the one that the client has asked for.
	if len(wanted) < len(gathered.Batch.IDs) {
		return elements.Part
	}
	return elements.Whole
}

// request returns the request for the elements at the given positions.
func (s *Source) request(gathered *gather.Results, positions []int, mode string) fetch.Request {
	req := s.Outgoing
	req.Total = max(1, time.Until(s.Deadline)) // zero would mean the default timeout
	req.Header = WithMode(req.Header, mode)
	req.Header.Set(header.DeriveTags, "1")
	req.Header.Set(header.MoreElements, "1")

	// The client's conditions hold for the response to its whole batch, so a request for a part has none. Its interim
	// responses are not passed on either.
	body := gathered.Request.Body
	if mode != elements.Whole {
		body = gathered.Batch.Body(positions)
		req.Target = gathered.Batch.Request.Target()
		req.Interim = nil

		for _, name := range httpcache.ConditionalHeaders {
			req.Header.Del(name)
		}
	}

	req.Body, req.ContentLength = bytes.NewReader(body), int64(len(body))
	return req
}

// servesAsOrdinary reports whether the caller must treat a response as if it had sent the whole batch itself.
func servesAsOrdinary(answer *fetch.Answer, mode string) bool {
	if hasResults(answer) {
		return false
	}

	// The source has got the client's own request, so this is the ordinary response.
	if mode == elements.Whole {
		return true
	}

	// A source that fails, or a replica that lacks the data, would answer the whole batch in the same way. Any other
	// status, such as 400, may hold only for these IDs.
	status := answer.Response.StatusCode
	return httpcache.Unusable(status) || status == http.StatusMisdirectedRequest
}

// hasResults reports whether the status and the media type of a response announce a list.
func hasResults(answer *fetch.Answer) bool {
	return answer.Response.StatusCode == http.StatusOK && answer.Response.Header.Get("Content-Type") == elements.MediaType
}

// takeResults fills in the wanted elements from a source's response, and closes its body.
func (s *Source) takeResults(ctx context.Context, gathered *gather.Results, wanted []int, answer *fetch.Answer) error {
	// The joined response inherits this header, and must not tell the client that it is cut.
	isCut := answer.Response.Header[header.MoreElements] != nil
	answer.Response.Header.Del(header.MoreElements)

	results, err := s.read(gathered, answer)
	if err == nil {
		err = s.adopt(ctx, gathered, answer, results)
	}

	// The source has not failed, so it gets the batch again, unsplit.
	if errors.Is(err, gather.ErrWhole) {
		gathered.Answer = answer
		return err
	}

	// [Source.useOtherData] marks the batch if an origin has sent a standby's or a refused result.
	hasOtherData := gathered.Irregular

	// The list has broken off or is malformed. Another source may do better.
	if err != nil {
		return s.Refuse(answer, hasOtherData)
	}

	// After another region's list, each element that is still missing gets its fallback: the region's
	// stale result, or this node's. A region sends stale results only if it has no origin either. If it has cut its list,
	// fresh results may still follow.
	if answer.Source.Kind == fetch.Region && !isCut {
		for _, i := range gathered.StillMissing(wanted) {
			gathered.UseStaleAt(i)
		}
	}

	// Package gather asks again for the rest of a list that is cut. That ends only if each list brings some elements.
	missing := len(gathered.StillMissing(wanted))
	restWillFollow := isCut && missing < len(wanted)
	if missing > 0 && !restWillFollow {
		return s.Refuse(answer, hasOtherData)
	}

	gathered.Answer = answer
	return nil
}

// read parses and closes the body of a response. The error is [gather.ErrWhole] if the response announces no list, or
// if this node cannot hold the list. The client then gets the ordinary response, which can be streamed. A list that
// breaks off or is malformed gives another error.
func (s *Source) read(gathered *gather.Results, answer *fetch.Answer) ([]elements.Result, error) {
	resp := *answer.Response
	resp.Body = gathered.Cache.Timed(answer, s.Deadline)
	defer resp.Body.Close()

	content, length := elements.Content(&resp)

	// The source has rejected these IDs, as with 400, or cannot split the batch.
	if !hasResults(answer) {
		return nil, gather.ErrWhole
	}
	if length > elements.MaxBytes {
		return nil, gather.ErrWhole
	}

	// A list of unknown length may be as long as any.
	limit := length
	if length < 0 {
		limit = elements.MaxBytes
	}

	// The list counts against the memory budget while it is read. After that, each adopted result counts by itself.
	hasMemory := gathered.Budget.Reserve(limit, limit)
	if !hasMemory {
		return nil, gather.ErrWhole
	}
	defer gathered.Budget.Release(limit)

	// One byte beyond the limit shows that the list is too long.
	body := bytes.NewBuffer(make([]byte, 0, length+bytes.MinRead))
	n, err := body.ReadFrom(io.LimitReader(content, limit+1))
	if err != nil {
		return nil, err
	}
	if n > limit {
		return nil, gather.ErrWhole
	}
	return elements.Decode(body.Bytes(), len(gathered.Batch.IDs))
}
