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
	a := response{w: w, r: r, h: w.Header(), status: s.Status}
	a.setHeader(s.Header, extra, o)
	a.tag, _, _ = scanTag(first(a.h, "Etag"))
	if codable(a.h) {
		a.vary("Accept-Encoding") // the coding is negotiated once the response is stored
	}
	if a.status == http.StatusOK && (r.Method == http.MethodGet || r.Method == http.MethodHead) {
		switch a.precondition() {
		case http.StatusNotModified:
			a.notModified()
			return true
		case http.StatusPreconditionFailed:
			a.fail(http.StatusPreconditionFailed, preconditionFailed)
			return true
		}
	}
	if length >= 0 && bodyAllowed(a.status) {
		a.set("Content-Length", strconv.FormatInt(length, 10))
	}
	w.WriteHeader(a.status)
	return r.Method == http.MethodHead || !bodyAllowed(a.status)
}
