package filesite

import (
	"cmp"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/rangefetch"
	"mirrornet/pkg/transport/slowdown"
	"mirrornet/pkg/util/limit/budget"
)

// shortBody is the length up to which a body frees its place soon, however slow its client is.
const shortBody = 256 << 10

// Transport sends requests to download sites. It is safe for concurrent use.
type Transport struct {
	Base        http.RoundTripper
	Budget      *budget.Budget // with a Limit; the ranges that wait for their turn take up to half of it
	Connections int            // the most that one download reads from; its reserve is a further one
	Places      int            // the most requests that one site gets at once, besides extraPlaces
	Logger      *slog.Logger   // may be nil

	// Open has the CORS headers for the responses of a site at a public address. Any other site keeps its own, because
	// a web page could otherwise read an intranet's files through its visitor's browser.
	Open http.Header

	splits   atomic.Int64
	sites    sync.Map // *site by host
	refusals slowdown.Hosts
	resolver net.Resolver
}

// To returns the way to one origin of a dataset. known belongs to that dataset.
func (t *Transport) To(base *url.URL, known *KnownFiles) http.RoundTripper {
	return t.originAt(base, known)
}

func (t *Transport) originAt(base *url.URL, known *KnownFiles) *origin {
	return &origin{site: t.siteOf(base), base: base, known: known, fault: known.faultOf(base)}
}

func (t *Transport) logger() *slog.Logger { return cmp.Or(t.Logger, slog.New(slog.DiscardHandler)) }

// Use returns how many requests the site of a URL has, and how many wait for it.
func (t *Transport) Use(base *url.URL) (running, waiting int) {
	s := t.siteOf(base)
	running, waiting = s.places.use()
	extraRunning, extraWaiting := s.extra.use()

	return running + extraRunning, waiting + extraWaiting
}

// IsFull reports whether a further download from the site of a URL would have to wait.
func (t *Transport) IsFull(base *url.URL) bool { return t.siteOf(base).places.spare() < 0 }

func (t *Transport) siteOf(base *url.URL) *site {
	host := strings.ToLower(base.Host)

	s, isKnown := t.sites.Load(host)
	if !isKnown {
		s, _ = t.sites.LoadOrStore(host, newSite(t, host))
	}
	return s.(*site)
}

// origin is a folder of a site that a dataset mirrors.
type origin struct {
	*site
	base  *url.URL
	known *KnownFiles
	fault *atomic.Pointer[fault] // nil while the origin delivers files
}

// targetOf returns the escaped path of a URL below the origin's folder.
func (o *origin) targetOf(u *url.URL) string {
	return (&url.URL{Path: strings.TrimPrefix(u.Path, o.base.Path)}).EscapedPath()
}

// urlOf is the reverse of targetOf.
func (o *origin) urlOf(target string) *url.URL {
	name, _ := url.PathUnescape(target) // a target is always an escaped path
	return &url.URL{Scheme: o.base.Scheme, Host: o.base.Host, Path: o.base.Path + name,
		RawPath: o.base.EscapedPath() + target}
}

// RoundTrip implements [http.RoundTripper].
func (o *origin) RoundTrip(r *http.Request) (*http.Response, error) {
	var peer peer
	r = r.WithContext(peer.watch(r.Context()))
	r.Header = only(r.Header, siteFields)
	target := o.targetOf(r.URL)

	p, err := o.placeFor(r)
	if err == errAllTaken {
		return o.opened(unavailable(r, "all connections to the site are in use; try again")), nil
	}
	if err != nil {
		return nil, err
	}

	resp, err := o.send(r, p)
	if err != nil {
		return nil, err
	}

	judged := o.judge(r, resp)

	// A site may forbid one file without limiting its client.
	if judged != httpcache.Confirmed {
		o.noteRefusal(resp)
	}
	if judged == httpcache.Outage {
		resp.Body.Close()
		return o.opened(outageResponse(r, resp)), nil
	}

	if d := o.newDownload(r, resp, p); d != nil {
		o.takeTurns(p, resp)
		resp.Body = d
	}

	own := CORS(resp.Header)
	resp.Header = mirroredHeader(target, resp, judged)
	if o.isPublic(r.URL, resp, &peer) {
		return o.opened(resp), nil
	}

	maps.Copy(resp.Header, own)
	return resp, nil
}

// takeTurns lets other requests have the place of a response that can be resumed.
func (s *site) takeTurns(p *place, resp *http.Response) {
	// A validation has brought a new version. Its download must queue like any other.
	if p.of == s.extra && resp.ContentLength > shortBody {
		p.interrupt()
		return
	}
	p.offer()
}

// admit is [rangefetch.File.Admit] for a download from the site.
func (s *site) admit() (leave func(), ok bool) {
	const cost = rangefetch.AdmittedBytes
	t := s.transport

	if s.connections == 1 || s.isResting() {
		return nil, false
	}

	// A split begins with a range for each connection. With few places, the first response would overtake most of them.
	if s.places.spare() < s.connections/2 {
		return nil, false
	}

	isWithinShare := t.splits.Add(1) <= t.Budget.Limit/2/cost
	hasMemory := isWithinShare && t.Budget.Reserve(cost, cost)
	if !hasMemory {
		t.splits.Add(-1)
		return nil, false
	}

	return func() {
		t.Budget.Release(cost)
		t.splits.Add(-1)
	}, true
}
