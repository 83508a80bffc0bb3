package node

import (
	"crypto/x509"
	"net"
	"net/netip"
	"strings"
	"testing"
)

func TestURLToOpen(t *testing.T) {
	for _, test := range []struct{ socket, certified, regionURL, want string }{
		{"0.0.0.0:8443", "", "", "https://localhost:8443"},
		{"[::]:8443", "localhost", "https://asia.test", "https://localhost:8443"},
		{"[::]:8443", "127.0.0.1", "", "https://127.0.0.1:8443"},
		{"127.0.0.1:8443", "a.test localhost", "", "https://localhost:8443"},
		{"[::1]:8443", "::1", "", "https://[::1]:8443"},
		{"[fe80::1%eth0]:8443", "", "", "https://[fe80::1%25eth0]:8443"},
		{"192.0.2.1:8443", "localhost 192.0.2.1", "", "https://192.0.2.1:8443"},
		{"[::]:8443", "*.example.org", "https://asia.example.org", "https://asia.example.org"},
		{"[::]:8443", "*.a.test a.test", "http://a.test:8080", "https://a.test:8443"},
	} {
		var cert x509.Certificate
		for name := range strings.FieldsSeq(test.certified) {
			if ip := net.ParseIP(name); ip != nil {
				cert.IPAddresses = append(cert.IPAddresses, ip)
			} else {
				cert.DNSNames = append(cert.DNSNames, name)
			}
		}

		socket := net.TCPAddrFromAddrPort(netip.MustParseAddrPort(test.socket))
		if got := secureURL(socket, &cert, test.regionURL); got != test.want {
			t.Errorf("%s with a certificate for %q in the region %q: got %s, want %s",
				test.socket, test.certified, test.regionURL, got, test.want)
		}
	}
}
