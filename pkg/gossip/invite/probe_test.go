package invite

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"
)

func TestMayProbe(t *testing.T) {
	remote := netip.MustParseAddr("198.51.100.7")
	for target, want := range map[string]bool{
		"198.51.100.7": true, "203.0.113.1": true, "10.0.0.1": true, "2001:db8::1": true,
		"127.0.0.1": false, "::1": false, "::ffff:127.0.0.1": false, "0.0.0.0": false, "::": false,
		"169.254.0.1": false, "fe80::1": false, "224.0.0.1": false, "255.255.255.255": false,
	} {
		if got := mayProbe(netip.MustParseAddr(target), remote); got != want {
			t.Errorf("%s: got %v", target, got)
		}
	}
}

// newResponder returns a Responder on a port that is free for TCP and UDP.
func newResponder(t *testing.T) *Responder {
	for range 20 {
		r, err := Respond("127.0.0.1:0")
		if err == nil {
			t.Cleanup(func() { r.Close() })
			return r
		}
	}

	t.Fatal("no free port")
	return nil
}

// replaceTCP gives the TCP port of r to a Responder with another nonce.
func replaceTCP(t *testing.T, r *Responder) {
	r.tcp.Close()
	listener, err := net.Listen("tcp", r.tcp.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })

	go (&Responder{Nonce: strings.ToLower(r.Nonce), tcp: listener}).serveTCP()
}

func TestProbeNamesASilentUDPPort(t *testing.T) {
	closed := newResponder(t)
	closed.udp.Close()

	for nonce, r := range map[string]*Responder{closed.Nonce: closed, "other": newResponder(t)} {
		ctx, cancel := context.WithTimeout(t.Context(), resendEvery)
		defer cancel()

		address := r.tcp.Addr().(*net.TCPAddr).AddrPort()
		a := Application{Gossip: address, URL: "http://" + address.String(), Nonce: nonce}
		ports, err := probe(ctx, a, loopback)
		if err != nil || ports[1].Problem != "no reply" {
			t.Errorf("nonce %s: got %+v, %v; want no reply over UDP", nonce, ports, err)
		}
	}
}

func TestProbeNamesEachClosedPort(t *testing.T) {
	const open, forbidden = "", "other machines cannot use this address"
	for name, c := range map[string]struct {
		change func(*Responder)
		from   netip.Addr
		want   [3]string // gossip by TCP, gossip by UDP, HTTP
	}{
		"all open": {func(*Responder) {}, loopback, [3]string{open, open, open}},
		"another program": {func(r *Responder) { replaceTCP(t, r) }, loopback,
			[3]string{"another program responds there", open, open}},
		"loopback of the inviter": {func(*Responder) {}, netip.MustParseAddr("198.51.100.7"),
			[3]string{forbidden, forbidden, forbidden}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newResponder(t)
			address := r.tcp.Addr().(*net.TCPAddr).AddrPort()
			a := Application{Gossip: address, URL: "http://" + address.String(), Nonce: r.Nonce}
			c.change(r)

			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			ports, err := probe(ctx, a, c.from)
			if err != nil {
				t.Fatal(err)
			}

			for i, p := range ports {
				if p.Problem != c.want[i] {
					t.Errorf("%s %s: got %q, want %q", p.Protocol, p.Use, p.Problem, c.want[i])
				}
			}
		})
	}
}
