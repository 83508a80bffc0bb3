package http1

import (
	"bytes"
	"encoding/binary"
	"net/http"
	"net/textproto"
	"net/url"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// Exchange is a request with its URL, its context and its ResponseWriter, in one allocation. It is never reused,
// because a handler may keep the request after it has returned.
type Exchange struct {
	request  http.Request
	url      url.URL
	context  requestContext
	response response
}

// Parse parses the request at the start of b and returns its length. It returns nil unless b holds the whole head of an
// HTTP/1.1 GET or HEAD in origin-form that needs nothing from the server but a call of the handler.
func (c *Conn) Parse(b []byte) (ex *Exchange, length int) {
	if !bytes.HasPrefix(b, []byte("GET /")) && !bytes.HasPrefix(b, []byte("HEAD /")) {
		return nil, 0
	}
	end := bytes.Index(b, []byte("\r\n\r\n"))
	if end < 0 {
		return nil, 0
	}

	first, lines, _ := bytes.Cut(b[:end+len("\r\n")], []byte("\n"))
	line, isHTTP11 := strings.CutSuffix(string(first), " HTTP/1.1\r")
	method, target, _ := strings.Cut(line, " ")
	if !isHTTP11 || strings.Contains(target, " ") {
		return nil, 0
	}

	r := http.Request{Method: method, RequestURI: target, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Body: http.NoBody, RemoteAddr: c.RemoteAddr, TLS: c.TLS}
	u, ok := parseTarget(target)
	if !ok || !parseHeader(&r, lines) {
		return nil, 0
	}

	// A cache may keep the target and the host for long, so neither points into the header's text.
	if r.Host != c.host {
		c.host = strings.Clone(r.Host)
	}
	r.Host = c.host

	ex = &Exchange{url: u, context: requestContext{parent: c.Context, watcher: &c.watcher}}
	r.URL = &ex.url
	ex.request = *r.WithContext(&ex.context) // the call is inlined, so its copy stays on the stack
	return ex, end + len("\r\n\r\n")
}

// literal marks the bytes that a path holds without escaping.
var literal = func() (table [256]bool) {
	for _, c := range "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.~$&+,/:;=@" {
		table[c] = true
	}
	return table
}()

// parseTarget is url.ParseRequestURI for a target that begins with a slash. The usual one needs no allocation.
func parseTarget(target string) (url.URL, bool) {
	path, query, hasQuery := strings.Cut(target, "?")
	usual := true
	for i := range len(path) {
		usual = usual && literal[path[i]]
	}
	for i := range len(query) {
		usual = usual && query[i] > ' ' && query[i] < 0x7f
	}
	if usual {
		return url.URL{Path: path, RawQuery: query, ForceQuery: hasQuery && query == ""}, true
	}

	u, err := url.ParseRequestURI(target)
	if err != nil {
		return url.URL{}, false
	}
	return *u, true
}

// parseHeader sets r.Header, r.Host and r.Close. Each line of raw ends with LF.
func parseHeader(r *http.Request, raw []byte) bool {
	lines := string(raw)                          // all names and values point into it
	count := max(0, strings.Count(lines, "\n")-1) // without Host
	r.Header = make(http.Header, count)
	values := make([]string, 0, count)

	for lines != "" {
		end := strings.IndexByte(lines, '\n')
		line, hasCR := strings.CutSuffix(lines[:end], "\r")
		name, value, hasColon := strings.Cut(line, ":")
		if !hasCR || !hasColon || !httpguts.ValidHeaderFieldName(name) || !Printable(raw[len(name):len(line)]) {
			return false
		}
		lines, raw = lines[end+1:], raw[end+1:]
		name, value = textproto.CanonicalMIMEHeaderKey(name), textproto.TrimString(value)

		switch name {
		case "Content-Length", "Transfer-Encoding", "Trailer", "Expect", "Upgrade":
			return false
		case "Host":
			if r.Host != "" || value == "" || !httpguts.ValidHostHeader(value) {
				return false
			}
			r.Host = value
			continue
		case "Connection":
			if isToken(value, "close") {
				r.Close = true
			} else if !isToken(value, "keep-alive") {
				return false
			}
		}

		if earlier := r.Header[name]; earlier != nil {
			r.Header[name] = append(earlier, value)
		} else {
			values = append(values, value)
			r.Header[name] = values[len(values)-1 : len(values) : len(values)]
		}
	}

	if pragma := r.Header["Pragma"]; pragma != nil && pragma[0] == "no-cache" && r.Header["Cache-Control"] == nil {
		r.Header["Cache-Control"] = []string{"no-cache"}
	}
	return r.Host != ""
}

// isToken reports whether s equals an ASCII token in any case. The lengths rule out Unicode's further case pairs.
func isToken(s, token string) bool { return len(s) == len(token) && strings.EqualFold(s, token) }

// Printable reports whether b has no control characters except tabs, as net/http requires of header values. It checks
// eight bytes at a time.
func Printable(b []byte) bool {
	const ones, high = 0x0101010101010101, 0x8080808080808080
	for len(b) >= 8 {
		v := binary.LittleEndian.Uint64(b)
		d := v ^ 0x7f*ones
		if ((v-' '*ones)&^v|(d-ones)&^d)&high != 0 { // a byte below SP, or a DEL
			break
		}
		b = b[8:]
	}
	for _, c := range b {
		if (c < ' ' && c != '\t') || c == 0x7f {
			return false
		}
	}
	return true
}
