package phylo

import (
	"bytes"
	"encoding/xml"
)

const schemaInstance = "http://www.w3.org/2001/XMLSchema-instance"

// maxIndent limits indentation, so that the size of a document is linear in the depth of its tree.
const maxIndent = 128

// XML writes an indented XML document. Attributes are given as alternating names and values. Text and values are
// escaped.
type XML struct {
	b     []byte
	open  []string
	empty bool // the innermost open element has no content yet
}

func newXML(root string, attributes ...string) *XML {
	x := &XML{b: append(make([]byte, 0, 4096), xml.Header...)}
	x.Start(root, attributes...)
	return x
}

// Start opens an element.
func (x *XML) Start(name string, attributes ...string) {
	x.tag(name, attributes)
	x.b = append(x.b, '>')
	x.open, x.empty = append(x.open, name), true
}

// End closes the innermost open element.
func (x *XML) End() {
	name := x.open[len(x.open)-1]
	x.open = x.open[:len(x.open)-1]
	if !x.empty {
		x.newline()
	}
	x.b = append(append(append(x.b, "</"...), name...), '>')
	x.empty = false
}

// Text writes an element that contains only text.
func (x *XML) Text(name, text string, attributes ...string) {
	x.Start(name, attributes...)
	x.escape(text)
	x.End()
}

// Empty writes an element without content.
func (x *XML) Empty(name string, attributes ...string) {
	x.tag(name, attributes)
	x.b, x.empty = append(x.b, " />"...), false
}

// Finish closes all open elements and returns the document.
func (x *XML) Finish() []byte {
	for len(x.open) > 0 {
		x.End()
	}
	return x.b
}

func (x *XML) tag(name string, attributes []string) {
	x.newline()
	x.b = append(append(x.b, '<'), name...)
	for i := 0; i+1 < len(attributes); i += 2 {
		x.b = append(append(append(x.b, ' '), attributes[i]...), '=', '"')
		x.escape(attributes[i+1])
		x.b = append(x.b, '"')
	}
}

var indentation = append([]byte{'\n'}, bytes.Repeat([]byte("  "), maxIndent)...)

func (x *XML) newline() { x.b = append(x.b, indentation[:1+2*min(len(x.open), maxIndent)]...) }

func (x *XML) escape(s string) {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '<' || c == '>' || c == '&' || c == '"' {
			w := bytes.NewBuffer(x.b)
			_ = xml.EscapeText(w, []byte(s)) // a Buffer does not fail
			x.b = w.Bytes()
			return
		}
	}
	x.b = append(x.b, s...)
}
