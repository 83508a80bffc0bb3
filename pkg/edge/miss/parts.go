package miss

import (
	"context"
	"net/http"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/fairqueue"
)

// ReadParts is [httpcache.Cache.ReadParts] with the sources of a miss. The caller closes the reply's Result or Answer.
func (f *Fetcher) ReadParts(ctx context.Context, r Request, stored httpcache.Lookup) (Reply, error) {
	if err := r.blockError(func() bool { return f.Cache.HasWantedParts(ctx, r.Request, stored) }); err != nil {
		return Reply{}, err
	}

	res, answer, err := f.Cache.ReadParts(ctx, r.Request, stored, &rangeSource{fetcher: f, request: r})
	return Reply{Result: res, Answer: answer}, err
}

// rangeSource is the [httpcache.RangeSource] of one client's request.
type rangeSource struct {
	fetcher *Fetcher
	request Request
}

func (s *rangeSource) Hops() int { return s.request.Hops }

func (s *rangeSource) First(ctx context.Context, h http.Header, stale httpcache.Lookup) (*fetch.Answer,
	*httpcache.Response, error) {
	got, err := s.send(ctx, s.request, h, stale)
	return got.Answer, got.Response, err
}

// Further needs no turn, because a response that has begun cannot be rejected. It may come long after the client's
// request, so it chooses the sources anew.
func (s *rangeSource) Further(ctx context.Context, h http.Header) (*fetch.Answer, error) {
	r := s.request.Admitted()
	r.Snapshot = s.fetcher.Topology.Snapshot()
	r.Arrived = s.fetcher.Cache.Now()

	got, err := s.send(ctx, r, h, httpcache.Lookup{})
	return got.Answer, err
}

func (s *rangeSource) send(ctx context.Context, r Request, h http.Header, stale httpcache.Lookup) (Reply, error) {
	if r.OnlyIfCached(s.fetcher.Cache.Now()) && !r.StoreOnly {
		return Reply{}, ErrNotCached
	}

	out := fetch.Request{Method: http.MethodGet, Target: r.Target, Header: h, Repeatable: true, Client: r.Client,
		Proto: h.Get("X-Forwarded-Proto"), Long: r.Long || hasLongRange(h)}
	return s.fetcher.Pass(ctx, r, stale, out)
}

// hasLongRange reports whether a request asks for more than a seek needs. Its reader then reads the file through.
func hasLongRange(h http.Header) bool {
	const longestSeek = 2 << 20

	wanted, hasRange := rfc9111.ParseRange(h)
	return hasRange && wanted.Last-wanted.First > longestSeek
}

// Admitted returns the request for work that goes on once its client's response has begun.
func (r Request) Admitted() Request {
	r.Caller, r.Block = admitted{}, nil
	return r
}

// admitted is the [Caller] whose response has begun.
type admitted struct{}

func (admitted) ClaimMemory() error { return nil }

func (admitted) Processing() {}

func (admitted) AwaitTurn(context.Context, func(context.Context) bool) (fairqueue.Turn, error) {
	return fairqueue.Turn{}, nil
}
