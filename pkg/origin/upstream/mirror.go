package upstream

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/wake"
)

const (
	// mirrorStaleAfter replaces staleAfter while the server answers promptly. It is below the time that an edge gives
	// an origin that seems down.
	mirrorStaleAfter = 750 * time.Millisecond
	// doubtWait is how long a miss waits while the release is in doubt.
	doubtWait = 20 * time.Second
	doubtPoll = 100 * time.Millisecond
	// probeAgent is the User-Agent of the edges' health probes.
	probeAgent = "mirrornet-health"

	changingRelease = "the upstream server is changing its release"
)

var (
	// errOtherRelease means that the release has changed during a request. Scripts retry only after a 429.
	errOtherRelease = &failure{http.StatusTooManyRequests, changingRelease, activeInterval}
	// errInDoubt means that the server's machines disagree about the release.
	errInDoubt = &failure{http.StatusTooManyRequests, changingRelease, activeInterval}

	errAbsent = temporary(http.StatusServiceUnavailable,
		"the upstream API fails or accepts no connection, and no earlier answer to this request is kept")
)

// MirrorConfig says which server a [Transport] mirrors, and how it follows the release.
type MirrorConfig struct {
	URL *url.URL // the server's scheme and authority
	// Release is the last value that Changed got for the same store, or zero.
	Release Release
	// Changed, if not nil, is called when the release becomes known or changes. Further checks wait for it.
	Changed func(Release)
	// Offline serves only what is stored, and contacts nothing. A miss gets 504.
	Offline bool
	// Pinned, if not empty, is the only release that the mirror serves. A server with another one counts as down.
	// The release is checked before each response is stored, which costs up to one further request.
	Pinned string
	// OwnerCounts means that the owner has another source of answers, and calls [Transport.CountResponse] itself.
	OwnerCounts bool
	// Patient gives a silent server all of [Config.Timeout] before it counts as down, instead of a minute.
	Patient bool
	// Inherited means that Release and the stored responses are an earlier process's, and only stand in for the server.
	// Such a response serves only if the server fails or is slow, and the server's first answer settles the release.
	// While the server is [Transport.Absent], a miss fails at once.
	Inherited bool
}

// Release returns the release that a mirror serves.
func (t *Transport) Release() Release { return t.mirror.knownRelease.Load().Release }

// OtherRelease returns the release that the server of a pinned mirror has instead of the pinned one, or "".
func (t *Transport) OtherRelease() string { return t.mirror.knownRelease.Load().other }

// CheckRelease makes a mirror ask for the release now. It waits for the result for at most two seconds.
func (t *Transport) CheckRelease(ctx context.Context) { t.mirror.await(ctx, 0, checkPatience) }

// Absent reports whether a mirror's server has never told its release, and is not merely slow: it has accepted no
// connection, or it fails.
func (t *Transport) Absent() bool { return t.mirror.isAbsent() }

// HasServedInherited reports whether a response of an earlier process has stood in for a server that failed or was
// slow. The server may have a newer one. See [MirrorConfig.Inherited].
func (t *Transport) HasServedInherited() bool { return t.mirror.servedInherited.Load() }

// noteServed notes that a client gets a response, or one for an element of its batch.
func (t *Transport) noteServed(c *call, served *store.Response) {
	isInherited := served.ResponseTime.Before(t.mirror.staleBefore)

	// Such a request did not ask for the server's answer.
	if isInherited && !c.OnlyIfCached(t.now()) {
		t.mirror.servedInherited.Store(true)
	}
}

// AwaitRelease waits for a mirror's running check of the release, unless the server is absent.
func (t *Transport) AwaitRelease(ctx context.Context) {
	if !t.mirror.isAbsent() {
		_ = await(ctx, t.mirror.checks.last().running, t.Timeout()) // the caller notices the end of ctx itself
	}
}

// FollowRelease makes a mirror check the release between requests too, until ctx ends.
func (t *Transport) FollowRelease(ctx context.Context) { t.mirror.run(ctx) }

// mirror is what a Transport knows of its server's data: the release, the species and the batches in progress.
type mirror struct {
	*follower
	batches gather.Engine
	species speciesLists

	staleBefore     time.Time   // zero unless the store is inherited
	servedInherited atomic.Bool // see [Transport.HasServedInherited]
}

// under gives c its key within a release, and the rules for stale responses. It returns c.
func (c *call) under(release Release) *call {
	m := c.mirror
	c.release = release

	if c.name == "" {
		return c
	}
	m.transport.cache.SetKey(&c.Request, c.keyOf(c.name))

	directives := strings.Join(c.ClientHeader["Cache-Control"], ",")
	c.Lasting, c.StaleBefore = true, m.staleBefore
	c.NoFallback = strings.Contains(directives, httpcache.NoFallbackDirective)

	// An inherited response must not hide the answer of a server that takes its usual second.
	c.sources.State = m.state()
	if directives == "" && !m.Inherited {
		c.sources.Patience = mirrorStaleAfter
	}
	return c
}

// serve answers a client's call under the current release. If the release changes meanwhile, it starts again.
func (m *mirror) serve(r *http.Request, c *call) (*http.Response, error) {
	t := m.transport
	c = c.under(t.Release())
	m.check(m.interval())

	// Forwarded probes would spend the quota, and in an outage they would keep edges from the stored responses.
	if c.endpoint != nil && r.UserAgent() == probeAgent {
		resp := ownResponse(r, "{}")
		c.release.label(resp.Header)
		return resp, nil
	}

	if c.NoFallback {
		ctx, answered := c.untilOutage(r.Context())
		defer answered()
		r = r.WithContext(ctx)
	}

	resp, err := c.answerUnderAnyName(r)
	for errors.Is(err, errOtherRelease) && c.timeLeft() > 0 {
		c = c.withoutKey().under(t.Release()) // a fetch may still use c
		resp, err = c.answerUnderAnyName(r)
	}

	own := c.ownAnswer(resp, err)
	if own != "" {
		if err == nil {
			resp.Body.Close()
		}
		resp, err = ownResponse(r, own), nil
	}
	if !m.OwnerCounts {
		t.CountResponse(err == nil && !httpcache.Unusable(resp.StatusCode))
	}

	if err != nil {
		resp, err = failed(r, err)
	}
	if err == nil {
		c.release.label(resp.Header)
	}
	if err == nil && c.canonical.BodyNote != "" { // the server has got the table as JSON
		resp.Header.Set(header.Input, c.canonical.BodyNote)
	}
	return resp, err
}

// ownAnswer returns the JSON that replaces a failed response, or "". A mirror knows its release, and an offline one is
// as alive as it is meant to be.
func (c *call) ownAnswer(resp *http.Response, err error) string {
	answered := err == nil && !httpcache.Unusable(resp.StatusCode)

	switch {
	case answered, c.endpoint == nil, c.canonical.Request.Format != apispec.JSON:
		return ""
	case c.endpoint.Path == releasePath && c.release.Name != "":
		return c.release.list()
	case c.endpoint.Path == pingPath && c.mirror.Offline:
		return `{"ping":1}`
	}
	return ""
}

// ownResponse returns JSON that does not come from the server or the store.
func ownResponse(r *http.Request, text string) *http.Response {
	h := http.Header{"Content-Type": {apispec.JSON}, "Cache-Control": {"no-store"}}
	return newResponse(r, http.StatusOK, h, store.NewBody([]byte(text)))
}

// withoutKey returns a copy of the call that [call.under] has not yet seen.
func (c *call) withoutKey() *call {
	next := &call{transport: c.transport, mirror: c.mirror, request: c.request, endpoint: c.endpoint,
		callback: c.callback, arrival: c.arrival, canonical: c.canonical, name: c.name, sources: c.sources}
	next.Request = httpcache.Request{Kind: c.Kind, Method: c.Method, ClientHeader: c.ClientHeader,
		Policy: c.Policy, Body: c.Body, KeyHeaders: c.KeyHeaders}
	return next
}

// keyOf returns a mirror's cache key for a response of c's release. m1 is the version of the format.
func (c *call) keyOf(name string) string {
	t, r := c.transport, c.release

	key := append(make([]byte, 0, 256), "m1 "+c.mirror.URL.Host+t.prefix+" "...)
	key = append(strconv.AppendQuote(key, r.Name), ' ')
	key = append(strconv.AppendQuote(key, r.Data), ' ')
	key = append(strconv.AppendInt(key, int64(r.Generation), 10), ' ')
	return string(append(key, name...))
}

// outdated reports whether the keys have changed since c arrived.
func (c *call) outdated() bool {
	current := c.transport.Release()
	return !current.sameData(c.release) || current.Generation != c.release.Generation
}

// canonicalName identifies the request that the server gets. Unlike an edge's key, it does not depend on the
// catalogue, so a folder outlasts an upgrade of the program.
func canonicalName(c cachekey.Canonical) string {
	if c.Endpoint.Method != http.MethodPost {
		return getName(c.Target, c.Accept)
	}
	return fmt.Sprintf("POST %s %x %s", c.Target, sha256.Sum256(c.Body), c.Accept)
}

func getName(target, accept string) string { return "GET " + target + " " + accept }

// beforeFetch returns when the server may be asked for a response of c's release.
func (c *call) beforeFetch(ctx context.Context) error {
	m := c.mirror
	switch {
	case m.Offline:
		return c.missingOffline()
	case m.Inherited && m.isAbsent(): // it is not worth a wait
	case m.knownRelease.Load().inherited: // the response must not be labelled with a release that the server has left
		m.await(ctx, unknownInterval, c.timeLeft())
	case !m.knownRelease.Load().known && m.failed.Load():
		m.await(ctx, unknownInterval, checkPatience)
	case !m.knownRelease.Load().known: // a slow server is worth the wait, because no response can be stored without it
		m.await(ctx, unknownInterval, c.timeLeft())
	}

	// Without the inherited release, nothing would be forwarded either. The checks notice when the server is back.
	if m.Inherited && m.isAbsent() {
		return errAbsent
	}

	limit := time.Now().Add(doubtWait)
	for m.knownRelease.Load().inDoubt {
		if k := m.knownRelease.Load(); k.away() != "" {
			return awayError(k.Name, k.other)
		}
		if time.Now().After(limit) {
			return errInDoubt
		}

		m.check(activeInterval)
		if !wake.After(ctx, doubtPoll) {
			return context.Cause(ctx)
		}
	}

	if c.Key == "" {
		c.release = c.transport.Release()
	} else if c.outdated() {
		return errOtherRelease
	}
	return nil
}

// awayError returns the error of a pinned mirror whose server has another release.
func awayError(pinned, other string) *failure {
	// The server may not have got the release yet, or one of its machines lags.
	if precedes(other, pinned) {
		return &failure{http.StatusServiceUnavailable, fmt.Sprintf(
			"the upstream API still has release %.20s, and the mirror is pinned to %s", other, pinned), idleInterval}
	}

	// A later try would fail too.
	return &failure{status: http.StatusServiceUnavailable, message: fmt.Sprintf("The mirror is pinned to release %s, "+
		"which has left the upstream API, so it cannot fetch or renew this answer. The upstream has release %.20s. "+
		"If a purge by prefix has withdrawn the answer, the mirror's operator can serve it again with --offline.",
		pinned, other)}
}

// missingOffline returns the error of an offline mirror that lacks c's response.
func (c *call) missingOffline() *failure {
	what := "This request"
	if c.endpoint != nil {
		what = fmt.Sprintf("The response to %s '%.200s' in the format %s", c.endpoint.Method, c.canonical.Target,
			c.canonical.Request.Format)
	}

	return &failure{status: http.StatusGatewayTimeout, message: what + " is not in the mirror, which is offline. " +
		"The mirror stores each format, each spelling and each set of parameters separately. " + advice.Prefetch()}
}

// afterFetch may edit a response that could be stored. It returns an error if the client must not get it.
func (c *call) afterFetch(ctx context.Context, o outcome, began time.Time) error {
	c.limitEmptyAnswer(o)
	err := c.checkRelease(ctx, o.resp, o.body)

	isLongPart := o.body == nil && c.part != nil
	if err != nil || isLongPart {
		return err
	}
	return c.checkTrust(ctx, o, began)
}

// checkRelease labels a fetched response, or returns errOtherRelease if it may be of another release than c.
func (c *call) checkRelease(ctx context.Context, resp *http.Response, text []byte) error {
	m, h := c.mirror, resp.Header
	if httpcache.Unusable(resp.StatusCode) {
		return nil
	}

	named := h.Get(header.Release)
	foreign := named != "" && !c.release.has(named)

	otherRelease, unconfirmed := c.showsOtherRelease(resp, text), false

	switch {
	case m.Pinned != "":
		unconfirmed = !m.awaitNextCheck(ctx)
	case otherRelease:
		m.await(ctx, 0, checkPatience)
	case foreign:
		m.await(ctx, unknownInterval, checkPatience)
	case m.knownRelease.Load().known && !m.isFailingOrLate():
		m.await(ctx, m.interval(), checkPatience)
	}

	k := m.knownRelease.Load()
	if k.inDoubt || c.outdated() {
		return errOtherRelease
	}

	switch {
	case unconfirmed:
		return errUnconfirmed
	case foreign, !k.known:
		h.Set("Cache-Control", "no-store") // no cache can tell under which release to keep it
	case gather.IsProvisional(h): // it stays unstorable
	case resp.StatusCode == http.StatusOK && c.transport.now().Before(k.probationUntil) && c.isLongLived():
		h.Set("Cache-Control", probationFreshness)
	}
	c.release.label(h)
	return nil
}

func (c *call) isLongLived() bool { return c.endpoint != nil && c.endpoint.Freshness.MaxAge > 0 }

// showsOtherRelease reports whether a client's request for the release got a differing answer, and counts that answer.
func (c *call) showsOtherRelease(resp *http.Response, text []byte) bool {
	if c.endpoint == nil || c.endpoint.Path != releasePath {
		return false
	}

	answer, err := ParseRelease(resp.StatusCode, resp.Header, text)
	if err != nil || answer.sameData(c.release) {
		return false
	}
	c.mirror.vote(answer)
	return true
}
