package ctl

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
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

func TestUnspecifiedAddressMeansThisMachine(t *testing.T) {
	listener := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = w.Write([]byte(`"` + r.Host + `"`))
	}))
	defer listener.Close()

	var host string
	address := strings.Replace(listener.URL, "127.0.0.1", "0.0.0.0", 1)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err := send(ctx, http.MethodGet, address, "/", "", nil, &host)
	if err != nil || host != "localhost" {
		t.Errorf("the listener got the Host %q (%v)", host, err)
	}
}
