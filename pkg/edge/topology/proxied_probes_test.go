package topology

import (
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
)

func TestOnlyProbesOfDownloadSitesTakeTheProxy(t *testing.T) {
	for name, value := range map[string]string{"HTTP_PROXY": "http://proxy", "NO_PROXY": "near"} {
		t.Setenv(name, value)
		t.Setenv(strings.ToLower(name), value)
	}

	tr := newScene(t, "europe-1").tracker()
	tr.Add("ftp", ViewConfig{
		HoldsFiles: true,
		Canaries:   func() []apispec.Canary { return nil },
		Updated:    func(*Snapshot, bool) {},
		Origins: func() []region.Origin {
			return []region.Origin{{URL: &url.URL{Scheme: "http", Host: "far"}}, {URL: &url.URL{Scheme: "http", Host: "near"}}}
		},
	})

	var proxied []string
	for _, target := range tr.Targets() {
		if target.Proxied {
			proxied = append(proxied, target.URL)
		}
	}
	if got := strings.Join(proxied, " "); got != "http://far" {
		t.Errorf("the probes of %q take the proxy, want only that of http://far", got)
	}
}
