package edge

import (
	"io"
	"net/http"
	"strings"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
)

// wantsTrailers reports whether the client asks for trailers (RFC 9110 §10.1.4). Stored responses never have trailers
// (RFC 9111 §3.1).
func wantsTrailers(r *http.Request) bool {
	for _, line := range r.Header["Te"] {
		for member := range strings.SplitSeq(line, ",") {
			if strings.EqualFold(strings.Trim(member, " \t"), "trailers") {
				return true
			}
		}
	}
	return false
}

// withTrailers adds "TE: trailers" to a copy of h if the client sent it.
func withTrailers(r *http.Request, h http.Header) http.Header {
	if !wantsTrailers(r) {
		return h
	}
	h = h.Clone()
	h.Set("Te", "trailers")
	return h
}

// requestTrailer returns the body to forward and its trailers. The trailer values are set when the body reaches EOF.
func requestTrailer(r *http.Request, body io.Reader) (io.Reader, http.Header) {
	if len(r.Trailer) == 0 {
		return body, nil
	}
	t := &trailerReader{Reader: body, from: r.Trailer, to: http.Header{}}
	for name := range r.Trailer {
		if !rfc9111.HopByHop(name) && !isProxyHeader(name) {
			t.to[name] = nil // announces the name
		}
	}
	return t, t.to
}

type trailerReader struct {
	io.Reader
	from, to http.Header
}

func (t *trailerReader) Read(p []byte) (int, error) {
	n, err := t.Reader.Read(p)
	if err == io.EOF {
		for name := range t.to {
			t.to[name] = t.from[name]
		}
	}
	return n, err
}

// trailerFor returns the trailers of a fetched response that was sent with the header sent.
func trailerFor(sent http.Header, resp *httpcache.Response) http.Header {
	if sent.Get("Content-Encoding") == resp.Entry.Header.Get("Content-Encoding") {
		return resp.Trailer
	}

	trailer := resp.Trailer.Clone()
	for _, name := range httpcache.DigestFields {
		trailer.Del(name)
	}
	return trailer
}

// passTrailers writes the response's trailers. Call it after the body. Every HTTP/2 and HTTP/3 client can parse them,
// but some HTTP/1.1 clients cannot.
func passTrailers(w http.ResponseWriter, r *http.Request, trailer http.Header) {
	if r.ProtoMajor == 1 && !wantsTrailers(r) {
		return
	}

	for name, v := range trailer {
		if len(v) > 0 && !rfc9111.HopByHop(name) && name != "Content-Length" && name != header.Dataset {
			w.Header()[http.TrailerPrefix+name] = v
		}
	}
}
