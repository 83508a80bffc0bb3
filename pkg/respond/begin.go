package respond

import (
	"net/http"
	"strconv"
)

// Begin writes the header of s for a body that the caller streams. length is the body length, or -1 if unknown. Headers
// are merged as in [Write]. done is true if the response is complete: it is a 304 or 412, or has no body. Otherwise the
// caller must write the entire body in identity coding or abort. Begin ignores s.Body, o.Callback and Range (RFC 9110
// §14.2).
func Begin(w http.ResponseWriter, r *http.Request, s Source, length int64, extra http.Header, o Options) (done bool) {
	return newStream(w, r, s, extra, o).begin(length)
}

// BeginGzip is like [Begin] for a body that the caller has as gzip. length is that of its content. If asIs is true, the
// caller writes the gzip. Otherwise it writes the content.
func BeginGzip(w http.ResponseWriter, r *http.Request, s Source, length int64, extra http.Header,
	o Options) (asIs, done bool) {
	a := newStream(w, r, s, extra, o)
	if codable(a.h) {
		a.coding = gzipIfAccepted(r.Header)
	}
	return a.coding != "", a.begin(length)
}

// newStream returns a response whose body the caller writes.
func newStream(w http.ResponseWriter, r *http.Request, s Source, extra http.Header, o Options) *response {
	a := &response{w: w, r: r, h: w.Header(), status: s.Status}
	a.setHeader(s.Header, extra, o)
	a.tag, _, _ = scanTag(first(a.h, "Etag"))

	if codable(a.h) {
		a.vary("Accept-Encoding") // also without a coding, because a stored copy may have one
	}
	return a
}

// begin writes the header for a content of the given length, in the negotiated coding. It reports whether the response
// is complete.
func (a *response) begin(length int64) (done bool) {
	method := a.r.Method
	if a.status == http.StatusOK && (method == http.MethodGet || method == http.MethodHead) {
		switch a.precondition() {
		case http.StatusNotModified:
			a.notModified()
			return true
		case http.StatusPreconditionFailed:
			a.fail(http.StatusPreconditionFailed, preconditionFailed)
			return true
		}
	}

	if a.coding != "" {
		a.setCoding(length)
	} else if length >= 0 && bodyAllowed(a.status) {
		a.set("Content-Length", strconv.FormatInt(length, 10))
	}

	a.w.WriteHeader(a.status)
	return method == http.MethodHead || !bodyAllowed(a.status)
}
