package dns

import (
	"encoding/binary"
	"encoding/hex"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"mirrornet/pkg/protocol/region"
)

// maxServers limits the name servers taken from the map.
const maxServers = 6

// maxGone limits the regions remembered after they leave the map.
const maxGone = 256

// removedRegionURLs returns the URLs of announceable regions that have left the map. An announced region leaves minutes
// after its last node, but scripts keep using its name. The name therefore resolves until this process ends.
func removedRegionURLs(old *snapshot, m *region.Map) (urls []string) {
	if old.pool == nil {
		return nil
	}
	urls = slices.Clone(old.gone)
	for _, r := range old.world.Map.Regions() {
		urls = append(urls, r.URL)
	}
	urls = slices.DeleteFunc(urls, func(url string) bool {
		kind, _ := m.ByHost(hostname(url))
		return kind != region.Unknown || !m.Network().Announced.AllowsURL(url)
	})
	return urls[max(0, len(urls)-maxGone):]
}

// An entry is a name that exists.
type entry struct {
	zone *zone
	kind entryKind
	// region is set for a regional name.
	region region.Name
	// pool holds the nodes that the name resolves to. hostname is the name in lower case, by which the pool knows those
	// that cannot serve it.
	pool     *pool
	hostname string
	// target is the CNAME target of an alias.
	target string
}

type entryKind int

const (
	nonTerminal entryKind = iota // an empty non-terminal
	shared                       // a canonical hostname, or a dataset's
	server                       // a name server's name
	regional                     // a region's hostname
	alias                        // a CNAME
)

// A zone has a canonical hostname as its apex, or another hostname that lies below no canonical one.
type zone struct {
	apex    string // lower-case wire form
	name    string // the apex in presentation form
	servers []string
	contact string
	serial  uint32
}

// compileNames builds the zones and their names.
func (s *snapshot) compileNames(servers []string) {
	m := s.world.Map
	net := m.Network()
	serial := uint32(1)
	if b, err := hex.DecodeString(m.Revision()); err == nil && len(b) >= 4 {
		serial = max(1, binary.BigEndian.Uint32(b))
	}
	if len(servers) == 0 {
		servers = regionalServers(m)
	}
	var wires []string // distinct server names in wire form
	for _, n := range servers {
		if w, ok := wireName(n); ok && !slices.Contains(wires, w) {
			wires = append(wires, w)
		}
	}
	for _, base := range net.Canonical {
		if wire, ok := wireName(hostname(base)); ok { // skip IP addresses
			s.names[wire] = &entry{zone: s.addZone(wire, serial, wires), kind: shared, pool: s.pool,
				hostname: strings.ToLower(hostname(base))}
		}
	}

	hosts := s.otherHosts()

	// A hostname outside these zones gets its own zone.
	outside := map[string]bool{}
	for host := range hosts {
		wire, ok := wireName(host)
		if ok && s.zoneOf(wire, labels(wire)) == nil {
			outside[wire] = true
		}
	}
	for wire := range outside {
		s.addZone(wire, serial, wires)
	}

	for host, n := range hosts {
		s.addName(host, n)
	}
	for _, host := range servers {
		s.addName(host, entry{kind: server, pool: s.pool})
	}

	s.compileChallenges(wires)
	s.addEmptyNames()
}

// otherHosts returns the hostnames of the regions and the datasets, still without their zones.
func (s *snapshot) otherHosts() map[string]entry {
	hosts := map[string]entry{}

	for _, url := range s.gone {
		hosts[hostname(url)] = entry{kind: regional, pool: s.pool}
	}
	for _, r := range s.world.Map.Regions() {
		hosts[hostname(r.URL)] = entry{kind: regional, pool: s.pool, region: r.Name}
	}

	for _, d := range s.world.Map.Datasets() {
		for _, host := range d.Hostnames {
			hosts[host] = entry{kind: shared, pool: s.datasets[d.Name]}
		}
	}
	return hosts
}

// addName adds a name, unless it exists or lies outside all zones.
func (s *snapshot) addName(host string, n entry) {
	wire, ok := wireName(host)
	if !ok || s.names[wire] != nil {
		return
	}

	n.hostname = strings.ToLower(host)
	n.zone = s.zoneOf(wire, labels(wire))
	if n.zone != nil {
		s.names[wire] = &n
	}
}

// addZone adds the zone whose apex is wire. servers are the name servers in wire form.
func (s *snapshot) addZone(wire string, serial uint32, servers []string) *zone {
	z := &zone{apex: wire, name: textName(wire), serial: serial}
	s.zones[wire] = z
	s.deepest = max(s.deepest, labels(wire))
	z.contact = textName(wire)
	if contact := "\x0ahostmaster" + wire; len(contact) <= maxName {
		z.contact = textName(contact)
	}
	for _, w := range servers {
		z.servers = append(z.servers, textName(w))
	}
	if len(z.servers) == 0 {
		z.servers = []string{textName(wire)}
	}
	return z
}

// addEmptyNames adds the empty non-terminals between each name and its apex.
func (s *snapshot) addEmptyNames() {
	for wire := range s.names {
		for up := parent(wire); up != "\x00"; up = parent(up) {
			z := s.zoneOf(up, labels(up))
			if z == nil {
				break
			}
			if s.names[up] == nil {
				s.names[up] = &entry{zone: z}
			}
		}
	}
}

// compileChallenges adds the aliases for ACME's DNS-01 challenge (RFC 8555 §8.4). The parent zone cannot hold records
// below a delegated name, and HTTP-01 would reach a different region from each validation site. So _acme-challenge.NAME
// is an alias of the same name below the first name server outside these zones. The owner of that server's name already
// controls NAME.
func (s *snapshot) compileChallenges(servers []string) {
	i := slices.IndexFunc(servers, func(wire string) bool { return s.zoneOf(wire, labels(wire)) == nil })
	if i < 0 {
		return
	}
	for wire, n := range maps.Clone(s.names) {
		challenge := challengeLabel + wire
		target := strings.TrimSuffix(challenge, "\x00") + servers[i]
		if n.public() && len(target) <= maxName && s.names[challenge] == nil {
			s.names[challenge] = &entry{zone: n.zone, kind: alias, target: textName(target)}
		}
	}
}

// regionalServers returns the regions' hostnames, starting with the home region's.
func regionalServers(m *region.Map) (names []string) {
	home := m.Network().Home
	for _, r := range m.Regions() {
		if host := hostname(r.URL); r.State == region.Retired {
			continue
		} else if _, ok := wireName(host); !ok {
			continue
		} else if r.Name == home {
			names = slices.Insert(names, 0, host)
		} else {
			names = append(names, host)
		}
	}
	return names[:min(len(names), maxServers)]
}

// zoneOf returns the zone that contains a name of n labels, or nil.
func (s *snapshot) zoneOf(wire string, n int) *zone {
	for ; n > 0; n-- {
		if n <= s.deepest {
			if z := s.zones[wire]; z != nil {
				return z
			}
		}
		wire = wire[1+int(wire[0]):]
	}
	return nil
}

// textName converts a name from wire form to presentation form.
func textName[T string | []byte](wire T) string {
	name, _, _ := dns.UnpackDomainName([]byte(wire), 0) // wireName or skipName has validated it
	return name
}

func parent(wire string) string {
	if wire == "\x00" {
		return wire
	}
	return wire[1+int(wire[0]):]
}

func labels(wire string) (n int) {
	for ; wire != "\x00"; wire = parent(wire) {
		n++
	}
	return n
}

// hostname returns the hostname of a base URL.
func hostname(base string) string {
	u, err := url.Parse(base)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// wireName converts a hostname to lower-case wire form. It returns false for an IP address or an invalid name.
func wireName(host string) (string, bool) {
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	if _, err := netip.ParseAddr(host); err == nil || host == "" {
		return "", false
	}
	var b []byte
	for label := range strings.SplitSeq(host, ".") {
		if len(label) == 0 || len(label) > maxLabel {
			return "", false
		}
		b = append(append(b, byte(len(label))), label...)
	}
	b = append(b, 0)
	return string(b), len(b) <= maxName
}
