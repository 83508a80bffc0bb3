package edge

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/gzipbody"
	"mirrornet/pkg/util/limit/spill"
)

var (
	// errStopping ends event streams at shutdown.
	errStopping = errors.New("edge: shutting down")
	// errMoved means that a download has got or lost its file.
	errMoved = errors.New("edge: the download has moved")
)

// sendFile writes a response whose body is in a file of the disk tier. A slow client holds one block of it.
func (rs *responder) sendFile(w http.ResponseWriter, r *http.Request, ex *exchange, p *plan, f httpcache.Result,
	extra http.Header) {
	src := respond.Source{Status: f.Entry.Status, Header: ex.withPrefix(f.Entry.Header), Body: f.Entry.Body}
	status, _, err := respond.Write(w, r, src, extra, respond.Options{Callback: p.callback, Now: rs.now()})

	switch {
	case err != nil && status == 0:
		rs.fail(w, r, &failure{status: http.StatusServiceUnavailable, retryAfter: 1,
			message: "the cached response has just been removed; try again"})
	case err != nil: // a truncated body must not look complete
		panic(http.ErrAbortHandler)
	}
}

// stream writes a response whose body is still being downloaded.
func (rs *responder) stream(w http.ResponseWriter, r *http.Request, ex *exchange, f httpcache.Result,
	extra http.Header) {
	src := respond.Source{Status: f.Entry.Status, Header: ex.withPrefix(f.Entry.Header)}

	asIs, done := f.Begin(w, r, src, extra, respond.Options{Now: rs.now()})
	if done {
		return
	}
	if !asIs {
		ex.unpacker = gzipbody.NewWriter(w)
		w = unpackingWriter{w, ex.unpacker}
	}

	var err error
	switch {
	case httpcache.IsEventStream(f.Entry.Header):
		ctx, cancel := context.WithCancelCause(r.Context())
		defer cancel(nil)
		defer context.AfterFunc(rs.stopping, func() { cancel(errStopping) })()
		err = copyStream(ctx, w, f.Reader, nil)
	case f.Stream.Exclusive() && f.Stream.Length > spill.DefaultAhead: // no temporary file could free the source
		err = copyStream(r.Context(), w, f.Reader, nil)
	default:
		err = rs.streamShared(r.Context(), w, ex, f)
		if ex.sender != nil {
			w = ex.sender
		}
	}

	switch err {
	case io.EOF:
		passTrailers(w, r, f.Trailer)
	case nil, errStopping:
	default: // a truncated body must not look complete
		panic(http.ErrAbortHandler)
	}
}

// unpackingWriter sends the content of the gzip that is written to it. It lies behind a slow client's temporary file,
// so that file holds gzip too.
type unpackingWriter struct {
	http.ResponseWriter
	gzip *gzipbody.Writer
}

func (w unpackingWriter) Write(p []byte) (int, error) { return w.gzip.Write(p) }

// Unwrap lets http.ResponseController reach the connection.
func (w unpackingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// streamShared copies a download to w without holding up its other clients. A download with a file does not wait for
// any client. Otherwise the client gets a temporary file. If that has no more room and others would suffer, the client
// leaves the download and continues with a fetch of its own.
//
// The result is io.EOF at the end of the download, and nil at the end of that fetch.
func (rs *responder) streamShared(ctx context.Context, w http.ResponseWriter, ex *exchange, f httpcache.Result) error {
	var sent httpcache.Progress
	f.Reader.AllowFallingBehind()

	to, err := w, errMoved
	for err == errMoved {
		ex.awaitSender()
		to = w

		filed := f.Stream.Filed()
		if !filed {
			to = rs.slow.writer(w, ex, spill.Patience)
			ex.sender.Blocked = f.Reader.InTheWay
		}

		err = copyStream(ctx, to, f.Reader, func(written []byte) error {
			sent.Add(written)
			if f.Stream.Filed() != filed {
				return errMoved
			}
			if !filed && f.Reader.Shared() {
				ex.sender.Ahead = sharedAhead
			}
			return nil
		})
	}
	if err != spill.ErrBlocked && err != fanout.ErrBehind {
		return err
	}

	f.Reader.Close()
	if ex.sender != nil {
		ex.sender.Blocked = nil
	}

	rest, err := rs.cache.FetchRest(ctx, f.Response, &sent)
	if err != nil {
		return err
	}
	defer rest.Close()

	return copyBody(flusher{to, http.NewResponseController(to)}, rest)
}

// copyStream copies a download to w until an error occurs, which is io.EOF at the end. wrote may be nil, and may end
// the copy with an error.
func copyStream(ctx context.Context, w http.ResponseWriter, from *fanout.Reader, wrote func([]byte) error) error {
	control := http.NewResponseController(w)
	for {
		chunk, err := from.Next(ctx, false)
		if chunk == nil && err == nil {
			err = control.Flush() // before blocking
			if err == nil || errors.Is(err, http.ErrNotSupported) {
				chunk, err = from.Next(ctx, true)
			}
		}
		if err != nil {
			return err
		}

		n, err := w.Write(chunk)
		if wrote != nil {
			err = cmp.Or(err, wrote(chunk[:n]))
		}
		if err != nil {
			return err
		}
	}
}

// copyBody is io.Copy with a smaller buffer, which each slow client holds.
func copyBody(to io.Writer, from io.Reader) error {
	_, err := io.CopyBuffer(to, from, make([]byte, fanout.WindowChunk))
	return err
}

// relay streams a source's response to the client, and to rec if that is not nil.
func (rs *responder) relay(w http.ResponseWriter, r *http.Request, ex *exchange, a *fetch.Answer, fwd string,
	rec *httpcache.Recorder) {
	resp := a.Response
	defer resp.Body.Close()
	if rec != nil {
		defer rec.Close()
	}

	if rs.showPage(w, r, ex, resp.StatusCode) {
		return
	}

	ex.noteFile(r, resp.StatusCode, resp.Header)
	if err := rs.checkVersion(r, ex, resp.StatusCode, resp.Header); err != nil {
		rs.fail(w, r, err)
		return
	}

	// Another node's copy of a file may predate a soft purge. The next node must not store it as if it were newer.
	if ex.dataset.holdsFiles && a.Source.Kind.Edge() {
		reportPurges(w, ex, resp.Header.Get(header.Purges))
	}

	rfc9111.RemoveHopByHop(resp.Header)
	delete(resp.Header, header.Purges)
	delete(resp.Header, header.Withdrawn)
	h := w.Header()
	for name, v := range ex.withPrefix(resp.Header) {
		h[name] = append(h[name], v...)
	}
	if cookies := h["Set-Cookie"]; len(cookies) > 0 {
		h["Set-Cookie"] = ex.dataset.localCookies(r, cookies)
	}
	from := ""
	if a.Source.Kind.Edge() { // remove the headers that the other edge wrote for its own client
		from = h.Get(header.Region)
		h.Del("Server-Timing")
		h.Del(header.Nearest)
		fetch.DropAlternateLinks(h)
	}
	if !rs.limitsClients() && resp.StatusCode != http.StatusTooManyRequests {
		fetch.DropRateLimits(h)
	}
	rs.setSourceCORS(h, w, ex, resp.Header)
	rs.setRegionHeaders(h, r, ex)
	if from != "" {
		h.Set(header.Region, from)
	}
	h.Add("Via", via(r, rs.node))
	h.Add("Cache-Status", rfc9111.CacheStatus{Cache: rs.node, Fwd: fwd, FwdStatus: resp.StatusCode,
		Stored: rec != nil}.String())
	ex.outcome.Cache, ex.outcome.Source = fwd, a.Source.Name
	ex.result = ex.resultOfRelay(resp.Header)
	ex.fetched = rs.now().Sub(ex.start)
	h.Add("Server-Timing", serverTiming(ex, fwd, nil))
	w.WriteHeader(resp.StatusCode)

	if resp.StatusCode == http.StatusPartialContent && a.Source.Kind.Edge() { // its download may not have the range yet
		_ = http.NewResponseController(w).Flush() // after a failure, the first write fails too
	}

	// A file frees the source, unless the body is endless or too long for it.
	fitsFile := resp.ContentLength > spill.ShortBody && resp.ContentLength <= spill.DefaultAhead
	if fitsFile || (resp.ContentLength < 0 && !httpcache.IsEventStream(resp.Header)) {
		w = rs.slow.writer(w, ex, spill.Patience)
	}
	rs.relayBody(w, r, a, rec)
}

// relayBody copies the body and trailers to the client.
func (rs *responder) relayBody(w http.ResponseWriter, r *http.Request, a *fetch.Answer, rec *httpcache.Recorder) {
	resp := a.Response
	out := io.Writer(w)
	if resp.ContentLength < 0 {
		out = flusher{w, http.NewResponseController(w)}
	}
	if rec != nil {
		out = io.MultiWriter(rec, out)
	}
	events := httpcache.IsEventStream(resp.Header)
	if events {
		defer context.AfterFunc(rs.stopping, func() { a.Within(1) })()
	}

	body := resp.Body
	if resp.ContentLength > 0 && !events { // any other may be silent for ever
		body = rs.cache.BodyOf(a)
	}

	err := copyBody(out, body)
	if err != nil && events && rs.stopping.Err() != nil {
		return
	}
	if err != nil { // a half-closed client may still be reading
		panic(http.ErrAbortHandler) // a truncated body must not look complete
	}
	if rec != nil {
		rec.Commit(context.WithoutCancel(r.Context()))
	}
	passTrailers(w, r, resp.Trailer)
}

// flusher flushes after each write. It is used for responses of unknown length.
type flusher struct {
	io.Writer
	c *http.ResponseController
}

func (f flusher) Write(b []byte) (int, error) {
	n, err := f.Writer.Write(b)
	if err == nil {
		err = f.c.Flush()
	}
	return n, err
}
