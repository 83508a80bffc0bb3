package respond

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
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
	resp := response{w: w, r: r, h: w.Header(), status: s.Status, body: s.Body}
	resp.status = cmp.Or(resp.status, http.StatusOK)
	if resp.status == http.StatusResetContent {
		resp.body = store.Body{}
	}
	if resp.status < 200 || resp.status > 999 {
		return 0, 0, fmt.Errorf("respond: invalid status %d: want a final status, 200 to 999", s.Status)
	}
	if o.Callback != "" && !apispec.ValidCallback(o.Callback) {
		return 0, 0, fmt.Errorf("respond: callback %q: want a dotted JavaScript identifier of at most %d bytes",
			o.Callback, apispec.MaxCallback)
	}
	resp.setHeader(s.Header, extra, o)
	resp.tag, _, _ = scanTag(first(resp.h, "Etag"))
	if o.Callback != "" {
		if err := resp.wrap(o.Callback); err != nil {
			return 0, 0, fmt.Errorf("respond: %w", err)
		}
	}
	resp.negotiate()

	get := r.Method == http.MethodGet
	if resp.status == http.StatusOK && (get || r.Method == http.MethodHead) {
		resp.h["Accept-Ranges"] = acceptRanges
		switch resp.precondition() {
		case http.StatusNotModified:
			return resp.notModified()
		case http.StatusPreconditionFailed:
			return resp.fail(http.StatusPreconditionFailed, preconditionFailed)
		}
		if get {
			switch spans, result := resp.ranges(); result {
			case rangePartial:
				return resp.partial(spans)
			case rangeUnsatisfiable:
				resp.set("Content-Range", "bytes */"+strconv.Itoa(resp.body.Len()))
				return resp.fail(http.StatusRequestedRangeNotSatisfiable, "the requested range is outside the content")
			}
		}
	}
	return resp.writeFull()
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
func (resp *response) set(name, value string) {
	if len(resp.values) == 0 {
		resp.values = make([]string, 4)
	}

	resp.values[0] = value
	resp.h[name], resp.values = resp.values[:1:1], resp.values[1:]
}

// setHeader merges source and extra into the response header. It clips the value slices so that a later Add cannot
// write into the stored header.
func (resp *response) setHeader(source, extra http.Header, o Options) {
	vary := slices.Clip(resp.h["Vary"])
	for name, values := range source {
		name = canonical(name)
		if !rfc9111.HopByHop(name) && name != "Content-Length" {
			resp.h[name] = slices.Clip(values)
		}
	}
	for name, values := range extra {
		name = canonical(name)
		if len(values) == 0 {
			delete(resp.h, name)
		} else {
			resp.h[name] = slices.Clip(values)
		}
	}
	for _, line := range vary {
		resp.vary(line)
	}
	if _, ok := resp.h["Date"]; !ok && !o.Now.IsZero() {
		resp.set("Date", o.Now.UTC().Format(http.TimeFormat))
	}
	if _, ok := resp.h["Content-Type"]; !ok {
		resp.h["Content-Type"] = nil // disable content sniffing
	}
}

// canonical is [http.CanonicalHeaderKey]. It does not scan the names that nearly every response has.
func canonical(name string) string {
	switch name {
	case "Access-Control-Allow-Origin", "Access-Control-Expose-Headers", "Age", "Cache-Control", "Cache-Status",
		"Cache-Tag", "Content-Length", "Content-Type", "Date", "Etag", header.Nearest, header.Region,
		"Server-Timing", "Timing-Allow-Origin", "Vary", "Via", "X-Content-Type-Options",
		header.Fingerprint, header.Release:
		return name
	}
	return http.CanonicalHeaderKey(name)
}

// vary merges the names in line into the Vary header, which becomes one line.
func (resp *response) vary(line string) {
	have := strings.Join(resp.h["Vary"], ", ")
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
		resp.set("Vary", have)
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
func (resp *response) writeFull() (int, int64, error) {
	if !bodyAllowed(resp.status) {
		delete(resp.h, "Content-Length")
		resp.w.WriteHeader(resp.status)
		return resp.status, 0, nil
	}

	if stored, ok := resp.body.LongGzip(); ok && resp.coding == codingGzip {
		resp.setCoding(int64(resp.body.Len()))
		resp.body = stored
	}

	coded := resp.coding != "" && resp.body.Compressible()
	long := resp.body.Len() > longBody
	if coded && long && resp.coding != resp.body.Coding() {
		return resp.stream(true)
	}
	if coded {
		if body, ok := resp.coded(); ok {
			return resp.sendCoded(body)
		}
	}

	if resp.r.Method == http.MethodHead {
		return resp.head(resp.status, resp.body.Len())
	}
	if resp.body.Source() != nil {
		return resp.sendPieces(resp.status, piece{span: span{0, resp.body.Len()}})
	}
	if _, plain := resp.body.Plain(); long && !plain {
		return resp.stream(false)
	}

	body, release, err := resp.identity()
	if err != nil {
		return 0, 0, err
	}
	defer release()
	return resp.send(resp.status, body)
}

// coded returns the body in the negotiated coding, unless that saves too little.
func (resp *response) coded() (body []byte, ok bool) {
	if resp.coding == codingZstd {
		return resp.body.Zstd()
	}
	return resp.body.Gzip()
}

func (resp *response) sendCoded(body []byte) (int, int64, error) {
	resp.setCoding(int64(resp.body.Len()))
	return resp.send(resp.status, body)
}

// statedLength is the length of a content from which a compressed response states it. An edge receives a shorter
// content whole before it sends any.
const statedLength = 1 << 20

// setCoding adapts the header to a body in the negotiated coding. length is that of the content, or -1.
func (resp *response) setCoding(length int64) {
	resp.set("Content-Encoding", resp.coding)
	resp.setTag(resp.tag.of(resp.coding))
	resp.dropDigests()
	delete(resp.h, "Content-Length")

	if length > statedLength {
		resp.set(header.ContentLength, strconv.FormatInt(length, 10))
	}
}

// identity returns the uncompressed body, which is valid until release is called.
func (resp *response) identity() (body []byte, release func(), err error) {
	if body, ok := resp.body.Plain(); ok {
		return body, func() {}, nil
	}
	buf := getBuffer()
	buf.Grow(resp.body.Len())
	if body, err = resp.body.AppendIdentity(buf.AvailableBuffer()); err != nil {
		err = fmt.Errorf("respond: %w", err)
	}
	return body, func() { putBuffer(buf) }, err
}

// send writes the head and the body.
func (resp *response) send(status int, body []byte) (int, int64, error) {
	resp.head(status, len(body))
	if resp.r.Method == http.MethodHead {
		return status, 0, nil
	}

	n, err := resp.w.Write(body)
	if err != nil {
		err = fmt.Errorf("respond: body: %w", err)
	}
	return status, int64(n), err
}

func (resp *response) head(status, length int) (int, int64, error) {
	resp.set("Content-Length", strconv.Itoa(length))
	resp.w.WriteHeader(status)
	return status, 0, nil
}

// fail writes an uncacheable error in the API's JSON format. It keeps the validators, which the client needs to retry.
func (resp *response) fail(status int, message string) (int, int64, error) {
	for _, name := range []string{"Age", "Cdn-Cache-Control", "Content-Disposition", "Content-Encoding",
		"Content-Language", "Content-Location", "Expires"} {
		delete(resp.h, name)
	}
	resp.dropDigests()
	resp.set("Cache-Control", "no-store")
	resp.set("Content-Type", "application/json")
	return resp.send(status, []byte(`{"error":"`+message+`"}`))
}

// setTag sets the ETag of a transformed body. An invalid stored tag is removed, so that it cannot identify two
// different bodies.
func (resp *response) setTag(t tag) {
	if t.opaque == "" {
		delete(resp.h, "Etag")
		return
	}
	resp.set("Etag", t.String())
}

// dropDigests removes the digest headers, which are wrong once the body is transformed.
func (resp *response) dropDigests() {
	for _, name := range []string{"Content-Digest", "Content-Md5", "Digest", "Repr-Digest"} {
		delete(resp.h, name)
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
