package prefetch

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxPending is the number of requests that wait at once. The mirror's queue combines them into batches.
	maxPending        = 2000
	maxPendingBatches = 4
	// Only maxReading requests are younger than readTime. Hits then do not crowd the disk, while misses still add up.
	maxReading = 8
	readTime   = 2 * time.Millisecond
)

// ErrServerDown ends a run in which requests keep failing.
var ErrServerDown = errors.New("the upstream server keeps failing")

// Counts holds the number of a list's finished requests by outcome. The further requests for a name do not count.
type Counts struct {
	Fetched int
	Present int // the cache had them
	Unknown int // the server rejects them, as it does an unknown ID
	Failed  int
}

// Done returns the number of finished requests.
func (c Counts) Done() int { return c.Fetched + c.Present + c.Unknown + c.Failed }

// Result describes a run.
type Result struct {
	Counts
	FailedBatches int
	Pages         int       // genes whose page is stored
	Problems      []Problem // for each unknown or failed request
}

// Fetch sends a list's requests to a caching handler, and then their IDs as batches. It calls progress after each of
// the list's requests, one call at a time. If it ends early, the result covers the finished requests.
func Fetch(ctx context.Context, mirror http.Handler, list *List, progress func(Counts)) (Result, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	f := &fetcher{mirror: mirror, list: list, progress: progress, stop: stop, groups: map[string]*group{}}
	f.databases = sync.OnceValues(func() (map[string][]string, error) { return f.fetchSpecies(ctx) })

	fetchAll(ctx, list.Requests, maxPending, f.fetchLine)
	fetchAll(ctx, f.batches(), maxPendingBatches, f.fetchBatch)

	return f.result, context.Cause(ctx)
}

func fetchAll[T any](ctx context.Context, items []T, limit int, fetch func(context.Context, T)) {
	pending, reading := make(chan struct{}, limit), make(chan struct{}, maxReading)

	var running sync.WaitGroup
	for _, item := range items {
		pending <- struct{}{}
		reading <- struct{}{}
		if ctx.Err() != nil {
			break
		}

		running.Go(func() {
			hasRead := sync.OnceFunc(func() { <-reading })
			timer := time.AfterFunc(readTime, hasRead)

			fetch(ctx, item)

			timer.Stop()
			hasRead()
			<-pending
		})
	}
	running.Wait()
}

type fetcher struct {
	mirror    http.Handler
	list      *List
	progress  func(Counts)
	stop      context.CancelCauseFunc
	databases func() (map[string][]string, error) // see fetchSpecies
	failures  atomic.Int64                        // server errors since the server's last good response

	mu     sync.Mutex // guards the fields below
	result Result
	groups map[string]*group // by target
}

// fetchLine fetches one request of the list, and records the outcome.
func (f *fetcher) fetchLine(ctx context.Context, request Request) {
	var r *response
	var hasPage bool
	var err error

	if request.name == "" {
		r, err = f.getElement(ctx, request.Position, call{target: request.Target})
	} else {
		r, hasPage, err = f.fetchName(ctx, request)
	}
	if ctx.Err() != nil {
		return
	}

	f.mu.Lock()
	defer f.mu.Unlock()

	switch {
	case err != nil:
		f.result.Failed++
		f.result.Problems = append(f.result.Problems, Problem{request.Position, err.Error()})
	case r.isRejection():
		f.result.Unknown++
		f.result.Problems = append(f.result.Problems, Problem{request.Position, request.Target + ": " + r.message()})
	case r.isHit():
		f.result.Present++
	default:
		f.result.Fetched++
	}

	if hasPage {
		f.result.Pages++
	}
	f.progress(f.result.Counts)
}

// fetchName stores the lookups by which a script or a page may ask for a name. It returns the response that found the
// name, or else the first rejection.
func (f *fetcher) fetchName(ctx context.Context, request Request) (r *response, hasPage bool, err error) {
	lookups := f.list.lookups(request.name)
	isVariant := variantID.MatchString(request.name)

	for i, target := range lookups {
		answer, err := f.getElement(ctx, request.Position, call{target: target, wantsBody: !isVariant})
		if err != nil {
			return nil, false, err
		}

		if i == 0 || !answer.isRejection() {
			r = answer
		}
		if !answer.isRejection() {
			break
		}
	}

	var found feature
	if r.isRejection() || json.Unmarshal(r.body, &found) != nil || found.ID == "" {
		return r, false, nil
	}

	// Scripts and pages go on with the stable ID. A gene without a name may have that ID as its symbol.
	further := []string{f.list.expand(byID, found.ID)}
	if strings.EqualFold(found.Name, request.name) {
		further = append(further, f.list.expand(bySymbol, request.name))
	}

	for _, target := range further {
		if target == request.Target {
			continue
		}
		if _, err := f.getElement(ctx, request.Position, call{target: target}); err != nil {
			return nil, false, err
		}
	}

	if !f.list.options.Pages || found.Type != "Gene" {
		return r, false, nil
	}
	err = f.fetchPage(ctx, found)

	return r, err == nil, err
}

// get returns a response that the mirror has stored: a success or a rejection.
func (f *fetcher) get(ctx context.Context, c call) (*response, error) {
	r := f.fetch(ctx, c)

	switch {
	case r.isRejection():
		return r, nil
	case r.failure() != "":
		return nil, errors.New(c.target + ": " + r.failure())
	case strings.Contains(r.header.Get("Cache-Control"), "no-store"):
		return nil, errors.New(c.target + ": responses of this endpoint are never stored")
	default:
		return r, nil
	}
}

// getElement is like get, and also notes the request's ID for the batches.
func (f *fetcher) getElement(ctx context.Context, at Position, c call) (*response, error) {
	r, err := f.get(ctx, c)
	if err == nil {
		f.addToGroup(at, c.target, !r.isRejection())
	}

	return r, err
}
