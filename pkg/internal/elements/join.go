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
func (b *Batch) Join(results [][]byte) (body []byte, ok bool) { return b.JoinWithin(MaxBytes, results) }

// JoinWithin is Join with another limit on the length.
func (b *Batch) JoinWithin(limit int, results [][]byte) (body []byte, ok bool) {
	size := 2
	for _, i := range b.order {
		size += len(results[i]) + len(b.IDs[i]) + len(`"":null,`)
	}
	if size > limit {
		return nil, false
	}
	// Each member starts with a comma. The opening bracket replaces the first one.
	body, brackets := make([]byte, 0, size), "{}"
	if b.rule.Join == apispec.JoinList {
		body, brackets = b.appendList(body, results), "[]"
	} else {
		body, ok = b.appendObject(body, results)
		if !ok {
			return nil, false
		}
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

// PrepareJoin does the part of Join that needs no results. Calling it is optional.
func (b *Batch) PrepareJoin() {
	if b.rule.Join == apispec.JoinObject && b.rule.NameField == "" {
		b.byID()
	}
}

func sortedPositions(names []string) []int {
	order := make([]int, len(names))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(i, j int) int { return strings.Compare(names[i], names[j]) })
	return order
}

// memberNames returns the name of each result in the joined object, and the positions sorted by name.
func (b *Batch) memberNames(results [][]byte) (names []string, order []int, ok bool) {
	if b.rule.NameField == "" {
		return b.IDs, b.byID(), true
	}
	names = slices.Clone(b.IDs)
	for i, value := range results {
		if len(value) > 0 {
			names[i], ok = stringField(value, b.rule.NameField)
			if !ok {
				return nil, nil, false
			}
		}
	}
	return names, sortedPositions(names), true
}

func (b *Batch) appendObject(body []byte, results [][]byte) ([]byte, bool) {
	names, order, ok := b.memberNames(results)
	last := -1
	for _, i := range order {
		value := results[i]
		if len(value) == 0 && b.rule.Null {
			value = []byte("null")
		}
		if len(value) > 0 && (last < 0 || names[i] != names[last]) {
			body, last = append(append(appendString(append(body, ','), names[i]), ':'), value...), i
		}
	}
	return body, ok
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
