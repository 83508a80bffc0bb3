package livecheck

import (
	"net/http"
	"strings"
	"testing"
)

func TestFailedResponseQuotesItsError(t *testing.T) {
	const status = "503 Service Unavailable"

	for body, end := range map[string]string{
		`{"error":"the upstream is down"}`: "the upstream is down",
		`{"error":7}`:                      status,
		`<html>`:                           status,
		``:                                 status,
	} {
		got := failedResponse(response{Response: &http.Response{Status: status}, body: []byte(body)})
		if got.State != Failed || !strings.HasSuffix(got.Detail, end) {
			t.Errorf("%q: got %+v, want a failure that ends with %q", body, got, end)
		}
	}
}
