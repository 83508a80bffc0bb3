package rtt

import (
	"net/netip"
	"time"

	"mirrornet/pkg/protocol/region"
)

// Said is one digest and the region of the node that published it.
type Said struct {
	Region region.Name
	Digest []byte
}

// Map holds the round-trip times from all nodes. It is immutable. A nil Map is empty.
type Map struct {
	regions  map[region.Name]int
	networks map[network]int // offset of the network's row in micros
	micros   []uint32        // one column per region; 0 if unknown
}

// Merge combines digests, keeping the shortest round trip for each network and region. It also returns the
// number of malformed digests.
func Merge(all []Said) (m *Map, bad int) {
	m = &Map{regions: map[region.Name]int{}, networks: map[network]int{}}
	for _, s := range all {
		if _, known := m.regions[s.Region]; !known {
			m.regions[s.Region] = len(m.regions)
		}
	}
	width := len(m.regions)
	for _, s := range all {
		if decode(s.Digest, func(network, code) {}) != nil {
			bad++
			continue
		}
		column := m.regions[s.Region]
		decode(s.Digest, func(n network, c code) {
			row, known := m.networks[n]
			if !known {
				row = len(m.micros)
				m.networks[n] = row
				m.micros = append(m.micros, make([]uint32, width)...)
			}
			now := uint32(c.trip() / time.Microsecond)
			if old := &m.micros[row+column]; *old == 0 || now < *old {
				*old = now
			}
		})
	}
	return m, bad
}

// RoundTrip returns the round-trip time between the client's network and region r, or 0 if it is unknown.
func (m *Map) RoundTrip(client netip.Addr, r region.Name) time.Duration {
	if m == nil {
		return 0
	}
	n, ok := networkOf(client)
	if !ok {
		return 0
	}
	row, ok := m.networks[n]
	if !ok {
		return 0
	}
	column, ok := m.regions[r]
	if !ok {
		return 0
	}
	return time.Duration(m.micros[row+column]) * time.Microsecond
}

// Len returns the number of networks.
func (m *Map) Len() int {
	if m == nil {
		return 0
	}
	return len(m.networks)
}
