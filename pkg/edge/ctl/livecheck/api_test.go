package livecheck

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/cache/httpcache"
)

func TestFailedResponseQuotesItsError(t *testing.T) {
	const status = "503 Service Unavailable"

	withCommand := strings.Repeat("A long reason. ", 30) + "origin serve --db data/"

	for body, end := range map[string]string{
		`{"error":"` + withCommand + `"}`:  withCommand,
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

func TestExpiredResponseIsNoMiss(t *testing.T) {
	for cacheStatus, want := range map[string]string{
		"europe-1; fwd=stale; detail=stale-if-error": "source fails",
		"europe-1; detail=" + httpcache.OfOtherData:  "same data",
		"europe-1; fwd=uri-miss":                     "Cache-Control",
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Cache-Status", cacheStatus)
		}))
		t.Cleanup(node.Close)

		expect(t, newChecker().judgeAPI(t.Context(), request{url: node.URL}, "/"), Warning, want)
	}
}

func TestAPIWithoutACatalogue(t *testing.T) {
	for code, want := range map[int]State{
		http.StatusServiceUnavailable: Failed,
		http.StatusNotFound:           Skipped,
		http.StatusOK:                 Skipped,
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }))
		t.Cleanup(node.Close)

		got, _ := newChecker().tryPing(t.Context(), request{url: node.URL})
		expect(t, got, want, "")
	}
}
