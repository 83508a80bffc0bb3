package node

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/kit/edgefiles"
)

func serial(c *certificate) int64 { return c.current.Load().Leaf.SerialNumber.Int64() }

func TestCertificateReload(t *testing.T) {
	a, dir := edgefiles.NewAuthority(t), t.TempDir()
	certFile, keyFile := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	put := func(cert, key []byte) { edgefiles.WriteFile(t, certFile, cert); edgefiles.WriteFile(t, keyFile, key) }
	soon, now := time.Now().Add(time.Hour), time.Now()
	put(a.Pair(soon)) // serial 2, after the authority's own
	var log bytes.Buffer
	c, err := openCertificate(certFile, keyFile, slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil || serial(c) != 2 {
		t.Fatal(err)
	}
	poll := func(want int64, wantErr string) {
		t.Helper()
		_, err := c.poll(now)
		if err == nil && wantErr != "" || err != nil && (wantErr == "" || !strings.Contains(err.Error(), wantErr)) ||
			serial(c) != want {
			t.Errorf("serial %d, %v; want %d, %q", serial(c), err, want, wantErr)
		}
	}
	poll(2, "")
	put(a.Pair(soon))
	poll(2, "") // the files may still be incomplete
	poll(3, "")
	poll(3, "")
	cert, key := a.Pair(soon)
	edgefiles.WriteFile(t, certFile, cert) // the key follows later
	poll(3, "")
	edgefiles.WriteFile(t, keyFile, key)
	poll(3, "")
	poll(4, "")
	edgefiles.WriteFile(t, certFile, []byte("no certificate"))
	poll(4, "")
	poll(4, certFile+" with "+keyFile)
	poll(4, "") // the error is reported once
	if err := c.Reload(now); err == nil || serial(c) != 4 {
		t.Errorf("HUP with a bad file: %v", err)
	}
	other, _ := a.Pair(soon)
	edgefiles.WriteFile(t, certFile, other)
	poll(4, "")
	poll(4, "private key does not match")
	put(a.Pair(now.Add(-time.Hour)))
	poll(4, "")
	poll(4, "is valid only from")
	if err := os.Remove(keyFile); err != nil {
		t.Fatal(err)
	}
	poll(4, "")
	poll(4, "no such file")
	put(a.Pair(soon))
	if err := c.Reload(now); err != nil || serial(c) != 7 {
		t.Errorf("HUP: %v, serial %d", err, serial(c))
	}
	// At start-up, an expired certificate is better than no listener.
	put(a.Pair(now.Add(-time.Hour)))
	log.Reset()
	if c, err = openCertificate(certFile, keyFile, c.logger); err != nil ||
		!strings.Contains(log.String(), "is not currently valid") {
		t.Errorf("at the start: %v, %s", err, log.String())
	}
}

// pairFile writes a certificate and its key into one file.
func pairFile(t *testing.T, file string, from, until time.Time) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{NotBefore: from, NotAfter: until}

	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	key, _ := x509.MarshalPKCS8PrivateKey(private)

	edgefiles.WriteFile(t, file, append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...))
}

func TestRejectedCertificateIsRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file, start := filepath.Join(t.TempDir(), "pair.pem"), time.Now()
		pairFile(t, file, start, start.Add(time.Hour))

		var log bytes.Buffer
		files, err := openCertificate(file, file, slog.New(slog.NewTextHandler(&log, nil)))
		if err != nil {
			t.Fatal(err)
		}
		c := &certificates{files: files}
		go c.Run(t.Context())

		pairFile(t, file, start.Add(time.Minute), start.Add(2*time.Hour))
		time.Sleep(30 * time.Second)
		if s := c.status(); s.Expiry.Sub(start) != time.Hour || len(s.Problems) != 1 {
			t.Errorf("before the new certificate is valid: %+v", s)
		}

		synctest.Sleep(35 * time.Second)
		if s := c.status(); s.Expiry.Sub(start) != 2*time.Hour || len(s.Problems) != 0 {
			t.Errorf("after that: %+v", s)
		}
		if strings.Count(log.String(), "rejected") != 1 {
			t.Errorf("want one error: %s", &log)
		}
	})
}

func TestExpiringDependsOnTheLifetime(t *testing.T) {
	const day = 24 * time.Hour
	file, now := filepath.Join(t.TempDir(), "pair.pem"), time.Now()

	for _, test := range []struct {
		lifetime, left time.Duration
		want           int
	}{
		{6 * day, 2 * day, 0},
		{6 * day, 20 * time.Hour, 1},
		{90 * day, 8 * day, 0},
		{90 * day, 6 * day, 1},
		{90 * day, -day, 1},
	} {
		pairFile(t, file, now.Add(test.left-test.lifetime), now.Add(test.left))
		files, err := openCertificate(file, file, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}

		if got := (&certificates{files: files}).expiring(now); got != test.want {
			t.Errorf("%+v: got %d", test, got)
		}
	}
}

// chainOfThree returns a root, an intermediate authority, and a function that issues a leaf with its key.
func chainOfThree(t *testing.T) (root, middle string, issue func() (leaf, key string)) {
	sign := func(name string, parent *x509.Certificate, signer ed25519.PrivateKey) (
		*x509.Certificate, ed25519.PrivateKey, string) {
		public, private, _ := ed25519.GenerateKey(nil)
		cert := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(time.Hour),
			IsCA: name != "leaf", BasicConstraintsValid: true}
		if parent == nil {
			parent, signer = cert, private
		}

		der, err := x509.CreateCertificate(rand.Reader, cert, parent, public, signer)
		if err != nil {
			t.Fatal(err)
		}
		return cert, private, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}

	rootCert, rootKey, root := sign("root", nil, nil)
	middleCert, middleKey, middle := sign("middle", rootCert, rootKey)

	return root, middle, func() (string, string) {
		_, private, leaf := sign("leaf", middleCert, middleKey)
		der, _ := x509.MarshalPKCS8PrivateKey(private)
		return leaf, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
	}
}

func TestDamagedChainNeverReplacesAGoodOne(t *testing.T) {
	root, middle, issue := chainOfThree(t)
	lines := strings.SplitAfter(middle, "\n")

	for _, test := range []struct {
		name, chain         string // behind the leaf
		replaces, isDamaged bool
	}{
		{name: "whole", chain: middle + root, replaces: true},
		{name: "without the root", chain: middle, replaces: true},
		{name: "CRLF and remarks", chain: strings.ReplaceAll("issuer\n"+middle+"# end", "\n", "\r\n"), replaces: true},
		{name: "no last line end", chain: strings.TrimSpace(middle), replaces: true},
		{name: "cut behind the leaf"},
		{name: "cut in BEGIN", chain: middle[:7], isDamaged: true},
		{name: "cut in the second", chain: middle[:200], isDamaged: true},
		{name: "cut in END", chain: middle[:len(middle)-4], isDamaged: true},
		{name: "cut in the third", chain: middle + root[:200], isDamaged: true},
		{name: "cut, and then continued", chain: lines[0] + lines[1] + root, isDamaged: true},
		{name: "a line is missing", chain: strings.Replace(middle, lines[2], "", 1), isDamaged: true},
		{name: "zeros", chain: strings.Repeat("\x00", len(middle)), isDamaged: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir, logger := t.TempDir(), slog.New(slog.DiscardHandler)
			certFile, keyFile := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
			renew := func(chain string) {
				leaf, key := issue()
				edgefiles.WriteFile(t, certFile, []byte(leaf+chain))
				edgefiles.WriteFile(t, keyFile, []byte(key))
			}

			renew(middle + root)
			c, err := openCertificate(certFile, keyFile, logger)
			if err != nil {
				t.Fatal(err)
			}
			old := c.current.Load()

			renew(test.chain)
			err = c.Reload(time.Now())
			if replaced := c.current.Load() != old; replaced != test.replaces || (c.problems(time.Now()) == nil) != replaced {
				t.Errorf("replaced = %v, %v, with the warnings %q", replaced, err, c.problems(time.Now()))
			}

			if err := c.Reload(time.Now().Add(2 * time.Hour)); err != nil {
				t.Errorf("it does not replace an expired one: %v", err)
			}

			c, err = openCertificate(certFile, keyFile, logger)
			if err != nil || (c.problems(time.Now()) != nil) != test.isDamaged {
				t.Errorf("at the start: %v, want a warning = %v", err, test.isDamaged)
			}
		})
	}
}
