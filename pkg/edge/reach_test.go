package edge_test

import (
	"net/netip"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
)

// Japanese visitors come to europe, while asia's addresses change.
func TestVisitorIsSentOnlyToARegionOfItsFamily(t *testing.T) {
	said := &statementBus{}
	s := newEdge(t, func(c *edge.Config) { c.Statements = said.by("europe-1") })

	for _, test := range []struct {
		addresses string
		client    netip.Addr
		obstacle  string
	}{
		{``, japan6, ""},
		{`"192.0.2.2"`, japan, ""},
		{`"192.0.2.2"`, japan6, "it has no IPv6 address"},
		{`"2001:db8::2"`, japan, "it has no IPv4 address"},
		{`"192.0.2.2","2001:db8::2"`, japan6, ""},
	} {
		facts := []byte(`{"addresses":[` + test.addresses + `]}`)
		if err := said.by("asia-1").Share(topology.NodeTopic, "asia-1", facts); err != nil {
			t.Fatal(err)
		}
		s.edge.Refresh()

		get := func(target string, fields ...string) string {
			w := s.request("GET", target, "", append(fields, "Host", "rest.test", "X-Forwarded-For", test.client.String())...)
			return w.Header().Get("Location") + w.Header().Get("Link") + w.Body.String()
		}
		const asia = "http://asia.test"
		reachable := test.obstacle == ""

		for _, check := range []struct {
			what, got, part string
			want            bool
		}{
			{"redirect", get("/", "Accept", "text/html"), asia, reachable},
			{"link of an API response", get("/thing/x"), asia, reachable},
			{"region of the note", string(s.edge.Visit(test.client).Decision.Nearest), "asia", reachable},
			{"choice", get("/?mirror-region=asia", "Accept", "text/html"), asia, true},
			{"stored choice", get("/", "Accept", "text/html", "Cookie", stayCookie+"=to-asia"), asia, true},
			{"mirrors.json", get("/.well-known/mirrors.json"), asia, true},
			{"explanation", get("/-/route"), test.obstacle, true},
		} {
			if strings.Contains(check.got, check.part) != check.want {
				t.Errorf("asia at [%s], client %s: the %s is %q; want %q in it: %t",
					test.addresses, test.client, check.what, check.got, check.part, check.want)
			}
		}
	}
}
