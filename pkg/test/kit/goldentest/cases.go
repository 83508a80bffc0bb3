package goldentest

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"testing"
)

// Get returns the response to a GET of target.
func Get(h http.Handler, target string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, target, nil))
	return w
}

// CheckResponses requests each target. The status, a space and the body must together match the target's regular
// expression from their start. A dot matches line breaks too.
func CheckResponses(t testing.TB, h http.Handler, patterns map[string]string) {
	t.Helper()
	for target, pattern := range patterns {
		w := Get(h, target)
		if got := strconv.Itoa(w.Code) + " " + w.Body.String(); !regexp.MustCompile("(?s)^" + pattern).MatchString(got) {
			t.Errorf("%s: %.600s\nwant %s", target, got, pattern)
		}
	}
}
