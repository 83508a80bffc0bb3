package routing_test

import (
	"net/netip"
	"strings"
	"testing"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// Japanese visitors come to europe, while asia's addresses change.
func TestVisitorIsSentOnlyToARegionOfItsFamily(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")

		for _, test := range []struct {
			addresses string
			client    netip.Addr
			obstacle  string
		}{
			{``, rig.Japan6, ""},
			{`"192.0.2.2"`, rig.Japan, ""},
			{`"192.0.2.2"`, rig.Japan6, "it has no IPv6 address"},
			{`"2001:db8::2"`, rig.Japan, "it has no IPv4 address"},
			{`"192.0.2.2","2001:db8::2"`, rig.Japan6, ""},
		} {
			e.Hear("asia-1", topology.NodeTopic, `{"addresses":[`+test.addresses+`]}`)

			get := func(target string, fields ...string) string {
				w := e.Get(target, append(fields, "Host", "rest.test", "X-Forwarded-For", test.client.String())...)
				return w.Header.Get("Location") + w.Header.Get("Link") + w.Body
			}
			const asia = "http://asia.test"
			reachable := test.obstacle == ""

			for _, check := range []struct {
				what, got, part string
				want            bool
			}{
				{"redirect", get("/", "Accept", "text/html"), asia, reachable},
				{"link of an API response", get("/thing/x"), asia, reachable},
				{"region of the note", string(e.Visit(test.client).Decision.Nearest), "asia", reachable},
				{"choice", get("/?mirror-region=asia", "Accept", "text/html"), asia, true},
				{"stored choice", get("/", "Accept", "text/html", "Cookie", edgetest.StayCookie+"=to-asia"), asia, true},
				{"mirrors.json", get("/.well-known/mirrors.json"), asia, true},
				{"explanation", get("/-/route"), test.obstacle, true},
			} {
				if strings.Contains(check.got, check.part) != check.want {
					t.Errorf("asia at [%s], client %s: the %s is %q; want %q in it: %t",
						test.addresses, test.client, check.what, check.got, check.part, check.want)
				}
			}
		}
	})
}
