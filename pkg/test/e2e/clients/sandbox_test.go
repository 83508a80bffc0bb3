package clients

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

// insideVariable is set only inside the namespaces.
const insideVariable = "MIRRORNET_CLIENTS_INSIDE"

const (
	mockAddress = "127.0.0.2"
	thirdHost   = "third.example.org"
	filesHost   = "ftp.ensembl.org"
)

// mockedHosts are the only names that resolve inside the namespaces, beside localhost.
var mockedHosts = []string{
	thirdHost, "ensembl.org", "www.ensembl.org", "asia.ensembl.org", "useast.ensembl.org", "uswest.ensembl.org",
	"rest.ensembl.org", "grch37.ensembl.org", "grch37.rest.ensembl.org", "dec2021.archive.ensembl.org",
	"dec2021.rest.ensembl.org", "e105.ensembl.org", "e105.rest.ensembl.org", filesHost,
}

// isolate runs the calling test again in namespaces that have only loopback. It returns true in that inner run.
func isolate(t *testing.T) (inside bool) {
	if os.Getenv(insideVariable) != "" {
		return true
	}

	folder := t.TempDir()
	hosts := "127.0.0.1 localhost\n" + mockAddress + " " + strings.Join(mockedHosts, " ") + "\n"
	writeFile(t, filepath.Join(folder, "hosts"), hosts)
	writeFile(t, filepath.Join(folder, "nsswitch.conf"), "passwd: files\ngroup: files\nhosts: files\n")

	const setup = `PATH=$PATH:/usr/sbin:/sbin ip link set lo up
		mount --bind "$0/hosts" /etc/hosts
		mount --bind "$0/nsswitch.conf" /etc/nsswitch.conf
		exec "$@"`
	isolated := func(args ...string) *exec.Cmd {
		unshare := []string{"--map-root-user", "--net", "--mount", "sh", "-ec", setup, folder}
		return exec.CommandContext(t.Context(), "unshare", append(unshare, args...)...)
	}
	if out, err := isolated("true").CombinedOutput(); err != nil {
		t.Skipf("needs Linux namespaces, unshare and ip: %v %s", err, out)
	}

	e2e.Build(t, e2e.Root(t), t.TempDir()) // the inner run cannot download modules

	selection := "^" + t.Name() + "$"
	if _, subtests, ok := strings.Cut(flag.Lookup("test.run").Value.String(), "/"); ok {
		selection += "/" + subtests
	}

	inner := isolated(os.Args[0], "-test.run="+selection, "-test.v", "-test.timeout=15m",
		fmt.Sprint("-test.short=", testing.Short()), "-test.parallel=8", fmt.Sprint("-load-time=", *loadTime))
	inner.Env = append(slices.DeleteFunc(os.Environ(), isNetworkSetting), insideVariable+"=1", "TMPDIR="+folder)

	out, err := inner.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Error(err)
	}
	return false
}

// isNetworkSetting reports whether a variable names this machine's proxy or its trusted certificates.
func isNetworkSetting(variable string) bool {
	name, _, _ := strings.Cut(strings.ToUpper(variable), "=")
	return strings.HasSuffix(name, "_PROXY") || strings.HasSuffix(name, "_CA_BUNDLE") ||
		strings.HasPrefix(name, "SSL_CERT_") || strings.HasSuffix(name, "_CA_CERTS") ||
		strings.HasSuffix(name, "_CA_FILE") || name == "WGETRC"
}

func writeFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// A mock stands for Ensembl and for a third host. It answers "mock of HOST" by HTTP and HTTPS.
type mock struct {
	certificate string // in PEM
	roots       string // a file with the certificate's issuer

	mu       sync.Mutex
	requests []string
	files    http.Handler // if set, it answers for filesHost
}

func startMock(t *testing.T) *mock {
	authority := newCertificate(t, &x509.Certificate{Subject: pkix.Name{CommonName: "the user's own authority"},
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}, nil)
	own := newCertificate(t, &x509.Certificate{Subject: pkix.Name{CommonName: "mock"},
		DNSNames: mockedHosts}, authority)

	m := &mock{certificate: encode(own), roots: filepath.Join(t.TempDir(), "roots.pem")}
	writeFile(t, m.roots, encode(authority))

	server := &http.Server{Handler: m, ErrorLog: log.New(io.Discard, "", 0)}
	t.Cleanup(func() { server.Close() })

	plain, err := net.Listen("tcp", mockAddress+":80")
	if err != nil {
		t.Fatal(err)
	}
	go server.Serve(plain)

	secure, err := tls.Listen("tcp", mockAddress+":443", &tls.Config{Certificates: []tls.Certificate{*own}})
	if err != nil {
		t.Fatal(err)
	}
	go server.Serve(secure)

	return m
}

func (m *mock) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	m.requests = append(m.requests, r.Host+r.URL.Path)
	files := m.files
	m.mu.Unlock()

	if files != nil && r.Host == filesHost {
		files.ServeHTTP(w, r)
		return
	}
	fmt.Fprint(w, "mock of ", r.Host)
}

// take returns the requests since its last call.
func (m *mock) take() []string {
	m.mu.Lock()
	defer m.mu.Unlock()

	requests := m.requests
	m.requests = nil
	return requests
}

// newCertificate signs a certificate for a new key. Without an issuer, it signs itself.
func newCertificate(t *testing.T, template *x509.Certificate, issuer *tls.Certificate) *tls.Certificate {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}

	template.NotBefore, template.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: template, PrivateKey: key}
	}

	signed, err := x509.CreateCertificate(rand.Reader, template, issuer.Leaf, key.Public(), issuer.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}

	leaf, err := x509.ParseCertificate(signed)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Certificate{Certificate: [][]byte{signed}, PrivateKey: key, Leaf: leaf}
}

func encode(c *tls.Certificate) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Leaf.Raw}))
}
