package ctl

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestTokenGoesOnlyToTheListener(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("another server got %s with %q", r.URL, r.Header.Get("Authorization"))
	}))
	defer other.Close()

	listener := httptest.NewServer(http.RedirectHandler(other.URL, http.StatusTemporaryRedirect))
	defer listener.Close()

	if send(t.Context(), http.MethodPost, listener.URL, "/purge", "the token", nil, new(any)) == nil {
		t.Error("a redirect counts as success")
	}

	t.Setenv("HTTP_PROXY", other.URL)
	choose := adminClient.Transport.(*http.Transport).Proxy
	proxy, err := choose(httptest.NewRequest(http.MethodPost, "http://0.0.0.0:9080/purge", nil))
	if proxy != nil || err != nil {
		t.Errorf("the token would go to %v (%v)", proxy, err)
	}
}
