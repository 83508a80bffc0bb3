package main

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/url"
	"path/filepath"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/test/kit/edgefiles"
	"mirrornet/pkg/test/kit/storetest"
)

// A node serves from either tier alone, and from both.
func TestServeByTiers(t *testing.T) {
	parallelWithoutDetector(t)
	for name, memory := range map[string]int64{"memory": 32 << 20, "memcached": 0, "both": 32 << 20} {
		t.Run(name, func(t *testing.T) {
			c := loneConfig(t, helloOrigin)
			c.Memory = memory
			if name != "memory" {
				c.Memcached = []string{storetest.Memcached(t).Socket}
			}
			n, client := start(t, c), new(http.Transport)
			defer client.CloseIdleConnections()

			cacheStatus := func() string {
				resp, body := getVia(t, client, "http://"+c.HTTP+"/x")
				if body != "hello" {
					t.Fatalf("GET /x: got %q, want hello", body)
				}
				return resp.Header.Get("Cache-Status")
			}

			must(t, contains(cacheStatus(), "asia-1; fwd=uri-miss"))
			for range 3 {
				if name == "memcached" { // a late reply of memcached counts as a miss
					n.await("asia-1; hit", cacheStatus)
				} else {
					must(t, contains(cacheStatus(), "asia-1; hit"))
				}
			}
		})
	}
}

// loneConfig returns the settings of a node without gossip.
func loneConfig(t *testing.T, origin http.HandlerFunc) settings.Config {
	return settings.Config{
		Node: "asia-1", Region: "asia", Regions: regionFolder(t), HTTP: freeAddress(t), Admin: freeAddress(t),
		Origins: []*url.URL{startOrigin(t, origin)}, Catalogue: edge.None, Memory: 32 << 20,
		Timeouts: settings.Timeouts{Connect: time.Minute},
	}
}

// httpsConfig is like loneConfig, with HTTPS. It also returns the TLS settings of the node's clients.
func httpsConfig(t *testing.T, origin http.HandlerFunc) (settings.Config, *tls.Config) {
	c := loneConfig(t, origin)
	c.HTTPS = freeAddress(t)
	trust := addCertificate(t, &c)
	return c, trust
}

// addCertificate writes a certificate for 127.0.0.1, from a new authority. It returns TLS settings that trust it.
func addCertificate(t *testing.T, c *settings.Config) *tls.Config {
	if c.CertFile == "" {
		dir := t.TempDir()
		c.CertFile, c.CertKeyFile = filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	}

	authority := edgefiles.NewAuthority(t)
	cert, key := authority.Pair(time.Now().Add(time.Hour))
	edgefiles.WriteFile(t, c.CertFile, cert)
	edgefiles.WriteFile(t, c.CertKeyFile, key)

	roots := x509.NewCertPool()
	roots.AddCert(authority.Cert)
	return &tls.Config{RootCAs: roots}
}

func start(t *testing.T, c settings.Config) *testNode {
	t.Helper()
	n := &testNode{t: t, config: c, log: &lockedBuffer{}}
	n.run()
	return n
}

func regionFolder(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	edgefiles.WriteFile(t, filepath.Join(dir, "network.yaml"), []byte("canonical: [http://rest.test]\nhome: asia\n"))
	edgefiles.WriteFile(t, filepath.Join(dir, "asia.yaml"),
		[]byte("title: Asia\nurl: http://asia.test\nlocation: {lat: 1.35, lon: 103.8, country: SG}\n"))
	return dir
}

func mustParse(t *testing.T, s string) *url.URL {
	t.Helper()
	u, err := url.Parse(s)
	must(t, err)
	return u
}
