package origin

import (
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/urlpath"
)

const fromLocal, fromUpstream = "local", "upstream"

// errParentSegment refuses a path that could leave the path of the upstream server's URL.
var errParentSegment = &ensembl.Error{Status: http.StatusBadRequest, Message: urlpath.Refusal}

// forwards reports whether the origin has an upstream server.
func (h *Handler) forwards() bool { return h.cfg.Upstream != nil }

// upstreamTimeout returns how long work that needs the upstream server may take. It is at least least.
func (s *state) upstreamTimeout(least time.Duration) time.Duration {
	if s.catalogue.Upstream == nil {
		return least
	}
	return max(least, time.Duration(s.catalogue.Upstream.TimeoutSeconds)*time.Second)
}

// serveMirror serves a request of an origin without local data.
func (h *Handler) serveMirror(w http.ResponseWriter, r *http.Request, s *state, m match) {
	switch {
	case forbidsForwarding(r):
		w.Header().Set(header.Source, fromLocal)
		writeError(w, r, s, apispec.JSON,
			unavailable("This server cannot answer: it has no local data, and the request has Ensembl-Forward: never."))
	case h.isOfflinePing(m):
		writePing(w, r, s, m.Request)
	case !h.keeps(r, m):
		h.forwardUnlessLifted(w, r, s, m, h.cfg.Upstream)
	case m.ok:
		w.Header().Set(header.Source, fromLocal)
		writeError(w, r, s, m.ErrorFormat, unavailable("This server cannot answer: it has no local data. "+keptAdvice))
	default:
		w.Header().Set(header.Source, fromLocal)
		h.dispatcher.serveUnmatched(w, r, s, m.methods)
	}
}

// isOfflinePing reports whether a request pings an offline mirror, in a format that only the origin can write. The
// mirror answers in JSON itself.
func (h *Handler) isOfflinePing(m match) bool {
	isPing := m.ok && m.Endpoint.Path == "/info/ping"
	badCallback := m.Callback != "" && !apispec.ValidCallback(m.Callback)
	if !isPing || badCallback || m.Format == apispec.JSON {
		return false
	}

	upstream := h.upstreamStatus()
	return upstream != nil && upstream.State == apispec.UpstreamOffline
}

func writePing(w http.ResponseWriter, r *http.Request, s *state, req apispec.Request) {
	req.Root = linkRoot(r)
	answer := ensembl.Answer{Value: map[string]int{"ping": 1}}
	body, _ := render.Body(req, answer) // every format of the endpoint can hold a number

	setSuccessHeaders(w, s, req, answer, etag(req.Format, body))
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set(header.Source, fromLocal)
	write(w, r, http.StatusOK, body)
}

// forwarded labels the upstream server's response.
type forwarded struct {
	http.ResponseWriter
	request *http.Request
	state   *state

	begun, replaced bool
}

func (f *forwarded) WriteHeader(status int) {
	if f.begun {
		return
	}
	if status < http.StatusOK {
		f.ResponseWriter.WriteHeader(status)
		return
	}
	f.begun = true

	head := f.Header()
	if f.state.ofOtherRelease(head) {
		f.replaced = true
		clear(head)
		head.Set("Retry-After", "1")
		writeError(f.ResponseWriter, f.request, f.state, apispec.JSON, errNewRelease)
		return
	}

	f.state.labelForwarded(head)
	f.ResponseWriter.WriteHeader(status)
}

func (f *forwarded) Write(b []byte) (int, error) {
	f.WriteHeader(http.StatusOK)
	if f.replaced {
		return len(b), nil
	}
	return f.ResponseWriter.Write(b)
}

// Unwrap lets http.ResponseController reach the connection.
func (f *forwarded) Unwrap() http.ResponseWriter { return f.ResponseWriter }

var errNewRelease = unavailable("The upstream server is changing its release. Try again in a second.")

// ofOtherRelease reports whether a response of the fallback names a release that s was not compared with.
func (s *state) ofOtherRelease(head http.Header) bool {
	release := head.Get(header.Release)
	return s.coverage != nil && release != "" && !s.coverage.Complete.HasRelease(release)
}

// labelForwarded sets the headers of a response of the upstream server.
func (s *state) labelForwarded(head http.Header) {
	head.Set(header.Source, fromUpstream)

	const expose = "Access-Control-Expose-Headers"
	exposed := strings.Join(head.Values(expose), ", ")
	switch {
	case exposed == "":
		head.Set(expose, exposedWithUpstream)
	case !strings.Contains(exposed, header.Source):
		head.Set(expose, exposed+", "+header.Source+", "+header.Missing)
	}

	if s.coverage == nil {
		return
	}

	// Edges store only what matches the catalogue.
	s.setFingerprint(head, apispec.AllData)
	if head.Get(header.Release) == "" {
		head.Set(header.Release, s.catalogue.Release)
	}
}

// exposedWithUpstream is exposedHeaders for an origin that has an upstream server.
const exposedWithUpstream = exposedHeaders + ", " + header.Source
