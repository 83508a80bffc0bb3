package edge

import (
	"maps"
	"net/http"
	"slices"
	"strings"
)

// appendAliasFields appends the lines of a response header as net/http writes them, except for the omitted fields. ok
// is false if a field is not well formed. net/http would change or drop it, but the fast path sends its bytes
// unchecked. So such a response must not become an alias.
func appendAliasFields(head []byte, h http.Header, omitted ...string) (_ []byte, ok bool) {
	for _, name := range slices.Sorted(maps.Keys(h)) {
		if slices.Contains(omitted, name) {
			continue
		}

		for _, value := range h[name] {
			if !isWellFormedField(name, value) {
				return nil, false
			}
			head = append(head, name...)
			head = append(head, ": "...)
			head = append(head, value...)
			head = append(head, "\r\n"...)
		}
	}
	return head, true
}

// isWellFormedField reports whether a header field can be written as one line, without a change. It allows any visible
// character but ":" in a name. net/http is stricter, and drops a name that is no token, such as "a(b".
func isWellFormedField(name, value string) bool {
	if name == "" || strings.ContainsFunc(name, isIllegalInFieldName) {
		return false
	}

	// A line break would let the value add header lines of its own.
	if strings.ContainsFunc(value, isIllegalInFieldValue) {
		return false
	}
	return value == strings.Trim(value, " \t")
}

// asciiDelete is the control character that follows the visible ones.
const asciiDelete = 0x7f

func isIllegalInFieldName(c rune) bool {
	isVisible := ' ' < c && c < asciiDelete
	return !isVisible || c == ':'
}

func isIllegalInFieldValue(c rune) bool {
	isControl := c < ' ' || c == asciiDelete
	return isControl && c != '\t'
}
