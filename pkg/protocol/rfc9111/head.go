package rfc9111

import (
	"net/http"
	"strconv"
)

// HeadUpdates reports whether head, a response to HEAD, is a 200 that matches the validators and length of the stored
// response (§4.3.5). If so, the caller applies it with [Update]. Otherwise the stored response must be validated before
// its next use.
func HeadUpdates(stored, head Response, length int) bool {
	for _, name := range []string{"Etag", "Last-Modified"} {
		if v := head.Header.Get(name); v != "" && v != stored.Header.Get(name) {
			return false
		}
	}
	n := head.Header.Get("Content-Length")
	return head.Status == http.StatusOK && (n == "" || n == strconv.Itoa(length))
}
