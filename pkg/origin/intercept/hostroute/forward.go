package hostroute

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// exchange is a client's request on its way to a server.
type exchange struct {
	request *http.Request
	header  http.Header // for the server
	upload  *upload
	server  *server
	promise apispec.Promise
	began   time.Time

	mayBeRegistry bool
}

// forward answers a request from a server.
func (rt *Router) forward(w http.ResponseWriter, r *http.Request, s *server, p apispec.Promise) {
	if s.silence != nil {
		reason := fmt.Sprintf("the dataset %s may have its data, but at the start it %s", s.name, s.silence)
		rt.refuse(w, r, failed, http.StatusBadGateway, reason)
		return
	}

	began := time.Now()
	supply, held := rt.supplyOf(s, p), int64(maxBuffer)
	if supply != nil {
		held = maxRepeatable
	}

	body, err := readUpload(w, r, held)
	if err != nil {
		rt.refuse(w, r, failed, http.StatusBadRequest, "the request's body is incomplete")
		return
	}

	ex := &exchange{request: r, header: forwardedHeader(r.Header), upload: body, server: s, promise: p, began: began}
	ex.header.Del("If-Modified-Since") // the client's copy may be another server's
	ex.header["Idempotency-Key"] = nil // every request only reads, so net/http may repeat it on a new connection

	ex.mayBeRegistry = strings.Contains(r.URL.Path, martPath) &&
		(strings.Contains(r.URL.RawQuery, "registry") || bytes.Contains(body.start, []byte("registry")))
	if ex.mayBeRegistry {
		ex.header.Set("Accept-Encoding", "identity")
		ex.header.Del("Range")
	}

	a, err := rt.askAndTrack(ex, supply)
	if err != nil {
		rt.answerInstead(w, ex, err)
		return
	}
	defer a.close()

	ex.adapt(a)

	// The count comes first, because the command may end as soon as it has the response.
	rt.count(ex, a)
	if hostname(r.URL.Host) == DefaultHost && !isPinned(p) {
		rt.diverted.Store(new(s.identityFor(p, *s.latest.Load())))
	}
	rt.deliver(w, r, a)
}

// deliver relays a server's answer. If that breaks off, it counts the break and aborts.
func (rt *Router) deliver(w http.ResponseWriter, r *http.Request, a *answer) {
	if err := relay(w, r, a); err != nil {
		if r.Context().Err() == nil {
			rt.tally.add(hostname(r.URL.Host), brokenOff, plainError(err))
		}
		abort(w, r)
	}
}

// isOutage reports whether a status sends the request on to the next region, as a failed connection does.
func isOutage(status int) bool {
	return status == http.StatusBadGateway || status == http.StatusServiceUnavailable ||
		status == http.StatusGatewayTimeout
}

// askRegions tries each region once, until one has the answer. If all fail, it returns the last response that tells of
// an outage, or else the first error.
func (rt *Router) askRegions(ex *exchange) (*answer, error) {
	var outage *answer
	var firstErr error

	regions := ex.server.regions
	order := ex.server.inOrder()

	for i, r := range order {
		if outage != nil && r == regions.named && regions.namedIsExtra {
			continue
		}

		a, err := rt.ask(ex, r, i < len(order)-1)
		if err != nil {
			if firstErr == nil {
				firstErr = err
			}
			if ex.request.Context().Err() != nil {
				break
			}
			continue
		}

		if outage != nil {
			outage.close()
		}
		if isOutage(a.StatusCode) {
			outage = a
			continue
		}

		r.prefer(order[:i])
		return a, nil
	}

	if outage != nil {
		return outage, nil
	}
	return nil, firstErr
}

var errNoSignOfLife = errors.New("it shows no sign of life")

// ask sends the request to one region, and checks the response. hasNext tells whether another region is left.
func (rt *Router) ask(ex *exchange, r *region, hasNext bool) (*answer, error) {
	ctx, cancel := context.WithCancelCause(ex.request.Context())

	var received atomic.Bool
	canRepeat := hasNext && ex.upload.rest == nil
	if canRepeat {
		stop := ex.server.watch(ctx, r, &received, func() { cancel(errNoSignOfLife) })
		defer stop()
	}

	resp, err := ex.server.client.follow(r.url, moved(ex.request.URL, "", r.url), func(to *url.URL) *http.Request {
		out := (&http.Request{Method: ex.request.Method, URL: to, Header: ex.header.Clone()}).WithContext(ctx)
		if !ex.upload.attach(out) {
			return nil
		}
		return out
	})
	if err != nil {
		cancel(nil)
		return nil, noAnswer(err)
	}

	resp.Body = notingBody{resp.Body, &received}
	a := &answer{Response: resp, cancel: cancel}
	err = ex.server.client.checkAuthor(r.url, resp, ex.request.Header)
	if err == nil && !isOutage(resp.StatusCode) {
		err = rt.check(ctx, ex.server, r, ex.promise, resp.Header)
	}

	// Waiting for the end of a stream pays only if the request can be repeated. For HTTP/1.0, it makes a cut visible.
	mustHold := canRepeat || ex.mayBeRegistry || resp.ContentLength >= 0 || !ex.request.ProtoAtLeast(1, 1)
	if err == nil && mustHold && ex.request.Method != http.MethodHead {
		err = a.buffer()
	}

	if err != nil {
		a.close()
		return nil, err
	}
	return a, nil
}

// rateLimits has the fields that Ensembl's REST API sends with each response, and that scripts read without a check.
// These constant values stand in if the source sends none.
var rateLimits = map[string]string{"X-RateLimit-Limit": "55000", "X-RateLimit-Period": "3600",
	"X-RateLimit-Remaining": "54999", "X-RateLimit-Reset": "3600"}

// addRateLimits adds the fields that a header lacks. All get Ensembl's spelling, because some scripts depend on it.
func addRateLimits(header http.Header) {
	for name, constant := range rateLimits {
		value := cmp.Or(header.Get(name), constant)
		header.Del(name)
		header[name] = []string{value}
	}
}

// adapt makes a server's response one of the host that the client used.
func (ex *exchange) adapt(a *answer) {
	// A client would remember these for Ensembl's name, also after the run.
	for _, name := range []string{"Alt-Svc", "Strict-Transport-Security", "Expires"} {
		a.Header.Del(name)
	}
	a.Header.Set("Cache-Control", "no-store")
	a.Header.Del(header.Optional)

	// pybiomart's requests-cache ignores no-store, and would repeat this answer in a run with other data.
	a.Header.Set("Vary", "*")

	if ex.promise.REST {
		addRateLimits(a.Header)
	}

	for _, name := range []string{"Location", "Content-Location"} {
		if location := a.Header.Get(name); location != "" {
			a.Header.Set(name, ex.clientLocation(location))
		}
	}

	if ex.mayBeRegistry && a.isWhole {
		a.start = renameRegistry(a.start, ex.request.URL)
		a.Header.Del("Etag")
	}
}

// clientLocation returns the URL under which the client reaches a location of the server.
func (ex *exchange) clientLocation(location string) string {
	u, err := url.Parse(location)
	if err != nil {
		return location
	}

	for _, r := range ex.server.regions.all {
		isOnServer := u.Host == "" || strings.EqualFold(u.Host, r.url.Host)
		if !isOnServer || !strings.HasPrefix(u.Path, r.url.Path+"/") {
			continue
		}

		u.Scheme, u.Host = ex.request.URL.Scheme, ex.request.URL.Host
		u.User = nil
		u.Path = strings.TrimPrefix(u.Path, r.url.Path)
		u.RawPath = strings.TrimPrefix(u.RawPath, r.url.EscapedPath())
		return u.String()
	}
	return location
}
