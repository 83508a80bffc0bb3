package respond

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/packed"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// Write responds to r with s, and returns the status and the number of body bytes written. Headers in extra override
// those in s, and both override those in w. A header in extra without values is removed. The Vary of w is merged.
//
// If the status is not final, the callback is invalid or the stored body is corrupt, Write returns status 0 and an
// error. An error with another status occurred while sending the body.
//
// Write does not modify s or extra, and may be called concurrently with the same source.
func Write(w http.ResponseWriter, r *http.Request, s Source, extra http.Header, o Options) (status int, written int64,
	err error) {
	a := response{w: w, r: r, h: w.Header(), status: s.Status, body: s.Body}
	a.status = cmp.Or(a.status, http.StatusOK)
	if a.status == http.StatusResetContent {
		a.body = store.Body{}
	}
	if a.status < 200 || a.status > 999 {
		return 0, 0, fmt.Errorf("respond: invalid status %d: want a final status, 200 to 999", s.Status)
	}
	if o.Callback != "" && !apispec.ValidCallback(o.Callback) {
		return 0, 0, fmt.Errorf("respond: callback %q: want a dotted JavaScript identifier of at most %d bytes",
			o.Callback, apispec.MaxCallback)
	}
	a.setHeader(s.Header, extra, o)
	a.tag, _, _ = scanTag(first(a.h, "Etag"))
	if o.Callback != "" {
		if err := a.wrap(o.Callback); err != nil {
			return 0, 0, fmt.Errorf("respond: %w", err)
		}
	}
	a.negotiate()

	get := r.Method == http.MethodGet
	if a.status == http.StatusOK && (get || r.Method == http.MethodHead) {
		a.h["Accept-Ranges"] = acceptRanges
		switch a.precondition() {
		case http.StatusNotModified:
			return a.notModified()
		case http.StatusPreconditionFailed:
			return a.fail(http.StatusPreconditionFailed, preconditionFailed)
		}
		if get {
			switch spans, result := a.ranges(); result {
			case rangePartial:
				return a.partial(spans)
			case rangeUnsatisfiable:
				a.set("Content-Range", "bytes */"+strconv.Itoa(a.body.Len()))
				return a.fail(http.StatusRequestedRangeNotSatisfiable, "the requested range is outside the content")
			}
		}
	}
	return a.writeFull()
}

// acceptRanges is shared by all responses. Appending to it copies it.
var acceptRanges = []string{"bytes"}

const preconditionFailed = "precondition failed: the resource does not match If-Match or If-Unmodified-Since"

// response is a response that is being written.
type response struct {
	w      http.ResponseWriter
	r      *http.Request
	h      http.Header // w.Header()
	status int
	body   store.Body
	tag    tag      // entity tag of the identity coding, if any
	coding string   // coding for a full response; "": identity
	values []string // backs the values of the headers that set adds
}

// set is like h.Set for a name in canonical form. A response's calls share one allocation.
func (a *response) set(name, value string) {
	if len(a.values) == 0 {
		a.values = make([]string, 4)
	}

	a.values[0] = value
	a.h[name], a.values = a.values[:1:1], a.values[1:]
}

// setHeader merges source and extra into the response header. It clips the value slices so that a later Add cannot
// write into the stored header.
func (a *response) setHeader(source, extra http.Header, o Options) {
	vary := slices.Clip(a.h["Vary"])
	for name, values := range source {
		name = canonical(name)
		if !rfc9111.HopByHop(name) && name != "Content-Length" {
			a.h[name] = slices.Clip(values)
		}
	}
	for name, values := range extra {
		name = canonical(name)
		if len(values) == 0 {
			delete(a.h, name)
		} else {
			a.h[name] = slices.Clip(values)
		}
	}
	for _, line := range vary {
		a.vary(line)
	}
	if _, ok := a.h["Date"]; !ok && !o.Now.IsZero() {
		a.set("Date", o.Now.UTC().Format(http.TimeFormat))
	}
	if _, ok := a.h["Content-Type"]; !ok {
		a.h["Content-Type"] = nil // disable content sniffing
	}
}

// canonical is [http.CanonicalHeaderKey]. It does not scan the names that nearly every response has.
func canonical(name string) string {
	switch name {
	case "Access-Control-Allow-Origin", "Access-Control-Expose-Headers", "Age", "Cache-Control", "Cache-Status",
		"Cache-Tag", "Content-Length", "Content-Type", "Date", "Etag", "Mirror-Nearest", "Mirror-Region",
		"Server-Timing", "Timing-Allow-Origin", "Vary", "Via", "X-Content-Type-Options",
		apispec.FingerprintField, apispec.ReleaseField:
		return name
	}
	return http.CanonicalHeaderKey(name)
}

// vary merges the names in line into the Vary header, which becomes one line.
func (a *response) vary(line string) {
	have := strings.Join(a.h["Vary"], ", ")
	for name := range strings.SplitSeq(line, ",") {
		name = strings.TrimSpace(name)
		if name == "" || listed(have, name) {
			continue
		}

		if have == "" {
			have = name
		} else {
			have += ", " + name
		}
	}

	if have != "" {
		a.set("Vary", have)
	}
}

// listed reports whether line contains name or "*".
func listed(line, name string) bool {
	for have := range strings.SplitSeq(line, ",") {
		have = strings.TrimSpace(have)
		if have == "*" || strings.EqualFold(have, name) {
			return true
		}
	}
	return false
}

// writeFull writes the complete response in the negotiated coding.
func (a *response) writeFull() (int, int64, error) {
	if !bodyAllowed(a.status) {
		delete(a.h, "Content-Length")
		a.w.WriteHeader(a.status)
		return a.status, 0, nil
	}

	if stored, ok := a.body.LongGzip(); ok && a.coding == codingGzip {
		a.setCoding(int64(a.body.Len()))
		a.body = stored
	}

	coded := a.coding != "" && a.body.Compressible()
	long := a.body.Len() > longBody
	if coded && long && a.coding != a.body.Coding() {
		return a.stream(true)
	}
	if coded {
		if body, ok := a.coded(); ok {
			return a.sendCoded(body)
		}
	}

	if a.r.Method == http.MethodHead {
		return a.head(a.status, a.body.Len())
	}
	if a.body.Source() != nil {
		return a.sendPieces(a.status, piece{span: span{0, a.body.Len()}})
	}
	if _, plain := a.body.Plain(); long && !plain {
		return a.stream(false)
	}

	body, release, err := a.identity()
	if err != nil {
		return 0, 0, err
	}
	defer release()
	return a.send(a.status, body)
}

// coded returns the body in the negotiated coding, unless that saves too little.
func (a *response) coded() (body []byte, ok bool) {
	if a.coding == codingZstd {
		return a.body.Zstd()
	}
	return a.body.Gzip()
}

func (a *response) sendCoded(body []byte) (int, int64, error) {
	a.setCoding(int64(a.body.Len()))
	return a.send(a.status, body)
}

// statedLength is the length of a content from which a compressed response states it. An edge receives a shorter
// content whole before it sends any.
const statedLength = 1 << 20

// setCoding adapts the header to a body in the negotiated coding. length is that of the content, or -1.
func (a *response) setCoding(length int64) {
	a.set("Content-Encoding", a.coding)
	a.setTag(a.tag.of(a.coding))
	a.dropDigests()
	delete(a.h, "Content-Length")

	if length > statedLength {
		a.set(packed.LengthField, strconv.FormatInt(length, 10))
	}
}

// identity returns the uncompressed body, which is valid until release is called.
func (a *response) identity() (body []byte, release func(), err error) {
	if body, ok := a.body.Plain(); ok {
		return body, func() {}, nil
	}
	buf := getBuffer()
	buf.Grow(a.body.Len())
	if body, err = a.body.AppendIdentity(buf.AvailableBuffer()); err != nil {
		err = fmt.Errorf("respond: %w", err)
	}
	return body, func() { putBuffer(buf) }, err
}

// send writes the head and the body.
func (a *response) send(status int, body []byte) (int, int64, error) {
	a.head(status, len(body))
	if a.r.Method == http.MethodHead {
		return status, 0, nil
	}

	n, err := a.w.Write(body)
	if err != nil {
		err = fmt.Errorf("respond: body of %s: %w", a.r.URL.Path, err)
	}
	return status, int64(n), err
}

func (a *response) head(status, length int) (int, int64, error) {
	a.set("Content-Length", strconv.Itoa(length))
	a.w.WriteHeader(status)
	return status, 0, nil
}

// fail writes an uncacheable error in the API's JSON format. It keeps the validators, which the client needs to retry.
func (a *response) fail(status int, message string) (int, int64, error) {
	for _, name := range []string{"Age", "Cdn-Cache-Control", "Content-Disposition", "Content-Encoding",
		"Content-Language", "Content-Location", "Expires"} {
		delete(a.h, name)
	}
	a.dropDigests()
	a.set("Cache-Control", "no-store")
	a.set("Content-Type", "application/json")
	return a.send(status, []byte(`{"error":"`+message+`"}`))
}

// setTag sets the ETag of a transformed body. An invalid stored tag is removed, so that it cannot identify two
// different bodies.
func (a *response) setTag(t tag) {
	if t.opaque == "" {
		delete(a.h, "Etag")
		return
	}
	a.set("Etag", t.String())
}

// dropDigests removes the digest headers, which are wrong once the body is transformed.
func (a *response) dropDigests() {
	for _, name := range []string{"Content-Digest", "Content-Md5", "Digest", "Repr-Digest"} {
		delete(a.h, name)
	}
}

// first is like h.Get for a name in canonical form, and faster.
func first(h http.Header, name string) string {
	if values := h[name]; len(values) > 0 {
		return values[0]
	}
	return ""
}

func bodyAllowed(status int) bool {
	return status >= 200 && status != http.StatusNoContent && status != http.StatusNotModified
}
