package region

import (
	"cmp"
	"slices"
	"strings"
)

// HostKind is the role of a hostname in a Map.
type HostKind string

const (
	Regional  HostKind = "regional"  // belongs to one region
	Canonical HostKind = "canonical" // served by every region; also a dataset's hostname
	Unknown   HostKind = "unknown"   // not in the Map
)

// A Map describes the network at one revision. It is immutable and safe for concurrent use.
type Map struct {
	regions  []Region // sorted by name
	byHost   map[string]host
	network  Network
	revision string
	unread   Problems
	notes    Problems
}

type host struct {
	kind    HostKind
	name    Name        // set for a regional hostname
	dataset DatasetName // set for a dataset's hostname
}

// hostKey returns the form in which a Map holds a hostname.
func hostKey(hostname string) string { return strings.ToLower(strings.TrimSuffix(hostname, ".")) }

// NewMap builds a Map from values and validates them as [Load] does. Zero fields take their defaults. An error
// is of type [Problems], with positions that refer to each region's [Region.Text].
func NewMap(network Network, regions ...Region) (*Map, error) {
	var set set
	var problems, more Problems
	// Parse the canonical text, so that files and values share one validator.
	set.network, problems = parseNetwork("network.yaml", []byte(network.Text()))
	for _, r := range regions {
		var p parsed[Region]
		p, more = parseRegion(r.Name, string(r.Name)+".yaml", []byte(r.Text()))
		set.regions = append(set.regions, p)
		problems = append(problems, more...)
	}
	return set.build(problems)
}

// Unread lists the ignored files that look like region files, such as asia.yaml.txt.
func (m *Map) Unread() Problems { return m.unread }

// Notes lists likely slips in a valid folder, such as a region file in a subfolder, or 2.000 for two thousand.
func (m *Map) Notes() Problems { return m.notes }

// Regions returns the regions in every state, sorted by name. The caller must not modify the slice.
func (m *Map) Regions() []Region { return m.regions }

// Region finds a region by name.
func (m *Map) Region(name Name) (Region, bool) {
	i, ok := m.index(name)
	if !ok {
		return Region{}, false
	}
	return m.regions[i], true
}

func (m *Map) index(name Name) (int, bool) {
	return slices.BinarySearchFunc(m.regions, name, func(r Region, n Name) int { return cmp.Compare(r.Name, n) })
}

// ByHost returns the kind of a hostname and, if it is Regional, its region. The hostname is case-insensitive and
// must have no port.
func (m *Map) ByHost(hostname string) (HostKind, Name) {
	h, ok := m.byHost[hostKey(hostname)]
	if !ok {
		return Unknown, ""
	}
	return h.kind, h.name
}

// Network returns the network-wide settings.
func (m *Map) Network() Network { return m.network }

// Revision returns 12 hex digits of a hash of the canonical form. Maps with equal revisions are equal.
func (m *Map) Revision() string { return m.revision }

// CanonicalURL returns the canonical base URL to use in links. It is empty for a [Standalone] map.
func (m *Map) CanonicalURL() string { return cmp.Or(m.network.Canonical...) }
