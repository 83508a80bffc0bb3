package elements

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// ErrUnknownJoin means that only the origin knows the response to a batch with these results.
var ErrUnknownJoin = errors.New("elements: the results cannot be joined")

// Joiner builds the origin's JSON response to a batch. It holds one result at a time.
type Joiner struct {
	batch  *Batch
	result func(i int) ([]byte, error)
	names  []string // of the members of an object, by position in IDs
	order  []int    // the positions that are still to come

	last    string // the name of the last member
	members int
	ended   bool
	buffer  bytes.Buffer // of Read
}

// NewJoiner returns a Joiner. result returns the JSON of IDs[i], which is empty for an element without a result.
func (b *Batch) NewJoiner(result func(i int) ([]byte, error)) (*Joiner, error) {
	j := &Joiner{batch: b, result: result, names: b.IDs}

	switch {
	case b.rule.Join == apispec.JoinList:
		j.order = b.order
	case b.rule.NameField == "":
		j.order = sortedPositions(b.IDs)
	default:
		if err := j.readNames(); err != nil {
			return nil, err
		}
		j.order = sortedPositions(j.names)
	}
	return j, nil
}

// JoinedLength returns an upper bound of the response's length, unless the results rename their members.
func (b *Batch) JoinedLength(resultLength func(i int) int) int {
	length := len("{}")
	for _, i := range b.order {
		length += resultLength(i) + len(b.IDs[i]) + len(`"":null,`)
	}
	return length
}

// readNames takes each member's name from its result.
func (j *Joiner) readNames() error {
	j.names = slices.Clone(j.names)

	for i := range j.names {
		value, err := j.result(i)
		if err != nil {
			return err
		}
		if len(value) == 0 {
			continue
		}

		name, ok := stringField(value, j.batch.rule.NameField)
		if !ok {
			return ErrUnknownJoin
		}
		j.names[i] = name
	}
	return nil
}

// AppendAll appends the whole response to body.
func (j *Joiner) AppendAll(body []byte) (_ []byte, err error) {
	for !j.ended && err == nil {
		body, err = j.appendNext(body)
	}
	return body, err
}

func (j *Joiner) Read(p []byte) (int, error) {
	for j.buffer.Len() < len(p) && !j.ended {
		piece, err := j.appendNext(j.buffer.AvailableBuffer())
		if err != nil {
			return 0, err
		}
		j.buffer.Write(piece)
	}
	return j.buffer.Read(p)
}

// appendNext appends the next result, or else the end of the response.
func (j *Joiner) appendNext(body []byte) ([]byte, error) {
	rule, brackets := j.batch.rule, "{}"
	isList := rule.Join == apispec.JoinList
	if isList {
		brackets = "[]"
	}

	j.ended = len(j.order) == 0
	switch {
	case j.ended && j.members > 0:
		return append(body, brackets[1]), nil
	case j.ended && rule.Empty == "":
		return nil, ErrUnknownJoin
	case j.ended:
		return append(body, rule.Empty...), nil
	}

	i := j.order[0]
	j.order = j.order[1:]

	value, err := j.result(i)
	if err != nil {
		return nil, err
	}

	if isList {
		value = listItems(value)
	} else if len(value) == 0 && rule.Null {
		value = []byte("null")
	}

	repeatsName := !isList && j.members > 0 && j.names[i] == j.last
	if len(value) == 0 || repeatsName {
		return body, nil
	}

	separator := byte(',')
	if j.members == 0 {
		separator = brackets[0]
	}
	j.members++
	j.last = j.names[i]

	body = append(body, separator)
	if !isList {
		body = append(appendString(body, j.names[i]), ':')
	}
	return append(body, value...), nil
}

// listItems returns what a result adds to a list: its items if it is a list, or else itself.
func listItems(value []byte) []byte {
	value = bytes.TrimSpace(value)
	if len(value) >= 2 && value[0] == '[' {
		return value[1 : len(value)-1]
	}
	return value
}

func sortedPositions(names []string) []int {
	order := make([]int, len(names))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(i, j int) int { return strings.Compare(names[i], names[j]) })
	return order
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
