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

// rarerVariables outrank SSL_CERT_FILE for some clients, so each is extended if the user has set it.
var rarerVariables = []string{"NIX_SSL_CERT_FILE", "HTTPS_CA_FILE"}

// A bundle is a list of certificates, each as PEM.
type bundle []string

// trust holds the authorities that each kind of client trusts without us. Our variables replace a client's list, so
// they must repeat it.
type trust struct {
	openSSL, curl, requests, node, wget, httplib2, lwp bundle

	rarer    map[string]bundle // by variable
	isCustom bool              // the user has named authorities of their own
}

// readTrust reads the user's variables. wgetFile is the ca_certificate of their wgetrc, or "".
func readTrust(getenv func(string) string, wgetFile string, warnings io.Writer) trust {
	t := trust{rarer: map[string]bundle{}}
	files := bundleReader{}

	own := func(setting string, paths ...string) (all bundle) {
		for _, path := range paths {
			if path == "" {
				continue
			}

			found, err := files.read(path)
			if err != nil {
				warn(warnings, "%s: %v", setting, err)
			}
			all = append(all, found...)
			t.isCustom = true
		}
		return all
	}
	variable := func(name string) bundle { return own(name, getenv(name)) }

	system := files.system()
	if prefix := getenv("CONDA_PREFIX"); prefix != "" {
		conda, _ := files.read(filepath.Join(prefix, "ssl", "cacert.pem")) // not every environment has one
		system = slices.Concat(system, conda)
	}

	file := variable("SSL_CERT_FILE")
	// curl and httpx ignore the folders once they have a file.
	folders := own("SSL_CERT_DIR", filepath.SplitList(getenv("SSL_CERT_DIR"))...)
	general := slices.Concat(system, file, folders)
	if len(general) == 0 {
		warn(warnings, "this system has no list of certificate authorities, so HTTPS to other hosts may fail; "+
			"set SSL_CERT_FILE to one, such as the file that \"python3 -m certifi\" prints")
	}

	t.openSSL = slices.Concat(file.or(system), folders)
	t.curl = variable("CURL_CA_BUNDLE").or(general)
	t.requests = variable("REQUESTS_CA_BUNDLE").or(t.curl)
	t.node = variable("NODE_EXTRA_CA_CERTS")
	t.wget = own("ca_certificate of wgetrc", wgetFile) // wget adds it to the system's list

	for _, name := range rarerVariables {
		if found := variable(name); len(found) > 0 {
			t.rarer[name] = found
		}
	}

	t.httplib2 = variable("HTTPLIB2_CA_CERTS").or(general)
	t.lwp = variable("PERL_LWP_SSL_CA_FILE").or(t.rarer["HTTPS_CA_FILE"]).or(general)
	return t
}

func (b bundle) or(other bundle) bundle {
	if len(b) == 0 {
		return other
	}
	return b
}

// A bundleReader parses each text once, because several variables and links often lead to one long file.
type bundleReader map[string]bundle

func (r bundleReader) system() bundle {
	for _, path := range systemBundles {
		if found, err := r.read(path); err == nil {
			return found
		}
	}
	return nil
}

// read reads a file, or the files of a folder.
func (r bundleReader) read(path string) (all bundle, err error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		text, err := os.ReadFile(path)
		return r.certificatesIn(text), err
	}

	for _, entry := range entries {
		text, _ := os.ReadFile(filepath.Join(path, entry.Name())) // clients skip folders and broken links too
		all = append(all, r.certificatesIn(text)...)
	}
	return all, nil
}

// certificatesIn leaves out all else, such as a private key in the same file.
func (r bundleReader) certificatesIn(text []byte) bundle {
	all, isKnown := r[string(text)]
	if isKnown {
		return all
	}

	plain := bytes.ReplaceAll(text, []byte("\uFEFF"), nil)
	for block, rest := pem.Decode(plain); block != nil; block, rest = pem.Decode(rest) {
		if strings.HasSuffix(block.Type, "CERTIFICATE") {
			all = append(all, string(pem.EncodeToMemory(block)))
		}
	}

	r[string(text)] = slices.Clip(all)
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

	all := slices.Concat(t.openSSL, t.curl, t.requests, t.node, t.wget, t.httplib2, t.lwp)
	for _, found := range t.rarer {
		all = append(all, found...)
	}

	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM([]byte(all.text()))
	return pool
}
