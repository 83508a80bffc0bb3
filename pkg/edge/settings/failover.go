package settings

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
)

// FailoverAdvice explains how regional hostnames fail over to the next region. It lists the DNS records to create and
// the hostnames that the certificate lacks. running is nil if the node could not be asked.
func (c Config) FailoverAdvice(m *region.Map, running RegionAddresses) string {
	ownRegion, _ := m.Region(c.Region)
	own, regional := publicName(ownRegion.URL), regionalNames(m)

	text := ""
	if c.DNS.Listen != "" {
		text = c.delegation(m, regional, running)
	}
	if len(regional) < 2 {
		return text + c.acmeAdvice(m)
	}

	switch host := publicName(c.Advertise); {
	case c.DNS.Listen == "":
		text = "\nregional names: a hostname fails while its region is down; for failover, " +
			"enable the name server (listen.dns), see docs/https.md#dns"
	case slices.Contains(regional, host):
		text += "\nregional names: advertise has " + host + ", so requests from other edges would fail over too; " +
			"write this node's own address or hostname"
	}

	if c.HTTPS == "" || c.ACME.Enabled() {
		return text + c.acmeAdvice(m)
	}

	pair, err := LoadCertificate(c.CertFile, c.CertKeyFile)
	if err != nil {
		return text // Read reports this error
	}

	// certificateWarnings covers own
	lacks := slices.DeleteFunc(regional, func(host string) bool {
		return host == own || pair.Leaf.VerifyHostname(host) == nil
	})
	if len(lacks) > 0 {
		text += "\nregional names: the certificate does not name " + strings.Join(lacks, ", ") +
			", so this node cannot take over their HTTPS traffic"
	}

	return text
}

// regionalNames returns the regions' public hostnames.
func regionalNames(m *region.Map) (names []string) {
	for _, r := range m.Regions() {
		if host := publicName(r.URL); host != "" {
			names = append(names, host)
		}
	}
	return names
}

// publicName returns the hostname of a base URL, or "" if no public zone can delegate it.
func publicName(base string) string {
	u, err := url.Parse(base)
	if err != nil {
		return ""
	}
	host := strings.ToLower(u.Hostname())
	if _, err := netip.ParseAddr(host); err == nil || !strings.Contains(host, ".") ||
		strings.HasSuffix(host, ".localhost") {
		return ""
	}
	return host
}
