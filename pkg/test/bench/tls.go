//go:build linux

package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"

	"mirrornet/pkg/test/kit/selfsigned"
)

// cipherSuite is used by all servers, with TLS 1.3 and X25519. conf/openssl.cnf has the same settings.
const cipherSuite = tls.TLS_AES_128_GCM_SHA256

func (r *rig) certFile() string { return filepath.Join(r.dir, "cert.pem") }

// setUpTLS creates the certificate, and configures OpenSSL for all child processes.
func (r *rig) setUpTLS() error {
	file, err := r.file("openssl.cnf")
	if err != nil {
		return err
	}
	return errors.Join(os.Setenv("OPENSSL_CONF", file), selfsigned.Write(r.certFile()))
}

// clientTLS returns a configuration that fails the handshake unless the server uses the common certificate, TLS
// version, key exchange and cipher suite.
func clientTLS(certFile string) (*tls.Config, error) {
	roots, err := selfsigned.Roots(certFile)
	return &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS13, CurvePreferences: []tls.CurveID{tls.X25519},
		VerifyConnection: func(s tls.ConnectionState) error {
			if s.CipherSuite != cipherSuite {
				return fmt.Errorf("the cipher suite is %s, not %s", tls.CipherSuiteName(s.CipherSuite),
					tls.CipherSuiteName(cipherSuite))
			}
			return nil
		}}, err
}

// url returns the base URL that the load generator uses.
func (s *server) url() string {
	if s.TLS {
		return "https://" + s.TLSAddr
	}
	return "http://" + s.Addr
}

func (s *server) varnishSocket() string { return filepath.Join(s.Dir, "varnish.sock") }

// startHitch starts Varnish's TLS proxy. It shares Varnish's core, and its CPU time counts as Varnish's.
func (s *server) startHitch(r *rig) error {
	host, port, _ := net.SplitHostPort(s.TLSAddr)
	args := []string{"--frontend=[" + host + "]:" + port, "--backend=" + s.varnishSocket(), "--workers=1",
		"--backlog=4096", "--write-proxy-v2", "--alpn-protos=h2,http/1.1", "--tls-protos=TLSv1.3", "--ocsp-dir=",
		"--log-level=0"}
	if s.Root {
		args = append(args, "--user=nobody")
	}
	return s.run(r, "hitch", append(args, s.Cert)...)
}

// unavailable returns the reason why a server cannot be measured in a row, or "".
func (r *rig) unavailable(name string, row row) string {
	switch {
	case row.setup.HTTP2 && r.versions["h2load"] == "":
		return "h2load is not installed"
	case row.setup.TLS && name == "varnish" && r.versions["hitch"] == "":
		return "hitch is not installed"
	case row.client && name == "trafficserver":
		return "it has no configuration for this row"
	}
	return ""
}
