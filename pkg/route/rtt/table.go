// Package rtt tracks round-trip times between client networks and regions. When a client connection closes, the
// node records the kernel's measurement ([Of], [Table]). It publishes its busiest networks in short digests
// ([Table.Digest]) and combines the digests of all nodes ([Merge]). A network is an IPv4 /24 or an IPv6 /48.
// Client addresses are not stored.
//
// # Decisions
//
// A connection's minimum RTT is read once, at close, so it adds no work to a cache hit. The handshake provides
// at least one sample, and queues and slow clients barely affect the minimum. A client that manipulates its
// acknowledgements changes the routing of only its own network.
//
// A digest stores an RTT in one byte, in steps of 4.5 %. That is precise enough, because routing reacts only to
// differences of at least 10 ms and one third.
//
// Digests change rarely. A published RTT stays until it is 10 % off. Networks are assigned to digests by hash,
// so adding or removing a network changes only one digest.
package rtt

import (
	"cmp"
	"container/list"
	"encoding/binary"
	"errors"
	"math"
	"net/netip"
	"slices"
	"sync"
	"time"
)

const (
	// Parts is how many digests a table has.
	Parts = 8
	// MaxDigest is the maximum size of a digest in bytes.
	MaxDigest = 1000
)

// Config configures a [Table]. The zero value selects the defaults.
type Config struct {
	Networks int           // maximum number of networks; default 16384
	Keep     time.Duration // retention after a network's last connection; default 6 h
	Least    int           // connections needed before a network is published; default 3
}

// Table holds the round trips that a node has measured. It is safe for
// concurrent use.
type Table struct {
	Config
	mu     sync.Mutex // guards the fields below
	at     map[network]*list.Element
	recent list.List // of *measured, most recent first
}

type measured struct {
	network   network
	trip      time.Duration // smoothed
	count     int
	last      time.Time
	published code // value in the last digest, or 0
}

// NewTable returns an empty table.
func NewTable(c Config) *Table {
	c.Networks = cmp.Or(c.Networks, 16384)
	c.Keep = cmp.Or(c.Keep, 6*time.Hour)
	c.Least = cmp.Or(c.Least, 3)
	return &Table{Config: c, at: map[network]*list.Element{}}
}

// Observe records the round-trip time of one connection.
func (t *Table) Observe(client netip.Addr, trip time.Duration, now time.Time) {
	n, ok := networkOf(client)
	if !ok || trip <= 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.at[n]; e != nil {
		m := e.Value.(*measured)
		weight := time.Duration(8) // rise slowly: most increases are not caused by the path
		if trip < m.trip {
			weight = 2
		}
		m.trip += (trip - m.trip) / weight
		m.count, m.last = m.count+1, now
		t.recent.MoveToFront(e)
		return
	}
	t.at[n] = t.recent.PushFront(&measured{network: n, trip: trip, count: 1, last: now})
	if t.recent.Len() > t.Networks {
		t.forget(t.recent.Back())
	}
}

// forget drops a network. The caller holds mu.
func (t *Table) forget(e *list.Element) {
	delete(t.at, e.Value.(*measured).network)
	t.recent.Remove(e)
}

// Digest encodes the table in parts of at most MaxDigest bytes. An empty part is nil. If a part overflows, it
// keeps the networks with the most connections.
func (t *Table) Digest(now time.Time) (parts [Parts][]byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for e := t.recent.Back(); e != nil && now.Sub(e.Value.(*measured).last) > t.Keep; e = t.recent.Back() {
		t.forget(e)
	}
	var of [Parts][]*measured
	for e := t.recent.Front(); e != nil; e = e.Next() {
		if m := e.Value.(*measured); m.count >= t.Least {
			of[m.network.part()] = append(of[m.network.part()], m)
		}
	}
	for i, list := range of {
		slices.SortFunc(list, func(a, b *measured) int {
			return cmp.Or(cmp.Compare(b.count, a.count), cmp.Compare(a.network, b.network))
		})
		for n := len(list); n > 0; n = n*MaxDigest/len(parts[i]) - 1 {
			parts[i] = encode(list[:n])
			if len(parts[i]) <= MaxDigest {
				break
			}
			parts[i] = parts[i][:len(parts[i]):len(parts[i])]
		}
	}
	return parts
}

// network is the first 24 bits of an IPv4 address, or ipv6Flag plus the first 48 bits of an IPv6 address.
type network uint64

const ipv6Flag network = 1 << 48

func networkOf(a netip.Addr) (network, bool) {
	a = a.Unmap()
	switch {
	case a.Is4():
		b := a.As4()
		return network(b[0])<<16 | network(b[1])<<8 | network(b[2]), true
	case a.Is6():
		b := a.As16()
		return ipv6Flag | network(binary.BigEndian.Uint64(b[:8])>>16), true
	}
	return 0, false
}

func (n network) valid() bool { return n < 1<<24 || (n >= ipv6Flag && n < 2*ipv6Flag) }

// part returns the index of the digest that holds n.
func (n network) part() int { return int(uint64(n) * 0x9e3779b97f4a7c15 >> 61) }

// code is an encoded round-trip time: shortest × base^code. 0 means unknown.
type code byte

const (
	base     = 1.045
	shortest = 100 * time.Microsecond
)

func codeOf(trip time.Duration) code {
	if trip <= 0 {
		return 0
	}
	return code(min(max(math.Round(math.Log(float64(trip)/float64(shortest))/math.Log(base)), 1), 255))
}

func (c code) trip() time.Duration {
	if c == 0 {
		return 0
	}
	return time.Duration(float64(shortest) * math.Pow(base, float64(c)))
}

// version is the first byte of a digest.
const version = 1

// encode returns a digest: the version, then one entry per network in ascending order. An entry is the varint
// difference from the previous network, followed by the code.
func encode(list []*measured) []byte {
	list = slices.SortedFunc(slices.Values(list), func(a, b *measured) int { return cmp.Compare(a.network, b.network) })
	b := append(make([]byte, 0, MaxDigest), version)
	before := network(0)
	for _, m := range list {
		if now := codeOf(m.trip); m.published == 0 || now > m.published+2 || now+2 < m.published {
			m.published = now
		}
		b = append(binary.AppendUvarint(b, uint64(m.network-before)), byte(m.published))
		before = m.network
	}
	return b
}

var errDigest = errors.New("rtt: malformed round-trip digest")

// decode parses a digest. It accepts only the canonical form that encode writes.
func decode(b []byte, each func(network, code)) error {
	if len(b) > MaxDigest || len(b) == 0 || b[0] != version {
		return errDigest
	}
	at, first := network(0), true
	for b = b[1:]; len(b) > 0; first = false {
		more, n := binary.Uvarint(b)
		padded := n > 1 && b[n-1] == 0
		if n <= 0 || n >= len(b) || padded || more > uint64(2*ipv6Flag) {
			return errDigest
		}
		at += network(more)
		if !at.valid() || (!first && more == 0) || b[n] == 0 {
			return errDigest
		}
		each(at, code(b[n]))
		b = b[n+1:]
	}
	return nil
}
