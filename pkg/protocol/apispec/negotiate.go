package apispec

import (
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// weightedType is a requested media type and its priority. As in the Perl server, the three sources of a type weigh 3,
// 2 and 1. Each Accept entry without a q value weighs a thousandth less than the one before. A q value is used as it
// is, so "text/xml, application/json;q=1" selects JSON for a GET, and q=0 does not exclude a type.
type weightedType struct {
	name   string
	weight float64
}

// Asked returns the requested media types in order of preference, without "*/*". suffixType is the type of the path's
// suffix, or "".
func Asked(method, parameter, suffixType string, h http.Header) (types []string) {
	return appendAsked(nil, method, parameter, suffixType, h)
}

func appendAsked(types []string, method, parameter, suffixType string, h http.Header) []string {
	list := make([]weightedType, 0, 4)
	add := func(t string, weight float64) {
		if t != "" && !slices.ContainsFunc(list, func(w weightedType) bool { return w.name == t }) {
			list = append(list, weightedType{t, weight})
		}
	}

	accept, ofContent := 1.0, 3.0
	if method == "POST" {
		accept, ofContent = 3, 2
	}

	sent, _, _ := strings.Cut(contentType(h), ";")
	if suffixType != "" {
		sent = suffixType
	}
	add(lower(strings.TrimSpace(sent)), ofContent)

	isFileFormat := streamed(parameter) || parameter == CSV
	switch {
	case method == "POST" && isFileFormat: // our extension; a POST otherwise ignores the parameter
		add(parameter, 4)
	case method != "POST" && parameter != "0":
		add(parameter, 2)
	}

	places := 0.0
	for rest := strings.Join(h["Accept"], ","); rest != ""; {
		var m member
		m, rest = nextMember(rest)

		if m.name == "" {
			continue
		}

		if m.hasQ {
			add(m.name, m.q)
		} else {
			places++
			add(m.name, accept-places/1000)
		}
	}

	slices.SortStableFunc(list, func(a, b weightedType) int {
		switch {
		case a.weight > b.weight:
			return -1
		case a.weight < b.weight:
			return 1
		}
		return 0
	})

	for _, w := range list {
		if w.name != "*/*" {
			types = append(types, w.name)
		}
	}
	return types
}

func contentType(h http.Header) string {
	if lines := h["Content-Type"]; len(lines) > 0 {
		return lines[0]
	}
	return ""
}

// member is one element of an Accept header.
type member struct {
	name string // in lower case
	q    float64
	hasQ bool // q counts only as the first parameter
}

var decimal = regexp.MustCompile(`^\d*\.?\d{0,9}`)

// nextMember parses a header value up to the end of its first element. That may be empty.
func nextMember(field string) (m member, rest string) {
	for place := 0; ; place++ {
		field = strings.TrimLeft(field, " \t;=")
		if field == "" {
			return m, ""
		}
		if field[0] == ',' {
			return m, field[1:]
		}

		n := strings.IndexAny(field, " \t;=,")
		if n < 0 {
			n = len(field)
		}

		name, value := lower(field[:n]), ""
		field = strings.TrimLeft(field[n:], " \t")
		if after, ok := strings.CutPrefix(field, "="); ok {
			value, field = quotedOrPlain(strings.TrimLeft(after, " \t"))
		}

		switch {
		case place == 0:
			m.name = name
		case place == 1 && name == "q":
			m.q, _ = strconv.ParseFloat(decimal.FindString(value), 64) // 0 if not a number
			m.hasQ = true
		}
	}
}

func quotedOrPlain(s string) (value, rest string) {
	if !strings.HasPrefix(s, `"`) {
		n := strings.IndexAny(s, " \t;,")
		if n < 0 {
			n = len(s)
		}
		return s[:n], s[n:]
	}
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		switch c := s[i]; {
		case c == '"':
			return b.String(), s[i+1:]
		case c == '\\' && i+1 < len(s):
			i++
			b.WriteByte(s[i])
		default:
			b.WriteByte(c)
		}
	}
	return b.String(), ""
}
