package invite

import (
	"context"
	"net"
	"net/netip"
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

func TestProbeNamesEachClosedPort(t *testing.T) {
	const open, forbidden = "", "other machines cannot use this address"
	for name, c := range map[string]struct {
		change func(*Responder, *Application)
		from   netip.Addr
		want   [3]string // gossip by TCP, gossip by UDP, HTTP
	}{
		"all open":   {func(*Responder, *Application) {}, loopback, [3]string{open, open, open}},
		"UDP closed": {func(r *Responder, _ *Application) { r.udp.Close() }, loopback, [3]string{open, "no reply", open}},
		"another program": {func(_ *Responder, a *Application) { a.Nonce = "other" }, loopback,
			[3]string{"another program responds there", "no reply", open}},
		"loopback of the inviter": {func(*Responder, *Application) {}, netip.MustParseAddr("198.51.100.7"),
			[3]string{forbidden, forbidden, forbidden}},
	} {
		t.Run(name, func(t *testing.T) {
			waits := c.want[1] == "no reply"
			if waits && testing.Short() {
				t.Skip("long: waits for a datagram")
			}
			t.Parallel()

			r := newResponder(t)
			address := r.tcp.Addr().(*net.TCPAddr).AddrPort()
			a := Application{Gossip: address, URL: "http://" + address.String(), Nonce: r.Nonce}
			c.change(r, &a)

			limit := time.Minute
			if waits {
				limit = probeTime
			}
			ctx, cancel := context.WithTimeout(t.Context(), limit)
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
