package render

import (
	"bytes"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"
)

// encodeXML encodes t as Perl's XML::Simple does. An object's scalars become attributes, and a list becomes repeated
// elements. An object of objects becomes a list with each key in a "name" attribute. A document starts with
// <opt><data>.
func encodeXML(t tree) []byte {
	var b bytes.Buffer
	b.WriteString("<opt>\n")
	if t.kind == object || t.kind == list {
		xmlWriter{&b}.value("data", t, "  ")
		b.WriteString("</opt>\n")
		return b.Bytes()
	}
	return []byte(`<opt data="` + escapeXML(t.text) + "\" />\n")
}

type xmlWriter struct{ b *bytes.Buffer }

func (x xmlWriter) value(name string, t tree, indent string) {
	switch t.kind {
	case object:
		x.object(name, t, indent)
	case list:
		for _, e := range t.list {
			x.member(name, e, indent)
		}
	}
}

// member writes an element of a list.
func (x xmlWriter) member(name string, e tree, indent string) {
	switch e.kind {
	case object:
		x.value(name, e, indent)
	case list:
		x.write(indent, "<", name, ">\n")
		x.value("anon", e, indent+"  ")
		x.write(indent, "</", name, ">\n")
	default:
		x.write(indent, "<", name, ">", escapeXML(e.text), "</", name, ">\n")
	}
}

func (x xmlWriter) write(parts ...string) {
	for _, p := range parts {
		x.b.WriteString(p)
	}
}

func (x xmlWriter) object(name string, t tree, indent string) {
	if unfolded, ok := objectAsList(t); ok {
		x.value(name, unfolded, indent)
		return
	}
	name = xmlName(name)
	nested := slices.ContainsFunc(t.fields, func(f field) bool { return f.value.nested() })
	x.open(name, t.fields, nested, indent)
	if !nested {
		return
	}
	for f := range keyFirst(t.fields) {
		if f.value.nested() {
			x.value(xmlName(f.name), f.value, indent+"  ")
		}
	}
	x.write(indent, "</", name, ">\n") // an empty list also counts as nested
}

// open writes an object's start tag, with its scalars as attributes. If nested is false, it also closes the element.
func (x xmlWriter) open(name string, fields []field, nested bool, indent string) {
	x.write(indent, "<", name)
	attributes := false
	for f := range keyFirst(fields) {
		if !f.value.nested() {
			x.write(" ", xmlName(f.name), `="`, escapeXML(f.value.text), `"`)
			attributes = true
		}
	}
	switch {
	case nested:
		x.write(">\n")
	case !attributes:
		x.write("></", name, ">\n")
	default:
		x.write(" />\n")
	}
}

// objectAsList turns an object whose values are all objects into a list, each with
// its name as an attribute.
func objectAsList(t tree) (tree, bool) {
	if len(t.fields) == 0 {
		return t, false
	}
	out := tree{kind: list}
	for _, f := range t.fields {
		if f.value.kind != object {
			return t, false
		}
		out.list = append(out.list, withName(f.name, f.value))
	}
	return out, true
}

// withName returns t with a "name" field. An existing "name" keeps its value.
func withName(name string, t tree) tree {
	e := tree{kind: object, fields: []field{{"name", tree{kind: text, text: name}}}}
	for _, f := range t.fields {
		if f.name == "name" {
			e.fields[0].value = f.value
			continue
		}
		e.fields = append(e.fields, f)
	}
	return e
}

// keyFirst yields the fields, starting with the first of "name", "key" and "id" that exists.
func keyFirst(fields []field) iter.Seq[*field] {
	first := -1
	for _, key := range []string{"name", "key", "id"} {
		first = slices.IndexFunc(fields, func(f field) bool { return f.name == key })
		if first >= 0 {
			break
		}
	}
	return func(yield func(*field) bool) {
		if first >= 0 && !yield(&fields[first]) {
			return
		}
		for i := range fields {
			if i != first && !yield(&fields[i]) {
				return
			}
		}
	}
}

// xmlName converts s to a valid XML name.
func xmlName(s string) string {
	if strings.ContainsFunc(s, notInName) {
		s = strings.Map(func(c rune) rune {
			if notInName(c) {
				return '_'
			}
			return c
		}, s)
	}
	if s == "" || s[0] == '-' || s[0] == '.' || (s[0] >= '0' && s[0] <= '9') {
		return "_" + s
	}
	return s
}

func notInName(c rune) bool {
	return c != '_' && c != '-' && c != '.' && (c < '0' || c > '9') && (c < 'a' || c > 'z') && (c < 'A' || c > 'Z')
}

// escapeXML escapes markup and drops characters that XML 1.0 forbids.
func escapeXML(s string) string {
	if !mayNeedEscape(s) {
		return s
	}
	return xmlEscaper.Replace(strings.Map(func(c rune) rune {
		isControl := c < ' ' && c != '\t' && c != '\n' && c != '\r'
		if isControl || c == 0xFFFE || c == 0xFFFF {
			return -1
		}
		return c
	}, s))
}

// mayNeedEscape is a fast check that lets most strings skip escaping.
func mayNeedEscape(s string) bool {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c >= utf8.RuneSelf || c == '&' || c == '<' || c == '>' || c == '"' {
			return true
		}
	}
	return false
}

var xmlEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;")
