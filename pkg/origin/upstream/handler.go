package upstream

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/util/redact"
)

// HandlerConfig configures [NewHandler].
type HandlerConfig struct {
	URL       *url.URL // the API's scheme and authority; put its path in Config.Prefix
	Transport *Transport
	Logger    *slog.Logger // may be nil
}

// hostFields describe the server's own host. A browser would remember them for the mirror's, and would refuse plain
// HTTP on all its ports. They are dropped on the way out, because stored responses may have them.
var hostFields = [...]string{"Strict-Transport-Security", "Alt-Svc"}

type handler struct {
	HandlerConfig
}

// NewHandler returns a handler that proxies to an API through a Transport. It sends the API's own Host and no
// cookies. It evaluates conditional and range requests itself.
func NewHandler(c HandlerConfig) http.Handler {
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return &handler{c}
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	out := r.WithContext(withRange(r)) // a shallow copy
	out.URL = &url.URL{Scheme: h.URL.Scheme, Host: h.URL.Host, Path: r.URL.Path, RawPath: r.URL.RawPath,
		RawQuery: r.URL.RawQuery}
	out.RequestURI, out.Host = "", ""
	out.Header = headerForAPI(r.Header)
	if respond.AcceptsGzip(r.Header) { // only a request that bypasses the cache keeps it
		out.Header.Set("Accept-Encoding", "gzip")
	}
	if r.ContentLength == 0 {
		out.Body = http.NoBody
	}
	resp, err := h.Transport.RoundTrip(out)
	if err != nil {
		h.fail(w, r, err)
		return
	}
	defer resp.Body.Close()
	rfc9111.RemoveHopByHop(resp.Header)
	resp.Header.Del("Set-Cookie")
	for _, name := range hostFields {
		resp.Header.Del(name)
	}
	respond.LocalURLs(resp.Header, &url.URL{Scheme: h.URL.Scheme, Host: h.URL.Host, Path: h.Transport.prefix})
	resp.Header.Set("Access-Control-Allow-Origin", "*")
	resp.Header.Add("Via", "1.1 origin")
	h.write(w, r, resp)
}

// headerForAPI returns a client's header without what is private, or evaluated by the handler.
func headerForAPI(client http.Header) http.Header {
	h := make(http.Header)
	for name, values := range client {
		switch name {
		case "Cookie", "Forwarded", "X-Forwarded-Host", "Accept-Encoding":
		case "Range", "If-Range", "If-None-Match", "If-Modified-Since", "If-Match", "If-Unmodified-Since":
		default:
			h[name] = slices.Clip(values)
		}
	}

	rfc9111.RemoveHopByHop(h)
	return h
}

// write sends a response of the Transport.
func (h *handler) write(w http.ResponseWriter, r *http.Request, resp *http.Response) {
	source, options := respond.Source{Status: resp.StatusCode, Header: resp.Header}, respond.Options{Now: time.Now()}
	buffered, isBuffered := resp.Body.(*httpcache.Buffered)
	running, isRunning := resp.Body.(*download)
	head, isOmitted := resp.Body.(omitted)

	status, err := resp.StatusCode, error(nil)
	switch {
	case isBuffered:
		source.Body = buffered.Body
		status, _, err = respond.Write(w, r, source, nil, options)
	case isOmitted:
		source.Body = head.content
		status, _, err = respond.Write(w, r, source, nil, options)
	case isRunning && running.Stream == nil:
		source.Body = running.Entry.Body
		status, _, err = respond.Write(w, r, source, nil, options)
	case isRunning:
		asIs, done := running.Begin(w, r, source, nil, options)
		if asIs && !done {
			_, err = io.Copy(w, &running.stream)
		} else if !done {
			_, err = io.Copy(w, running)
		}
	case resp.Body == http.NoBody && r.Method != http.MethodHead:
		status, _, err = respond.Write(w, r, source, nil, options)
	default:
		maps.Copy(w.Header(), resp.Header)
		w.WriteHeader(resp.StatusCode)
		_, err = io.Copy(w, resp.Body)
	}

	if err == nil {
		return
	}

	if status == 0 {
		clear(w.Header())
		h.fail(w, r, err)
		return
	}

	h.Logger.Debug("cannot write the response", "endpoint", h.Transport.endpointOf(r), "error", redact.Cause(err))
	panic(http.ErrAbortHandler) // a truncated body must not look complete
}

func (h *handler) fail(w http.ResponseWriter, r *http.Request, err error) {
	if r.Context().Err() != nil && !errors.Is(r.Context().Err(), context.DeadlineExceeded) {
		return // the client has disconnected
	}

	// Any error counts as an outage, because HTTP/2 has errors of its own.
	status, text := http.StatusServiceUnavailable, "the upstream API is unreachable; try again"

	netErr, isNetError := errors.AsType[net.Error](err)
	if errors.Is(err, context.DeadlineExceeded) || (isNetError && netErr.Timeout()) {
		status, text = http.StatusGatewayTimeout, "the upstream API timed out; try again"
	}
	h.Logger.Warn("upstream failed", "endpoint", h.Transport.endpointOf(r), "error", redact.Cause(err))

	resp := errorResponse(r, status, text, 5)
	h.Transport.Release().label(resp.Header)
	h.write(w, r, resp)
}
