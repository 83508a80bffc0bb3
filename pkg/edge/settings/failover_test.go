package settings

import (
	"crypto/x509"
	"encoding/pem"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/edgefiles"
	"mirrornet/pkg/util/geo"
)

func TestFailoverAdvice(t *testing.T) {
	m, err := region.Load("../../../regions")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	a := edgefiles.NewAuthority(t)
	leaf, secret := a.Sign(&x509.Certificate{DNSNames: []string{"europe.ensembl.org"}}, time.Now().Add(time.Hour))
	der, err := x509.MarshalPKCS8PrivateKey(secret)
	if err != nil {
		t.Fatal(err)
	}
	cert, key := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	edgefiles.WriteFile(t, cert, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: leaf.Raw}))
	edgefiles.WriteFile(t, key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))

	listens := DNS{Listen: "0.0.0.0:53"}
	named := DNS{Listen: "0.0.0.0:53", Names: []string{"ns1.ensembl.org", "ns2.example.net."}}
	addresses := []netip.Addr{netip.MustParseAddr("198.51.100.7"), netip.MustParseAddr("2001:db8::7")}
	for _, tt := range []struct {
		name       string
		c          Config
		want, none []string
	}{
		{"no name server", Config{Region: "asia"}, []string{"(listen.dns)"}, []string{" NS ", "certificate"}},
		{"name servers without names", Config{Region: "asia", DNS: listens, Addresses: addresses}, []string{
			"\n  names: [ns-asia.ensembl.org, ns-europe.ensembl.org, ns-useast.ensembl.org]\n",
			"\nns-asia.ensembl.org. 3600 IN A 198.51.100.7\n",
			"\nns-asia.ensembl.org. 3600 IN AAAA 2001:db8::7\n",
			"\nasia.ensembl.org. 3600 IN NS ns-useast.ensembl.org.\n",
			"\nrest.ensembl.org. 3600 IN NS ns-asia.ensembl.org.\n"},
			[]string{"ns-europe.ensembl.org. 3600 IN A", "advertise"}},
		{"named name servers", Config{
			Region: "asia", DNS: named, Addresses: addresses, Advertise: "https://asia.ensembl.org",
		}, []string{
			"\nuseast.ensembl.org. 3600 IN NS ns1.ensembl.org.\n", "\nuseast.ensembl.org. 3600 IN NS ns2.example.net.\n",
			"advertise has asia.ensembl.org,"}, []string{"ns-"}},
		{"certificate", Config{Region: "asia", HTTPS: "0.0.0.0:443", CertFile: cert, CertKeyFile: key},
			[]string{"does not name useast.ensembl.org, so"}, nil},
	} {
		got := tt.c.FailoverAdvice(m, nil) + "\n"
		for _, want := range tt.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: %q is missing in %s", tt.name, want, got)
			}
		}
		for _, none := range tt.none {
			if strings.Contains(got, none) {
				t.Errorf("%s: unexpected %q in %s", tt.name, none, got)
			}
		}
	}
	point, err := geo.At(1.35, 103.82)
	if err != nil {
		t.Fatal(err)
	}
	local, err := region.NewMap(region.Network{Canonical: []string{"http://rest.localhost"}, Home: "asia"},
		region.Region{Name: "asia", URL: "http://asia.localhost:8082", Location: point}, region.Region{
			Name: "europe", URL: "http://127.0.0.1:8081", Location: point,
		})
	if err != nil {
		t.Fatal(err)
	}
	if got := (Config{Region: "asia", DNS: listens}).FailoverAdvice(local, nil); got != "" {
		t.Errorf("advice for names that cannot be delegated: %s", got)
	}
}
