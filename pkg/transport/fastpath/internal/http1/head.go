package http1

import (
	"net/http"
	"net/textproto"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"
)

// maxNames is the number of field names beyond which a head forgets them.
const maxNames = 32

// head is a copy of a response's header. It allocates nothing once its slices have grown.
type head struct {
	// names holds the field names of earlier responses, sorted. Looking them up is cheaper than sorting each header.
	names []string

	fields   []field  // sorted by name
	trailers []string // the names that Trailer declares

	length, transferEncoding, connection string // the first value of each
	hasLength, hasType, hasDate          bool   // true also for a name without a value
	hasTrailers, isEncoded               bool
	switchesProtocol                     bool
}

type field struct{ name, value string }

func (h *head) reset() {
	clear(h.fields)
	*h = head{names: h.names, fields: h.fields[:0]}
}

func (h *head) copyFrom(header http.Header, status int) {
	if !h.copyKnown(header) {
		h.reset()
		h.learnNames(header)
		h.copyKnown(header)
	}

	h.switchesProtocol = status == http.StatusSwitchingProtocols && header.Get("Upgrade") != "" &&
		httpguts.HeaderValuesContainsToken(header["Connection"], "Upgrade")
}

// learnNames adds the valid names of header to h.names. No other name is sent.
func (h *head) learnNames(header http.Header) {
	if len(h.names) > maxNames {
		h.names = nil
	}

	for name := range header {
		at, known := slices.BinarySearch(h.names, name)
		if !known && httpguts.ValidHeaderFieldName(name) {
			h.names = slices.Insert(h.names, at, strings.Clone(name)) // name may point into a stored response
		}
		h.hasTrailers = h.hasTrailers || strings.HasPrefix(name, http.TrailerPrefix)
	}
}

// copyKnown copies the fields that h.names lists, and reports whether header has no others.
func (h *head) copyKnown(header http.Header) bool {
	missing := len(header)
	for _, name := range h.names {
		values, ok := header[name]
		if !ok {
			continue
		}
		missing--

		first := ""
		if len(values) > 0 {
			first = values[0]
		}
		switch name {
		case "Content-Length":
			h.hasLength, h.length = true, first
		case "Content-Type":
			h.hasType = true
		case "Content-Encoding":
			h.isEncoded = first != ""
		case "Date":
			h.hasDate = true
		case "Transfer-Encoding":
			h.transferEncoding = first
		case "Connection":
			h.connection = first
		case "Trailer":
			h.declareTrailers(values)
		}

		for _, value := range values {
			h.fields = append(h.fields, field{name, value})
		}
	}
	return missing == 0
}

func (h *head) declareTrailers(lists []string) {
	for _, list := range lists {
		h.hasTrailers = true
		for name := range strings.SplitSeq(list, ",") {
			name = http.CanonicalHeaderKey(textproto.TrimString(name))
			if name != "" && httpguts.ValidTrailerHeader(name) {
				h.trailers = append(h.trailers, name)
			}
		}
	}
}

// drop removes the fields with this name.
func (h *head) drop(name string) {
	h.fields = slices.DeleteFunc(h.fields, func(f field) bool { return f.name == name })
}

// appendHead appends the status line and the header. first is the start of the body, or all of it if the handler has
// returned. The fields that the server adds follow the handler's, in net/http's order.
func (o *output) appendHead(first []byte) {
	h := &o.head
	o.framed = true

	lengthIsKnown := o.complete && (!o.isHead || len(first) > 0)
	addsLength := lengthIsKnown && allowsBody(o.status) && !h.hasLength && !h.hasTrailers && h.transferEncoding == ""
	if addsLength {
		o.length = int64(len(first))
	}
	o.chooseFraming()
	addsClose := o.chooseConnection()

	b := appendStatusLine(o.pending, o.status)
	for _, f := range h.fields {
		b = appendField(b, f.name, f.value)
	}
	if !h.hasDate {
		b = appendField(b, "Date", o.clock.date())
	}
	if addsLength {
		b = append(b, "Content-Length: "...)
		b = append(strconv.AppendInt(b, o.length, 10), "\r\n"...)
	}
	if len(first) > 0 && !h.hasType && !h.isEncoded && h.transferEncoding == "" {
		b = appendField(b, "Content-Type", http.DetectContentType(first))
	}
	if addsClose {
		b = append(b, "Connection: close\r\n"...)
	}
	if o.chunked {
		b = append(b, "Transfer-Encoding: chunked\r\n"...)
	}
	o.pending = append(b, "\r\n"...)
}

// chooseFraming decides how the client finds the end of the body, and drops the fields that would contradict it.
func (o *output) chooseFraming() {
	h := &o.head
	coding, hasLength := h.transferEncoding, o.length >= 0
	if hasLength && coding != "" && coding != "identity" {
		o.conn.logf("http: WriteHeader called with both Transfer-Encoding of %q and a Content-Length of %d",
			coding, o.length)
		h.drop("Content-Length")
		hasLength = false
	}

	switch {
	case o.status == http.StatusNotModified:
		h.drop("Content-Type")
		h.drop("Content-Length")
	case !allowsBody(o.status):
		h.drop("Content-Length")
	case o.isHead || hasLength: // the head tells where the response ends
	case coding == "identity":
		o.closes = true
	default:
		o.chunked = true
		h.drop("Content-Length")
	}

	if !o.chunked || coding == "chunked" {
		h.drop("Transfer-Encoding")
	}
}

// chooseConnection decides whether the connection closes. It reports whether the server must add a field to say so.
func (o *output) chooseConnection() (addsClose bool) {
	h := &o.head
	closing := o.conn.Closing()
	o.closes = o.closes || closing || h.connection == "close"
	if !o.closes || h.switchesProtocol {
		return false
	}

	tokens := strings.FieldsFunc(h.connection, func(r rune) bool { return r == ',' || r == ' ' || r == '\t' })
	if !closing && slices.ContainsFunc(tokens, func(token string) bool { return isToken(token, "close") }) {
		return false
	}
	h.drop("Connection")
	return true
}

func appendStatusLine(b []byte, status int) []byte {
	b = strconv.AppendInt(append(b, "HTTP/1.1 "...), int64(status), 10)
	if text := http.StatusText(status); text != "" {
		b = append(append(b, ' '), text...)
	} else {
		b = strconv.AppendInt(append(b, " status code "...), int64(status), 10)
	}
	return append(b, "\r\n"...)
}

// appendField appends a header line. Line breaks in the value become spaces.
func appendField(b []byte, name, value string) []byte {
	b = append(append(b, name...), ": "...)
	start := len(b)
	b = append(b, textproto.TrimString(value)...)

	if !Printable(b[start:]) {
		for i := start; i < len(b); i++ {
			if b[i] == '\r' || b[i] == '\n' {
				b[i] = ' '
			}
		}
	}
	return append(b, "\r\n"...)
}

// clock formats the time once in a second.
type clock struct {
	second int64
	text   string
}

func (c *clock) date() string {
	if now := time.Now(); now.Unix() != c.second {
		c.second, c.text = now.Unix(), now.UTC().Format(http.TimeFormat)
	}
	return c.text
}
