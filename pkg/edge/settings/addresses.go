package settings

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
)

// maxSocketPath is the maximum length of a Unix socket path on Linux. BSD and macOS allow four bytes less.
const maxSocketPath = 107

// memcachedServer strips the scheme that other programs expect in a memcached address.
func memcachedServer(text string) string {
	for _, scheme := range []string{"unix://", "unix:", "tcp://", "memcached://", "memcache://"} {
		if rest, ok := strings.CutPrefix(text, scheme); ok {
			return rest
		}
	}
	return text
}

// checkMemcached returns an error unless server is host:port or a Unix socket path.
func checkMemcached(server string) error {
	if strings.Contains(server, "/") {
		if len(server) > maxSocketPath {
			return fmt.Errorf("the path %s has %d bytes, but a Unix socket path allows at most %d; use a shorter one",
				server, len(server), maxSocketPath)
		}
		return nil
	}
	host, port, err := net.SplitHostPort(server)
	if err == nil && validPort(port) && port != "0" {
		return nil
	}
	if err == nil && port != "" {
		if _, err := net.LookupPort("tcp", port); err == nil && port != "0" { // a name from /etc/services
			return nil
		}
	}
	example := "127.0.0.1:11211"
	if err != nil {
		host = strings.Trim(server, "[]")
	}
	if _, err := netip.ParseAddr(host); err == nil || (host != "" && !strings.ContainsAny(host, ":, ")) {
		example = net.JoinHostPort(host, "11211")
	}
	return fmt.Errorf("%q is neither host:port nor a socket path; write one like %s", server, example)
}

// A clash is a listener whose address another listener already uses.
type clash struct{ field, address, other string }

// clashes finds listeners that cannot be open at once.
func (doc *document) clashes() (list []clash) {
	type listener struct{ field, address string }
	listeners := []listener{{"listen.http", doc.Listen.HTTP}, {"listen.https.listen", doc.Listen.HTTPS.Listen},
		{"listen.dns.listen", doc.Listen.DNS.Listen},
		{"admin.listen", doc.Admin.Listen}, {"gossip.listen", doc.Gossip.Listen}, {"invite.listen", doc.Invite.Listen}}
	for i, l := range listeners {
		for _, earlier := range listeners[:i] {
			if overlap(l.address, earlier.address) {
				list = append(list, clash{l.field, l.address, earlier.field})
				break
			}
		}
	}
	return list
}

// overlap reports whether two listen addresses conflict. Port 0 never conflicts.
func overlap(a, b string) bool {
	hostA, portA, errA := net.SplitHostPort(a)
	hostB, portB, errB := net.SplitHostPort(b)
	if errA != nil || errB != nil || portA != portB || portA == "0" {
		return false
	}
	return hostA == hostB || covers(hostA, hostB) || covers(hostB, hostA)
}

// covers reports whether a listener on host also accepts connections to other.
func covers(host, other string) bool {
	if host == "" || host == "::" {
		return true
	}
	if other == "localhost" {
		other = "127.0.0.1"
	}
	a, err := netip.ParseAddr(other)
	return err == nil && a.Unmap().Is4() &&
		(host == "0.0.0.0" || (host == "localhost" && a == netip.AddrFrom4([4]byte{127, 0, 0, 1})))
}
