package describe

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"strings"

	"mirrornet/pkg/origin/ensembl"
)

// schemas derives JSON Schemas (draft 2020-12) from Go types, following encoding/json. Each named struct is stored
// once, and a "$ref" holds its bare name.
type schemas struct {
	publicNames map[string]string // by Go type; any other type keeps its Go name
	named       map[string]obj
}

var (
	marshaler     = reflect.TypeFor[json.Marshaler]()
	textMarshaler = reflect.TypeFor[encoding.TextMarshaler]()
	jsonNumber    = reflect.TypeFor[json.Number]()
)

// answer returns the schema of an [ensembl.Endpoint.Answer].
func (s *schemas) answer(v any) obj {
	either, ok := v.(ensembl.Either)
	if !ok {
		return s.of(reflect.TypeOf(v))
	}
	all := make([]any, len(either))
	for i, v := range either {
		all[i] = s.answer(v)
	}
	return obj{"anyOf": all}
}

// of returns the schema of t. A type with its own marshaler allows any value. A pointer is nullable unless it is a
// slice element. A slice is nullable only behind a pointer.
func (s *schemas) of(t reflect.Type) obj {
	if t.Kind() == reflect.Pointer {
		return nullable(s.of(t.Elem()))
	}
	if t == jsonNumber {
		return obj{"type": "number"}
	}

	kind, writes := t.Kind(), t.Implements(marshaler) || t.Implements(textMarshaler)
	switch {
	case kind == reflect.Float32 || kind == reflect.Float64: // a number even with its own marshaler
		return obj{"type": "number"}
	case writes:
		return obj{}
	case kind == reflect.Bool:
		return obj{"type": "boolean"}
	case kind >= reflect.Int && kind <= reflect.Uint64:
		return obj{"type": "integer"}
	case kind == reflect.String:
		return obj{"type": "string"}
	case kind == reflect.Slice || kind == reflect.Array:
		elem := t.Elem()
		if elem.Kind() == reflect.Pointer {
			elem = elem.Elem()
		}
		return obj{"type": "array", "items": s.of(elem)}
	case kind == reflect.Map:
		return obj{"type": "object", "additionalProperties": s.of(t.Elem())}
	case kind == reflect.Struct:
		return s.ofStruct(t)
	}
	return obj{}
}

func (s *schemas) ofStruct(t reflect.Type) obj {
	name := t.String() // "lookup.entry"
	if t.Name() == "" || strings.Contains(name, "[") {
		return s.object(t)
	}

	name = cmp.Or(s.publicNames[name], name)
	if s.named[name] == nil {
		s.named[name] = obj{} // ends the recursion for recursive types
		s.named[name] = s.object(t)
	}
	return obj{"$ref": name}
}

func (s *schemas) object(t reflect.Type) obj {
	properties, required := obj{}, []string{}
	s.fields(t, true, properties, &required)
	o := obj{"type": "object", "properties": properties}
	if len(required) > 0 {
		o["required"] = required
	}
	return o
}

// fields adds the fields of a struct, including embedded ones. Fields embedded through a pointer are optional.
func (s *schemas) fields(t reflect.Type, always bool, properties obj, required *[]string) {
	for f := range t.Fields() {
		tag, tagged := f.Tag.Lookup("json")
		name, options, _ := strings.Cut(tag, ",")
		if f.Anonymous && !tagged {
			embedded, pointer := f.Type, f.Type.Kind() == reflect.Pointer
			if pointer {
				embedded = embedded.Elem()
			}
			if embedded.Kind() == reflect.Struct {
				s.fields(embedded, always && !pointer, properties, required)
				continue
			}
		}
		if !f.IsExported() || tag == "-" {
			continue
		}
		name = cmp.Or(name, f.Name)
		omitted, quoted := false, false
		for option := range strings.SplitSeq(options, ",") {
			omitted = omitted || option == "omitempty" || option == "omitzero"
			quoted = quoted || option == "string"
		}
		switch ft := f.Type; {
		case quoted:
			properties[name] = obj{"type": "string"}
		case omitted && ft.Kind() == reflect.Pointer:
			properties[name] = s.of(ft.Elem())
		default:
			properties[name] = s.of(ft)
		}
		if always && !omitted {
			*required = append(*required, name)
		}
	}
}

func nullable(s obj) obj {
	if len(s) == 0 {
		return s
	}
	if kind, ok := s["type"].(string); ok {
		s["type"] = []string{kind, "null"}
		return s
	}
	return obj{"anyOf": []any{s, obj{"type": "null"}}}
}
