package filesite

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/rangefetch"
	"mirrornet/pkg/util/wake"
)

const (
	// patience is how long a read tries to resume, unless its caller gives up sooner.
	patience = time.Minute
	// patienceWithReserve is well below the 30 s after which an edge gives up a body.
	patienceWithReserve = 10 * time.Second
	// The pause before each further try grows by pauseStep.
	pauseStep = 250 * time.Millisecond
	// maxMismatches allows for a site whose machines have different validators.
	maxMismatches = 3
)

var (
	errMismatch = errors.New("filesite: the site has not sent this range of this version")
	errRefused  = errors.New("filesite: the site refuses further requests")
)

// download is the body of one version of a file, or of a range of it. It reads a long one over several connections, and
// resumes after a failure or an interruption. If the site no longer sends that version, it has a reserve (reserve.go).
type download struct {
	origin    *origin
	first     *http.Request
	validator string
	length    int64 // of the whole file

	ctx    context.Context // of all further requests
	cancel func()          // ends a pending read

	pieces     atomic.Int32  // that hold a place
	pieceEnded chan struct{} // is signalled when one has freed it
	nextPiece  chan struct{} // is held by the piece that gets the next place

	mu     sync.Mutex      // guards the fields below, because a body may be closed during a read
	rest   rangefetch.File // the bytes that the source has yet to bring
	source io.ReadCloser
	latest *openEnded   // the first response, or the last that has resumed it
	held   bytes.Buffer // what the source has brought, and the caller has yet to read
	err    error        // follows those bytes
}

// newDownload returns nil unless further requests could continue the response, which has the place p.
func (o *origin) newDownload(r *http.Request, resp *http.Response, p *place) *download {
	at, servesRanges := rfc9111.ParseContentRange(resp.Header.Get("Content-Range"))
	if resp.StatusCode != http.StatusPartialContent {
		at = rfc9111.ContentRange{Last: resp.ContentLength - 1, Length: resp.ContentLength}
		servesRanges = resp.StatusCode == http.StatusOK && resp.Header.Get("Accept-Ranges") == "bytes"
	}

	d := &download{origin: o, first: r, validator: validatorOf(resp), length: at.Length,
		pieceEnded: make(chan struct{}, 1), nextPiece: make(chan struct{}, 1)}
	hasBytes := r.Method == http.MethodGet && at.Length > 0 && resp.ContentLength == at.Last+1-at.First
	if !servesRanges || !hasBytes || d.validator == "" {
		return nil
	}

	// What the client has got so far is the copy that a catch-all response would replace.
	ctx, cancel := context.WithCancel(httpcache.WithCopyHeader(untraced{r.Context()}, resp.Header))
	body := resp.Body
	d.ctx = ctx
	d.cancel = func() {
		cancel()
		body.Close()
	}

	d.rest = rangefetch.File{Server: rangefetch.NewServer(o.connections), Start: at.First, End: at.Last + 1,
		Fetch: d.piece,
		Admit: o.admit}
	if resp.ProtoMajor != 1 { // all ranges would share one connection
		d.rest.Server.StopRanges()
	}

	d.adopt(body, p)
	return d
}

// validatorOf returns the strong validator of a response without a content coding, or "".
func validatorOf(resp *http.Response) (validator string) {
	if resp.Header.Get("Content-Encoding") == "" {
		_, validator = rfc9111.StrongValidator(rfc9111.Response{Header: resp.Header})
	}
	return validator
}

// untraced lets further requests take the route of the first one, without calling its hooks.
type untraced struct{ context.Context }

func (c untraced) Value(key any) any {
	value := c.Context.Value(key)
	if _, isTrace := value.(*httptrace.ClientTrace); isTrace {
		return nil
	}
	return value
}

// adopt continues with a response that has all of the rest. The reserve is then no longer needed.
func (d *download) adopt(body io.ReadCloser, p *place) {
	if d.latest != nil {
		d.latest.dropReserve()
	}

	d.latest = &openEnded{body: body, place: p, ctx: d.ctx, position: d.rest.Start}
	d.readFromLatest()
}

// readFromLatest counts that response as one of the connections, until the ranges take over.
func (d *download) readFromLatest() {
	d.latest.release, _ = d.rest.Server.Connect(context.Background()) // all connections are free
	d.source = rangefetch.NewReader(d.ctx, d.rest, d.latest)
}

// Read holds some bytes back while there is a reserve; see reserve.go.
func (d *download) Read(p []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for d.err == nil && d.held.Len() <= d.bytesToHold() && len(p) > 0 {
		n, err := d.readOrRecover(p)
		if err == nil && d.held.Len() == 0 && d.bytesToHold() == 0 {
			return n, nil
		}

		d.held.Write(p[:n])
		if err != errCatchingUp {
			d.err = err
		} else if d.held.Len() > 0 {
			return d.held.Read(p[:1])
		}
	}

	if d.err != nil {
		d.latest.dropReserve()
	}

	// The caller tells a site that is away by how long it has been silent. The held bytes would hide that.
	if isFailure(d.err) {
		return 0, d.err
	}

	ready := max(0, d.held.Len()-d.bytesToHold())
	n := copy(p, d.held.Next(min(len(p), ready)))
	if d.held.Len() > 0 {
		return n, nil
	}
	return n, d.err
}

func (d *download) bytesToHold() int {
	if d.err == nil && d.latest.needsHeldBytes() {
		return heldBytes
	}
	return 0
}

// readOrRecover is readOnce, but after a failure it turns to a further request, or else to the reserve.
func (d *download) readOrRecover(p []byte) (int, error) {
	n, err := d.readOnce(p)
	began := time.Now()
	mismatches := 0

	for pause := time.Duration(0); isFailure(err); pause += pauseStep {
		// The site is silent and the clients have left, so a further request would only keep a connection from other files.
		if !httpcache.WantsRest(d.ctx) {
			break
		}

		isReplaced := mismatches == maxMismatches

		// A further request is the faster way, because the reserve must first catch up.
		if isReplaced || time.Since(began) > patienceWithReserve {
			hasReserve := d.returnToReserve(isReplaced)
			if hasReserve {
				n, err = d.readOnce(p)
				continue
			}
		}

		hopeless := isReplaced || time.Since(began) > patience || d.ctx.Err() != nil
		if hopeless || !wake.After(d.ctx, pause) {
			break
		}

		n, err = d.resume(p)
		if err == errMismatch {
			mismatches++
		}
	}
	return n, err
}

func isFailure(err error) bool { return err != nil && err != io.EOF && err != errCatchingUp }

// returnToReserve makes the reserve the source. It reports false if that is gone.
func (d *download) returnToReserve(isReplaced bool) bool {
	hasReserve := d.latest.returnAt(d.rest.Start)
	if !hasReserve {
		return false
	}

	// No other response has this version any more, so this one can be neither split nor interrupted.
	if isReplaced {
		d.rest.Server.StopRanges()
	} else {
		d.latest.place.offer()
	}

	d.readFromLatest()
	return true
}

// readOnce returns io.EOF only at the true end, and another error only without bytes. It drops a failed source.
func (d *download) readOnce(p []byte) (int, error) {
	if d.source == nil {
		return 0, io.ErrUnexpectedEOF
	}

	n, err := d.source.Read(p)
	d.rest.Start += int64(n)

	switch {
	case d.rest.Start == d.rest.End:
		return n, io.EOF
	case n > 0 || err == nil:
		return n, nil
	case err == errCatchingUp:
		return 0, err
	case err == io.EOF:
		err = io.ErrUnexpectedEOF
	}

	d.dropSource()
	return 0, err
}

func (d *download) resume(p []byte) (int, error) {
	place, err := d.origin.places.await(d.ctx)
	if err != nil {
		return 0, err
	}

	body, err := d.fetch(d.ctx, place, d.rest.Start, d.rest.End)
	if err != nil {
		return 0, err
	}

	d.adopt(body, place)
	return d.readOnce(p)
}

// piece is fetch for a split. A refusal of any download thus ends all splits at that site.
func (d *download) piece(ctx context.Context, start, end int64) (io.ReadCloser, error) {
	if d.origin.isResting() {
		return nil, errRefused
	}

	p, err := d.placeForPiece(ctx)
	if err != nil {
		return nil, err
	}
	return d.fetch(ctx, p, start, end)
}

// placeForPiece takes a spare place, or waits for that of another piece. So a split shrinks as other requests come, and
// ends when it has no place left.
func (d *download) placeForPiece(ctx context.Context) (*place, error) {
	// The reader needs the pieces in their order, and a channel serves its senders in theirs.
	select {
	case d.nextPiece <- struct{}{}:
		defer func() { <-d.nextPiece }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}

	for {
		hasOthers := d.pieces.Load() > 0

		p := d.origin.places.takeSpare()
		if p != nil {
			d.pieces.Add(1)
			p.freed = d.endPiece
			return p, nil
		}
		if !hasOthers {
			return nil, rangefetch.ErrYielded
		}

		select {
		case <-d.pieceEnded:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

func (d *download) endPiece() {
	d.pieces.Add(-1)
	wake.Signal(d.pieceEnded)
}

// fetch returns the bytes from start up to end. It sends no If-Range, because the response could then omit its date.
func (d *download) fetch(ctx context.Context, p *place, start, end int64) (io.ReadCloser, error) {
	r := furtherRequest(ctx, d.first)
	r.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", start, end-1))

	resp, err := d.origin.send(r, p)
	if err != nil {
		return nil, err
	}

	got, _ := rfc9111.ParseContentRange(resp.Header.Get("Content-Range"))
	wanted := rfc9111.ContentRange{First: start, Last: end - 1, Length: d.length}
	if resp.StatusCode == http.StatusPartialContent && got == wanted && validatorOf(resp) == d.validator {
		p.offer()
		return resp.Body, nil
	}

	defer resp.Body.Close()
	return nil, d.reasonFor(r, resp)
}

// reasonFor returns why a response lacks the bytes that a further request wants.
func (d *download) reasonFor(r *http.Request, resp *http.Response) error {
	// The refusal that has met a running download may end soon, whatever the site says about other files.
	d.origin.noteRefusal(resp)
	if httpcache.Unusable(resp.StatusCode) || resp.StatusCode == http.StatusForbidden {
		return errRefused
	}

	judged := d.origin.judge(r, resp)
	if judged == httpcache.Outage || judged == httpcache.Doubtful {
		return errRefused
	}

	// The site has replaced, withdrawn or moved the file.
	return errMismatch
}

func (d *download) dropSource() {
	if d.source != nil {
		d.source.Close()
		d.source = nil
	}
}

func (d *download) Close() error {
	d.cancel()

	d.mu.Lock()
	defer d.mu.Unlock()
	d.dropSource()
	return nil
}
