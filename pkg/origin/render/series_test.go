package render

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

// seriesOf converts a list or an object to a series.
func seriesOf(v any) (s *ensembl.Series, ok bool) {
	switch v := v.(type) {
	case []any:
		return &ensembl.Series{Each: func(_ context.Context, add func(string, any) error) error {
			for _, e := range v {
				if err := add("", e); err != nil {
					return err
				}
			}
			return nil
		}}, true
	case map[string]any:
		return &ensembl.Series{Named: true, Each: func(_ context.Context, add func(string, any) error) error {
			for _, name := range slices.Sorted(maps.Keys(v)) {
				if err := add(name, v[name]); err != nil {
					return err
				}
			}
			return nil
		}}, true
	}
	return nil, false
}

// bufferedBody renders v from a single tree, for comparison.
func bufferedBody(t testing.TB, req apispec.Request, v any) string {
	t.Helper()
	b, err := encodeJSON(v)
	if err != nil {
		t.Fatal(err)
	}
	tree, err := parseTree(b)
	if err != nil {
		t.Fatal(err)
	}
	switch req.Format {
	case apispec.XML:
		return string(encodeXML(tree))
	case apispec.YAML:
		return string(encodeYAML(tree))
	case apispec.HTML:
		page, err := jsonPage(req, b)
		if err != nil {
			t.Fatal(err)
		}
		return string(page)
	case apispec.JSONP:
		return req.Callback + "(" + string(b) + ");"
	}
	return string(b)
}

// FuzzSeries checks that streamed and buffered rendering give the same bytes.
func FuzzSeries(f *testing.F) {
	for _, seed := range []string{`[]`, `{}`, `[{}]`, `[1,"a",null,[2,[3]],{"b":[{"c":1}]}]`, `["<&>\"\u2028"]`,
		`{"B":{"v":1},"A":{"v":2,"name":"n"}}`, `{"a":null,"b":{"v":1},"id":"i","c":[1,{}]}`, `{"a":null,"key":"k"}`,
		`{"a":{},"b":[]}`,
		`{"a b":{"<":1},"1":{"name":{"x":{}}}}`} {
		f.Add([]byte(seed))
	}
	endpoint := &apispec.Endpoint{ID: "things", Method: "GET", Path: "/things"}
	f.Fuzz(func(t *testing.T, b []byte) {
		var v any
		if json.Unmarshal(b, &v) != nil {
			return
		}
		s, ok := seriesOf(v)
		if !ok {
			return
		}
		for _, format := range []string{apispec.JSON, apispec.JSONP, apispec.XML, apispec.YAML, apispec.HTML} {
			req := apispec.Request{Endpoint: endpoint, Format: format, Callback: "f"}
			var got bytes.Buffer
			if err := Write(t.Context(), &got, req, ensembl.Answer{Series: s}); err != nil {
				t.Fatalf("%s: %v", format, err)
			}
			if want := bufferedBody(t, req, v); got.String() != want {
				t.Errorf("%s of %s\n%s\nwant\n%s", format, b, &got, want)
			}
		}
	})
}

func TestAnswersWithoutAValue(t *testing.T) {
	empty, _ := seriesOf([]any{})
	page := &ensembl.Stream{Length: 3, Write: func(_ context.Context, w io.Writer) error {
		_, err := io.WriteString(w, "<a>")
		return err
	}}

	for _, c := range []struct {
		format string
		answer ensembl.Answer
		want   string // a part of the body, or the error
	}{
		{apispec.JSONP, ensembl.Answer{Series: empty}, "[]"},
		{apispec.HTML, ensembl.Answer{Stream: page}, `<pre tabindex="0">&lt;a&gt;</pre>`},
		{apispec.HTML, ensembl.Answer{}, `<span class="n">null</span>`},
		{apispec.Plain, ensembl.Answer{}, "no text"},
		{apispec.FASTA, ensembl.Answer{Value: 1}, "no text"},
	} {
		req := apispec.Request{Endpoint: &apispec.Endpoint{Method: "GET", Path: "/a"}, Format: c.format}
		text, err := Body(req, c.answer)
		got := bytes.NewBuffer(text)
		if Incremental(c.format, c.answer) {
			got.Reset()
			err = Write(t.Context(), got, req, c.answer)
		}
		if err != nil {
			got.WriteString(err.Error())
		}

		if !strings.Contains(got.String(), c.want) || strings.HasSuffix(got.String(), ");") {
			t.Errorf("%s: %s, want %s", c.format, got, c.want)
		}
	}
}

// In every format, a LongText renders like the equivalent plain value.
func TestLongText(t *testing.T) {
	type value struct {
		ID      string `json:"id"`
		Query   string `json:"query"`
		Seq     string `json:"seq"`
		Version int    `json:"version"`
	}
	const mark, text = "TEXT", "ACGT"
	long := ensembl.LongText{Value: value{"TEXT", "a TEXT", mark, 3}, Mark: mark,
		Write: func(_ context.Context, w io.Writer) error {
			_, err := io.WriteString(w, text)
			return err
		}}
	whole := map[string]any{"id": "TEXT", "query": "a TEXT", "seq": text, "version": 3}
	endpoint := &apispec.Endpoint{ID: "things", Method: "GET", Path: "/things"}
	for _, format := range []string{apispec.JSON, apispec.JSONP, apispec.XML, apispec.YAML, apispec.HTML} {
		req := apispec.Request{Endpoint: endpoint, Format: format, Callback: "f"}
		for name, a := range map[string]struct {
			answer ensembl.Answer
			want   any
		}{
			"value": {ensembl.Answer{Value: long}, whole},
			"list": {ensembl.Answer{Series: &ensembl.Series{Each: func(_ context.Context, add func(string, any) error) error {
				if err := add("", long); err != nil {
					return err
				}
				return add("", long)
			}}}, []any{whole, whole}},
		} {
			var got strings.Builder
			if err := Write(t.Context(), &got, req, a.answer); err != nil {
				t.Fatalf("%s, %s: %v", format, name, err)
			}
			if want := bufferedBody(t, req, a.want); got.String() != want {
				t.Errorf("%s, %s\n%s\nwant\n%s", format, name, &got, want)
			}
		}
	}
}
