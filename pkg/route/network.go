package route

import (
	"cmp"
	"encoding/binary"
	"net/netip"
	"slices"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/ip4in6"
)

// networks finds the rule networks that contain an address. Two prefixes are either nested or disjoint. Their
// boundaries therefore split the address space into ranges with one innermost network each, and a lookup is one
// binary search.
type networks struct {
	list   []network
	v4, v6 ranges
}

// network is a prefix that appears in a rule.
type network struct {
	prefix netip.Prefix
	outer  int32   // the enclosing network, or -1
	serves []int32 // regions that list it under serves
	avoids []int32
}

// ranges holds sorted address ranges. Each ends where the next starts.
type ranges struct {
	starts []u128
	inner  []int32 // the innermost network, or -1
}

// u128 is an address as a number.
type u128 struct{ hi, lo uint64 }

func (a u128) less(b u128) bool { return a.hi < b.hi || (a.hi == b.hi && a.lo < b.lo) }

func number(a netip.Addr) u128 {
	if a.Is4() {
		b := a.As4()
		return u128{lo: uint64(binary.BigEndian.Uint32(b[:]))}
	}
	b := a.As16()
	return u128{binary.BigEndian.Uint64(b[:8]), binary.BigEndian.Uint64(b[8:])}
}

// nextAfter returns the first address after p. It returns false at the end of the address space.
func nextAfter(p netip.Prefix) (u128, bool) {
	n, size := number(p.Addr()), p.Addr().BitLen()-p.Bits()
	switch {
	case size >= 64:
		hi := n.hi + 1<<(size-64) // size 128: a shift by 64 gives 0
		return u128{hi: hi}, hi > n.hi
	case p.Addr().Is4():
		lo := n.lo + 1<<size
		return u128{lo: lo}, lo <= 1<<32-1
	}
	lo := n.lo + 1<<size
	if lo > n.lo {
		return u128{n.hi, lo}, true
	}
	return u128{hi: n.hi + 1}, n.hi+1 != 0
}

func compileNetworks(regions []region.Region) (n networks) {
	named := map[netip.Prefix]*network{}
	note := func(p netip.Prefix) *network {
		p = p.Masked()
		if named[p] == nil {
			named[p] = &network{prefix: p}
		}
		return named[p]
	}

	for i := range regions {
		for _, p := range regions[i].Serves.Networks {
			of := note(p)
			of.serves = append(of.serves, int32(i))
		}
		for _, p := range regions[i].Avoid.Networks {
			of := note(p)
			of.avoids = append(of.avoids, int32(i))
		}
	}

	for _, of := range named {
		n.list = append(n.list, *of)
	}
	// A network sorts before the networks that it contains.
	slices.SortFunc(n.list, func(a, b network) int {
		return cmp.Or(a.prefix.Addr().Compare(b.prefix.Addr()), a.prefix.Bits()-b.prefix.Bits())
	})

	n.v4, n.v6 = n.buildRanges(true), n.buildRanges(false)
	return n
}

// buildRanges builds the ranges of one address family and sets each network's outer.
func (n *networks) buildRanges(v4 bool) (s ranges) {
	begin := func(at u128, inner int32) {
		if i := len(s.starts) - 1; i >= 0 && s.starts[i] == at {
			s.inner[i] = inner // the previous range is empty
			return
		}
		s.starts, s.inner = append(s.starts, at), append(s.inner, inner)
	}

	open := int32(-1) // the innermost network that has not ended
	end := func() {
		after, ok := nextAfter(n.list[open].prefix)
		open = n.list[open].outer
		if ok {
			begin(after, open)
		}
	}

	for i := range n.list {
		p := n.list[i].prefix
		if p.Addr().Is4() != v4 {
			continue
		}
		for open >= 0 && !n.list[open].prefix.Contains(p.Addr()) {
			end()
		}
		n.list[i].outer = open
		open = int32(i)
		begin(number(p.Addr()), open)
	}

	for open >= 0 {
		end()
	}
	return s
}

// find returns the innermost network of a client, or -1. client must be unmapped and have no zone.
func (n *networks) find(client netip.Addr) int32 {
	found := n.innermost(client)
	if found >= 0 || !client.Is6() {
		return found
	}

	// No rule names the IPv6 address. It may stand for an IPv4 one, by which GeoIP locates the client too.
	inside, before := ip4in6.Unwrap(client)
	if before == 0 {
		return -1
	}
	return n.innermost(inside)
}

// innermost returns the innermost network that contains a, or -1.
func (n *networks) innermost(a netip.Addr) int32 {
	s := &n.v6
	if a.Is4() {
		s = &n.v4
	} else if !a.IsValid() {
		return -1
	}
	if len(s.starts) == 0 {
		return -1
	}

	at := number(a)
	low, high := 0, len(s.starts)
	for low < high { // find the first range that starts after at
		if mid := (low + high) / 2; at.less(s.starts[mid]) {
			high = mid
		} else {
			low = mid + 1
		}
	}
	if low == 0 {
		return -1
	}
	return s.inner[low-1]
}
