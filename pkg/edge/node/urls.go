package node

import (
	"crypto/x509"
	"net"
	"net/url"
	"slices"
	"strings"
)

// servingLines tells a person which URLs to open. It reads the sockets, because a port may be 0 in the settings.
func (n *node) servingLines(l *listeners) string {
	host, port := reachable(l.http.socket.Addr())
	lines := "serving " + baseURL("http", host, port) + "\n"
	if l.https == nil {
		return lines
	}

	var certified x509.Certificate
	if n.cert.files != nil {
		certified = *n.cert.files.current.Load().Leaf
	} else {
		certified.DNSNames = n.cert.names() // ACME may not have issued the certificates yet
	}

	own, _ := n.maps.Map().Region(n.config.Region)
	return lines + "serving " + secureURL(l.https.socket.Addr(), &certified, own.URL) + "\n"
}

// secureURL returns a URL of the HTTPS listener, if possible with a host for which the certificate is valid.
func secureURL(socket net.Addr, cert *x509.Certificate, regionURL string) string {
	host, port := reachable(socket)

	local := []string{host}
	if host == "localhost" || host == "127.0.0.1" {
		local = []string{"127.0.0.1", "localhost"}
	}
	for _, name := range local {
		if cert.VerifyHostname(name) == nil {
			return baseURL("https", name, port)
		}
	}

	if strings.HasPrefix(regionURL, "https://") {
		return regionURL
	}

	isExact := func(name string) bool { return !strings.HasPrefix(name, "*") }
	if i := slices.IndexFunc(cert.DNSNames, isExact); i >= 0 {
		host = cert.DNSNames[i]
	}
	return baseURL("https", host, port)
}

// reachable returns the host and port at which this machine reaches a socket. A wildcard address becomes localhost,
// because a socket from systemd may accept only one of IPv4 and IPv6.
func reachable(socket net.Addr) (host, port string) {
	host, port, _ = net.SplitHostPort(socket.String())
	if net.ParseIP(host).IsUnspecified() {
		return "localhost", port
	}
	return host, port
}

func baseURL(scheme, host, port string) string {
	return (&url.URL{Scheme: scheme, Host: net.JoinHostPort(host, port)}).String()
}
