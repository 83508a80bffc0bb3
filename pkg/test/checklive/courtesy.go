package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/util/words"
)

const (
	maxRequests = 100
	// usualInterval keeps to a third of the rate that the REST server allows.
	usualInterval = 200 * time.Millisecond
	// maxSilence is how long a site may send nothing.
	maxSilence = 45 * time.Second
	maxListing = 16 << 20
	userAgent  = "mirrornet-check-live"
)

// notSent is the reason why a request was not sent, so that its assumption stays unchecked.
type notSent string

func (n notSent) Error() string { return string(n) }

// courtesy carries every request of the check, also those that follow a redirect. It sends at most maxRequests, with an
// interval between them. It fetches each listing once, and leaves a host alone that has refused or missed a request.
// Requests go one at a time, and none is retried.
type courtesy struct {
	next     http.RoundTripper
	interval time.Duration
	sent     atomic.Int64
	failure  atomic.Pointer[string] // see takeFailure

	mu       sync.Mutex // held during a request; guards the fields below
	last     time.Time
	avoided  map[string]notSent // by host
	listings map[string][]byte  // by URL
}

func newCourtesy(next http.RoundTripper) *courtesy {
	return &courtesy{next: next, interval: usualInterval, avoided: map[string]notSent{}, listings: map[string][]byte{}}
}

func (c *courtesy) RoundTrip(req *http.Request) (*http.Response, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	isListing := req.Method == http.MethodGet && strings.HasSuffix(req.URL.Path, "/")
	if page, known := c.listings[req.URL.String()]; known && isListing {
		return listingResponse(req, page), nil
	}

	if err := c.awaitTurn(req); err != nil {
		return nil, err
	}

	host := req.URL.Host
	resp, err := c.send(req)
	if err != nil {
		c.avoided[host] = notSent(host + " did not respond to an earlier request")
		c.noteFailure(req, err.Error())
		return nil, err
	}
	if isFailure(resp) || refuses(resp, isListing) {
		c.noteFailure(req, fmt.Sprint("status ", resp.StatusCode))
	}
	if refuses(resp, isListing) {
		c.avoided[host] = notSent(fmt.Sprintf("%s refused an earlier request with status %d", host, resp.StatusCode))
	}
	if !isListing || resp.StatusCode != http.StatusOK {
		return resp, nil
	}

	defer resp.Body.Close()
	page, err := io.ReadAll(io.LimitReader(resp.Body, maxListing+1)) // the loader rejects one that is too long
	if err != nil {
		return nil, err
	}

	c.listings[req.URL.String()] = page
	return listingResponse(req, page), nil
}

// isFailure reports whether a status tells only that the site is in trouble. 501 tells what it cannot do.
func isFailure(resp *http.Response) bool {
	isServerError := resp.StatusCode >= http.StatusInternalServerError && resp.StatusCode != http.StatusNotImplemented
	return isServerError || resp.StatusCode == http.StatusRequestTimeout
}

func (c *courtesy) noteFailure(req *http.Request, how string) {
	c.failure.CompareAndSwap(nil, new(fmt.Sprintf("%s %s: %s", req.Method, req.URL.Redacted(), how)))
}

// takeFailure describes the first request that a site has failed since the last call, or returns "". The loader's own
// errors cannot tell that, because they may only say what it has not found.
func (c *courtesy) takeFailure() string {
	failure := c.failure.Swap(nil)
	if failure == nil {
		return ""
	}
	return *failure
}

// disconnect makes the next request open a new connection.
func (c *courtesy) disconnect() {
	client := http.Client{Transport: c.next}
	client.CloseIdleConnections()
}

func listingResponse(req *http.Request, page []byte) *http.Response {
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, ContentLength: int64(len(page)),
		Body: io.NopCloser(bytes.NewReader(page)), Request: req}
}

// refuses reports whether a host wants no further requests. Ensembl bans a client with 403, but a site that hides its
// folders gives their listings that status too.
func refuses(resp *http.Response, isListing bool) bool {
	isBan := resp.StatusCode == http.StatusForbidden && !isListing
	asksToWait := resp.StatusCode >= http.StatusBadRequest && resp.Header.Get("Retry-After") != ""

	return isBan || asksToWait || resp.StatusCode == http.StatusTooManyRequests
}

func (c *courtesy) awaitTurn(req *http.Request) error {
	if reason, isAvoided := c.avoided[req.URL.Host]; isAvoided {
		return reason
	}

	// net/http sends a request again if its connection turns out to be closed, so each needs room for two.
	if c.sent.Load()+2 > maxRequests {
		return notSent(fmt.Sprintf("the check has reached its limit of %d requests", maxRequests))
	}

	select {
	case <-time.After(time.Until(c.last.Add(c.interval))):
	case <-req.Context().Done():
	}

	c.last = time.Now()
	return context.Cause(req.Context())
}

// send counts a request, and aborts it if the site falls silent.
func (c *courtesy) send(req *http.Request) (*http.Response, error) {
	c.sent.Add(1)

	var written atomic.Bool
	ctx := httptrace.WithClientTrace(req.Context(), &httptrace.ClientTrace{WroteHeaders: func() {
		if written.Swap(true) {
			c.sent.Add(1)
		}
	}})

	ctx, cancel := context.WithCancelCause(ctx)
	silence := time.AfterFunc(maxSilence, func() {
		cancel(fmt.Errorf("the site sent nothing for %s", words.Duration(maxSilence)))
	})

	req = req.Clone(ctx)
	req.Header.Set("User-Agent", userAgent)
	req.Header.Del("Referer")

	resp, err := c.next.RoundTrip(req)
	if err != nil {
		err = cmp.Or(context.Cause(ctx), err)
		silence.Stop()
		cancel(nil)
		return nil, err
	}

	resp.Body = watchedBody{resp.Body, silence, cancel, func(err error) {
		c.noteFailure(req, cmp.Or(context.Cause(ctx), err).Error())
	}}
	return resp, nil
}

// watchedBody restarts the timer of silence whenever data arrives.
type watchedBody struct {
	body    io.ReadCloser
	silence *time.Timer
	cancel  context.CancelCauseFunc
	broken  func(error)
}

func (b watchedBody) Read(p []byte) (int, error) {
	b.silence.Reset(maxSilence)

	n, err := b.body.Read(p)
	if err != nil && err != io.EOF {
		b.broken(err)
	}
	return n, err
}

func (b watchedBody) Close() error {
	defer b.cancel(nil)

	b.silence.Stop()
	return b.body.Close()
}
