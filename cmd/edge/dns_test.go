package main

import (
	"net/http"
	"net/netip"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/edge/settings"
)

// A node returns its own address over UDP and TCP, counts the queries, and frees the port when it stops.
func TestServeDNS(t *testing.T) {
	parallel(t)
	c := loneConfig(t, http.NotFound)
	c.Addresses = []netip.Addr{netip.MustParseAddr("198.51.100.7"), netip.MustParseAddr("2001:db8::7")}
	c.DNS = settings.DNS{Listen: freeAddress(t), Names: []string{"ns1.example.org"}, TTL: 30 * time.Second, Limit: -1}
	n := start(t, c)

	for _, network := range []string{"udp", "tcp"} {
		client := &dns.Client{Net: network, Timeout: time.Minute}
		for _, tt := range []struct {
			name  string
			qtype uint16
			want  string
		}{
			{"rest.test.", dns.TypeA, "rest.test.\t30\tIN\tA\t198.51.100.7"},
			{"Rest.Test.", dns.TypeAAAA, "Rest.Test.\t30\tIN\tAAAA\t2001:db8::7"},
			{"rest.test.", dns.TypeNS, "rest.test.\t3600\tIN\tNS\tns1.example.org."},
		} {
			q := &dns.Msg{}
			q.SetQuestion(tt.name, tt.qtype)
			a, _, err := client.Exchange(q, c.DNS.Listen)
			if err != nil || len(a.Answer) != 1 || a.Answer[0].String() != tt.want || !a.Authoritative {
				t.Errorf("%s %s %d: %v, %v", network, tt.name, tt.qtype, a, err)
			}
		}
	}

	n.shows("/metrics", `mirrornet_dns_queries_total{transport="tcp",type="AAAA"} 1`)
	n.shows("/metrics", `mirrornet_dns_answers_total{rcode="NOERROR"} 6`)

	n.stop()
	must(t, tryAddress(c.DNS.Listen))
}
