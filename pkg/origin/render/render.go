// Package render encodes the answers of API modules as JSON, JSONP, XML, YAML or HTML. Every value is first encoded as
// JSON, and the other formats are converted from that. XML and YAML follow the layout of the Perl server.
package render

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"reflect"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
)

// Body returns the body of a successful response in the request's format.
func Body(req apispec.Request, a ensembl.Answer) ([]byte, error) {
	switch req.Format {
	case apispec.JSON, apispec.XML, apispec.YAML:
		return encodeValue(req, req.Format, a.Value)
	case apispec.JSONP:
		b, err := encodeJSON(a.Value)
		if err != nil || req.Callback == "" {
			return b, err
		}
		return fmt.Appendf(nil, "%s(%s);", req.Callback, b), nil
	case apispec.HTML:
		if a.Value == nil && a.Text != nil {
			return textPage(req, a.Text), nil
		}
		b, err := encodeJSON(a.Value)
		if err != nil {
			return nil, err
		}
		if isList(b) {
			return encodeList(req, b)
		}
		return jsonPage(req, b)
	}

	if a.Text == nil && req.Format == apispec.Plain && a.Value != nil {
		return encodeValue(req, apispec.YAML, a.Value)
	}
	if a.Text == nil {
		return nil, fmt.Errorf("endpoint %s: no text for %s", req.Endpoint.ID, req.Format)
	}
	return a.Text, nil
}

func isList(b []byte) bool { return len(b) > 0 && b[0] == '[' }

// encodeList converts a JSON array to the request's format. It parses one element at a time, because a tree is many
// times larger than its JSON.
func encodeList(req apispec.Request, b []byte) ([]byte, error) {
	var out bytes.Buffer
	s := seriesWriter{w: &out, req: req}
	err := s.write(membersIn(b))
	return out.Bytes(), err
}

// encodeValue encodes v as JSON, XML or YAML.
func encodeValue(req apispec.Request, format string, v any) ([]byte, error) {
	b, err := encodeJSON(v)
	if err != nil || format == apispec.JSON {
		return b, err
	}
	if isList(b) {
		return encodeList(req, b)
	}
	n, err := parseTree(b)
	if err != nil {
		return nil, err
	}
	switch format {
	case apispec.XML:
		return encodeXML(n), nil
	case apispec.YAML:
		return encodeYAML(n), nil
	}
	return b, nil
}

// encodeJSON does not escape <, > and &, like the Perl server. This is safe because responses forbid sniffing.
func encodeJSON(v any) ([]byte, error) {
	if a, ok := v.(ensembl.JSONAppender); ok {
		return a.AppendJSON(nil), nil
	}
	if list := reflect.ValueOf(v); list.Kind() == reflect.Slice && !list.IsNil() &&
		list.Type().Elem().Implements(appender) {
		return appendList(list), nil
	}
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		return nil, fmt.Errorf("encoding JSON: %w", err)
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), nil
}

var appender = reflect.TypeFor[ensembl.JSONAppender]()

// appendList encodes a slice of [ensembl.JSONAppender] values.
func appendList(list reflect.Value) []byte {
	b := []byte{'['}
	for i := range list.Len() {
		if i > 0 {
			b = append(b, ',')
		}
		b = list.Index(i).Interface().(ensembl.JSONAppender).AppendJSON(b)
	}
	return append(b, ']')
}

// ContentType returns the Content-Type header for a format.
func ContentType(format string) string {
	if format == apispec.JSON {
		return format
	}
	return format + "; charset=UTF-8"
}

// ErrorBody is the JSON form of an error.
type ErrorBody struct {
	Error string `json:"error"`
	// Message is the first sentence of Error, if the rest is advice for the operator. The Perl server gives none.
	Message string `json:"message,omitempty"`
}

// BodyOf returns the texts of an error.
func BodyOf(e *ensembl.Error) ErrorBody {
	return ErrorBody{e.Message, advice.ForVisitor(e.Message, e.Unloaded)}
}

// Error returns the body of an error response and its media type. Formats other than HTML, XML and YAML fall back to
// JSON. data is [apispec.Catalogue.Data].
func Error(format, data, root string, e *ensembl.Error) (body []byte, mediaType string) {
	switch format {
	case apispec.HTML:
		return errorPage(data, root, e.Status, BodyOf(e)), format
	case apispec.XML:
		return encodeXML(tree{kind: object, fields: []field{{"error", tree{kind: text, text: e.Message}}}}), format
	case apispec.YAML:
		return errorYAML(e.Message), format
	}
	body, _ = encodeJSON(BodyOf(e)) // encoding a string cannot fail
	return body, apispec.JSON
}

// Incremental reports whether a must be rendered with [Write]. It is false for a stream of known length that needs no
// conversion.
func Incremental(format string, a ensembl.Answer) bool {
	_, long := a.Value.(ensembl.LongText)
	needsRendering := a.Stream != nil && (a.Stream.Length < 0 || format == apispec.HTML)
	return long || a.Series != nil || needsRendering
}

// Write renders an [Incremental] answer to w, without holding all of it in memory.
func Write(ctx context.Context, w io.Writer, req apispec.Request, a ensembl.Answer) error {
	s := seriesWriter{ctx: ctx, w: w, req: req}
	if a.Series != nil {
		return s.write(membersOf(ctx, a.Series))
	}
	if long, ok := a.Value.(ensembl.LongText); ok {
		var err error
		if s.b, err = Body(req, ensembl.Answer{Value: long.Value}); err != nil {
			return err
		}
		return s.put(&long)
	}
	if req.Format == apispec.HTML {
		head, foot := pageEnds(req)
		return s.within(head, foot, func() error { return a.Stream.Write(ctx, escaped{w}) })
	}
	return a.Stream.Write(ctx, w)
}
