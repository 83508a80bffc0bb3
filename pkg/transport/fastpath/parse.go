package fastpath

import (
	"bytes"

	"mirrornet/pkg/transport/fastpath/internal/http1"
	"mirrornet/pkg/transport/htslib"
)

// verdict is the result of parsing the buffered bytes.
type verdict uint8

const (
	complete verdict = iota // a complete request head that may have an alias
	more                    // more bytes are needed
	leave                   // net/http must handle the bytes
)

// parse parses the request head at the start of b and returns its length. Afterwards h points into b. parse accepts a
// subset of the requests that net/http accepts, and interprets them identically.
//
// Like net/http, parse checks a line once its LF has arrived. The fast path therefore never delays a rejection by
// net/http.
func parse(h *head[[]byte], b []byte) (n int, v verdict) {
	h.has = 0
	h.host = nil
	h.cookie = nil
	h.userAgent = nil
	h.forwardedFor = nil
	h.skipped = 0

	end := bytes.IndexByte(b, '\n')
	if end < 0 {
		if begins(b, "GET /") || begins(b, "HEAD /") {
			return 0, more
		}
		return 0, leave
	}

	if !h.requestLine(b[:end]) {
		return 0, leave
	}

	connections := 0
	for {
		n += end + 1
		end = bytes.IndexByte(b[n:], '\n')
		if end < 0 {
			return 0, more
		}

		line := b[n : n+end]
		if end == 0 || line[end-1] != '\r' {
			return 0, leave
		}
		line = line[:end-1]
		if len(line) == 0 {
			break
		}

		colon := bytes.IndexByte(line, ':')
		if colon <= 0 {
			return 0, leave
		}
		value := line[colon+1:]
		if !http1.Printable(value) {
			return 0, leave
		}
		value = trim(value)

		switch f := fieldOf(line[:colon]); {
		case f == harmless:
		case f == userAgent && !htslib.IsAgent(value): // the handler validates its requests
			if h.userAgent == nil {
				h.userAgent = value
			}
		case f == unknown:
			h.skipped |= skippedUnknown
		case f == forwardedFor:
			h.forwardedFor = joinLines(h.forwardedFor, value)
			h.skipped |= skippedRelay
		case f == via:
			h.skipped |= skippedRelay
		case f == proxyDetail, f == traceParent && !maySample(value):
			h.skipped |= skippedProxy
		case f == host && h.host == nil && len(value) > 0:
			h.host = value
		case f == connection && connections == 0 && keepAlive(value):
			connections++
		case f == cookies && h.cookie == nil && len(value) > 0:
			h.cookie = value
			h.skipped |= skippedCookie
		case f >= 0 && h.has&(1<<f) == 0:
			h.set(f, value)
		default: // excluded, repeated or malformed
			return 0, leave
		}
	}

	if h.host == nil {
		return 0, leave
	}
	return n + end + 1, complete
}

// requestLine parses "GET /target HTTP/1.1" followed by CR.
func (h *head[T]) requestLine(line []byte) bool {
	line, ok := bytes.CutSuffix(line, []byte(" HTTP/1.1\r"))
	if !ok {
		return false
	}
	h.isHead = len(line) > 0 && line[0] == 'H'
	if h.isHead {
		line, ok = bytes.CutPrefix(line, []byte("HEAD "))
	} else {
		line, ok = bytes.CutPrefix(line, []byte("GET "))
	}
	if !ok || len(line) == 0 || line[0] != '/' {
		return false
	}
	for _, c := range line {
		if c <= ' ' || c >= 0x7f {
			return false
		}
	}
	h.target = T(line)
	return true
}

// begins reports whether b starts with prefix or is a prefix of it.
func begins(b []byte, prefix string) bool {
	n := min(len(b), len(prefix))
	return string(b[:n]) == prefix[:n]
}

// trim removes optional whitespace (RFC 9110 §5.5).
func trim(b []byte) []byte {
	for len(b) > 0 && (b[0] == ' ' || b[0] == '\t') {
		b = b[1:]
	}
	for len(b) > 0 && (b[len(b)-1] == ' ' || b[len(b)-1] == '\t') {
		b = b[:len(b)-1]
	}
	return b
}
