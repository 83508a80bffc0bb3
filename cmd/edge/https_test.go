package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/edgefiles"
)

func TestServeHTTPS(t *testing.T) {
	parallelWithoutDetector(t)
	var asked atomic.Int32
	c, trust := httpsConfig(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet { // health checks use HEAD
			asked.Add(1)
		}
		w.Header().Set("Cache-Control", "max-age=600")
		fmt.Fprint(w, r.Header.Get("X-Forwarded-Proto"))
	})
	n := start(t, c)

	client := func(change func(*http.Transport)) *http.Client {
		tr := &http.Transport{TLSClientConfig: trust.Clone(), ForceAttemptHTTP2: true}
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
		resp, body, err := get(plain, "https://"+n.config.HTTPS+"/a")
		must(t, err)
		if resp.ProtoMajor != 2 || body != "https" || !strings.Contains(resp.Header.Get("Cache-Status"), want) {
			t.Errorf("request %d: %s, scheme %q, %s", i, resp.Proto, body, resp.Header.Get("Cache-Status"))
		}
	}
	if resp, body, err := get(plain, "http://"+n.config.HTTP+"/a"); err != nil || body != "http" ||
		!strings.Contains(resp.Header.Get("Cache-Status"), "uri-miss") || asked.Load() != 2 {
		t.Errorf("HTTP must have its own cache entry: %q %v, %d origin requests", body, err, asked.Load())
	}
	http1 := client(func(tr *http.Transport) {
		tr.ForceAttemptHTTP2 = false
		tr.TLSClientConfig.MaxVersion = tls.VersionTLS12
	})
	if resp, _, err := get(http1, "https://"+n.config.HTTPS+"/a"); err != nil || resp.ProtoMajor != 1 ||
		resp.TLS.Version != tls.VersionTLS12 {
		t.Errorf("TLS 1.2, HTTP/1.1: %v", err)
	}
	old := client(func(tr *http.Transport) {
		tr.TLSClientConfig.MinVersion, tr.TLSClientConfig.MaxVersion = tls.VersionTLS10, tls.VersionTLS11
	})
	_, _, err := get(old, "https://"+c.HTTPS+"/a")
	if err == nil || !strings.Contains(err.Error(), "protocol version") {
		t.Errorf("TLS 1.1: %v", err)
	}

	// A new certificate is in use without a restart, and no connection is lost.
	trust = addCertificate(t, &c)
	n.eventually("the new certificate", func() error {
		_, _, err := get(client(func(*http.Transport) {}), "https://"+c.HTTPS+"/a")
		if _, isOld := errors.AsType[x509.UnknownAuthorityError](err); !isOld {
			must(t, err)
		}
		return err
	})
	if _, _, err := get(plain, "https://"+c.HTTPS+"/a"); err != nil { // it trusts only the old certificate
		t.Errorf("the connection from before: %v", err)
	}
}

// Nodes in different regions use HTTPS between them, with certificates from a private authority.
func TestHopsOverHTTPS(t *testing.T) {
	parallelWithoutDetector(t)
	authority, dir := edgefiles.NewAuthority(t), t.TempDir()
	pair := filepath.Join(dir, "pair.pem")
	edgefiles.WriteFile(t, pair, slices.Concat(authority.Pair(time.Now().Add(time.Hour))))
	roots, err := settings.LoadRoots(authority.File(dir))
	must(t, err)

	f := &fleet{keyFile: gossipKeyFile(t)}
	for _, name := range []region.Name{"asia", "europe"} {
		f.origin = startOrigin(t, func(w http.ResponseWriter, r *http.Request) {
			client, scheme := r.Header.Get("X-Forwarded-For"), r.Header.Get("X-Forwarded-Proto")
			fmt.Fprintf(w, "%s, for %s by %s", name, client, scheme)
		})

		n := f.prepare(t, name, twoRegionFiles)
		c := &n.config
		c.HTTPS, c.Roots = freeAddress(t), roots
		c.CertFile, c.CertKeyFile = pair, pair
		c.Advertise = "https://" + c.HTTPS
		n.run()
	}

	europe := f.nodes[1]
	for accept, version := range map[string]string{"application/json": "2.0", "*/*": "1.1"} {
		europe.await("<asia, for 192.0.2.77 by http> via <"+version+" asia-1, 1.1 europe-1>", func() string {
			r, _ := http.NewRequest("POST", "http://"+europe.config.HTTP+"/a", strings.NewReader("x"))
			r.Host = "asia.example.test"
			r.Header.Set("X-Forwarded-For", "192.0.2.77")
			r.Header.Set("Authorization", "Basic c2VjcmV0")
			r.Header.Set("Accept", accept)

			resp, body := sendVia(t, oneShot.Transport, r)
			return fmt.Sprintf("<%s> via <%s>", body, strings.Join(resp.Header.Values("Via"), ", "))
		})
	}
}

// curl opens a connection for each request, and prefers HTTP/2.
func TestNewHTTPSConnectionsAreAnswered(t *testing.T) {
	parallelWithoutDetector(t)
	config, trust := httpsConfig(t, protocolOrigin)
	n := start(t, config)

	for _, major := range []int{1, 2} {
		for range 40 {
			client := &http.Transport{TLSClientConfig: trust.Clone(), ForceAttemptHTTP2: major == 2}
			resp, body := getVia(t, client, "https://"+n.config.HTTPS+"/a")
			client.CloseIdleConnections()

			if resp.ProtoMajor != major || body != "hello" {
				t.Fatalf("%s %s with the body %q, want HTTP/%d and hello", resp.Proto, resp.Status, body, major)
			}
		}
	}
}
