package fetch

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

func TestResume(t *testing.T) {
	const content = "0123456789"
	tagged := func(tag, content string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", tag)
			http.ServeContent(w, r, "", time.Time{}, strings.NewReader(content))
		}
	}
	fixed := func(status int, fields ...string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			for i := 0; i < len(fields)-1; i += 2 {
				w.Header().Set(fields[i], fields[i+1])
			}
			w.WriteHeader(status)
			io.WriteString(w, fields[len(fields)-1])
		}
	}
	good := tagged(`"v1"`, content)
	for name, tc := range map[string]struct {
		handler http.HandlerFunc
		ok      bool
	}{
		"a part":                     {good, true},
		"the whole again":            {fixed(200, "ETag", `"v1"`, content), true},
		"another representation":     {tagged(`"v2"`, content), false},
		"a weak tag":                 {fixed(200, "ETag", `W/"v1"`, content), false},
		"full response without ETag": {fixed(200, content), false},
		"a part without a tag":       {fixed(206, "Content-Range", "bytes 4-9/10", content[4:]), true},
		"a part of another":          {fixed(206, "ETag", `"v2"`, "Content-Range", "bytes 4-9/10", content[4:]), false},
		"another part":               {fixed(206, "Content-Range", "bytes 5-9/10", content[5:]), false},
		"another length":             {fixed(206, "Content-Range", "bytes 4-10/11", content[4:]), false},
		"not to the end":             {fixed(206, "Content-Range", "bytes 4-8/10", content[4:]), false},
		"a part of unknown total":    {fixed(206, "Content-Range", "bytes 4-9/*", content[4:]), true},
		"no Content-Range":           {fixed(206, content[4:]), false},
		"an error":                   {fixed(500, "broken"), false},
		"shorter full response":      {fixed(200, "ETag", `"v1"`, "012"), false},
		"connection refused":         {nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, n *simnet.Network) {
				first := madeUpOrigin("first")
				if tc.handler != nil {
					serve(n, "first", tc.handler)
				}

				c := clientOn(n, Config{})
				req := Request{Method: "GET", Target: "/", Header: http.Header{"If-None-Match": {`"old"`}}, Repeatable: true}
				a, err := c.Resume(context.Background(), []Source{first}, req, 4, `"v1"`, 10)
				if tc.ok != (err == nil) {
					t.Fatalf("%v", err)
				}
				if err != nil {
					if _, ok := errors.AsType[*Error](err); !ok {
						t.Errorf("%v is no Error", err)
					}
					a, err = c.Resume(context.Background(), []Source{first, serve(n, "good", good)}, req, 4, `"v1"`, 10)
					if err != nil {
						t.Fatalf("with a good source after it: %v", err)
					}
				}
				defer a.Response.Body.Close()
				if b, err := io.ReadAll(a.Response.Body); err != nil || string(b) != content[4:] {
					t.Errorf("%q %v", b, err)
				}
				if req.Header.Get("Range") != "" {
					t.Error("the caller's header was changed")
				}
			})
		})
	}
}

// The timeout also applies while the beginning of a full response is skipped.
func TestResumeFromStalledFullResponse(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		stalled := serve(n, "a", func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", `"v1"`)
			io.WriteString(w, "01")
			http.NewResponseController(w).Flush()
			<-r.Context().Done()
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		req := Request{Method: "GET", Target: "/", Repeatable: true, Total: 100 * time.Millisecond}
		_, err := clientOn(n, Config{}).Resume(ctx, []Source{stalled}, req, 4, `"v1"`, 10)
		if err == nil || ctx.Err() != nil {
			t.Errorf("%v, %v", err, ctx.Err())
		}
	})
}

// A resumed body has the announced length, or reading it fails.
func TestResumedLength(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		for _, sent := range []string{"45", "456789more"} {
			s := serve(n, sent, func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Range", "bytes 4-9/10")
				w.WriteHeader(http.StatusPartialContent)
				http.NewResponseController(w).Flush()
				io.WriteString(w, sent)
			})
			a, err := clientOn(n, Config{}).Resume(t.Context(), []Source{s},
				Request{Method: "GET", Target: "/", Repeatable: true}, 4, `"v1"`, -1)
			if err != nil {
				t.Fatal(err)
			}
			defer a.Response.Body.Close()
			if b, err := io.ReadAll(a.Response.Body); err == nil && string(b) != "456789" {
				t.Errorf("%q looks whole", b)
			}
		}
	})
}

func FuzzContentRange(f *testing.F) {
	for _, s := range []string{"bytes 0-9/10", "bytes 4-9/*", "bytes */10", "bytes 9-0/10", "bytes -1-9/10",
		"bytes 0-9/99999999999999999999"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		from, total, ok := contentRange(s)
		if ok && (from < 0 || total >= 0 && from >= total || total < -1) {
			t.Errorf("%q: %d of %d", s, from, total)
		}
	})
}

func TestContentRange(t *testing.T) {
	for field, want := range map[string]bool{
		"bytes 4-9/10": true, "bytes 4-9/*": true, "4-9/10": false, "bytes 4-9": false, "bytes 4/10": false,
		"bytes x-9/10": false, "bytes 0-x/*": false, "bytes 9-4/*": false, "bytes 4-9/x": false, "bytes 4-8/10": false,
		"bytes 0-9223372036854775806/9223372036854775808": false,
	} {
		if _, _, ok := contentRange(field); ok != want {
			t.Errorf("%q is valid: %t, want %t", field, ok, want)
		}
	}
}

func TestResumedBodyHasTheFullLength(t *testing.T) {
	for _, c := range []struct {
		status             int
		contentRange, body string
		want               string
		wantErr            error
	}{
		{200, "", "0123", "0123", nil},
		{200, "", "012345", "0123", nil},
		{200, "", "01", "01", io.ErrUnexpectedEOF},
		{206, "bytes 0-3/4", "01", "01", io.ErrUnexpectedEOF},
		{206, "", "0123", "", nil}, // refused
	} {
		header := http.Header{"Etag": {`"1"`}, "Content-Range": {c.contentRange}}
		// The body arrives byte by byte, and ends together with its last byte.
		body := io.NopCloser(iotest.OneByteReader(iotest.DataErrReader(strings.NewReader(c.body))))
		client := New(Config{Transport: transportFunc(func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: c.status, Header: header, Body: body}, nil
		})})

		var got []byte
		var readErr error
		if a, err := client.Resume(t.Context(), []Source{madeUpOrigin("a")}, repeatable(), 0, `"1"`, 4); err == nil {
			got, readErr = io.ReadAll(a.Response.Body)
			a.Response.Body.Close()
		}

		if string(got) != c.want || readErr != c.wantErr {
			t.Errorf("%+v: got %q, %v", c, got, readErr)
		}
	}
}

func TestResumeEndsWhenTheCallerLeaves(t *testing.T) {
	onStage(t, "at the first source", func(t *testing.T, s *stage) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()

		sources := []Source{s.origin("a", neverResponds()), s.origin("b", neverResponds())}
		_, err := s.Resume(ctx, sources, repeatable(), 4, `"1"`, 10)
		if err != context.DeadlineExceeded || s.asked("b") > 0 {
			t.Errorf("got %v, and %d requests to the next source", err, s.asked("b"))
		}
	})
}
