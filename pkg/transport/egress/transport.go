// Package egress reaches download sites through the proxy that HTTPS_PROXY, HTTP_PROXY and NO_PROXY name.
//
// # Decisions
//
// The proxy is asked first. If it fails, the site is asked directly, because a machine's proxy need not admit every
// site that the machine reaches. A site that has responded directly is asked that way until the proxy works.
//
// Silence alone is no failure, because the site may be slow. A silent proxy is given up only for a site that responds
// directly meanwhile. That is found out with one HEAD at a time. One request is never on both ways at once, because a
// site limits its connections.
//
// A response that the proxy may have written itself counts as a failure of the proxy, and never reaches the caller.
package egress

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"sync"
	"time"

	"mirrornet/pkg/util/redact"
)

// retryEvery is how often a proxy that is bypassed gets a trial. It is also the timeout of that trial.
const retryEvery = time.Minute

// Transport sends requests without a body to download sites. It is safe for concurrent use.
type Transport struct {
	base   http.RoundTripper
	logger *slog.Logger

	directWays sync.Map // *directWay by siteOf

	mu       sync.Mutex
	bypassed map[string]*bypass // by siteOf
	warned   time.Time          // see warnOfFailure
}

// bypass is the time in which a site is asked directly.
type bypass struct {
	tried    time.Time // the last failure or trial of the proxy
	isLogged bool
}

// New returns a Transport. base must follow its choice of the way; see [Configure]. logger may be nil.
func New(base http.RoundTripper, logger *slog.Logger) *Transport {
	return &Transport{base: base, logger: cmp.Or(logger, slog.New(slog.DiscardHandler)), bypassed: map[string]*bypass{}}
}

func siteOf(u *url.URL) string { return u.Scheme + "://" + u.Host }

// RoundTrip implements [http.RoundTripper].
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if !Applies(r.URL, r.Host) {
		return t.base.RoundTrip(r)
	}

	isBypassed, isTrialDue := t.bypassOf(r.URL)
	if isTrialDue {
		go t.tryProxy(trialFor(r), never)
	}

	// The proxy is known to fail. If it is silent too, an outage of the site must not keep clients waiting.
	if isBypassed {
		return inTurn(r, t.directly, t.throughProxy(always))
	}

	resp, err := t.throughProxy(t.respondsDirectly)(r)
	if err == nil || r.Context().Err() != nil {
		return resp, err
	}

	if !errors.Is(err, errSilent) {
		return after(err, r, t.bypassing(err))
	}

	// The site has answered HEAD directly. If it is slow, this client may give up, and the next must not begin anew.
	isNew := t.beginBypass(r.URL)
	if isNew {
		go t.blameIfSilentAgain(trialFor(r))
	}
	return inTurn(r, t.directly, t.throughProxy(never))
}

// A way sends a request directly or through the proxy.
type way func(*http.Request) (*http.Response, error)

// inTurn takes the second way if the first one fails.
func inTurn(r *http.Request, first, second way) (*http.Response, error) {
	resp, err := first(r)
	if err == nil || r.Context().Err() != nil {
		return resp, err
	}
	return after(err, r, second)
}

// after takes a way after the failure of another. Its error tells of both, and wraps the earlier one.
func after(earlier error, r *http.Request, next way) (*http.Response, error) {
	resp, err := next(r)
	if err != nil {
		return nil, fmt.Errorf("%w; %v", earlier, err)
	}
	return resp, nil
}

func (t *Transport) directly(r *http.Request) (*http.Response, error) {
	resp, err := t.base.RoundTrip(r)
	if err != nil {
		return nil, fmt.Errorf("without the proxy: %w", err)
	}
	return resp, nil
}

// bypassing returns the direct way after a failure of the proxy. If that way works, later requests take it at once.
func (t *Transport) bypassing(failure error) way {
	return func(r *http.Request) (*http.Response, error) {
		resp, err := t.directly(r)
		if err != nil {
			t.warnOfFailure(r.URL, failure)
			return nil, err
		}

		// The proxy may have passed on this very error page, so it need not be at fault.
		if r.URL.Scheme == "http" && !comesOnlyFromSites(r, resp) {
			return resp, nil
		}

		isNew := t.beginBypass(r.URL)
		if isNew {
			t.blame(r.URL, failure)
		}
		return resp, nil
	}
}

// blameIfSilentAgain gives the proxy the same HEAD as the direct way. The site may have been slow for one file only.
func (t *Transport) blameIfSilentAgain(trial *http.Request) {
	err := t.tryProxy(trial, t.respondsDirectly)
	if err != nil {
		t.blame(trial.URL, err)
	}
}

func (t *Transport) blame(site *url.URL, failure error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	// Another request has got through the proxy meanwhile.
	b, isBypassed := t.bypassed[siteOf(site)]
	if !isBypassed {
		return
	}

	b.isLogged = true
	t.logger.Warn("files: the site is asked directly until the proxy works; mend the proxy, or add the site to NO_PROXY",
		"site", siteOf(site), "err", redact.Cause(failure))
}

// warnOfFailure logs a failure of the proxy that the direct way has not made good, at most once in retryEvery. Where a
// firewall drops direct connections, the other messages tell only of a timeout.
func (t *Transport) warnOfFailure(site *url.URL, failure error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if time.Since(t.warned) < retryEvery {
		return
	}

	t.warned = time.Now()
	t.logger.Warn("files: a request has failed at the proxy, and directly too", "site", siteOf(site),
		"err", redact.Cause(failure))
}

// bypassOf reports whether a site is asked directly. It reports a trial as due only once.
func (t *Transport) bypassOf(site *url.URL) (isBypassed, isTrialDue bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	b, isBypassed := t.bypassed[siteOf(site)]
	if !isBypassed || time.Since(b.tried) < retryEvery {
		return isBypassed, false
	}

	b.tried = time.Now()
	return true, true
}

// beginBypass reports whether the site was asked through the proxy until now.
func (t *Transport) beginBypass(site *url.URL) (isNew bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if _, isBypassed := t.bypassed[siteOf(site)]; isBypassed {
		return false
	}

	t.bypassed[siteOf(site)] = &bypass{tried: time.Now()}
	return true
}

func (t *Transport) endBypass(site *url.URL) {
	t.mu.Lock()
	defer t.mu.Unlock()

	b, isBypassed := t.bypassed[siteOf(site)]
	delete(t.bypassed, siteOf(site))

	if isBypassed && b.isLogged {
		t.logger.Info("files: the site is asked through the proxy again", "site", siteOf(site))
	}
}

// tryProxy ends the bypass if the proxy works. No client waits for it.
func (t *Transport) tryProxy(trial *http.Request, whenSilent giveUp) error {
	ctx, cancel := context.WithTimeout(trial.Context(), retryEvery)
	defer cancel()

	resp, err := t.throughProxy(whenSilent)(trial.WithContext(ctx))
	if err == nil {
		resp.Body.Close()
	}
	return err
}

// trialFor returns a HEAD request for the file of r. It may outlive r.
func trialFor(r *http.Request) *http.Request { return headFor(context.WithoutCancel(r.Context()), r) }

func headFor(ctx context.Context, r *http.Request) *http.Request {
	head := r.Clone(untraced{ctx})
	head.Method = http.MethodHead
	head.Header = http.Header{"User-Agent": head.Header["User-Agent"]}
	return head
}

// untraced keeps the values by which the base transport finds the site, but not the hooks of the first request.
type untraced struct{ context.Context }

func (c untraced) Value(key any) any {
	value := c.Context.Value(key)
	if _, isTrace := value.(*httptrace.ClientTrace); isTrace {
		return nil
	}
	return value
}
