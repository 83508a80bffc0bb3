package route

import (
	"math/bits"
	"net/netip"
)

// blockOf returns the client's /24 or /48 as a number. The number is 0 only for an invalid address.
// A NAT64 address counts as IPv6 here, so all clients of one translator's prefix are one block.
func blockOf(client netip.Addr) uint64 {
	if !client.IsValid() {
		return 0
	}

	// A high bit keeps the result from being 0, and the two families apart.
	n := number(client)
	if client.Is4() {
		return 1<<32 | n.lo>>8
	}
	return 1<<63 | n.hi>>16
}

// inShare reports whether a block belongs to a share, given in percent. All nodes get the same result. A larger
// share includes every smaller one. A client without an address belongs to no share.
func inShare(seed, block uint64, share int) bool {
	if block == 0 {
		return false
	}

	// The high word of the product spreads the hashes evenly over 0 to 99.
	percentile, _ := bits.Mul64(mix(seed^mix(block)), 100)
	return int(percentile) < share
}
