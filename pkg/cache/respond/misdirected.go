package respond

import (
	"encoding/json"
	"maps"
	"net/http"
	"strconv"
	"strings"
)

// UnlessMisdirected returns a writer that replaces a successful response with status 421 if check returns a message for
// its header.
func UnlessMisdirected(w http.ResponseWriter, check func(http.Header) string) http.ResponseWriter {
	return &checkedWriter{ResponseWriter: w, check: check, before: w.Header().Clone()}
}

type checkedWriter struct {
	http.ResponseWriter
	check  func(http.Header) string
	before http.Header // the fields that do not describe the response

	begun, replaced bool
}

func (c *checkedWriter) WriteHeader(status int) {
	if c.begun {
		return
	}
	c.begun = status >= http.StatusOK

	if c.begun && status < http.StatusMultipleChoices {
		if message := c.check(c.Header()); message != "" {
			c.refuse(message)
			return
		}
	}
	c.ResponseWriter.WriteHeader(status)
}

func (c *checkedWriter) refuse(message string) {
	c.replaced = true
	body, _ := json.Marshal(map[string]string{"error": message}) // encoding a string cannot fail

	// A script of another website must be able to read the refusal.
	h := c.Header()
	maps.DeleteFunc(h, func(name string, _ []string) bool { return !strings.HasPrefix(name, "Access-Control-") })
	maps.Copy(h, c.before)
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Type", "application/json")
	h.Set("Content-Length", strconv.Itoa(len(body)))

	c.ResponseWriter.WriteHeader(http.StatusMisdirectedRequest)
	_, _ = c.ResponseWriter.Write(body) // nothing more is sent to a client that has gone
}

func (c *checkedWriter) Write(b []byte) (int, error) {
	c.WriteHeader(http.StatusOK)
	if c.replaced {
		return len(b), nil
	}
	return c.ResponseWriter.Write(b)
}

// FlushError keeps a flush from sending an unchecked header.
func (c *checkedWriter) FlushError() error {
	c.WriteHeader(http.StatusOK)
	return http.NewResponseController(c.ResponseWriter).Flush()
}

// Unwrap lets http.ResponseController reach the connection.
func (c *checkedWriter) Unwrap() http.ResponseWriter { return c.ResponseWriter }
