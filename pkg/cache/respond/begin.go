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
	resp := newStream(w, r, s, extra, o)
	if codable(resp.h) {
		resp.coding = gzipIfAccepted(r.Header)
	}
	return resp.coding != "", resp.begin(length)
}

// newStream returns a response whose body the caller writes.
func newStream(w http.ResponseWriter, r *http.Request, s Source, extra http.Header, o Options) *response {
	resp := &response{w: w, r: r, h: w.Header(), status: s.Status}
	resp.setHeader(s.Header, extra, o)
	resp.tag, _, _ = scanTag(first(resp.h, "Etag"))

	if codable(resp.h) {
		resp.vary("Accept-Encoding") // also without a coding, because a stored copy may have one
	}
	return resp
}

// begin writes the header for a content of the given length, in the negotiated coding. It reports whether the response
// is complete.
func (resp *response) begin(length int64) (done bool) {
	method := resp.r.Method
	if resp.status == http.StatusOK && (method == http.MethodGet || method == http.MethodHead) {
		switch resp.precondition() {
		case http.StatusNotModified:
			resp.notModified()
			return true
		case http.StatusPreconditionFailed:
			resp.fail(http.StatusPreconditionFailed, preconditionFailed)
			return true
		}
	}

	if resp.coding != "" {
		resp.setCoding(length)
	} else if length >= 0 && bodyAllowed(resp.status) {
		resp.set("Content-Length", strconv.FormatInt(length, 10))
	}

	resp.w.WriteHeader(resp.status)
	return method == http.MethodHead || !bodyAllowed(resp.status)
}
