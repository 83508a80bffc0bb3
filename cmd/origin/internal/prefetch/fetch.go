package prefetch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"
	"unicode"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

const (
	// maxPending is the number of requests that wait at once. The mirror's queue combines them into batches.
	maxPending        = 2000
	maxPendingBatches = 4
	// Only maxReading requests are younger than readTime. Hits then do not crowd the disk, while misses still add up.
	maxReading = 8
	readTime   = 2 * time.Millisecond

	attempts = 3 // after a server error; the mirror also retries each attempt
	// maxFailures is the number of requests that fail in a row before the server counts as down.
	maxFailures = 50
	maxMessage  = 4096 // bytes of an error's body
)

// ErrServerDown ends a run in which requests keep failing.
var ErrServerDown = errors.New("the upstream server keeps failing")

// Counts holds the number of finished requests by outcome.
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
	Problems      []Problem // for each unknown or failed request
}

// Fetch sends a list's requests to a caching handler, and then its batches. It calls progress after each, one call at a
// time. If it ends early, the result covers the finished requests.
func Fetch(ctx context.Context, mirror http.Handler, list *List, progress func(Counts)) (Result, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	f := &fetcher{mirror: mirror, progress: progress, stop: stop}
	f.fetchAll(ctx, list.Requests, maxPending)
	f.fetchAll(ctx, list.Batches(), maxPendingBatches)

	return f.result, context.Cause(ctx)
}

func (f *fetcher) fetchAll(ctx context.Context, requests []Request, limit int) {
	pending, reading := make(chan struct{}, limit), make(chan struct{}, maxReading)

	var running sync.WaitGroup
	for _, request := range requests {
		pending <- struct{}{}
		reading <- struct{}{}
		if ctx.Err() != nil {
			break
		}

		running.Go(func() {
			hasRead := sync.OnceFunc(func() { <-reading })
			timer := time.AfterFunc(readTime, hasRead)

			f.fetch(ctx, request)

			timer.Stop()
			hasRead()
			<-pending
		})
	}
	running.Wait()
}

type fetcher struct {
	mirror   http.Handler
	progress func(Counts)
	stop     context.CancelCauseFunc

	mu       sync.Mutex // guards the fields below
	result   Result
	failures int // server errors since the server's last good response
}

// fetch repeats a request while the queue is full, and a few times after a server error.
func (f *fetcher) fetch(ctx context.Context, request Request) {
	for attempt := 1; ; {
		r := f.send(ctx, request, true)
		if r.isRejection() && r.isHit() { // the server sometimes rejects a right request, so an old rejection expires
			r = f.send(ctx, request, false)
		}

		switch {
		case ctx.Err() != nil:
			return
		case r.status == http.StatusTooManyRequests:
		case r.status >= http.StatusInternalServerError && attempt < attempts:
			attempt++
		default:
			f.record(request, r)
			return
		}

		select {
		case <-time.After(r.retryAfter()):
		case <-ctx.Done():
			return
		}
	}
}

// send accepts a stored response of any age if anyAge is set. The mirror serves only those of the current release.
func (f *fetcher) send(ctx context.Context, wanted Request, anyAge bool) (r *response) {
	r = &response{header: http.Header{}}

	method := http.MethodGet
	if wanted.Body != "" {
		method = http.MethodPost
	}

	request, err := http.NewRequestWithContext(ctx, method, wanted.Target, strings.NewReader(wanted.Body))
	if err != nil {
		return &response{status: http.StatusBadRequest, body: []byte(err.Error())}
	}
	request.Header, request.RequestURI, request.RemoteAddr = acceptJSON(), wanted.Target, "127.0.0.1:0"
	if anyAge {
		request.Header.Set("Cache-Control", "max-stale")
	}
	if wanted.Body != "" {
		request.Header.Set("Content-Type", apispec.JSON)
	}

	defer func() {
		switch cause := recover(); cause {
		case nil:
		case http.ErrAbortHandler:
			r = &response{status: http.StatusBadGateway, body: []byte("the response broke off")}
		default:
			panic(cause)
		}
	}()
	f.mirror.ServeHTTP(r, request)

	return r
}

func (f *fetcher) record(request Request, r *response) {
	f.mu.Lock()
	defer f.mu.Unlock()

	problem := ""
	rejected := r.isRejection()

	switch {
	case request.Body != "" && (rejected || r.status == http.StatusOK): // the GET requests have told the outcome
		f.failures = 0
	case request.Body != "":
		f.result.FailedBatches++
		problem = fmt.Sprintf("the POST for the IDs from this line on: status %d: %s", r.status, r.message())
	case rejected:
		f.result.Unknown++
		problem = r.message()
	case r.status != http.StatusOK:
		f.result.Failed++
		problem = fmt.Sprintf("status %d: %s", r.status, r.message())
	case r.size > store.MaxBody:
		f.result.Failed++
		problem = fmt.Sprintf("the response is too long to store: the limit is %d MiB", store.MaxBody>>20)
	case strings.Contains(r.header.Get("Cache-Control"), "no-store"):
		f.result.Failed++
		problem = "responses of this endpoint are never stored"
	case r.isHit():
		f.result.Present++
	default:
		f.result.Fetched++
		f.failures = 0
	}

	if problem != "" {
		f.result.Problems = append(f.result.Problems, Problem{request.Position, request.Target + ": " + problem})
	}
	f.progress(f.result.Counts)

	if r.status > http.StatusInternalServerError { // Ensembl responds with 500 to some wrong IDs
		f.failures++
	}
	if f.failures >= maxFailures {
		f.stop(ErrServerDown)
	}
}

// response is an http.ResponseWriter that keeps only the start of an error's body.
type response struct {
	status int
	header http.Header
	size   int64
	body   []byte
}

func (r *response) Header() http.Header { return r.header }

func (r *response) WriteHeader(status int) {
	if r.status == 0 {
		r.status = status
	}
}

func (r *response) Write(data []byte) (int, error) {
	r.WriteHeader(http.StatusOK)
	r.size += int64(len(data))

	if r.status != http.StatusOK {
		r.body = append(r.body, data[:min(len(data), maxMessage-len(r.body))]...)
	}

	return len(data), nil
}

func (r *response) isRejection() bool {
	return r.status == http.StatusBadRequest || r.status == http.StatusNotFound
}

// isHit reads the last member of Cache-Status, which is the mirror's own.
func (r *response) isHit() bool {
	members := strings.Join(r.header.Values("Cache-Status"), ",")

	return strings.Contains(members[strings.LastIndex(members, ",")+1:], "; hit")
}

func (r *response) retryAfter() time.Duration {
	delay, _ := rfc9111.RetryAfter(r.header, time.Now())

	return max(delay, time.Second)
}

// message returns an error's text on one line.
func (r *response) message() string {
	var body struct{ Error string }
	if json.Unmarshal(r.body, &body) != nil {
		body.Error = string(r.body)
	}

	words := strings.FieldsFunc(body.Error, func(c rune) bool { return unicode.IsSpace(c) || unicode.IsControl(c) })
	if len(words) == 0 || strings.HasPrefix(words[0], "<") {
		return http.StatusText(r.status)
	}

	return fmt.Sprintf("%.200s", strings.Join(words, " "))
}
