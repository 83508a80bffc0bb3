package dns

import (
	"bytes"
	"log/slog"
	"net/netip"
	"strings"
	"testing"

	"github.com/miekg/dns"
)

// exchange returns a server's response to a query over UDP.
func exchange(t *testing.T, s *Server, query *dns.Msg) *dns.Msg {
	t.Helper()

	packet, err := query.Pack()
	if err != nil {
		t.Fatal(err)
	}

	var response dns.Msg
	err = response.Unpack(s.worker(&s.counts[0]).respond(packet, netip.MustParseAddr("192.0.2.53"), false, noon))
	if err != nil {
		t.Fatal(err)
	}
	return &response
}

func queryWithSubnet(name string, subnet netip.Prefix) *dns.Msg {
	query := new(dns.Msg).SetQuestion(name, dns.TypeA).SetEdns0(maxUDP, false)
	query.IsEdns0().Option = []dns.EDNS0{&dns.EDNS0_SUBNET{Code: dns.EDNS0SUBNET, Family: 1,
		SourceNetmask: uint8(subnet.Bits()), Address: subnet.Addr().AsSlice()}}
	return query
}

func TestOnlyDSAtAnApexBelongsToTheParentZone(t *testing.T) {
	w, _, _ := readWorld(t, strings.Join([]string{"up europe", "addr europe 198.51.100.1",
		`network| instead: canonical: ["https://example.org", "https://rest.api.example.org"]`,
		"asia| instead: url: https://asia.rest.api.example.org"}, "\n"))
	s := newTestServer(w)

	for _, test := range []struct {
		name  string
		qtype uint16
		zone  string
	}{
		{"rest.api.example.org.", dns.TypeDS, "example.org."},
		{"rest.api.example.org.", dns.TypeTXT, "rest.api.example.org."},
		{"asia.rest.api.example.org.", dns.TypeDS, "rest.api.example.org."},
	} {
		response := exchange(t, s, new(dns.Msg).SetQuestion(test.name, test.qtype))
		if len(response.Ns) != 1 || response.Ns[0].Header().Name != test.zone {
			t.Errorf("%s %s has the authority %v, want %s", test.name, dns.Type(test.qtype), response.Ns, test.zone)
		}
	}
}

// A client that hides its network sends a subnet of no bits (RFC 7871 §7.1.2).
func TestResponseToAHiddenSubnetHasNoScope(t *testing.T) {
	w, _, _ := readWorld(t, "up europe\naddr europe 198.51.100.1\nplace 192.0.2.0/24 GB")

	response := exchange(t, newTestServer(w), queryWithSubnet("rest.example.org.", netip.MustParsePrefix("0.0.0.0/0")))
	if scope := response.IsEdns0().Option[0].(*dns.EDNS0_SUBNET).SourceScope; scope != 0 || len(response.Answer) == 0 {
		t.Errorf("%v has the scope %d", response.Answer, scope)
	}
}

func TestDebugLogNamesTheSubnet(t *testing.T) {
	w, _, _ := readWorld(t, "up europe\naddr europe 198.51.100.1")
	s := newTestServer(w)
	var log bytes.Buffer
	s.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))

	exchange(t, s, queryWithSubnet("rest.example.org.", netip.MustParsePrefix("133.39.1.0/24")))
	if !strings.Contains(log.String(), "subnet=133.39.1.0/24") {
		t.Errorf("the log is %q", log.String())
	}
}
