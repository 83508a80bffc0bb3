package settings

import (
	"net/netip"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/test/kit/edgefiles"
)

func TestAdviceWithAutomaticCertificates(t *testing.T) {
	const location = "\nlocation: {lat: 1, lon: 1}"
	m, err := revision.Files{"network.yaml": "canonical: [https://rest.example.org, 'http://192.0.2.9']\nhome: asia",
		"asia.yaml":  "url: https://asia.rest.example.org" + location,
		"local.yaml": "url: http://192.0.2.8\nlocation: {lat: 2, lon: 2}",
		"old.yaml":   "url: https://old.example.net\nstate: retired" + location}.Map()
	if err != nil {
		t.Fatal(err)
	}

	// The name server has a regional hostname, so it needs another one.
	c := Config{Region: "asia", HTTPS: ":443", ACME: ACME{Directory: letsEncrypt},
		Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")},
		DNS:       DNS{Listen: ":53", Names: []string{"Asia.rest.example.org."}}}
	_, got, _ := strings.Cut(c.FailoverAdvice(m, nil), "listen.dns:")
	want := `
  names: [ns-asia.rest.example.org, ns-local.example.org]
and add these records to the parent zones:
ns-asia.rest.example.org. 3600 IN A 192.0.2.1
; ns-local.example.org. lacks the addresses of region local: start this node, with admin.listen, and check again
rest.example.org. 3600 IN NS ns-asia.rest.example.org.
rest.example.org. 3600 IN NS ns-local.example.org.
old.example.net. 3600 IN NS ns-asia.rest.example.org.
old.example.net. 3600 IN NS ns-local.example.org.
certificates: asia.rest.example.org, rest.example.org, old.example.net must be delegated to this network's name servers`
	if got != want {
		t.Errorf("got%s\nwant%s", got, want)
	}

	// A file covers the node's own address, and the authority its hostnames.
	dir := t.TempDir()
	cert, key := edgefiles.NewAuthority(t).Pair(time.Now().Add(time.Hour))
	c.Advertise, c.CertFile, c.CertKeyFile = "https://127.0.0.1", filepath.Join(dir, "cert"), filepath.Join(dir, "key")
	edgefiles.WriteFile(t, c.CertFile, cert)
	edgefiles.WriteFile(t, c.CertKeyFile, key)
	if warnings := c.Warnings(m, nil, time.Now()); warnings != nil {
		t.Errorf("%q", warnings)
	}

	if text := c.Listeners(); !c.Setup().HTTP3 || !strings.Contains(text, "https :443 (certificate until 2") {
		t.Errorf("%s, HTTP/3: %v", text, c.Setup().HTTP3)
	}
}
