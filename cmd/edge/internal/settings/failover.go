package settings

import (
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/region"
)

// FailoverAdvice explains how regional hostnames fail over to the next region. It lists the DNS records to create and
// the hostnames that the certificate lacks.
func (c Config) FailoverAdvice(m *region.Map) string {
	own, regional := "", []string{}
	for _, r := range m.Regions() {
		host := publicName(r.URL)
		if host != "" {
			regional = append(regional, host)
		}
		if r.Name == c.Region {
			own = host
		}
	}

	if len(regional) < 2 {
		return c.acmeAdvice(m, regional)
	}

	text := "\nregional names: a hostname fails while its region is down; for failover, " +
		"enable the name server (listen.dns), see docs/https.md#dns"
	if c.DNS.Listen != "" {
		text = "\nregional names: delegate them to this network's name servers so that they fail over to " +
			"the next region" + c.delegation(m, regional)
		if host := publicName(c.Advertise); slices.Contains(regional, host) {
			text += "\nregional names: advertise has " + host + ", so requests from other edges would fail over too; " +
				"write this node's own address or hostname"
		}
	}

	if c.HTTPS == "" || c.ACME.Enabled() {
		return text + c.acmeAdvice(m, regional)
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

// delegation returns the records to add to the parent zones of the network's hostnames.
func (c Config) delegation(m *region.Map, regional []string) string {
	servers, text := c.DNS.Names, "; in the parent zones:"
	var lines strings.Builder

	if len(servers) == 0 || slices.ContainsFunc(servers, func(s string) bool {
		return slices.Contains(regional, strings.ToLower(strings.TrimSuffix(s, ".")))
	}) {
		// The name servers need hostnames outside the names that are delegated to them.
		servers = nil
		for _, r := range m.Regions() {
			host := publicName(r.URL)
			if host == "" || r.State == region.Retired {
				continue
			}

			_, zone, _ := strings.Cut(host, ".")
			server := "ns-" + string(r.Name) + "." + zone
			servers = append(servers, server)
			for _, a := range c.Addresses {
				if kind := map[bool]string{true: "A", false: "AAAA"}[a.Is4()]; r.Name == c.Region {
					fmt.Fprintf(&lines, "\n  %s. 3600 IN %s %s", server, kind, a)
				}
			}
		}

		text = "; in each edge.yaml, under listen.dns:\n  names: [" + strings.Join(servers, ", ") +
			"]\nand in the parent zones, with the addresses of the other regions' nodes:"
	}

	for _, name := range apexes(m, regional) {
		for _, server := range servers {
			fmt.Fprintf(&lines, "\n  %s. 3600 IN NS %s.", name, strings.TrimSuffix(server, "."))
		}
	}
	return text + lines.String()
}

// apexes returns the names to delegate: the canonical hostnames, and the hostnames of regions and datasets that are not
// their subdomains.
func apexes(m *region.Map, regional []string) (names []string) {
	for _, base := range m.Network().Canonical {
		if host := publicName(base); host != "" {
			names = append(names, host)
		}
	}
	canonical := names

	others := slices.Clone(regional)
	for _, d := range m.Datasets() {
		others = append(others, d.Hostnames...)
	}

	for _, host := range others {
		below := slices.ContainsFunc(canonical, func(above string) bool { return strings.HasSuffix(host, "."+above) })
		if !below && publicName(m.HostnameURL(host)) != "" {
			names = append(names, host)
		}
	}
	return names
}
