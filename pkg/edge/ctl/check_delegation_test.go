package ctl

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/region"
)

func TestCheckDelegatesTheRunningNetwork(t *testing.T) {
	dir := t.TempDir()
	execute("", "init", "--dir", dir, "--origins", "http://127.0.0.1:1", "--node", "europe-1", "--region", "europe",
		"--country", "GB", "--url", "https://europe.example.org")

	for name, c := range map[string]struct {
		canonical, flags string
		nameServers      map[region.Name][]netip.Addr
		wantAsia         bool
	}{
		"its own node":               {"rest.example.org", "", nil, true},
		"asia without a name server": {"rest.example.org", "", map[region.Name][]netip.Addr{"asia": nil}, true},
		"a node of another network":  {"rest.example.net", "", nil, false},
		"other region files":         {"rest.example.org", "--regions " + filepath.Join(dir, "regions"), nil, false},
	} {
		admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			json.NewEncoder(w).Encode(adminapi.Map{Network: "canonical: [https://" + c.canonical + "]\nhome: europe",
				NameServers: c.nameServers,
				Regions: map[region.Name]string{
					"europe": "url: https://europe.example.org\nlocation: {lat: 1, lon: 1}",
					"asia":   "url: https://asia.example.org\nlocation: {lat: 2, lon: 2}"},
				Addresses: map[region.Name][]netip.Addr{
					"europe": {netip.MustParseAddr("192.0.2.1")}, "asia": {netip.MustParseAddr("192.0.2.2")}}})
		}))
		defer admin.Close()

		args := []string{"check", "--config", filepath.Join(dir, "edge.yaml"), "--addresses", "192.0.2.1",
			"--admin-listen", admin.Listener.Addr().String(), "--listen-dns-listen", "127.0.0.1:53",
			"--listen-dns-names", "ns1.example.org,ns2.example.org"}
		out := execute("", append(args, strings.Fields(c.flags)...)...)

		for record, want := range map[string]bool{
			"ns1.example.org. 3600 IN A 192.0.2.1":          true,
			"rest.example.org. 3600 IN NS ns2.example.org.": true,
			"ns2.example.org. 3600 IN A 192.0.2.2":          c.wantAsia && c.nameServers == nil,
			"asia.example.org. 3600 IN NS ns1.example.org.": c.wantAsia,
		} {
			if strings.Contains(out, "\n"+record+"\n") != want {
				t.Errorf("%s: want the line %q: %t; got:\n%s", name, record, want, out)
			}
		}
	}
}
