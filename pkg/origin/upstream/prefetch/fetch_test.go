package prefetch

import (
	"net/http"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

// A server's error message reaches the terminal as one short line of text.
func FuzzErrorMessage(f *testing.F) {
	for _, seed := range []string{`{"error":"ID 'x'\nnot found"}`, `{"error":"\u001b[2J"}`, "<html>", "busy\r\n", ""} {
		f.Add([]byte(seed))
	}

	f.Fuzz(func(t *testing.T, body []byte) {
		message := (&response{status: http.StatusBadRequest, body: body}).message()

		if message == "" || utf8.RuneCountInString(message) > 200 || strings.ContainsFunc(message, unicode.IsControl) {
			t.Errorf("%q", message)
		}
	})
}
