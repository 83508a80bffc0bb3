package egress

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"mirrornet/pkg/util/wake"
)

// This file sends one request through the proxy.

// silence is the time without a response header after which the proxy may be given up. It leaves a probe enough time
// for the direct way.
const silence = time.Second

var errSilent = errors.New("no response within a second")

// A giveUp decides whether a request stops waiting for a silent proxy. The request's context ends when the proxy
// responds.
type giveUp func(*http.Request) bool

func always(*http.Request) bool { return true }

func never(*http.Request) bool { return false }

// respondsDirectly reports whether the site answers HEAD on the direct way before the proxy has answered r. A slow site
// does not, and neither does a firewall that accepts connections only to drop their data.
func (t *Transport) respondsDirectly(r *http.Request) bool {
	asked := time.Now()
	found, _ := t.directWays.LoadOrStore(siteOf(r.URL), &directWay{turn: make(chan struct{}, 1)})
	direct := found.(*directWay)

	// A site limits its connections, so all waiting requests together cost it only one more.
	select {
	case direct.turn <- struct{}{}:
		defer func() { <-direct.turn }()
	case <-r.Context().Done():
		return false
	}

	// Another request has found the proxy slower than the direct way, while this one waited.
	if !direct.responded.Before(asked) {
		return true
	}

	responds := t.answersHEAD(r)
	if responds {
		direct.responded = time.Now()
	}
	return responds
}

// directWay is what the requests for one site know of the way without the proxy.
type directWay struct {
	turn      chan struct{} // is held by the request that tries the way, and guards responded
	responded time.Time
}

func (t *Transport) answersHEAD(r *http.Request) bool {
	head := headFor(r.Context(), r)
	resp, err := t.base.RoundTrip(head)
	if err != nil {
		return false
	}
	resp.Body.Close()

	// Without TLS, a firewall can answer with a page of its own.
	lacksHEAD := resp.StatusCode == http.StatusMethodNotAllowed || resp.StatusCode == http.StatusNotImplemented
	return r.URL.Scheme == "https" || lacksHEAD || comesOnlyFromSites(head, resp)
}

func (t *Transport) throughProxy(whenSilent giveUp) way {
	return func(r *http.Request) (*http.Response, error) {
		resp, err := t.askProxy(r, whenSilent)

		// To the caller, each failure is a missing response. It is no failed dial, because it may concern one file only.
		if err != nil {
			return nil, &net.OpError{Op: "the proxy in " + variableFor(r.URL), Err: err}
		}

		t.endBypass(r.URL)
		return resp, nil
	}
}

// askProxy returns only a response of the site.
func (t *Transport) askProxy(r *http.Request, whenSilent giveUp) (*http.Response, error) {
	proxy := proxyFor(r.URL)
	if proxy == nil || hasStrayPassword(proxy) {
		return nil, errInvalid
	}

	ctx, cancel := context.WithCancelCause(context.WithValue(r.Context(), proxyKey{}, proxy))
	out := r.Clone(ctx)

	// A proxy's cache would hide a replaced file, or an outage.
	if !isTunnel(r.URL, proxy) {
		out.Header.Set("Cache-Control", "no-cache")
	}

	stopWatching := watch(r, whenSilent, cancel)
	resp, err := t.base.RoundTrip(out)
	stopWatching()

	if err != nil {
		defer cancel(nil)
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	resp.Body = cancellingBody{resp.Body, cancel}

	// The request was given up just as the response arrived, so the body cannot be read.
	if ctx.Err() != nil {
		resp.Body.Close()
		return nil, context.Cause(ctx)
	}

	if mayBeOfProxy(r, resp, proxy) {
		resp.Body.Close()
		return nil, statusError(resp.StatusCode)
	}
	return resp, nil
}

// watch cancels a request if the proxy is silent and whenSilent gives it up. It cancels nothing once stop has returned.
func watch(r *http.Request, whenSilent giveUp, cancel context.CancelCauseFunc) (stop func()) {
	ctx, end := context.WithCancel(r.Context())
	ended := make(chan struct{})

	go func() {
		defer close(ended)

		isSilent := wake.After(ctx, silence)
		if !isSilent {
			return
		}

		isGivenUp := whenSilent(r.WithContext(ctx))
		if isGivenUp {
			cancel(errSilent)
		}
	}()

	return func() {
		end()
		<-ended
	}
}

// cancellingBody ends the context of its request when it is closed.
type cancellingBody struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

func (b cancellingBody) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}

func statusError(status int) error {
	return errors.New(strings.TrimSpace(fmt.Sprintf("it answers %d %s", status, http.StatusText(status))))
}

// mayBeOfProxy reports whether the proxy may have written a response itself.
func mayBeOfProxy(r *http.Request, resp *http.Response, proxy *url.URL) bool {
	// The proxy says so, in Squid's way or in that of RFC 9209. One that decrypts HTTPS can do that in a tunnel too.
	members := strings.Join(resp.Header.Values("Proxy-Status"), ",")
	if resp.Header.Get("X-Squid-Error") != "" || strings.Contains(members, "error=") {
		return true
	}

	if isTunnel(r.URL, proxy) {
		return false
	}
	return !comesOnlyFromSites(r, resp)
}

// comesOnlyFromSites reports whether a response is of a kind with which proxies neither refuse nor fail. Via would not
// tell, because a proxy may add it to its own pages too.
func comesOnlyFromSites(r *http.Request, resp *http.Response) bool {
	switch resp.StatusCode {
	// Only the site knows its files.
	case http.StatusNotFound, http.StatusGone, http.StatusPreconditionFailed, http.StatusRequestedRangeNotSatisfiable:
		return true

	// A site that asks for a pause must not be asked again on the other way.
	case http.StatusTooManyRequests:
		return true
	}

	if resp.StatusCode >= http.StatusBadRequest {
		return false
	}

	// A proxy's page for a login or a ban lies on another host.
	to, err := r.URL.Parse(resp.Header.Get("Location"))
	return err == nil && strings.EqualFold(to.Hostname(), r.URL.Hostname())
}
