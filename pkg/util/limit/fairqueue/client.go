package fairqueue

import "net/netip"

// Client identifies a client. The zero Client stands for all clients whose address is unknown.
type Client struct{ address netip.Addr }

// Network is an IPv4 /24 or an IPv6 /48. The zero Network is that of the zero Client.
type Network struct{ address netip.Addr }

var (
	nat64 = netip.MustParsePrefix("64:ff9b::/96") // RFC 6052
	// A site chooses where in these addresses the IPv4 address lies (RFC 8215).
	localNAT64 = netip.MustParsePrefix("64:ff9b:1::/48")
)

// Plain returns the IPv4 address that a mapped or NAT64 address stands for, or else the address without its zone.
func Plain(address netip.Addr) netip.Addr {
	address = address.Unmap().WithZone("")
	if !address.Is6() {
		return address
	}

	// Only a /96 puts a byte of the IPv4 address after the first thirteen.
	raw := address.As16()
	if nat64.Contains(address) || (localNAT64.Contains(address) && [3]byte(raw[13:]) != [3]byte{}) {
		return netip.AddrFrom4([4]byte(raw[12:]))
	}

	return address
}

// ClientOf returns the client with an address. All addresses of an IPv6 /64 are one client.
func ClientOf(address netip.Addr) Client {
	address = Plain(address)
	if address.Is6() {
		address = netip.PrefixFrom(address, 64).Masked().Addr()
	}

	return Client{address}
}

// Prefix returns the client's addresses. It is invalid for the zero Client.
func (c Client) Prefix() netip.Prefix {
	return netip.PrefixFrom(c.address, min(c.address.BitLen(), 64))
}

// Network returns the client's network.
func (c Client) Network() Network {
	bits := 24
	if c.address.Is6() {
		bits = 48
	}

	return Network{netip.PrefixFrom(c.address, bits).Masked().Addr()}
}

// Addr returns the network's first address.
func (n Network) Addr() netip.Addr { return n.address }
