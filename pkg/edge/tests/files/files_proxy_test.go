package files_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fetch"
)

func TestOnlyFilesComeThroughTheProxy(t *testing.T) {
	start := func(name string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Connection", "close")
			io.WriteString(w, name)
		}))
		t.Cleanup(s.Close)
		return s.URL
	}

	for name, value := range map[string]string{"HTTP_PROXY": start("proxy"), "NO_PROXY": ""} {
		t.Setenv(name, value)
		t.Setenv(strings.ToLower(name), value)
	}

	// This address stays on the machine, yet is not one of those that never get a proxy.
	server, _ := url.Parse(strings.Replace(start("direct"), "127.0.0.1", "0.0.0.0", 1))

	n := rig.New(t)
	n.ChangeNetwork(func(network *region.Network) {
		network.Datasets = []region.Dataset{{Name: "ftp", Files: true, Origins: []region.Origin{{URL: server}}}}
	})
	e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) {
		c.Origins = []*url.URL{server}
		c.Transport, c.Pool = nil, fetch.NewPool(nil, time.Minute)
	})

	for path, want := range map[string]string{"/datasets/ftp/a.gz": "proxy", "/info/ping": "direct"} {
		if got := e.Get(path); got.Body != want {
			t.Errorf("%s: got %v, want %q", path, got, want)
		}
	}
}
