package martquery

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/klauspost/compress/zstd"
)

const (
	// errorPrefix begins the error of a query. Clients test for its first two words.
	errorPrefix = "Query ERROR: caught BioMart::Exception::Usage: "
	// MetadataError begins the error of a request for metadata.
	MetadataError = "Problem retrieving "

	// maxError limits the body of an error that a Writer holds.
	maxError = 64 << 10
)

// Writer translates the response to a result of [Translate]. Every body becomes plain text, because biomaRt parses
// other types. A 400 becomes a 200 with its own lifetime, because biomaRt hides the text of any other status.
type Writer struct {
	http.ResponseWriter
	head bool

	status int          // 0 before the header
	held   bytes.Buffer // the body of an error
}

// NewWriter returns a Writer for the client's request r. The caller calls Finish unless it aborts the response.
func NewWriter(w http.ResponseWriter, r *http.Request) *Writer {
	return &Writer{ResponseWriter: w, head: r.Method == http.MethodHead}
}

func (w *Writer) holds() bool { return w.status >= http.StatusBadRequest }

func (w *Writer) WriteHeader(status int) {
	switch {
	case w.status != 0:
		return
	case status >= http.StatusOK:
		w.status = status
	}

	isFinal, mayBeMultipart := w.status != 0, status == http.StatusPartialContent
	if isFinal && !mayBeMultipart {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	}

	if !w.holds() {
		w.ResponseWriter.WriteHeader(status)
	}
}

func (w *Writer) Write(b []byte) (int, error) {
	w.WriteHeader(http.StatusOK)

	switch {
	case w.holds():
		w.held.Write(b[:min(len(b), maxError-w.held.Len())])
	case !w.head:
		return w.ResponseWriter.Write(b)
	}
	return len(b), nil
}

// FlushError keeps http.ResponseController from sending a header before Finish has translated it.
func (w *Writer) FlushError() error {
	w.WriteHeader(http.StatusOK)
	if w.holds() {
		return nil
	}
	return http.NewResponseController(w.ResponseWriter).Flush()
}

// Unwrap lets http.ResponseController reach the connection.
func (w *Writer) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Finish sends the response if it is an error.
func (w *Writer) Finish() {
	if !w.holds() {
		return
	}

	status, text := w.status, w.message()
	if status == http.StatusBadRequest || status == http.StatusRequestEntityTooLarge {
		status = http.StatusOK
		if !strings.HasPrefix(text, MetadataError) {
			text = errorPrefix + text
		}
	}

	header := w.Header()
	for _, name := range []string{"Content-Encoding", "Etag", "Trailer"} {
		header.Del(name)
	}
	header.Set("Content-Length", strconv.Itoa(len(text)))

	w.ResponseWriter.WriteHeader(status)
	if !w.head {
		io.WriteString(w.ResponseWriter, text)
	}
}

// message returns the text of the API's {"error": …}. An edge may have compressed it.
func (w *Writer) message() string {
	var body io.Reader = &w.held
	var err error

	switch w.Header().Get("Content-Encoding") {
	case "gzip":
		body, err = gzip.NewReader(body)
	case "zstd": // a single decoder starts no goroutines, so it need not be closed
		body, err = zstd.NewReader(body, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(8<<20))
	}

	var refusal struct{ Error string }
	if err == nil {
		err = json.NewDecoder(io.LimitReader(body, maxError)).Decode(&refusal)
	}
	if err != nil || refusal.Error == "" {
		return http.StatusText(w.status)
	}
	return refusal.Error
}
