package h2

import (
	"net/http"
	"sync"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// headers serves a request or passes it on. It returns false if the frame is malformed.
func (c *conn) headers(f frame, payload []byte) bool {
	priority, fragment, ok := f.split(payload)
	if !ok {
		return false
	}
	c.fields.begin()
	c.decode(f, fragment)
	var r request
	isNew := f.stream%2 == 1 && f.stream > max(c.lastHit, c.lastPassed)
	valid := isNew && !c.decoding && c.fields.valid() && r.parse(c.fields.list)
	dependsOnItself := priority != nil && uint31(priority) == f.stream
	mayBeHit := valid && c.started && f.flags.Has(endStream) && !dependsOnItself && r.eligible()
	if mayBeHit && c.serve(f.stream, &r) {
		c.fields.discard()
		return true
	}
	if !valid { // only a valid request makes the server close the streams before it
		c.announceHits()
	}
	if isNew {
		c.lastPassed, c.doubtful = f.stream, !valid
		c.out.addPassed(f.stream)
	}
	f.flags &^= http2.FlagHeadersPadded
	c.passFields(f, priority)
	return true
}

func (c *conn) decode(f frame, fragment []byte) {
	c.decoding = f.continued()
	c.fields.decode(fragment, !c.decoding)
}

// passFields sends the server a frame like f with the fields that were decoded from f.
func (c *conn) passFields(f frame, priority []byte) {
	b := c.fields.appendLiterals(append(f.appendTo(c.forward.AvailableBuffer()), priority...))
	f.finish(b)
	c.forward.Write(b)
	c.fields.discard()
}

// scratch holds the intermediate forms of one hit.
type scratch struct{ request, response, block []byte }

var scratches = sync.Pool{New: func() any { return new(scratch) }}

// serve queues the response to r if r is a hit, and reports whether it did.
func (c *conn) serve(stream uint32, r *request) bool {
	s := scratches.Get().(*scratch)
	defer scratches.Put(s)
	s.request = r.appendText(s.request[:0])
	match, ok := c.client.Find(s.request, c.now)
	if !ok {
		return false
	}
	var body []byte
	s.response, body = match.AppendHead(s.response[:0])
	s.block = appendBlock(s.block[:0], s.response)
	if len(s.block) > minFrameSize || !c.out.respond(stream, s.block, body) {
		match.Abandon()
		return false
	}
	copy(s.request[len(r.method)+len(" ")+len(r.path):], " HTTP/2.0")
	c.client.Served(match, int64(len(body)))
	c.lastHit = stream
	if step := c.layer.idleStep; c.doubtful || (step > 0 && c.now.Sub(c.announced) >= step) {
		c.announceHits()
	}
	return true
}

// request is a decoded field block.
type request struct {
	method, scheme, authority, path string
	headers                         []hpack.HeaderField
}

// parse reports whether valid fields form a request (RFC 9113 §8.3). It is stricter than the server.
func (r *request) parse(fields []hpack.HeaderField) bool {
	for ; len(fields) > 0; fields = fields[1:] {
		value := r.pseudoHeader(fields[0].Name)
		if value == nil {
			break
		}
		if *value != "" || fields[0].Value == "" || padded(fields[0].Value) {
			return false
		}
		*value = fields[0].Value
	}
	for _, f := range fields {
		if f.IsPseudo() || padded(f.Value) {
			return false
		}
	}
	r.headers = fields
	return true
}

func (r *request) pseudoHeader(name string) *string {
	switch name {
	case ":method":
		return &r.method
	case ":scheme":
		return &r.scheme
	case ":authority":
		return &r.authority
	case ":path":
		return &r.path
	}
	return nil
}

// padded reports whether v has surrounding whitespace, which only HTTP/1.1 would remove.
func padded(v string) bool { return v != "" && (v[0] <= ' ' || v[len(v)-1] <= ' ') }

// eligible reports whether r is a GET or HEAD request that means the same in HTTP/1.1.
func (r *request) eligible() bool {
	for _, f := range r.headers {
		switch f.Name {
		case "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade", "host", "trailer":
			return false
		case "te":
			if f.Value != "trailers" || r.count("te") > 1 {
				return false
			}
		case "cookie":
			if f.Value == "" {
				return false
			}
		}
	}
	return r.scheme == "https" && (r.method == http.MethodGet || r.method == http.MethodHead)
}

func (r *request) count(name string) (n int) {
	for _, f := range r.headers {
		if f.Name == name {
			n++
		}
	}
	return n
}

// appendText appends r as an HTTP/1.1 head. It joins the cookies (RFC 9113 §8.2.3).
func (r *request) appendText(b []byte) []byte {
	b = append(append(append(b, r.method...), ' '), r.path...)
	b = append(append(b, " HTTP/1.1\r\nhost: "...), r.authority...)
	for _, f := range r.headers {
		if f.Name != "cookie" {
			b = append(append(append(append(b, "\r\n"...), f.Name...), ": "...), f.Value...)
		}
	}
	separator := "\r\ncookie: "
	for _, f := range r.headers {
		if f.Name == "cookie" {
			b, separator = append(append(b, separator...), f.Value...), "; "
		}
	}
	return append(b, "\r\n\r\n"...)
}
