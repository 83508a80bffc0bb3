package elements

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
)

// These functions run before the missing elements can be requested. They are several times faster than encoding/json.

// Fields returns the members of the JSON object at the start of body, or nil if it is invalid. They point into body.
func Fields(body []byte) map[string]json.RawMessage {
	d, fields := jsontext.NewDecoder(bytes.NewBuffer(body)), map[string]json.RawMessage{}
	if open, err := d.ReadToken(); err != nil || open.Kind() != '{' {
		return nil
	}
	for d.PeekKind() != '}' {
		token, err := d.ReadToken()
		if err != nil {
			return nil
		}
		name := token.String()
		value, err := d.ReadValue()
		if err != nil {
			return nil
		}
		end := int(d.InputOffset())
		fields[name] = body[end-len(value) : end]
	}
	return fields
}

// readStrings returns the items of a JSON array of at most limit strings, or nil for any other value.
func readStrings(raw []byte, limit int) []string {
	d := jsontext.NewDecoder(bytes.NewBuffer(raw))
	if open, err := d.ReadToken(); err != nil || open.Kind() != '[' {
		return nil
	}
	list := make([]string, 0, max(0, min(limit, bytes.Count(raw, []byte{','})+1)))
	for {
		switch token, err := d.ReadToken(); {
		case err == nil && token.Kind() == ']':
			return list
		case err != nil || token.Kind() != '"' || len(list) >= limit:
			return nil
		default:
			list = append(list, token.String())
		}
	}
}
