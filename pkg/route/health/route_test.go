package health

import (
	"context"
	"net"
	"net/http"
	"os"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// udpFrom is a connected UDP socket with the given source address.
type udpFrom struct {
	net.Conn
	source string
}

func (c udpFrom) LocalAddr() net.Addr { return &net.UDPAddr{IP: net.ParseIP(c.source)} }
func (udpFrom) Close() error          { return nil }

// Every probe gets "network is unreachable", which a distant router can cause too.
func TestOnlyTheRoutingTableShowsALackOfIPv6(t *testing.T) {
	for _, test := range []struct {
		name, url string
		source    string // of a UDP socket
		err       error  // of its connect
		want      bool
	}{
		{"a route", "http://[fd00::1]/", "fd00:1::1", nil, false},
		{"no route", "http://[fd00::1]/", "", syscall.ENETUNREACH, true},
		{"IPv6 is switched off", "http://[fd00::1]/", "", syscall.EADDRNOTAVAIL, true},
		{"a route without an address", "http://[fd00::1]/", "fe80::2", nil, true},
		{"loopback", "http://[::1]/", "::1", nil, false},
		{"no free socket", "http://[fd00::1]/", "", syscall.EMFILE, false},
		{"IPv4", "http://10.0.0.1/", "", syscall.ENETUNREACH, false},
	} {
		simnet.Run(t, func(t *testing.T, _ *simnet.Network) {
			transport := defaultTransport("", nil)
			transport.DialContext = func(_ context.Context, network, _ string) (net.Conn, error) {
				switch {
				case network != "udp":
					return nil, os.NewSyscallError("connect", syscall.ENETUNREACH)
				case test.err != nil:
					return nil, &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", test.err)}
				}
				return udpFrom{source: test.source}, nil
			}
			h := New(Config{Client: &http.Client{Transport: transport}, Targets: func() []Target {
				return []Target{{ID: "front", Kind: Entrance, URL: test.url}}
			}})
			go h.Run(t.Context())

			time.Sleep(5 * time.Second)
			if got := h.View().Status["front"]; got.State != Unreachable || got.NoRoute != test.want {
				t.Errorf("%s: %s, and NoRoute is %t", test.name, got.State, got.NoRoute)
			}
		})
	}
}
