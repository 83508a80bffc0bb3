package settings

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"syscall"
)

// A cloud machine often lies behind NAT: its public address is on no interface. It must listen on another address than
// the one that it tells other nodes.

// ExplainListen adds the remedy to the error of a listener whose address this machine lacks.
func ExplainListen(err error) error {
	if !errors.Is(err, syscall.EADDRNOTAVAIL) {
		return err
	}

	const remedy = "this machine lacks that address, so behind NAT write 0.0.0.0 in its place"
	if e, ofSetting := err.(Error); ofSetting {
		e.text = wordf("%s; %s", e.text, remedy)
		return e
	}
	return fmt.Errorf("%w; %s", err, remedy)
}

// GossipListenError returns the error of the gossip listener. Like [ExplainListen], it adds the remedy.
func (c Config) GossipListenError(err error) error {
	if !errors.Is(err, syscall.EADDRNOTAVAIL) {
		return Errorf("gossip.listen", "%v", err)
	}
	return Errorf("gossip.listen", "%v; this machine lacks that address, so %s", err, c.gossipBehindNAT())
}

func (c Config) gossipBehindNAT() wording {
	advice := wordf("behind NAT set %s to %s and %s to %s",
		named("gossip.listen"), AllInterfaces(c.Gossip), named("gossip.advertise"), c.Gossip)
	advice[Keys] += " (the flags --gossip-listen and --gossip-advertise)"
	return advice
}

// AllInterfaces returns the address that listens on the same port of all interfaces.
func AllInterfaces(address netip.AddrPort) netip.AddrPort {
	if address.Addr().Unmap().Is4() {
		return netip.AddrPortFrom(netip.IPv4Unspecified(), address.Port())
	}
	return netip.AddrPortFrom(netip.IPv6Unspecified(), address.Port())
}

// InterfaceWarnings names the listeners whose address is not among own, the result of [net.InterfaceAddrs]. These are
// no errors, because the settings may be meant for another machine.
func (c Config) InterfaceWarnings(own []net.Addr) (list []string) {
	if lacksAddress(own, c.Gossip.Addr()) {
		list = append(list, fmt.Sprintf("gossip.listen: this machine lacks the address %s, so the node cannot start here; "+
			"edit %s: %s", c.Gossip.Addr(), c.File, c.gossipBehindNAT()))
	}

	http, _ := netip.ParseAddrPort(c.HTTP) // a hostname gives the zero value
	if lacksAddress(own, http.Addr()) {
		list = append(list, fmt.Sprintf("listen.http: this machine lacks the address %s, so no client reaches the node "+
			"here; behind NAT, listen on %s", http.Addr(), AllInterfaces(http)))
	}
	return list
}

func lacksAddress(own []net.Addr, address netip.Addr) bool {
	address = address.Unmap()

	// No interface lists the wildcard, or each loopback address.
	if !address.IsGlobalUnicast() {
		return false
	}

	return !slices.ContainsFunc(own, func(a net.Addr) bool {
		prefix, err := netip.ParsePrefix(a.String())
		return err == nil && prefix.Addr().Unmap() == address
	})
}
