package edge

import (
	"context"
	"errors"
	"io"
	"net/http"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/respond"
	"mirrornet/pkg/rfc9111"
)

// errStopping ends event streams at shutdown.
var errStopping = errors.New("edge: shutting down")

// stream writes a response whose body is still being downloaded.
func (rs *responder) stream(w http.ResponseWriter, r *http.Request, f httpcache.Result, extra http.Header) {
	src := respond.Source{Status: f.Entry.Status, Header: f.Entry.Header}
	if respond.Begin(w, r, src, f.Stream.Length, extra, respond.Options{Now: rs.Now()}) {
		return
	}
	ctx, c := r.Context(), http.NewResponseController(w)
	if httpcache.IsEventStream(f.Entry.Header) {
		until, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		defer context.AfterFunc(rs.stopping, func() { cancel(errStopping) })()
		ctx = until
	}
	for {
		chunk, err := f.Reader.Next(ctx, false)
		if chunk == nil && err == nil {
			if err = c.Flush(); err == nil || errors.Is(err, http.ErrNotSupported) { // flush before blocking
				chunk, err = f.Reader.Next(ctx, true)
			}
		}
		if err == nil {
			_, err = w.Write(chunk)
		}
		if err == io.EOF || err == errStopping {
			return
		}
		if err != nil { // a truncated body must not look complete
			panic(http.ErrAbortHandler)
		}
	}
}

// relay streams a source's response to the client, and to k if that is not nil.
func (rs *responder) relay(w http.ResponseWriter, r *http.Request, x *exchange, a *fetch.Answer, fwd string,
	k *httpcache.Recorder) {
	resp := a.Response
	defer resp.Body.Close()
	if rs.showPage(w, r, x, resp.StatusCode) {
		return
	}
	rfc9111.RemoveHopByHop(resp.Header)
	delete(resp.Header, httpcache.PurgesField)
	h := w.Header()
	for name, v := range resp.Header {
		h[name] = append(h[name], v...)
	}
	if cookies, changed := rs.localCookies(r, h["Set-Cookie"]); changed {
		h["Set-Cookie"] = cookies
	}
	from := ""
	if a.Source.Kind.Edge() { // remove the headers that the other edge wrote for its own client
		from = h.Get("Mirror-Region")
		h.Del("Server-Timing")
		h.Del("Mirror-Nearest")
		fetch.DropAlternateLinks(h)
	}
	if !rs.limitsClients() && resp.StatusCode != http.StatusTooManyRequests {
		fetch.DropRateLimits(h)
	}
	if rs.opensCORS() {
		h.Del("Access-Control-Allow-Credentials") // not allowed with "*"
	}
	rs.setMirrorHeaders(h, r, x)
	if from != "" {
		h.Set("Mirror-Region", from)
	}
	h.Add("Via", via(r, rs.Node))
	h.Add("Cache-Status", rfc9111.CacheStatus{Cache: rs.Node, Fwd: fwd, FwdStatus: resp.StatusCode,
		Stored: k != nil}.String())
	x.outcome.Cache, x.outcome.Source = fwd, a.Source.Name
	x.fetched = rs.Now().Sub(x.start)
	h.Add("Server-Timing", serverTiming(x, fwd, nil))
	w.WriteHeader(resp.StatusCode)
	rs.relayBody(w, r, a, k)
}

// relayBody copies the body and trailers to the client.
func (rs *responder) relayBody(w http.ResponseWriter, r *http.Request, a *fetch.Answer, k *httpcache.Recorder) {
	resp := a.Response
	out := io.Writer(w)
	if resp.ContentLength < 0 {
		out = flusher{w, http.NewResponseController(w)}
	}
	if k != nil {
		defer k.Close()
		out = k.Tee(out)
	}
	events := httpcache.IsEventStream(resp.Header)
	if events {
		defer context.AfterFunc(rs.stopping, func() { a.Within(1) })()
	}
	_, err := io.Copy(out, resp.Body)
	if err != nil && events && rs.stopping.Err() != nil {
		return
	}
	if err != nil { // a half-closed client may still be reading
		panic(http.ErrAbortHandler) // a truncated body must not look complete
	}
	if k != nil {
		k.Commit(context.WithoutCancel(r.Context()))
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
