package fetch

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// Dead addresses of a host delay a new connection only briefly.
func TestSeveralAddresses(t *testing.T) {
	const silent, refuses, answers = "192.0.2.1", "192.0.2.2", "192.0.2.3"
	const silent6, answers6 = "2001:db8::1", "2001:db8::3"
	for _, tt := range []struct {
		name      string
		addresses string
		want      string // the address that is connected to
		after     time.Duration
	}{
		{"one", answers, answers, 0},
		{"the first is silent", silent + " " + answers, answers, nextAddressDelay},
		{"the first refuses", refuses + " " + answers, answers, 0},
		{"no way for IPv6", silent6 + " " + silent6 + " " + silent6 + " " + answers, answers, nextAddressDelay},
		{"no way for IPv4", silent + " " + silent + " " + answers6, answers6, nextAddressDelay},
		{"all are silent", silent + " " + silent, "", time.Second},
		{"all refuse", refuses + " " + refuses, "", 0},
		{"none", "", "", 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, n *simnet.Network) {
				n.Host(silent).Isolate()
				n.Host(silent6).Isolate()
				n.Host(refuses)
				n.Host(answers).Listen(80)
				n.Host(answers6).Listen(80)

				d := dialerOn(n)
				d.timeout = time.Second
				d.lookUp = func(context.Context, string) (list []netip.Addr, err error) {
					for a := range strings.FieldsSeq(tt.addresses) {
						list = append(list, netip.MustParseAddr(a))
					}
					return list, nil
				}

				began := time.Now()
				c, err := d.DialContext(t.Context(), "tcp", "origin.example:80")
				got := ""
				if err == nil {
					got, _, _ = net.SplitHostPort(c.RemoteAddr().String())
					c.Close()
				}

				var failed *net.OpError
				if got != tt.want || (err == nil) != (tt.want != "") ||
					err != nil && (!errors.As(err, &failed) || failed.Op != "dial") {
					t.Errorf("connected to %q, %v", got, err)
				}
				if took := time.Since(began); took != tt.after {
					t.Errorf("took %v, want %v", took, tt.after)
				}
			})
		})
	}
}
