package settings

import (
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
)

// Zones returns the hostnames that need NS records in their parent zones.
func Zones(m *region.Map) []string { return apexes(m, regionalNames(m)) }

// ZoneOf returns a region's hostname if it needs NS records, and otherwise "".
func ZoneOf(m *region.Map, name region.Name) string {
	r, _ := m.Region(name)
	host := publicName(r.URL)
	if !slices.Contains(Zones(m), host) {
		return ""
	}
	return host
}

// ServerNames returns names, the setting listen.dns.names, if each hostname can be delegated to them. Otherwise it
// returns nil, and edge check proposes other names.
func ServerNames(m *region.Map, names []string) []string {
	if needsServerNames(names, regionalNames(m)) {
		return nil
	}
	return names
}

// WithoutServerOf leaves out the name server that is named after a region, because a new region's does not run yet.
func WithoutServerOf(name region.Name, servers []string) []string {
	return slices.DeleteFunc(slices.Clone(servers), func(server string) bool { return isServerOf(name, server) })
}

// NewZonesAdvice tells how to delegate new hostnames to the name servers that run. servers is empty if their names are
// unknown.
func NewZonesAdvice(zones, servers []string) string {
	text := "New in DNS: " + strings.Join(zones, ", ") + ". Browsers are sent to a hostname even if it does not resolve."
	if len(servers) == 0 {
		return text + "\nOnce the network has it, add the records that edge check prints on a node that answers DNS."
	}

	text += "\nAdd these records at your DNS provider. If a hostname is in use, wait until the network serves it:"
	for _, zone := range zones {
		for _, server := range servers {
			text += serverRecord(zone, server)
		}
	}
	return text
}

// NameServerRecords returns the address records that make a new node one of the network's name servers. A newline
// precedes each. It is empty if the node answers no DNS, or if the name servers have no usable names.
//
// Any node can answer under any name, so the regions take the names in turn as they join. The records of earlier
// regions then stay as they are.
func (c Config) NameServerRecords(m *region.Map) string {
	names := ServerNames(m, c.DNS.Names)
	if c.DNS.Listen == "" || len(names) == 0 {
		return ""
	}

	turn := slices.IndexFunc(names, func(name string) bool { return isServerOf(c.Region, name) })
	if turn < 0 {
		turn = (len(m.Regions()) - 1) % len(names)
	}
	return c.addressRecords(nameServer{strings.TrimSuffix(names[turn], "."), []region.Name{c.Region}}, nil)
}
