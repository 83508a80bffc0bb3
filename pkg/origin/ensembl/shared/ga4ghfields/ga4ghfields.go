// Package ga4ghfields reads the fields of GA4GH requests. Clients send numbers as strings and IDs as numbers, and they
// send null or "" for a field that they do not use.
package ga4ghfields

import (
	"encoding/json"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/ensembl"
)

// maxNumber keeps sums of positions far from overflow.
const maxNumber = 1 << 53

// Reader reads a JSON object. Err is the first error, which is meant for the client.
type Reader struct {
	Object map[string]json.RawMessage
	Err    error
}

// Fail records an error with status 400, unless r already has one.
func (r *Reader) Fail(format string, args ...any) {
	if r.Err == nil {
		r.Err = ensembl.BadRequest(format, args...)
	}
}

// Has reports whether a field is present and not null.
func (r *Reader) Has(name string) bool {
	return r.Object[name] != nil && string(r.Object[name]) != "null"
}

// Require fails if a field is missing.
func (r *Reader) Require(names ...string) {
	for _, name := range names {
		if !r.Has(name) {
			r.Fail(" Cannot find %q key in your request", name)
		}
	}
}

// Text returns a string or number as text. A missing field is "".
func (r *Reader) Text(name string) string { return r.scalar(name, r.Object[name]) }

func (r *Reader) scalar(name string, raw json.RawMessage) (text string) {
	if raw == nil || json.Unmarshal(raw, &text) == nil {
		return text
	}
	var number json.Number
	if json.Unmarshal(raw, &number) != nil {
		// The message omits the raw JSON, because edges cache one response for all spellings of a body.
		r.Fail("%q has the wrong type. Write a string or a number", name)
	}
	return number.String()
}

// Int returns a non-negative integer. If the field is missing or empty, it returns byDefault.
func (r *Reader) Int(name string, byDefault int64) int64 {
	text := r.Text(name)
	if text == "" {
		return byDefault
	}
	n, ok := ParseInt(text)
	if !ok {
		r.Fail("%q is %.60q. Write a whole number of 0 or more, without separators", name, text)
	}
	return n
}

// ParseInt parses a non-negative integer. It accepts forms like 1e+06, which R writes.
func ParseInt(text string) (n int64, ok bool) {
	x, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	if err != nil || x < 0 || x > maxNumber || x != float64(int64(x)) {
		return 0, false
	}
	return int64(x), true
}

// List returns the non-empty elements of a list as text. A single value is a list of one. An ontology term, which is an
// object, yields its field "term".
func (r *Reader) List(name string) (list []string) {
	var elements []json.RawMessage
	if json.Unmarshal(r.Object[name], &elements) != nil {
		elements = []json.RawMessage{r.Object[name]}
	}
	for _, raw := range elements {
		var object struct{ Term json.RawMessage }
		if json.Unmarshal(raw, &object) == nil && object.Term != nil {
			raw = object.Term
		}
		if text := r.scalar(name, raw); text != "" {
			list = append(list, text)
		}
	}
	return list
}
