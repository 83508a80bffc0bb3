package settings

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"mirrornet/pkg/util/textfile"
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
		case (c.ACME.Enabled() || doc.networkUnknown) && h.CertFile == "" && h.KeyFile == "":
		case h.CertFile == "":
			report("listen.https.cert_file",
				"is required with %s, unless the node has %s; "+
					"write the path of a PEM file with the certificate and its chain",
				named("listen.https.listen"), named("listen.https.acme.email"))
		case h.KeyFile == "":
			report("listen.https.key_file",
				"is required with %s; write the path of a PEM file with the certificate's key",
				named("listen.https.listen"))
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

// A KeyPair is the content of a certificate's files.
type KeyPair struct {
	tls.Certificate
	// Damage tells why clients may be unable to verify the chain, although it can be served. It is nil for a whole file.
	Damage error
}

// LoadCertificate reads a certificate and its key from PEM files.
func LoadCertificate(certFile, keyFile string) (*KeyPair, error) {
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

	loaded := &KeyPair{Certificate: pair}
	if !isWholeChain(cert) {
		loaded.Damage = fmt.Errorf("%s is cut off or damaged, so clients may refuse its chain; copy it again", certFile)
	}
	return loaded, nil
}

// isWholeChain finds the damage that [tls.X509KeyPair] passes over, which is all damage behind the first certificate.
func isWholeChain(text []byte) bool {
	const begin = "-----BEGIN"
	begun := bytes.Count(append([]byte("\n"), text...), []byte("\n"+begin))

	blocks := 0
	for {
		block, rest := pem.Decode(text)
		if block == nil {
			break
		}
		blocks, text = blocks+1, rest

		var value asn1.RawValue // not a certificate, because Go refuses some that clients accept
		_, err := asn1.Unmarshal(block.Bytes, &value)
		if err != nil && block.Type == "CERTIFICATE" {
			return false
		}
	}

	tail := string(bytes.TrimSpace(text))
	endsInBegin := tail != "" && strings.HasPrefix(begin, tail)
	endsInZeros := strings.HasSuffix(tail, "\x00\x00") // as a power cut leaves them

	return blocks == begun && !endsInBegin && !endsInZeros
}
