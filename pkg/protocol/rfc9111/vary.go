package rfc9111

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// VaryFields returns the distinct canonical header names in Vary, sorted. any is true if Vary contains "*", which
// matches no request (§4.1).
func VaryFields(h http.Header) (fields []string, any bool) {
	for _, line := range h["Vary"] {
		for name := range strings.SplitSeq(line, ",") {
			name = strings.Trim(name, " \t")
			switch name {
			case "":
			case "*":
				any = true
			default:
				if fields == nil {
					fields = make([]string, 0, 4)
				}
				fields = append(fields, http.CanonicalHeaderKey(name))
			}
		}
	}
	slices.Sort(fields)
	return slices.Compact(fields), any
}

// variesByAll reports whether Vary contains "*".
func variesByAll(h http.Header) bool {
	if !slices.ContainsFunc(h["Vary"], func(line string) bool { return strings.Contains(line, "*") }) {
		return false
	}

	_, all := VaryFields(h)
	return all
}

// VaryKey returns a secondary cache key that is equal for requests that match in the named headers (§4.1). The order
// and case of the names do not matter. Header lines are joined, and whitespace around commas is ignored. Values are
// case-sensitive unless the header is defined otherwise. An absent header differs from an empty one. The key is "" only
// if fields is empty.
func VaryKey(fields []string, req http.Header) string {
	if len(fields) == 0 {
		return ""
	}
	names := make([]string, len(fields))
	for i, name := range fields {
		names[i] = http.CanonicalHeaderKey(strings.Trim(name, " \t"))
	}
	slices.Sort(names)
	var b strings.Builder
	for _, name := range slices.Compact(names) {
		b.WriteString(name)
		if lines, ok := req[name]; ok {
			value := varyValue(name, lines)
			// The length keeps values from running into names.
			b.WriteByte('=')
			b.WriteString(strconv.Itoa(len(value)))
			b.WriteByte(':')
			b.WriteString(value)
		}
		b.WriteByte(';')
	}
	return b.String()
}

func varyValue(name string, lines []string) string {
	var b strings.Builder
	for _, line := range lines {
		for {
			n := memberLength(line)
			if member := strings.Trim(line[:n], " \t"); member != "" {
				if b.Len() > 0 {
					b.WriteString(", ")
				}
				b.WriteString(member)
			}
			if n == len(line) {
				break
			}
			line = line[n+1:]
		}
	}
	if name == "Accept-Encoding" || name == "Accept-Language" || name == "Accept-Charset" {
		return weighted(b.String())
	}
	return b.String()
}

// weighted normalizes a list with quality values (RFC 9110 §12.4.2). Order, case, q=1 and whitespace around the
// semicolon have no meaning (RFC 9110 §12.5.4), so §4.1 allows ignoring them.
func weighted(list string) string {
	members := strings.Split(strings.ToLower(list), ", ")
	for i, m := range members {
		what, weight, found := strings.Cut(m, ";")
		what = strings.TrimRight(what, " \t")
		if !found {
			continue
		}
		weight = strings.Trim(weight, " \t")
		if q, isQ := strings.CutPrefix(weight, "q="); isQ && strings.Contains(q, ".") {
			weight = strings.TrimSuffix(strings.TrimRight(weight, "0"), ".")
		}
		members[i] = what
		if weight != "q=1" {
			members[i] += ";" + weight
		}
	}
	slices.Sort(members)
	return strings.Join(slices.Compact(members), ", ")
}
