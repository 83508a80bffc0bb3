package upstream

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"
)

const (
	maxHops = 5
	// temporaryFor is how long a temporary redirect is remembered. Each hop costs a turn.
	temporaryFor = time.Minute
)

// site is a base URL of the API.
type site struct {
	scheme, host, prefix string
	expires              time.Time // zero if it is permanent
}

// location follows the redirects with which an API or a part of it moves, as Ensembl's archives do. Such a redirect
// keeps the request's path. Any other redirect is the response to its request.
//
// A redirect speaks only of its own request (RFC 9110 §15.4.9), but following each one would double the requests to an
// archive. So an endpoint's redirect is remembered for that endpoint, if the check of the release has led to the same
// place. That shows that the whole API has moved.
type location struct {
	prefix string // as configured

	mu    sync.Mutex
	moved map[route]site
}

// route is an endpoint of the server that requests name.
type route struct{ authority, endpoint string }

func (j *job) route() route {
	return route{j.request.URL.Scheme + "://" + j.request.URL.Host, j.endpoint}
}

func isPermanent(status int) bool {
	return status == http.StatusMovedPermanently || status == http.StatusPermanentRedirect
}

// siteOf returns where a job goes next.
func (l *location) siteOf(j *job) site {
	if j.site != nil {
		return *j.site
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	moved, known := l.moved[j.route()]
	if known && (moved.expires.IsZero() || time.Now().Before(moved.expires)) {
		return moved
	}

	return site{scheme: j.request.URL.Scheme, host: j.request.URL.Host, prefix: l.prefix}
}

// remembers reports whether later jobs for j's endpoint go where j was redirected.
func (l *location) remembers(j *job) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.moved[j.route()] == *j.site
}

// forget lets the configured server say again where the API is.
func (l *location) forget() {
	l.mu.Lock()
	defer l.mu.Unlock()

	clear(l.moved)
}

// outgoing returns the request for a job's next attempt. Credentials go only to the configured host.
func (l *location) outgoing(ctx context.Context, j *job) (*http.Request, site) {
	r, to := j.request.Clone(ctx), l.siteOf(j)

	if to.host != r.URL.Host {
		r.Host, r.URL.User = "", nil
		r.Header.Del("Authorization")
		r.Header.Del("Proxy-Authorization")
		r.Header.Del("Cookie")
	}

	r.URL.Scheme = to.scheme
	r.URL.Host = to.host
	r.URL.Path = to.prefix + r.URL.Path

	if r.URL.RawPath != "" {
		r.URL.RawPath = to.prefix + r.URL.RawPath
	}

	if j.body != nil {
		r.Body = http.NoBody
		r.ContentLength = int64(len(j.body))
		r.TransferEncoding = nil
	}
	if len(j.body) > 0 {
		r.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(j.body)), nil }
		r.Body, _ = r.GetBody()
	}

	return r, to
}

// follow reports whether resp moves the API. If so, the job's next attempt goes there.
func (l *location) follow(j *job, from site, sent *http.Request, resp *http.Response) (bool, error) {
	status, permanent := resp.StatusCode, isPermanent(resp.StatusCode)
	if !permanent && status != http.StatusFound && status != http.StatusTemporaryRedirect {
		return false, nil
	}

	target, err := sent.URL.Parse(resp.Header.Get("Location"))
	if err != nil || (target.Scheme != "http" && target.Scheme != "https") || target.Host == "" {
		return false, nil
	}

	prefix, keepsPath := strings.CutSuffix(target.Path, j.request.URL.Path)
	sameServer := target.Scheme == from.scheme && target.Host == from.host
	onlyThisPage := sameServer && j.endpoint == ""
	if !keepsPath || onlyThisPage {
		return false, nil
	}

	j.hops++
	switch {
	case from.scheme == "https" && target.Scheme == "http":
		return false, &failure{status: http.StatusBadGateway, message: fmt.Sprintf("the upstream API redirects from "+
			"HTTPS to http://%s%s; configure that address if you trust it", target.Host, prefix)}
	case j.hops > maxHops:
		l.forget()
		return false, &failure{status: http.StatusBadGateway,
			message: fmt.Sprintf("the upstream API redirects more than %d times", maxHops)}
	}

	to := site{scheme: target.Scheme, host: target.Host, prefix: prefix, expires: from.expires}
	if !permanent {
		to.expires = time.Now().Add(temporaryFor)
	}

	j.site = &to
	if j.endpoint != "" { // another path may have moved by itself
		l.remember(j.route(), to)
	}

	return true, nil
}

func (l *location) remember(r route, to site) {
	l.mu.Lock()
	defer l.mu.Unlock()

	api := l.moved[route{r.authority, releasePath}]
	withAPI := api.scheme == to.scheme && api.host == to.host && api.prefix == to.prefix
	if r.endpoint != releasePath && !withAPI {
		return
	}

	if l.moved == nil {
		l.moved = map[route]site{}
	}
	l.moved[r] = to
}
