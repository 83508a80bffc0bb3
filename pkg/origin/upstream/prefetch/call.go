package prefetch

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"
	"unicode"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/util/wake"
)

const (
	attempts = 3 // after a server error; the mirror also retries each attempt
	// maxFailures is the number of requests that fail in a row before the server counts as down.
	maxFailures = 50
	maxMessage  = 4096 // bytes of an error's body
)

// call is one request to the mirror.
type call struct {
	target string
	body   string // empty for GET

	wantsBody    bool // the caller reads the response
	onlyElements bool // see [header.Elements]
	renew        bool // the mirror must ask its server
}

// fetch repeats a call while the queue is full, and a few times after a server error. It sets no time limit: the
// mirror tells a slow server from one that is down. The response is of no use if ctx has ended.
func (f *fetcher) fetch(ctx context.Context, c call) *response {
	// A stored response of any age will do, because the mirror serves only those of the current release.
	directive := "max-stale"
	if c.renew {
		directive = "no-cache"
	}

	for attempt := 1; ctx.Err() == nil; {
		r := f.send(ctx, c, directive)
		if r.isRejection() && r.isHit() { // the server sometimes rejects a right request, so an old rejection expires
			r = f.send(ctx, c, "")
		}

		switch {
		case r.status == http.StatusTooManyRequests:
		case r.status >= http.StatusInternalServerError && attempt < attempts:
			attempt++
		default:
			f.watchServer(r)
			return r
		}

		wake.After(ctx, r.retryAfter())
	}

	return &response{}
}

// watchServer ends the run if requests keep failing.
func (f *fetcher) watchServer(r *response) {
	switch {
	case r.status == http.StatusOK && !r.isHit():
		f.failures.Store(0)
	case r.status > http.StatusInternalServerError: // Ensembl responds with 500 to some wrong IDs
		failures := f.failures.Add(1)
		if failures >= maxFailures {
			f.stop(ErrServerDown)
		}
	}
}

func (f *fetcher) send(ctx context.Context, c call, cacheControl string) (r *response) {
	r = &response{header: http.Header{}, wanted: c.wantsBody}

	method, h := http.MethodGet, acceptJSON()
	if c.body != "" {
		method = http.MethodPost
		h.Set("Content-Type", apispec.JSON)
	}
	if c.onlyElements {
		h.Set(header.Elements, onlyElements)
	}
	if cacheControl != "" {
		h.Set("Cache-Control", cacheControl)
	}

	request, err := http.NewRequestWithContext(ctx, method, c.target, strings.NewReader(c.body))
	if err != nil {
		return &response{status: http.StatusBadRequest, body: []byte(err.Error())}
	}
	request.Header = h
	request.RequestURI = c.target
	request.RemoteAddr = "127.0.0.1:0"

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

// response is an http.ResponseWriter that keeps the start of an error's body, and another body if it is wanted.
type response struct {
	status int
	header http.Header
	size   int64
	body   []byte
	wanted bool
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

	switch {
	case r.status != http.StatusOK:
		r.body = append(r.body, data[:min(len(data), maxMessage-len(r.body))]...)
	case r.wanted && r.size <= store.MaxBody:
		r.body = append(r.body, data...)
	}

	return len(data), nil
}

func (r *response) isRejection() bool {
	return r.status == http.StatusBadRequest || r.status == http.StatusNotFound
}

// failure tells why the mirror has no successful response to store. It is empty if the mirror has one.
func (r *response) failure() string {
	switch {
	case r.status != http.StatusOK:
		return fmt.Sprintf("status %d: %s", r.status, r.message())
	case r.wanted && r.size > store.MaxBody:
		return fmt.Sprintf("the response is too long to read: the limit is %d MiB", store.MaxBody>>20)
	default:
		return ""
	}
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
