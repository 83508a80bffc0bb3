package livecheck

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

func TestSiteThatOnlyAProxyReaches(t *testing.T) {
	answering := func(code int) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }))
		t.Cleanup(s.Close)
		return s.URL
	}

	// The direct way breaks off. Its address stays on the machine, yet is not one of those that never get a proxy.
	broken := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer broken.Close()
	site := strings.Replace(broken.URL, "127.0.0.1", "0.0.0.0", 1)

	c := newChecker()
	c.Local = true
	c.setup.Origins = []adminapi.Origin{{URL: site}}
	c.Node.Origins = []status.Origin{{Order: 1, State: "unknown"}}
	c.Node.Health = []health.TargetStatus{
		{Target: health.Target{Kind: health.Origin, URL: site, ConnectOnly: true, OnDemand: true, Proxied: true}}}

	for _, test := range []struct {
		proxy string
		state State
		text  string
	}{
		{answering(200), OK, "serving"},
		{answering(407), Failed, "407"},
		{"", Skipped, "HTTP_PROXY"},
	} {
		for name, value := range map[string]string{"HTTP_PROXY": test.proxy, "NO_PROXY": ""} {
			t.Setenv(name, value)
			t.Setenv(strings.ToLower(name), value)
		}
		expect(t, c.checkOrigins(t.Context())[0], test.state, test.text)
	}
}
