package runcmd

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// systemBundles lists where systems keep their authorities. The first file that exists counts.
var systemBundles = []string{
	"/etc/ssl/certs/ca-certificates.crt", // Debian, Arch
	"/etc/pki/tls/certs/ca-bundle.crt",   // Red Hat
	"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
	"/etc/ssl/ca-bundle.pem", // SUSE
	"/etc/ssl/cert.pem",      // macOS, Alpine
}

// A bundle is a list of certificates, each as PEM.
type bundle []string

// trust holds the authorities that each kind of client trusts without us. Our variables replace a client's list, so
// they must repeat it.
type trust struct {
	openSSL, curl, requests, node, wget bundle
	isCustom                            bool // the user has named authorities of their own
}

// readTrust reads the user's variables. wgetFile is the ca_certificate of their wgetrc, or "".
func readTrust(getenv func(string) string, wgetFile string, warnings io.Writer) trust {
	var t trust
	own := func(setting string, paths ...string) (all bundle) {
		for _, path := range paths {
			if path == "" {
				continue
			}

			found, err := readBundle(path)
			if err != nil {
				warn(warnings, "%s: %v", setting, err)
			}
			all = append(all, found...)
			t.isCustom = true
		}
		return all
	}
	variable := func(name string) bundle { return own(name, getenv(name)) }

	system := readSystemBundle()
	file := variable("SSL_CERT_FILE")
	// curl and httpx ignore the folders once they have a file.
	folders := own("SSL_CERT_DIR", filepath.SplitList(getenv("SSL_CERT_DIR"))...)
	general := slices.Concat(system, file, folders)

	t.openSSL = slices.Concat(file.or(system), folders)
	t.curl = variable("CURL_CA_BUNDLE").or(general)
	t.requests = variable("REQUESTS_CA_BUNDLE").or(t.curl)
	t.node = variable("NODE_EXTRA_CA_CERTS")
	t.wget = own("ca_certificate of wgetrc", wgetFile) // wget adds it to the system's list
	return t
}

func (b bundle) or(other bundle) bundle {
	if len(b) == 0 {
		return other
	}
	return b
}

func readSystemBundle() bundle {
	for _, path := range systemBundles {
		if found, err := readBundle(path); err == nil {
			return found
		}
	}
	return nil
}

// readBundle reads a file, or the files of a folder.
func readBundle(path string) (all bundle, err error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		text, err := os.ReadFile(path)
		return certificatesIn(text), err
	}

	for _, entry := range entries {
		text, _ := os.ReadFile(filepath.Join(path, entry.Name())) // clients skip folders and broken links too
		all = append(all, certificatesIn(text)...)
	}
	return all, nil
}

// certificatesIn leaves out all else, such as a private key in the same file.
func certificatesIn(text []byte) (all bundle) {
	text = bytes.ReplaceAll(text, []byte("\uFEFF"), nil)

	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if strings.HasSuffix(block.Type, "CERTIFICATE") {
			all = append(all, string(pem.EncodeToMemory(block)))
		}
	}
	return all
}

// text returns each certificate once, because clients parse the whole file at each start.
func (b bundle) text() string {
	var text strings.Builder
	seen := map[string]bool{}

	for _, certificate := range b {
		if !seen[certificate] {
			text.WriteString(certificate)
		}
		seen[certificate] = true
	}
	return text.String()
}

// pool returns the authorities for the requests that we send on behalf of any client. nil stands for the system's.
func (t trust) pool() *x509.CertPool {
	if !t.isCustom {
		return nil
	}

	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM([]byte(slices.Concat(t.openSSL, t.curl, t.requests, t.node, t.wget).text()))
	return pool
}
