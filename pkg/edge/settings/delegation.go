package settings

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
)

// RegionAddresses holds the public addresses at which each region answers DNS. Only a running node knows those of other
// nodes. A region's list is empty if it has no name server, and missing if that is unknown.
type RegionAddresses map[region.Name][]netip.Addr

// A nameServer is the hostname in an NS record, and the regions whose nodes answer under it.
type nameServer struct {
	name    string // without the final dot
	regions []region.Name
}

// delegation returns the records to add to the parent zones of the network's hostnames, or "" if no hostname is public.
// No record is indented, because a zone file would give it the name of the line above.
func (c Config) delegation(m *region.Map, regional []string, running RegionAddresses) string {
	zones := apexes(m, regional)
	if len(zones) == 0 {
		return ""
	}

	var text strings.Builder
	text.WriteString("\ndelegation: any node can answer under any name, so keep records that edge check --live accepts")
	text.WriteString("\ndelegation: so that the hostnames fail over to the next region, ")

	regions := c.regionsWithDNS(m, running)
	servers := c.namedServers(inTurn(regions, m.Network().Home, running))
	if needsServerNames(c.DNS.Names, regional) {
		servers = serversByRegion(regions, zones[0])

		var names []string
		for _, server := range servers {
			names = append(names, server.name)
		}
		fmt.Fprintf(&text, "write in network.yaml, under defaults.listen.dns:\n  names: [%s]\nand ", strings.Join(names, ", "))
	}
	text.WriteString("add these records to the parent zones:")

	for _, server := range servers {
		text.WriteString(c.addressRecords(server, running))
	}
	for _, zone := range zones {
		for _, server := range servers {
			text.WriteString(serverRecord(zone, server.name))
		}
	}
	return text.String()
}

// serverRecord returns an NS record. A newline precedes it.
func serverRecord(zone, server string) string {
	return fmt.Sprintf("\n%s. 3600 IN NS %s.", zone, strings.TrimSuffix(server, "."))
}

// regionsWithDNS returns the regions that may have a name server.
func (c Config) regionsWithDNS(m *region.Map, running RegionAddresses) (list []region.Region) {
	for _, r := range m.Regions() {
		if r.State == region.Retired {
			continue
		}

		// This node's file has listen.dns, even if its process is older than that.
		addresses, isKnown := running[r.Name]
		if isKnown && len(addresses) == 0 && r.Name != c.Region {
			continue
		}
		list = append(list, r)
	}
	return list
}

// needsServerNames reports whether the name servers lack hostnames of their own. A regional hostname cannot lead to a
// name server, because it is delegated itself.
func needsServerNames(names, regional []string) bool {
	return len(names) == 0 || slices.ContainsFunc(names, func(name string) bool {
		return slices.Contains(regional, strings.ToLower(strings.TrimSuffix(name, ".")))
	})
}

// serversByRegion proposes a name server for each region, beside its hostname. A region without a public hostname gets
// one beside fallback.
func serversByRegion(regions []region.Region, fallback string) (servers []nameServer) {
	for _, r := range regions {
		host := publicName(r.URL)
		if host == "" {
			host = fallback
		}

		// Nobody can add a name beside example.org.
		_, zone, _ := strings.Cut(host, ".")
		if !strings.Contains(zone, ".") {
			zone = host
		}
		servers = append(servers, nameServer{serverLabel(r.Name) + "." + zone, []region.Name{r.Name}})
	}
	return servers
}

func serverLabel(name region.Name) string { return "ns-" + string(name) }

// isServerOf reports whether a name server has the name that [serversByRegion] proposes for a region.
func isServerOf(r region.Name, server string) bool {
	label, _, _ := strings.Cut(strings.ToLower(server), ".")
	return label == serverLabel(r)
}

// namedServers shares the regions among listen.dns.names. No setting ties a name to a node, and any node can answer
// under any name. Each region gets a name, so the last one that works still resolves all hostnames.
func (c Config) namedServers(regions []region.Name) []nameServer {
	if len(c.DNS.Names) == 0 || len(regions) == 0 {
		return nil
	}

	servers := make([]nameServer, len(c.DNS.Names))
	var taken []region.Name

	// A name that [serversByRegion] has proposed stays with its region.
	for i, name := range c.DNS.Names {
		servers[i].name = strings.TrimSuffix(name, ".")

		for _, r := range regions {
			if isServerOf(r, name) {
				servers[i].regions = []region.Name{r}
				taken = append(taken, r)
			}
		}
	}

	// Each other region goes to the name that has the fewest so far.
	for _, r := range regions {
		if slices.Contains(taken, r) {
			continue
		}

		fewest := &servers[0]
		for i := range servers {
			if len(servers[i].regions) < len(fewest.regions) {
				fewest = &servers[i]
			}
		}
		fewest.regions = append(fewest.regions, r)
	}

	// There are more names than regions, and a name without an address would fail its resolvers.
	for i := range servers {
		if len(servers[i].regions) == 0 {
			servers[i].regions = []region.Name{regions[i%len(regions)]}
		}
	}
	return servers
}

// inTurn returns the regions in the order in which they get names, which is the same on all nodes. The home
// region comes first. Those without a known address come last, so that each name gets an address if possible.
func inTurn(regions []region.Region, home region.Name, running RegionAddresses) []region.Name {
	var known, unknown []region.Name
	for _, r := range regions {
		list := &known
		if len(running[r.Name]) == 0 {
			list = &unknown
		}

		if r.Name == home {
			*list = slices.Insert(*list, 0, r.Name)
		} else {
			*list = append(*list, r.Name)
		}
	}
	return append(known, unknown...)
}

// addressRecords returns a name server's A and AAAA records, and a comment for each region whose addresses are unknown.
// A newline precedes each.
func (c Config) addressRecords(server nameServer, running RegionAddresses) (lines string) {
	for _, name := range server.regions {
		addresses := slices.Clone(running[name])
		if name == c.Region {
			addresses = append(addresses, c.Addresses...)
		}
		slices.SortFunc(addresses, netip.Addr.Compare)

		if len(addresses) == 0 {
			remedy := "start its nodes, with addresses in their edge.yaml"
			if running == nil {
				remedy = "start this node, with admin.listen"
			}
			lines += fmt.Sprintf("\n; %s. lacks the addresses of region %s: %s, and check again", server.name, name, remedy)
		}

		for _, address := range slices.Compact(addresses) {
			kind := "AAAA"
			if address.Is4() {
				kind = "A"
			}
			lines += fmt.Sprintf("\n%s. 3600 IN %s %s", server.name, kind, address)
		}
	}
	return lines
}

// apexes returns the names to delegate: the canonical hostnames, and the hostnames of regions and datasets that are not
// their subdomains.
func apexes(m *region.Map, regional []string) (names []string) {
	for _, base := range m.Network().Canonical {
		if host := publicName(base); host != "" && !slices.Contains(names, host) {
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
