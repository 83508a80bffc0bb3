package settings

import (
	"errors"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"testing"
)

func TestWhichListenersTheMachineLacks(t *testing.T) {
	own := []net.Addr{&net.IPNet{IP: net.ParseIP("10.0.0.5"), Mask: net.CIDRMask(24, 32)}}

	for address, want := range map[string]string{
		"10.0.0.5:7946": "", "0.0.0.0:7946": "", "127.0.0.2:7946": "",
		"10.0.0.6:7946": "0.0.0.0:7946", "192.0.2.10:7946": "0.0.0.0:7946", "[2001:db8::1]:7946": "[::]:7946",
	} {
		for _, c := range []Config{{Gossip: netip.MustParseAddrPort(address), HTTP: ":8080"}, {HTTP: address}} {
			got := strings.Join(c.InterfaceWarnings(own), "\n")
			if (got == "") != (want == "") || !strings.Contains(got, want) {
				t.Errorf("gossip on %s, HTTP on %s: got %q, want the address %q", c.Gossip, c.HTTP, got, want)
			}
		}
	}
}

func TestOnlyAMissingAddressIsBlamedOnNAT(t *testing.T) {
	for _, naming := range []Naming{Keys, Flags} {
		c := Config{Gossip: netip.MustParseAddrPort("192.0.2.10:7946"), naming: naming}

		err := c.NameFlagsIn(c.GossipListenError(syscall.EADDRNOTAVAIL))
		if !errors.Is(err, syscall.EADDRNOTAVAIL) || strings.Count(err.Error(), "--gossip-advertise") != 1 {
			t.Errorf("got %v, want the cause, and the flag once", err)
		}
		if strings.Contains(c.GossipListenError(syscall.EADDRINUSE).Error(), "NAT") {
			t.Error("a port that is in use gets the advice on NAT")
		}
	}

	if ExplainListen(syscall.EADDRINUSE) != syscall.EADDRINUSE {
		t.Error("a port that is in use gets the advice on NAT")
	}
}
