package upstream

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// The API's gzip is stored and sent as it is.
func TestGzipOfTheAPIIsKept(t *testing.T) {
	content := `{"seq":"` + strings.Repeat("ACGT", 1000) + `"}`

	var sent bytes.Buffer
	z := gzip.NewWriter(&sent)
	z.Comment = "by the API"
	io.WriteString(z, content)
	z.Close()

	a := &api{Server: httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Accept-Encoding") != "gzip" {
			t.Errorf("the API got %v", r.Header)
		}
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "max-age=60")
		w.Header().Set("Content-Encoding", "gzip")
		w.Write(sent.Bytes())
	}))}
	defer a.Close()

	f := newFront(t, a, index(t))
	for _, target := range []string{"/thing/x", "/thing/x", "/uncatalogued", "/uncatalogued"} {
		w := f.request("GET", target, "", "Accept-Encoding", "gzip, zstd")
		if w.Header().Get("Content-Encoding") != "gzip" || !bytes.Equal(w.Body.Bytes(), sent.Bytes()) {
			t.Errorf("%s: other bytes than the API's: %v", target, w.Header())
		}

		w = f.request("GET", target, "")
		if w.Header().Get("Content-Encoding") != "" || w.Body.String() != content {
			t.Errorf("%s without gzip: %v", target, w.Header())
		}
	}
}
