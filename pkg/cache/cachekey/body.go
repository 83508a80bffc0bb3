package cachekey

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

// These limits keep the memory for a canonical form near the size of its body.
const (
	maxDepth   = 32        // each object copies its content once
	maxMembers = 1024      // of one object
	maxEscaped = 256 << 10 // characters that take six bytes in the canonical form
)

// canonicalJSON re-encodes a JSON object with sorted names and no whitespace. It preserves number literals and array
// order. It returns false if body is not an object or if parsers could disagree on it, because of invalid Unicode or
// names that differ only in case. It also returns false beyond the limits above.
func canonicalJSON(body []byte) ([]byte, bool) {
	d := jsontext.NewDecoder(bytes.NewBuffer(body))
	if d.PeekKind() != '{' || hasManyEscaped(body) {
		return nil, false
	}
	out, ok := appendObject(make([]byte, 0, len(body)), d)
	if _, err := d.ReadToken(); !ok || err != io.EOF {
		return nil, false
	}
	return out, true
}

func hasManyEscaped(body []byte) bool {
	return len(body) > maxEscaped &&
		bytes.Count(body, []byte("<"))+bytes.Count(body, []byte(">"))+bytes.Count(body, []byte("&")) > maxEscaped
}

func appendValue(b []byte, d *jsontext.Decoder) ([]byte, bool) {
	switch d.PeekKind() {
	case '{':
		return appendObject(b, d)
	case '[':
		return appendArray(b, d)
	}
	raw, err := d.ReadValue()
	if err != nil || !slices.ContainsFunc(raw, mayChange) {
		return append(b, raw...), err == nil
	}
	text, _ := jsontext.AppendUnquote(nil, raw) // the decoder has validated it
	return appendText(b, string(text))
}

// mayChange reports whether appendText may spell a string differently because of c.
func mayChange(c byte) bool {
	return c >= utf8.RuneSelf || c == '\\' || c == '<' || c == '>' || c == '&'
}

// readBracket consumes the bracket that PeekKind has found.
func readBracket(d *jsontext.Decoder) bool {
	_, err := d.ReadToken()
	return err == nil && d.StackDepth() <= maxDepth
}

func appendArray(b []byte, d *jsontext.Decoder) ([]byte, bool) {
	b, ok := append(b, '['), readBracket(d)
	for n := 0; ok && d.PeekKind() != ']'; n++ {
		if n > 0 {
			b = append(b, ',')
		}
		b, ok = appendValue(b, d)
	}
	return append(b, ']'), ok && readBracket(d)
}

// member is a name and its canonical value.
type member struct {
	name  string
	value []byte
}

func appendObject(b []byte, d *jsontext.Decoder) ([]byte, bool) {
	members, ok := readMembers(d)
	slices.SortFunc(members, func(x, y member) int { return strings.Compare(x.name, y.name) })
	b = append(b, '{')
	for i := 0; ok && i < len(members); i++ {
		if i > 0 {
			b = append(b, ',')
		}
		b, ok = appendText(b, members[i].name)
		b = append(append(b, ':'), members[i].value...)
	}
	return append(b, '}'), ok
}

// readMembers reads an object whose names are distinct, ignoring case.
func readMembers(d *jsontext.Decoder) (members []member, ok bool) {
	seen := map[string]bool{}
	for ok = readBracket(d); ok && d.PeekKind() != '}'; {
		token, err := d.ReadToken()
		if err != nil {
			return nil, false
		}
		m := member{name: token.String()}
		folded := strings.ToLower(strings.ToUpper(m.name))
		if seen[folded] || len(members) == maxMembers {
			return nil, false
		}
		m.value, ok = appendValue(nil, d)
		members, seen[folded] = append(members, m), true
	}
	return members, ok && readBracket(d)
}

// appendText appends s as a JSON string. It rejects U+FFFD, because some parsers map all lone surrogates to it while
// others distinguish them.
func appendText(b []byte, s string) ([]byte, bool) {
	if strings.ContainsRune(s, utf8.RuneError) {
		return nil, false
	}
	text, err := json.Marshal(s)
	return append(b, text...), err == nil
}
