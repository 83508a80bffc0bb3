package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/cmd/edge/internal/edgetest"
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/region"
)

func TestServeHTTPS(t *testing.T) {
	t.Parallel()

	var asked atomic.Int32
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet { // health checks use HEAD
			asked.Add(1)
		}
		w.Header().Set("Cache-Control", "max-age=60")
		fmt.Fprint(w, r.Header.Get("X-Forwarded-Proto"))
	}))
	defer origin.Close()
	a, dir := edgetest.NewAuthority(t), t.TempDir()
	certFile, keyFile := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	put := func() {
		cert, key := a.Pair(time.Now().Add(time.Hour))
		edgetest.WriteFile(t, certFile, cert)
		edgetest.WriteFile(t, keyFile, key)
	}
	put()
	n := start(t, settings.Config{
		Node:        "asia-1",
		Region:      "asia",
		Regions:     regionFolder(t),
		HTTP:        "127.0.0.1:0",
		HTTPS:       "127.0.0.1:0",
		CertFile:    certFile,
		CertKeyFile: keyFile,
		Origins:     []*url.URL{mustParse(t, origin.URL)},
		Catalogue:   edge.None,
		Memory:      32 << 20,
	})
	roots := x509.NewCertPool()
	roots.AddCert(a.Cert)
	client := func(change func(*http.Transport)) *http.Client {
		tr := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}
		change(tr)
		t.Cleanup(tr.CloseIdleConnections)
		return &http.Client{Transport: tr}
	}
	plain := client(func(*http.Transport) {})
	get := func(c *http.Client, url string) (*http.Response, string, error) {
		resp, err := c.Get(url)
		if err != nil {
			return nil, "", err
		}
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		return resp, string(body), err
	}
	for i, want := range []string{"uri-miss", "hit", "hit", "hit"} {
		resp, body, err := get(plain, "https://"+n.https+"/a")
		if err != nil {
			t.Fatal(err)
		}
		if resp.ProtoMajor != 2 || body != "https" || !strings.Contains(resp.Header.Get("Cache-Status"), want) {
			t.Errorf("request %d: %s, scheme %q, %s", i, resp.Proto, body, resp.Header.Get("Cache-Status"))
		}
	}
	if resp, body, err := get(plain, "http://"+n.http+"/a"); err != nil || body != "http" ||
		!strings.Contains(resp.Header.Get("Cache-Status"), "uri-miss") || asked.Load() != 2 {
		t.Errorf("HTTP must have its own cache entry: %q %v, %d origin requests", body, err, asked.Load())
	}
	http1 := client(func(tr *http.Transport) {
		tr.ForceAttemptHTTP2 = false
		tr.TLSClientConfig.MaxVersion = tls.VersionTLS12
	})
	if resp, _, err := get(http1, "https://"+n.https+"/a"); err != nil || resp.ProtoMajor != 1 ||
		resp.TLS.Version != tls.VersionTLS12 {
		t.Errorf("TLS 1.2, HTTP/1.1: %v", err)
	}
	old := client(func(tr *http.Transport) {
		tr.TLSClientConfig.MinVersion, tr.TLSClientConfig.MaxVersion = tls.VersionTLS10, tls.VersionTLS11
	})
	if _, _, err := get(old, "https://"+n.https+"/a"); err == nil || !strings.Contains(err.Error(), "protocol version") {
		t.Errorf("TLS 1.1: %v", err)
	}
	// A new certificate is in use without a restart, and no connection is lost.
	serial := func() int64 {
		resp, _, err := get(client(func(*http.Transport) {}), "https://"+n.https+"/a")
		if err != nil {
			t.Fatal(err)
		}
		return resp.TLS.PeerCertificates[0].SerialNumber.Int64()
	}
	was := serial()
	put()
	poll := time.NewTicker(50 * time.Millisecond)
	defer poll.Stop()
	for limit := time.Now().Add(20 * time.Second); serial() == was; <-poll.C {
		if time.Now().After(limit) {
			t.Fatal("the certificate's new file is not in use after 20 s")
		}
	}
	if resp, _, err := get(plain, "https://"+n.https+"/a"); err != nil ||
		resp.TLS.PeerCertificates[0].SerialNumber.Int64() != was {
		t.Errorf("the connection from before: %v", err)
	}
	n.end()
	if _, err := net.Dial("tcp", n.https); err == nil {
		t.Error("still listens")
	}
}

// Nodes in different regions use HTTPS between them, with certificates from a private authority.
func TestHopsOverHTTPS(t *testing.T) {
	a, dir := edgetest.NewAuthority(t), t.TempDir()
	certFile, keyFile := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	cert, key := a.Pair(time.Now().Add(time.Hour))
	edgetest.WriteFile(t, certFile, cert)
	edgetest.WriteFile(t, keyFile, key)
	roots, err := settings.LoadRoots(a.File(dir))
	if err != nil {
		t.Fatal(err)
	}
	regions := regionFolder(t)
	edgetest.WriteFile(t, filepath.Join(regions, "europe.yaml"),
		[]byte("title: Europe\nurl: http://europe.test\nlocation: {lat: 52, lon: 0.2, country: GB}\n"))
	free := func() netip.AddrPort {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		return netip.MustParseAddrPort(l.Addr().String())
	}
	origin := func(name string) []*url.URL {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprintf(w, "%s, for %s by %s", name, r.Header.Get("X-Forwarded-For"), r.Header.Get("X-Forwarded-Proto"))
		}))
		t.Cleanup(srv.Close)
		return []*url.URL{mustParse(t, srv.URL)}
	}
	keys := filepath.Join(dir, "keys")
	edgetest.WriteFile(t, keys, []byte(base64.StdEncoding.EncodeToString(bytes.Repeat([]byte("k"), 32))+"\n"))
	first := free()
	node := func(name string, gossip netip.AddrPort) served {
		https := free().String()
		return start(t, settings.Config{
			Node:           name + "-1",
			Region:         region.Name(name),
			Regions:        regions,
			HTTP:           "127.0.0.1:0",
			HTTPS:          https,
			CertFile:       certFile,
			CertKeyFile:    keyFile,
			Roots:          roots,
			Advertise:      "https://" + https,
			Gossip:         gossip,
			Join:           []string{first.String()},
			GossipKeyFile:  keys,
			Origins:        origin(name),
			Catalogue:      edge.None,
			Memory:         32 << 20,
			TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")},
		})
	}
	node("asia", first)
	europe := node("europe", free())
	var last string
	for limit := time.Now().Add(30 * time.Second); time.Now().Before(limit); {
		r, err := http.NewRequest("POST", "http://"+europe.http+"/a", strings.NewReader("x"))
		if err != nil {
			t.Fatal(err)
		}
		r.Host = "asia.test"
		r.Header.Set("X-Forwarded-For", "192.0.2.77")
		r.Header.Set("Authorization", "Basic c2VjcmV0")
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if last = fmt.Sprint(string(body), err, resp.Header.Get("Via")); string(body) == "asia, for 192.0.2.77 by http" {
			if via := strings.Join(resp.Header.Values("Via"), ", "); via != "2.0 asia-1, 1.1 europe-1" {
				t.Errorf("Via: %s", via)
			}
			return
		}
	}
	t.Errorf("not proxied within 30 s: %s", last)
}
