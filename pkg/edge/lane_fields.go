package edge

import (
	"maps"
	"net/http"
	"slices"
	"strings"
)

// appendAliasFields appends the lines of a response header as net/http writes them, except for the omitted fields. ok
// is false if net/http would have changed or dropped a field. The lane sends its bytes unchecked, so such a response
// must not become an alias.
func appendAliasFields(head []byte, h http.Header, omitted ...string) (_ []byte, ok bool) {
	for _, name := range slices.Sorted(maps.Keys(h)) {
		if slices.Contains(omitted, name) {
			continue
		}

		for _, value := range h[name] {
			if !plainField(name, value) {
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

// plainField reports whether net/http would write the header field unchanged.
func plainField(name, value string) bool {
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
