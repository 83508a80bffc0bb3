package upstream

import (
	"context"
	"errors"
	"net/http"
	"time"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/origin/upstream/queue"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/singleflight"
)

// apiSource stands for the only source. Its address is in the request.
var apiSource = fetch.Source{Kind: fetch.Origin, Name: "upstream"}

var errNotStored = &failure{status: http.StatusGatewayTimeout,
	message: "the request has only-if-cached, but no usable response is stored"}

// get returns the stored response to c, or fetches and stores one.
func (c *call) get(ctx context.Context) (httpcache.Result, error) {
	cache := c.transport.cache

	stored := cache.LookUp(ctx, &c.Request)
	if hit, ok := cache.Hit(&c.Request, stored); ok {
		return httpcache.Result{Response: new(hit)}, nil
	}

	if c.OnlyIfCached(c.transport.now()) {
		return httpcache.Result{}, errNotStored
	}

	if part, ok := cache.FromDownload(ctx, &c.Request); ok {
		return part, nil
	}
	if c.Range != "" && c.endpoint == nil && !stored.Found() {
		return httpcache.Result{}, httpcache.ErrPass
	}

	if err := c.prepare(); err != nil {
		return httpcache.Result{}, err
	}

	flight := httpcache.Flight{Request: &c.Request, Stored: stored, Fetch: c.load,
		Responds: c.transport.sender.monitor.AnsweredPromptly, Deadline: time.Now().Add(c.timeLeft())}
	if c.endpoint != nil {
		flight.Endpoint = c.endpoint.ID
	}

	var res httpcache.Result
	work := httpcache.Work{Outlasts: true}
	work.Fetch = func(ctx context.Context) (err error) {
		for {
			res, err = cache.Join(ctx, flight)

			joinedTooLate := errors.Is(err, queue.ErrAbandoned) || errors.Is(err, singleflight.ErrAbandoned)
			if !joinedTooLate || ctx.Err() != nil {
				return err
			}
		}
	}
	work.Revalidate = func() {
		cache.Revalidate(c.Key, func(ctx context.Context) { _, _ = cache.Await(ctx, flight) }) // it stores what it gets
	}

	plan := httpcache.Decide(stored.Freshness(), c.sources)
	useStored, err := plan.Follow(ctx, work)

	outcome := httpcache.Answered
	if err != nil {
		outcome = httpcache.Failed
	} else if !useStored {
		outcome = gather.OutcomeOf(res.FwdStatus, res.Entry.Header)
	}

	switch {
	case stored.StaleCopy().Replaces(outcome):
		res.Close()
		stale := c.Stale(stored, httpcache.InsteadOfError)
		stale.Err = err
		return httpcache.Result{Response: stale}, nil
	case useStored:
		return httpcache.Result{Response: stored.Hit(plan.Detail)}, nil
	case err != nil:
		if again := cache.LookUpAgain(ctx, &c.Request, stored); again != nil {
			return httpcache.Result{Response: again}, nil
		}
	}
	return res, err
}

// load is the work of a flight.
func (c *call) load(ctx context.Context, req *httpcache.Request, stored httpcache.Lookup) (*httpcache.Response, error) {
	cache, timeout := c.transport.cache, c.transport.sender.timeout

	got, err := cache.Ask(ctx, req, stored, timeout, c.send)
	switch {
	case err != nil:
		return nil, err
	case got.Response == nil:
		got.Close()
		return nil, &fetch.Error{Unusable: true}
	}
	return cache.Read(ctx, got, nil, timeout)
}
