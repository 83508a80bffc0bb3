package render

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"slices"
	"strings"
)

// tree is a parsed JSON value. Depending on kind, it uses text, list or fields. Fields are sorted by name.
type tree struct {
	kind   kind
	text   string
	list   []tree
	fields []field
}

type field struct {
	name  string
	value tree
}

type kind uint8

const (
	null kind = iota
	number
	text
	list
	object
)

// nested reports whether the value is a list or an object.
func (t *tree) nested() bool { return t.kind == list || t.kind == object }

// parseTree parses the output of encodeJSON.
func parseTree(b []byte) (tree, error) {
	// If a key is repeated, the last value wins, as in most parsers.
	dec := jsontext.NewDecoder(bytes.NewBuffer(b), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	t, err := readTree(dec)
	if err != nil {
		return tree{}, errors.New("not JSON")
	}
	return t, nil
}

func readTree(dec *jsontext.Decoder) (t tree, err error) {
	token, err := dec.ReadToken()
	if err != nil {
		return t, err
	}

	switch token.Kind() {
	case '"':
		return tree{kind: text, text: token.String()}, nil
	case '0':
		return tree{kind: number, text: token.String()}, nil
	case 't': // the API writes booleans as numbers
		return tree{kind: number, text: "1"}, nil
	case 'f':
		return tree{kind: number, text: "0"}, nil
	case '[':
		t.kind = list
		for dec.PeekKind() != ']' {
			e, err := readTree(dec)
			if err != nil {
				return t, err
			}
			t.list = append(t.list, e)
		}
		_, err = dec.ReadToken()
	case '{':
		t.kind, t.fields = object, make([]field, 0, 8)
		for dec.PeekKind() != '}' {
			name, err := dec.ReadToken()
			if err != nil {
				return t, err
			}
			f := field{name: name.String()}
			if f.value, err = readTree(dec); err != nil {
				return t, err
			}
			t.fields = append(t.fields, f)
		}
		_, err = dec.ReadToken()
		t.fields = sorted(t.fields)
	}

	return t, err
}

// sorted sorts fields by name and keeps the last one of each name.
func sorted(fields []field) []field {
	slices.SortStableFunc(fields, func(x, y field) int { return strings.Compare(x.name, y.name) })
	kept := fields[:0]
	for i := range fields {
		if i+1 == len(fields) || fields[i].name != fields[i+1].name {
			kept = append(kept, fields[i])
		}
	}
	return kept
}
