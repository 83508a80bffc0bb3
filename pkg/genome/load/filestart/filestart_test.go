package filestart

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"
)

func plain(r io.Reader) (io.Reader, error) { return r, nil }

func TestFetchReadsOnlyTheStart(t *testing.T) {
	const long = 3 * fetchedBytes

	for _, c := range []struct {
		server   string
		size     int
		wantSize int64
	}{
		{"ranges", 10, 10}, {"ranges", fetchedBytes, fetchedBytes}, {"ranges", long, long},
		{"no ranges", 10, 10}, {"no ranges", long, long},
		{"no length", 10, 10}, {"no length", long, -1},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			file := strings.NewReader(strings.Repeat("x", c.size))
			if c.server == "no length" {
				http.NewResponseController(w).Flush()
				io.Copy(w, file)
				return
			}

			if c.server == "no ranges" {
				r.Header.Del("Range")
			}
			http.ServeContent(w, r, "", time.Time{}, file)
		}))
		at, _ := url.Parse(server.URL)

		got, err := Fetch(t.Context(), server.Client(), at)
		server.Close()

		wantBytes, wantWhole := min(c.size, fetchedBytes), c.size <= fetchedBytes
		if err != nil || len(got.Data) != wantBytes || got.Size != c.wantSize || got.Whole != wantWhole {
			t.Errorf("%d bytes with %s: got %d of %d, whole %t, error %v; want %d of %d, whole %t", c.size, c.server,
				len(got.Data), got.Size, got.Whole, err, wantBytes, c.wantSize, wantWhole)
		}
	}
}

func TestLines(t *testing.T) {
	for _, c := range []struct {
		data  string
		whole bool
		want  string
	}{
		{"a\nb\nc", false, "a\nb\n"},
		{"a\nb\nc", true, "a\nb\nc"},
		{"a\nb\\\nc", false, "a\n"},
		{"abc", false, "the first 3 bytes of text have no line end"},
	} {
		text, err := Start{Data: []byte(c.data), Whole: c.whole}.Lines(plain)
		if err != nil {
			text = []byte(err.Error())
		}
		if string(text) != c.want {
			t.Errorf("%q, whole %t: got %q, want %q", c.data, c.whole, text, c.want)
		}
	}
}

func FuzzLines(f *testing.F) {
	f.Add([]byte("a\nb\\\nc"))

	f.Fuzz(func(t *testing.T, data []byte) {
		text, err := Start{Data: data}.Lines(plain)
		if err == nil && !(bytes.HasPrefix(data, text) && bytes.HasSuffix(text, []byte("\n"))) {
			t.Errorf("%q: got %q, want its first whole lines", data, text)
		}
	})
}
