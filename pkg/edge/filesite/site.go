package filesite

import (
	"context"
	"errors"
	"io"
	"net/http"
	"path"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/rangefetch"
)

const (
	// extraPlaces take the brief requests while all other places are in use.
	extraPlaces = 2

	// noticeTime is how long a response that was cut off keeps its place. The site counts the connection until one of
	// its writes fails, and a split that ends cuts off up to eight at once.
	noticeTime = 500 * time.Millisecond

	// After a refusal, a site gets one connection for each download. Its Retry-After applies within these limits.
	minRest = time.Minute
	maxRest = time.Hour
)

var errAllTaken = errors.New("filesite: all places are taken")

// site is one host. All datasets that mirror it share its places.
type site struct {
	transport   *Transport
	host        string
	connections int // the most for one download

	places     *places
	extra      *places
	restsUntil atomic.Pointer[time.Time]

	hasPrivateName func() *atomic.Bool // asks DNS at its first call
}

func newSite(t *Transport, host string) *site {
	// The last free place is never spare.
	connections := max(1, min(t.Connections, t.Places-1))

	return &site{transport: t, host: host, connections: connections,
		places: &places{limit: t.Places}, extra: &places{limit: extraPlaces},
		hasPrivateName: sync.OnceValue(func() *atomic.Bool { return t.lookUpName(host) })}
}

// placeFor returns the place from which a request is sent. Only a request for bytes that this node lacks competes with
// downloads.
func (s *site) placeFor(r *http.Request) (*place, error) {
	switch {
	case httpcache.HasCopy(r.Context()):
		return s.takeAnyPlace()
	case isBrief(r):
		return s.awaitBriefPlace(r.Context())
	}
	return s.places.awaitAsNew(r.Context())
}

// takeAnyPlace never waits. After [errAllTaken], the client gets the stored copy, and a later request validates it.
func (s *site) takeAnyPlace() (*place, error) {
	p := s.places.takeFree()
	if p == nil {
		p = s.extra.takeFree()
	}

	if p == nil {
		return nil, errAllTaken
	}
	return p, nil
}

// awaitBriefPlace waits only behind other brief requests.
func (s *site) awaitBriefPlace(ctx context.Context) (*place, error) {
	p := s.places.takeFree()
	if p != nil {
		return p, nil
	}
	return s.extra.await(ctx)
}

// isBrief reports whether the response to a request is expected to have no bytes of a file.
func isBrief(r *http.Request) bool {
	if r.Method == http.MethodHead {
		return true
	}

	// htslib asks for this index, which most files lack, before it reads a stored file.
	if path.Ext(r.URL.Path) == ".csi" {
		return true
	}
	return isConditional(r)
}

// send sends a request from a place, and frees that place when the response ends.
func (s *site) send(r *http.Request, p *place) (*http.Response, error) {
	if p.displaced != nil {
		p.displaced.interrupt()
		p.displaced = nil
	}
	ctx, cancel := context.WithCancelCause(r.Context())

	resp, err := s.transport.Base.RoundTrip(r.WithContext(ctx))
	if err != nil {
		if r.Context().Err() == nil {
			s.rest(minRest)
		}
		cancel(nil)
		p.free()
		return nil, err
	}
	s.transport.refusals.Note(s.host, resp.StatusCode)

	body := &placedBody{source: resp.Body, place: p, ctx: ctx, cancel: cancel}
	body.unread.Store(lengthOfBody(r, resp))
	resp.Body = body
	p.interrupt = func() {
		cancel(rangefetch.ErrYielded)
		body.Close()
	}

	// The caller may never close the body of a cancelled request.
	context.AfterFunc(ctx, func() { body.Close() })

	if lengthOfBody(r, resp) == 0 {
		body.Close()
		resp.Body = http.NoBody
	}
	return resp, nil
}

// lengthOfBody returns the number of bytes that follow a response's header, or -1 if it is unknown.
func lengthOfBody(r *http.Request, resp *http.Response) int64 {
	if r.Method == http.MethodHead || resp.StatusCode == http.StatusNotModified {
		return 0
	}
	return resp.ContentLength
}

// noteRefusal ends the splits of all downloads for a while, if a response shows that the site is overloaded.
func (s *site) noteRefusal(resp *http.Response) {
	hasFailed := resp.StatusCode >= http.StatusBadGateway
	if hasFailed || s.transport.refusals.IsRefusal(s.host, resp.StatusCode) {
		wanted, _ := rfc9111.RetryAfter(resp.Header, time.Now())
		s.rest(min(max(wanted, minRest), maxRest))
	}
}

func (s *site) rest(d time.Duration) { s.restsUntil.Store(new(time.Now().Add(d))) }

func (s *site) isResting() bool {
	until := s.restsUntil.Load()
	return until != nil && time.Now().Before(*until)
}

// placedBody is the body of a response that holds a place. It may be closed during a read.
type placedBody struct {
	source io.ReadCloser
	place  *place
	ctx    context.Context // of the request
	cancel context.CancelCauseFunc

	sourceMu sync.Mutex   // held while source is read or closed
	unread   atomic.Int64 // 0 once the site has sent the whole body; negative while its length is unknown
	isClosed atomic.Bool
	err      error // that has ended the reading
}

func (b *placedBody) Read(p []byte) (int, error) {
	if b.err != nil {
		return 0, b.err
	}

	b.sourceMu.Lock()
	n, err := b.source.Read(p)
	b.sourceMu.Unlock()

	b.unread.Add(-int64(n))
	if err == io.EOF {
		b.unread.Store(0)
	}
	if err == nil {
		return n, nil
	}

	// The source can tell only that it was closed, and not why.
	b.err = err
	if cause := context.Cause(b.ctx); cause != nil && err != io.EOF {
		b.err = cause
	}

	b.Close()
	return n, b.err
}

func (b *placedBody) Close() error {
	wasClosed := b.isClosed.Swap(true)
	if wasClosed {
		return nil
	}

	err := b.closeSource()
	b.cancel(nil)

	switch {
	case b.unread.Load() == 0:
		b.place.free()
	case context.Cause(b.ctx) == rangefetch.ErrYielded:
		// A request waits for this place. Such interruptions come one at a time; see places.
		b.place.free()
	default:
		time.AfterFunc(noticeTime, b.place.free)
	}
	return err
}

// closeSource ends a pending read first. net/http drains a short body that is closed early, so that read could get the
// bytes after the drained ones, and the download would resume with a gap.
func (b *placedBody) closeSource() error {
	isBeingRead := !b.sourceMu.TryLock()
	if isBeingRead {
		b.cancel(nil)
		b.sourceMu.Lock()
	}
	defer b.sourceMu.Unlock()

	return b.source.Close()
}
