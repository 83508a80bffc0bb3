package settings

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"os"
	"time"

	"mirrornet/pkg/textfile"
)

// https parses the settings for the HTTPS listener and for HTTPS between edges into c.
func (doc *document) https(c *Config, report reportFunc) {
	doc.acme(c, report)

	h := doc.Listen.HTTPS
	c.HTTPS = h.Listen
	c.CertFile, c.CertKeyFile = h.CertFile, h.KeyFile

	if h.Listen != "" {
		if _, port, err := net.SplitHostPort(h.Listen); err != nil || !validPort(port) {
			report("listen.https.listen", "%q is not an address with a port; write one like 0.0.0.0:8443", h.Listen)
		}

		switch {
		case c.ACME.Enabled() && h.CertFile == "" && h.KeyFile == "":
		case h.CertFile == "":
			report("listen.https.cert_file",
				"is required with listen.https.listen; write the path of a PEM file with the certificate and its chain")
		case h.KeyFile == "":
			report("listen.https.key_file",
				"is required with listen.https.listen; write the path of a PEM file with the certificate's key")
		default:
			if _, err := LoadCertificate(h.CertFile, h.KeyFile); err != nil {
				report("listen.https.cert_file", "%v", err)
			}
		}
	} else if h.CertFile != "" || h.KeyFile != "" {
		report("listen.https.listen", "is required with a certificate; write an address like 0.0.0.0:8443")
	}

	if doc.AdvertiseCAFile != "" {
		var err error
		if c.Roots, err = LoadRoots(doc.AdvertiseCAFile); err != nil {
			report("advertise_ca_file", "%v", err)
		}
	}
}

// httpsText describes the HTTPS listener, if there is one.
func (c Config) httpsText() string {
	if c.HTTPS == "" {
		return ""
	}
	text := ", https " + c.HTTPS
	if pair, err := LoadCertificate(c.CertFile, c.CertKeyFile); err == nil {
		text += " (certificate until " + pair.Leaf.NotAfter.UTC().Format(time.DateOnly) + ")"
	}
	if c.ACME.Enabled() {
		text += " (certificates from " + c.ACME.Directory + ")"
	}
	return text
}

// LoadRoots returns the system's certificate authorities plus those in file.
func LoadRoots(file string) (*x509.CertPool, error) {
	text, err := readPEM(file)
	if err != nil {
		return nil, err
	}
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	if !pool.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s contains no PEM certificate; write the certificate of the authority that signed the "+
			"servers' certificates", file)
	}
	return pool, nil
}

// readPEM reads a PEM file, which may be in UTF-16. Text outside the PEM blocks may have any encoding.
func readPEM(file string) ([]byte, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if text, err := textfile.Decode(data); err == nil {
		return text, nil
	}
	return data, nil
}

// LoadCertificate reads a certificate and its key from PEM files.
func LoadCertificate(certFile, keyFile string) (*tls.Certificate, error) {
	cert, err := readPEM(certFile)
	if err != nil {
		return nil, err
	}
	key, err := readPEM(keyFile)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("%s with %s: %w", certFile, keyFile, err)
	}
	return &pair, nil
}
