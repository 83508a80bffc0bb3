package settings

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strconv"
	"sync"
	"time"

	"mirrornet/pkg/edge"
)

// dnsSettings is the listen.dns section as written.
type dnsSettings struct {
	Listen string   `yaml:"listen"`
	Names  []string `yaml:"names"`
	TTL    string   `yaml:"ttl"`
	Limit  string   `yaml:"limit"`
}

// DNS is the parsed listen.dns section.
type DNS struct {
	Listen string // empty disables the DNS server
	Names  []string
	TTL    time.Duration
	Limit  int // -1 means unlimited
}

var serverName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(
		`^([A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?\.)+[A-Za-z]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?\.?$`)
})

func (doc *document) dns(c *Config, report reportFunc) {
	d := doc.Listen.DNS

	for i, a := range doc.Addresses {
		addr, err := netip.ParseAddr(a)
		if err != nil || addr.Zone() != "" || addr.IsUnspecified() || addr.IsMulticast() {
			report(fmt.Sprintf("addresses[%d]", i), "%q is not an IP address of a node; write one like 198.51.100.7", a)
			continue
		}
		c.Addresses = append(c.Addresses, addr.Unmap())
	}
	if len(doc.Addresses) > edge.MaxAddresses {
		report("addresses", "%d addresses exceed the limit of %d per node; remove some",
			len(doc.Addresses), edge.MaxAddresses)
	}

	ttl, err := ParseDuration(d.TTL)
	if err != nil || ttl < time.Second || ttl > 24*time.Hour || ttl%time.Second != 0 {
		report("listen.dns.ttl", "%q is not a duration in whole seconds up to a day; write %s",
			d.TTL, ungroupedOr(d.TTL, "one like 20s"))
	}
	limit, err := strconv.Atoi(d.Limit)
	if err != nil || limit < 0 || limit > 1_000_000 {
		report("listen.dns.limit", "%q is not a number up to 1000000; write %s",
			d.Limit, ungroupedOr(d.Limit, "one like 500, or 0 for no limit"))
	}
	c.DNS = DNS{Listen: d.Listen, Names: d.Names, TTL: ttl, Limit: cmp.Or(limit, -1)}

	for i, n := range d.Names {
		if len(n) > 253 || !serverName().MatchString(n) {
			report(fmt.Sprintf("listen.dns.names[%d]", i), "%q is not a hostname; write one like ns1.example.org", n)
		}
	}

	if d.Listen == "" {
		if len(d.Names) > 0 {
			report("listen.dns.listen", "is required with %s; write an address like 0.0.0.0:53", named("listen.dns.names"))
		}
		return
	}

	if _, port, err := net.SplitHostPort(d.Listen); err != nil || !validPort(port) {
		report("listen.dns.listen", "%q is not an address with a port; write one like 0.0.0.0:53", d.Listen)
	}
	if len(doc.Addresses) == 0 {
		report("addresses", "is required with %s, or no DNS answer would lead to this node; "+
			"write its public addresses, like %s", named("listen.dns.listen"), listOf("198.51.100.7"))
	}
}

// dnsText describes the DNS listener, if there is one.
func (c Config) dnsText() string {
	if c.DNS.Listen == "" {
		return ""
	}
	return ", dns " + c.DNS.Listen
}
