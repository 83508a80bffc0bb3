package upstream

import (
	"context"
	"errors"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/flights"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/upstream/internal/queue"
)

// apiSource stands for the only source. Its address is in the request.
var apiSource = fetch.Source{Kind: fetch.Origin, Name: "upstream"}

// get returns the stored response to q, or fetches and stores one.
func (q *call) get(ctx context.Context) (httpcache.Result, error) {
	cache := q.transport.cache

	stored := cache.LookUp(ctx, &q.Request)
	if hit, ok := cache.Hit(&q.Request, stored); ok {
		return httpcache.Result{Response: new(hit)}, nil
	}

	if part, ok := cache.FromDownload(ctx, &q.Request); ok {
		return part, nil
	}
	if q.Range != "" && q.endpoint == nil && !stored.Found() {
		return httpcache.Result{}, httpcache.ErrPass
	}

	if err := q.prepare(); err != nil {
		return httpcache.Result{}, err
	}

	flight := httpcache.Flight{Request: &q.Request, Stored: stored, Fetch: q.load,
		Responds: q.transport.sender.monitor.AnsweredPromptly, Deadline: time.Now().Add(q.timeLeft())}
	if q.endpoint != nil {
		flight.Endpoint = q.endpoint.ID
	}

	var res httpcache.Result
	work := httpcache.Work{Outlasts: true}
	work.Fetch = func(ctx context.Context) (err error) {
		for {
			res, err = cache.Join(ctx, flight)

			joinedTooLate := errors.Is(err, queue.ErrAbandoned) || errors.Is(err, flights.ErrAbandoned)
			if !joinedTooLate || ctx.Err() != nil {
				return err
			}
		}
	}
	work.Renew = func() {
		cache.Renew(q.Key, func(ctx context.Context) { _, _ = cache.Await(ctx, flight) }) // it stores what it gets
	}

	plan := httpcache.Decide(stored.Stock(), q.sources)
	useStored, err := plan.Follow(ctx, work)
	failed := err != nil || (!useStored && httpcache.Unusable(res.FwdStatus))

	switch {
	case failed && stored.StaleIfError():
		res.Close()
		stale := q.Stale(stored, "stale-if-error")
		stale.Err = err
		return httpcache.Result{Response: stale}, nil
	case useStored:
		return httpcache.Result{Response: stored.Hit(plan.Detail)}, nil
	case err != nil:
		if again := cache.LookUpAgain(ctx, &q.Request, stored); again != nil {
			return httpcache.Result{Response: again}, nil
		}
	}
	return res, err
}

// load is the work of a flight.
func (q *call) load(ctx context.Context, p *httpcache.Request, stored httpcache.Lookup) (*httpcache.Response, error) {
	cache, timeout := q.transport.cache, q.transport.sender.timeout

	got, err := cache.Ask(ctx, p, stored, timeout, q.send)
	switch {
	case err != nil:
		return nil, err
	case got.Response == nil:
		got.Close()
		return nil, &fetch.Error{Unusable: true}
	}
	return cache.Read(ctx, got, nil, timeout)
}
