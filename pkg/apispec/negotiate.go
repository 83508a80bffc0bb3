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
	var list []weightedType
	add := func(t string, weight float64) {
		if t != "" && !slices.ContainsFunc(list, func(w weightedType) bool { return w.name == t }) {
			list = append(list, weightedType{t, weight})
		}
	}
	accept, contentType := 1.0, 3.0
	if method == "POST" {
		accept, contentType = 3, 2
	}
	sent, _, _ := strings.Cut(h.Get("Content-Type"), ";")
	if suffixType != "" {
		sent = suffixType
	}
	add(lower(strings.TrimSpace(sent)), contentType)
	isFileFormat := streamed(parameter) || parameter == CSV
	switch {
	case method == "POST" && isFileFormat: // our extension; a POST otherwise ignores the parameter
		add(parameter, 4)
	case method != "POST" && parameter != "0":
		add(parameter, 2)
	}
	places := 0.0
	for _, member := range members(strings.Join(h.Values("Accept"), ",")) {
		weight, ok := member.weight()
		if !ok {
			places++
			weight = accept - places/1000
		}
		add(member[0], weight)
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

// member is one element of a header list, as alternating names and values. The first pair is the element, and the
// others are its parameters. Names are in lower case.
type member []string

// weight returns the q value. ok is false unless q is the first parameter.
func (m member) weight() (weight float64, ok bool) {
	if len(m) < 4 || m[2] != "q" {
		return 0, false
	}
	weight, _ = strconv.ParseFloat(decimal.FindString(m[3]), 64) // 0 if not a number
	return weight, true
}

var decimal = regexp.MustCompile(`^\d*\.?\d{0,9}`)

// members splits a header value into its elements.
func members(field string) (list []member) {
	var m member
	end := func() {
		if m != nil {
			list = append(list, m)
		}
		m = nil
	}
	for field != "" {
		switch c := field[0]; {
		case c == ',':
			end()
			field = field[1:]
			continue
		case strings.IndexByte(" \t;=", c) >= 0:
			field = field[1:]
			continue
		}
		n := strings.IndexAny(field, " \t;=,")
		if n < 0 {
			n = len(field)
		}
		name, value := lower(field[:n]), ""
		field = strings.TrimLeft(field[n:], " \t")
		if rest, ok := strings.CutPrefix(field, "="); ok {
			value, field = quotedOrPlain(strings.TrimLeft(rest, " \t"))
		}
		m = append(m, name, value)
	}
	end()
	return list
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
