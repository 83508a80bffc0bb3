package settings

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/geo"
)

func TestWarnings(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Date(2030, 1, 10, 0, 0, 0, 0, time.UTC)
	dir := t.TempDir()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: now.Add(-9 * day), NotAfter: now.Add(day),
		DNSNames: []string{"asia.example.org"}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	cert, private, file := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem"), filepath.Join(dir, "file")
	for path, data := range map[string][]byte{cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		private: pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), file: nil} {
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	at, err := geo.At(1.35, 103.82)
	if err != nil {
		t.Fatal(err)
	}
	asia := region.Region{Name: "asia", Location: at, URL: "https://asia.example.org", Title: "Asia",
		State: region.Serving}
	m, err := region.NewMap(region.Network{
		Canonical: []string{"https://rest.example.org"}, Home: "asia", Navigation: "redirect", API: "serve",
	}, asia)
	if err != nil {
		t.Fatal(err)
	}
	good := Config{Region: "asia", HTTPS: "127.0.0.1:8443", CertFile: cert, CertKeyFile: private,
		State: filepath.Join(dir, "state", "edge")}
	for _, test := range []struct {
		name    string
		environ string
		now     time.Time
		change  func(*Config)
		want    []string
	}{
		{"only the canonical name is missing", "EDGE_NODE=a", now, nil, []string{"does not name rest.example.org;"}},
		{"expired", "", now.Add(2 * day), nil, []string{"expired on 2030-01-11", "does not name"}},
		{"not yet", "", now.Add(-10 * day), nil, []string{"is not valid before 2030-01-01T00:00:00Z", "does not name"}},
		{"misspelt variable", "EDGE_LISTEN_HTPP=x", now, func(c *Config) {
			c.HTTPS = ""
		}, []string{"EDGE_LISTEN_HTPP: no setting"}},
		{"variable of Kubernetes", "EDGE_PORT_80_TCP=x", now, func(c *Config) { c.HTTPS = "" }, nil},
		{"unguarded admin listener", "", now, func(c *Config) {
			c.HTTPS, c.Admin, c.Token = "", "0.0.0.0:9080", "secret"
		}, []string{"admin.guard_reads: not set, so anyone who reaches admin.listen 0.0.0.0:9080 reads"}},
		{"guarded", "", now, func(c *Config) {
			c.HTTPS, c.Admin, c.Token, c.GuardReads = "", "0.0.0.0:9080", "secret", true
		}, nil},
		{"on loopback", "", now, func(c *Config) { c.HTTPS, c.Admin, c.Token = "", "[::1]:9080", "secret" }, nil},
		{"state below a file", "", now, func(c *Config) { c.HTTPS, c.State = "", filepath.Join(file, "state") },
			[]string{"state: "}},
	} {
		c := good
		if test.change != nil {
			test.change(&c)
		}
		got := c.Warnings(m, []string{test.environ}, test.now)
		for i, want := range test.want {
			if len(got) != len(test.want) || !strings.Contains(got[i], want) {
				t.Errorf("%s: %q; want %q", test.name, got, test.want)
				break
			}
		}
		if len(got) != len(test.want) {
			t.Errorf("%s: %q; want %q", test.name, got, test.want)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "state")); !os.IsNotExist(err) {
		t.Error("checking for warnings created the state folder")
	}
}
