package main

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/cmd/edge/internal/edgetest"
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/edge"
)

// zeros is an endless body.
type zeros struct{}

func (zeros) Read(b []byte) (int, error) { clear(b); return len(b), nil }

// One HTTP/2 connection carries all requests between two edges. An upload that the origin does not read must not block
// the others.
func TestStuckUpload(t *testing.T) {
	stuck, release := make(chan struct{}), make(chan struct{})
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/stuck" {
			close(stuck)
			<-release
			return
		}
		body, _ := io.ReadAll(r.Body)
		w.Write(body)
	}))
	defer origin.Close()
	defer close(release)
	a, dir := edgetest.NewAuthority(t), t.TempDir()
	certFile, keyFile := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	cert, key := a.Pair(time.Now().Add(time.Hour))
	edgetest.WriteFile(t, certFile, cert)
	edgetest.WriteFile(t, keyFile, key)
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
	tr := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}
	defer tr.CloseIdleConnections()
	put := func(path string, body io.Reader) (string, error) {
		r, err := http.NewRequestWithContext(t.Context(), "PUT", "https://"+n.https+path, body)
		if err != nil {
			return "", err
		}
		resp, err := tr.RoundTrip(r)
		if err != nil {
			return "", err
		}
		defer resp.Body.Close()
		got, err := io.ReadAll(resp.Body)
		return string(got), err
	}
	const small = 50_000
	if got, err := put("/small", strings.NewReader(strings.Repeat("x", small))); len(got) != small || err != nil {
		t.Fatalf("%d bytes, %v", len(got), err)
	}
	sent := make(chan struct{}, 1<<20)
	go put("/stuck", io.TeeReader(zeros{}, signalWriter(sent)))
	<-stuck
	for quiet := false; !quiet; { // until the upload stalls
		select {
		case <-sent:
		case <-time.After(500 * time.Millisecond):
			quiet = true
		}
	}
	done := make(chan error, 1)
	go func() {
		_, err := put("/small", strings.NewReader(strings.Repeat("x", small)))
		done <- err
	}()
	select {
	case err := <-done:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(20 * time.Second): // before a timeout of the edge ends the first upload
		t.Error("another upload over the same connection does not get through")
	}
}

// signalWriter signals each write on its channel.
type signalWriter chan struct{}

func (c signalWriter) Write(b []byte) (int, error) {
	select {
	case c <- struct{}{}:
	default:
	}
	return len(b), nil
}
