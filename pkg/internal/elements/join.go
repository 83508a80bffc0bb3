package elements

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"mirrornet/pkg/apispec"
)

// Join returns the origin's JSON response to the batch. results holds the JSON for each of IDs, and is empty for an
// element without a result. If ok is false, only the origin knows the response.
func (b *Batch) Join(results [][]byte) (body []byte, ok bool) {
	size := 2
	for _, i := range b.order {
		size += len(results[i]) + len(b.IDs[i]) + len(`"":null,`)
	}
	if size > MaxBytes {
		return nil, false
	}
	// Each member starts with a comma. The opening bracket replaces the first one.
	body, brackets := make([]byte, 0, size), "{}"
	if b.rule.Join == apispec.JoinList {
		body, brackets = b.appendList(body, results), "[]"
	} else if body, ok = b.appendObject(body, results); !ok {
		return nil, false
	}
	if len(body) == 0 {
		return []byte(b.rule.Empty), b.rule.Empty != ""
	}
	body[0] = brackets[0]
	return append(body, brackets[1]), true
}

func (b *Batch) appendList(body []byte, results [][]byte) []byte {
	for _, i := range b.order {
		value := bytes.TrimSpace(results[i])
		if len(value) >= 2 && value[0] == '[' {
			value = value[1 : len(value)-1]
		}
		if len(value) > 0 {
			body = append(append(body, ','), value...)
		}
	}
	return body
}

func (b *Batch) appendObject(body []byte, results [][]byte) (_ []byte, ok bool) {
	type member struct {
		name  string
		value []byte
	}
	members := make([]member, 0, len(results))
	for i, value := range results {
		name := b.IDs[i]
		switch {
		case len(value) == 0 && !b.rule.Null:
			continue
		case len(value) == 0:
			value = []byte("null")
		case b.rule.NameField != "":
			if name, ok = stringField(value, b.rule.NameField); !ok {
				return nil, false
			}
		}
		members = append(members, member{name, value})
	}
	slices.SortFunc(members, func(x, y member) int { return strings.Compare(x.name, y.name) })
	for _, m := range slices.CompactFunc(members, func(x, y member) bool { return x.name == y.name }) {
		body = append(append(appendString(append(body, ','), m.name), ':'), m.value...)
	}
	return body, true
}

// stringField returns a field of a JSON object. It does not read beyond that field.
func stringField(object []byte, field string) (text string, ok bool) {
	d := json.NewDecoder(bytes.NewReader(object))
	if open, err := d.Token(); err != nil || open != json.Delim('{') {
		return "", false
	}
	var value json.RawMessage
	for d.More() {
		name, err := d.Token()
		if err != nil || d.Decode(&value) != nil {
			break
		}
		if name == field {
			err = json.Unmarshal(value, &text)
			return text, err == nil
		}
	}
	return "", false
}

// appendString appends s as the origin encodes it.
func appendString(dst []byte, s string) []byte {
	if isPlain(s) {
		return append(append(append(dst, '"'), s...), '"')
	}
	buf := bytes.NewBuffer(dst)
	e := json.NewEncoder(buf)
	e.SetEscapeHTML(false)
	_ = e.Encode(s) // encoding a string cannot fail
	return buf.Bytes()[:buf.Len()-1]
}
