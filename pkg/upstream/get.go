package upstream

import (
	"context"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/httpcache"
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

	flight := httpcache.Flight{Request: &q.Request, Stored: stored, Fetch: q.load}
	renew := func(ctx context.Context) { _, _ = cache.Await(ctx, flight) } // the flight stores what it gets

	switch {
	case stored.StaleWhileRevalidate():
		cache.Renew(q.Key, renew)
		return httpcache.Result{Response: stored.Hit(httpcache.WhileRevalidating)}, nil

	case stored.StaleIfError() && q.serverSlow:
		cache.Renew(q.Key, renew)
		return httpcache.Result{Response: stored.Hit("no origin answers")}, nil

	case stored.StaleIfError():
		limited, cancel := context.WithTimeout(ctx, q.patience())
		defer cancel()

		res, err := cache.Join(limited, flight)
		if err != nil {
			return httpcache.Result{Response: q.staleAfterError(stored, err)}, nil
		}
		return res, nil
	}

	res, err := cache.Join(ctx, flight)
	if err != nil {
		if again := cache.LookUpAgain(ctx, &q.Request, stored); again != nil {
			return httpcache.Result{Response: again}, nil
		}
	}
	return res, err
}

// load is the work of a flight. A stale response replaces the API's failure, also for the requests that wait.
func (q *call) load(ctx context.Context, p *httpcache.Request, stored httpcache.Lookup) (*httpcache.Response, error) {
	cache, timeout := q.transport.cache, q.transport.sender.timeout

	got, err := cache.Ask(ctx, p, stored, timeout, q.send)
	if err == nil && got.Response == nil {
		got.Close()
		err = &fetch.Error{Unusable: true}
	}

	switch {
	case err != nil && stored.StaleIfError() && ctx.Err() == nil:
		return q.staleAfterError(stored, err), nil
	case err != nil:
		return nil, err
	case httpcache.Unusable(got.Response.FwdStatus) && stored.StaleIfError():
		got.Close()
		return q.staleAfterError(stored, nil), nil
	}
	return cache.Read(ctx, got, nil, timeout)
}

func (q *call) staleAfterError(stored httpcache.Lookup, err error) *httpcache.Response {
	stale := q.Stale(stored, "stale-if-error")
	stale.Err = err
	return stale
}
