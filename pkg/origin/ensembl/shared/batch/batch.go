// Package batch reads the elements and options of a POST request.
package batch

import (
	"encoding/json"

	"mirrornet/pkg/origin/ensembl"
)

// Option returns an option from the body or, if the body lacks it, from the query. null and false become "".
func Option(c ensembl.Call, name string) string {
	raw, ok := c.Body[name]
	if !ok {
		return c.Query.Get(name)
	}
	return Text(raw)
}

// Flag returns a boolean option. Absent, empty, 0, null and false are false.
func Flag(c ensembl.Call, name string) bool {
	v := Option(c, name)
	return v != "" && v != "0"
}

// DefaultFlag is [Flag] for an option that is on by default.
func DefaultFlag(c ensembl.Call, name string) bool {
	_, inBody := c.Body[name]
	isGiven := inBody || c.Query.Has(name)
	return !isGiven || Flag(c, name)
}

// List returns the elements of the body field name, each converted by [Text]. ok is false if the field is absent. If
// the field is not a list or has more than limit elements, List returns a 400 error.
func List(c ensembl.Call, name string, limit int) (items []string, ok bool, err error) {
	raw, ok := c.Body[name]
	if !ok || string(raw) == "null" {
		return nil, ok, nil
	}
	var elements []json.RawMessage
	if json.Unmarshal(raw, &elements) != nil {
		return nil, true, ensembl.BadRequest("POST body must contain '%s' key with array of values", name)
	}
	if len(elements) > limit {
		return nil, true,
			ensembl.BadRequest("POST message too large. You have submitted %d elements but a limit of %d is in place. "+
				"Request smaller regions or lists of IDs", len(elements), limit)
	}
	for _, e := range elements {
		items = append(items, Text(e))
	}
	return items, true, nil
}

// Text converts a JSON scalar to a string. Any array becomes "[]" and any object "{}", so that spacing and key order
// cannot affect a response.
func Text(raw json.RawMessage) string {
	switch raw[0] {
	case '{':
		return "{}"
	case '[':
		return "[]"
	}
	var s string
	if json.Unmarshal(raw, &s) == nil { // null too
		return s
	}
	switch s := string(raw); s {
	case "true":
		return "1"
	case "false":
		return ""
	default:
		return s
	}
}
