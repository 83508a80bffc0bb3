package respond

import (
	"io"
	"net/http"
	"strings"
)

// CloseAfter makes net/http close an HTTP/1 connection after the response, even if the header has been sent. A full
// duplex handler must call it for an unfinished request body, whose rest would otherwise be read as the next request.
func CloseAfter(w http.ResponseWriter) {
	if wrapper, ok := w.(interface{ Unwrap() http.ResponseWriter }); ok {
		CloseAfter(wrapper.Unwrap())
		return
	}
	if own, ok := w.(interface{ CloseAfter() }); ok { // package fastpath's ResponseWriter
		own.CloseAfter()
		return
	}
	// net/http offers this only as the effect of an exceeded limit.
	io.Copy(io.Discard, http.MaxBytesReader(w, io.NopCloser(strings.NewReader("-")), 0))
}
