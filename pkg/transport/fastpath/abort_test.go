package fastpath

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestUnfinishedResponseToHTTP10DoesNotLookWhole(t *testing.T) {
	rows := strings.Repeat("row\n", 1<<18)

	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, rows)
		if r.URL.Path == "/aborted" {
			panic(http.ErrAbortHandler)
		}
	})

	for _, mode := range []string{"Plain", "Calling", "OverTLS"} {
		t.Run(mode, func(t *testing.T) {
			s := serveWithAnyGo(t, true, func(srv *http.Server, _ *Config) { srv.Handler = handler })

			read := func(path string) (string, error) {
				c := s.dial(t)
				c.send("GET " + path + " HTTP/1.0\r\n\r\n")

				response, err := io.ReadAll(c.r)
				return string(response), err
			}

			if got, err := read("/whole"); err != nil || !strings.HasSuffix(got, rows) {
				t.Errorf("a whole response ends after %d bytes with %v", len(got), err)
			}
			if got, err := read("/aborted"); err == nil {
				t.Errorf("an aborted response ends without an error after %d bytes", len(got))
			}
		})
	}
}
