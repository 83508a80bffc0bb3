package main

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/edge"
)

// A node returns its own address over UDP and TCP, counts the queries, and frees the port when it stops.
func TestServeDNS(t *testing.T) {
	origin := httptest.NewServer(http.NotFoundHandler())
	defer origin.Close()
	base, err := url.Parse(origin.URL)
	if err != nil {
		t.Fatal(err)
	}
	c := settings.Config{
		Node:      "asia-1",
		Region:    "asia",
		Regions:   regionFolder(t),
		HTTP:      "127.0.0.1:0",
		Origins:   []*url.URL{base},
		Catalogue: edge.None,
		Memory:    32 << 20,
		Addresses: []netip.Addr{netip.MustParseAddr("198.51.100.7"), netip.MustParseAddr("2001:db8::7")},
		DNS:       settings.DNS{Listen: "127.0.0.1:0", Names: []string{"ns1.example.org"}, TTL: 30 * time.Second, Limit: -1},
	}
	// Pick the admin port in advance, because the log shows only the configured address.
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	c.Admin = free.Addr().String()
	free.Close()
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
			a, _, err := client.Exchange(q, n.dns)
			if err != nil || len(a.Answer) != 1 || a.Answer[0].String() != tt.want || !a.Authoritative {
				t.Errorf("%s %s %d: %v, %v", network, tt.name, tt.qtype, a, err)
			}
		}
	}
	resp, err := http.Get("http://" + c.Admin + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(resp.Body)
	resp.Body.Close()
	for _, want := range []string{`mirrornet_dns_queries_total{transport="tcp",type="AAAA"} 1`,
		`mirrornet_dns_answers_total{rcode="NOERROR"} 6`} {
		if err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%v; the metrics have no %s", err, want)
		}
	}
	n.end()
	for _, network := range []string{"udp", "tcp"} {
		q := &dns.Msg{}
		q.SetQuestion("rest.test.", dns.TypeA)
		client := &dns.Client{Net: network, Timeout: 10 * time.Second}
		if a, _, err := client.Exchange(q, n.dns); err == nil {
			t.Errorf("%s responded after shutdown: %v", network, a)
		}
	}
}
