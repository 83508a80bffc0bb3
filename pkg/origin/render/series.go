package render

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"html/template"
	"io"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

// members iterates over an array or object. value is JSON, which add must not retain. long, if not nil, is the text to
// insert into value.
type members struct {
	named bool
	each  func(add func(name string, value []byte, long *ensembl.LongText) error) error
}

// membersOf returns the members of a series.
func membersOf(ctx context.Context, s *ensembl.Series) members {
	var scratch []byte
	return members{s.Named, func(add func(string, []byte, *ensembl.LongText) error) error {
		return s.Each(ctx, func(name string, v any) (err error) {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}

			var long *ensembl.LongText
			if l, ok := v.(ensembl.LongText); ok {
				long, v = &l, l.Value
			}
			if a, ok := v.(ensembl.JSONAppender); ok {
				scratch = a.AppendJSON(scratch[:0])
				return add(name, scratch, long)
			}
			b, err := encodeJSON(v)
			if err != nil {
				return err
			}
			return add(name, b, long)
		})
	}}
}

// membersIn returns the elements of a JSON array.
func membersIn(list []byte) members {
	return members{false, func(add func(string, []byte, *ensembl.LongText) error) error {
		dec := json.NewDecoder(bytes.NewReader(list))
		if _, err := dec.Token(); err != nil {
			return err
		}
		var value json.RawMessage
		for dec.More() {
			if err := dec.Decode(&value); err != nil {
				return err
			}
			if err := add("", value, nil); err != nil {
				return err
			}
		}
		return nil
	}}
}

// seriesWriter writes members in one format. Only one member is in memory.
type seriesWriter struct {
	ctx context.Context
	w   io.Writer
	req apispec.Request
	b   []byte       // the current member, encoded
	buf bytes.Buffer // reused for each member
}

// write writes the complete body.
func (s *seriesWriter) write(m members) error {
	switch s.req.Format {
	case apispec.XML:
		return s.xml(m)
	case apispec.YAML, apispec.Plain:
		return s.yaml(m)
	case apispec.HTML:
		head, foot := pageEnds(s.req)
		return s.within(head, foot, func() error { return s.html(m) })
	case apispec.JSONP:
		if s.req.Callback != "" {
			return s.within([]byte(s.req.Callback+"("), []byte(");"), func() error { return s.json(m) })
		}
	}
	return s.json(m)
}

// within writes before, the body, and after.
func (s *seriesWriter) within(before, after []byte, body func() error) error {
	if _, err := s.w.Write(before); err != nil {
		return err
	}
	if err := body(); err != nil {
		return err
	}
	_, err := s.w.Write(after)
	return err
}

// put writes s.b. If long is not nil, its text replaces the mark.
func (s *seriesWriter) put(long *ensembl.LongText) error {
	b := s.b
	if long != nil {
		before, after, hasMark := bytes.CutLast(b, []byte(long.Mark))
		if !hasMark {
			return fmt.Errorf("endpoint %s: the value of a long text has no mark %q", s.req.Endpoint.ID, long.Mark)
		}
		return s.within(before, after, func() error { return long.Write(s.ctx, s.w) })
	}
	_, err := s.w.Write(b)
	return err
}

func (s *seriesWriter) json(m members) error {
	open, end := byte('['), []byte("]")
	if m.named {
		open, end = '{', []byte("}")
	}
	separator := open
	err := m.each(func(name string, value []byte, long *ensembl.LongText) error {
		s.b = append(s.b[:0], separator)
		separator = ','
		if m.named {
			key, err := encodeJSON(name)
			if err != nil {
				return err
			}
			s.b = append(append(s.b, key...), ':')
		}
		s.b = append(s.b, value...)
		return s.put(long)
	})
	if err != nil {
		return err
	}
	if separator == open { // no members
		end = append([]byte{open}, end...)
	}
	_, err = s.w.Write(end)
	return err
}

// html writes indented, highlighted JSON, as jsonPage does.
func (s *seriesWriter) html(m members) error {
	open, end := "[", "]"
	if m.named {
		open, end = "{", "}"
	}

	var pretty bytes.Buffer
	separator := open
	err := m.each(func(name string, value []byte, long *ensembl.LongText) error {
		pretty.Reset()
		if m.named {
			key, err := encodeJSON(name)
			if err != nil {
				return err
			}
			pretty.Write(key)
			pretty.WriteString(": ")
		}
		if err := json.Indent(&pretty, value, "  ", "  "); err != nil {
			return err
		}

		s.b = append(append(s.b[:0], separator...), "\n  "...)
		s.b = append(s.b, highlight(pretty.Bytes())...)
		separator = ","
		return s.put(long)
	})
	if err != nil {
		return err
	}

	if separator == open {
		end = open + end
	} else {
		end = "\n" + end
	}
	_, err = io.WriteString(s.w, end)
	return err
}

func (s *seriesWriter) yaml(m members) error {
	if _, err := io.WriteString(s.w, "--- "); err != nil {
		return err
	}

	empty := true
	err := m.each(func(name string, value []byte, long *ensembl.LongText) error {
		t, err := parseTree(value)
		if err != nil {
			return err
		}

		b := &s.buf
		b.Reset()
		if empty {
			b.WriteString("\n")
			empty = false
		}
		if m.named {
			b.WriteString(yamlValue(name) + ": ")
		} else {
			b.WriteString("- ")
		}
		writeYAML(b, t, "  ")
		s.b = b.Bytes()
		return s.put(long)
	})

	switch {
	case err != nil || !empty:
		return err
	case m.named:
		_, err = io.WriteString(s.w, "{}\n\n")
	default:
		_, err = io.WriteString(s.w, "[]\n\n")
	}
	return err
}

// xml produces the same output as encodeXML.
func (s *seriesWriter) xml(m members) error {
	return s.within([]byte("<opt>\n"), []byte("</opt>\n"), func() error {
		if m.named {
			return s.xmlObject(m)
		}
		return s.xmlList(m)
	})
}

// xmlList writes each member as a <data> element.
func (s *seriesWriter) xmlList(m members) error {
	return m.each(func(name string, value []byte, long *ensembl.LongText) error {
		t, err := parseTree(value)
		if err != nil {
			return err
		}
		if m.named {
			t = withName(name, t)
		}
		s.buf.Reset()
		xmlWriter{&s.buf}.member("data", t, "  ")
		s.b = s.buf.Bytes()
		return s.put(long)
	})
}

// xmlObject writes named members. It makes two passes, because attributes must precede nested elements.
func (s *seriesWriter) xmlObject(m members) error {
	var attributes []field
	nested := 0
	objects := true
	err := m.each(func(name string, value []byte, _ *ensembl.LongText) error {
		switch value[0] {
		case '{':
			nested++
		case '[':
			nested++
			objects = false
		default:
			objects = false
			t, err := parseTree(value)
			attributes = append(attributes, field{name, t})
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}

	if nested > 0 && objects {
		return s.xmlList(m)
	}

	var b bytes.Buffer
	xmlWriter{&b}.open("data", attributes, nested > 0, "  ")
	if nested == 0 {
		_, err := s.w.Write(b.Bytes())
		return err
	}

	return s.within(b.Bytes(), []byte("  </data>\n"), func() error {
		return m.each(func(name string, value []byte, long *ensembl.LongText) error {
			if value[0] != '{' && value[0] != '[' {
				return nil
			}
			t, err := parseTree(value)
			if err != nil {
				return err
			}
			s.buf.Reset()
			xmlWriter{&s.buf}.value(xmlName(name), t, "    ")
			s.b = s.buf.Bytes()
			return s.put(long)
		})
	})
}

// escaped is a writer that escapes HTML.
type escaped struct{ io.Writer }

func (e escaped) Write(p []byte) (int, error) {
	if _, err := io.WriteString(e.Writer, template.HTMLEscapeString(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// pageEnds returns the parts of a response page before and after its content.
func pageEnds(req apispec.Request) (head, foot []byte) {
	const mark = "\x00" // templates never emit this character
	head, foot, _ = bytes.Cut(responsePage(req, mark), []byte(mark))
	return head, foot
}
