package rfc9111

import (
	"net/http"
	"slices"
)

var cookieFields = [...]string{"Set-Cookie", "Set-Cookie2"}

// Cookies returns the fields of a response header that set cookies, or nil. They are meant for one client.
func Cookies(h http.Header) (cookies http.Header) {
	for _, name := range cookieFields {
		if len(h[name]) == 0 {
			continue
		}

		if cookies == nil {
			cookies = http.Header{}
		}
		cookies[name] = h[name]
	}
	return cookies
}

// RemoveCookies deletes the fields that [Cookies] returns.
func RemoveCookies(h http.Header) {
	for _, name := range cookieFields {
		delete(h, name)
	}
}

// cookieField returns the name of a field of h that sets a cookie, or "". It skips a field that no-cache="…" or
// private="…" lists, because the origin says thereby that the rest of the response may be shared.
func (d responseDirectives) cookieField(h http.Header) string {
	for _, name := range cookieFields {
		if len(h[name]) > 0 && !slices.Contains(d.hidden, name) {
			return name
		}
	}
	return ""
}

// BeginsSession reports whether a response both sets a cookie and varies by Cookie. Its body may then belong to the new
// cookie, as a form's token does, so it must not serve the next visitor who comes without one.
func BeginsSession(h http.Header) bool {
	vary, _ := VaryFields(h)
	return slices.Contains(vary, "Cookie") && parseResponse(h).cookieField(h) != ""
}
