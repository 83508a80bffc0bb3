package e2e

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
)

// resolve queries an edge for the canonical name, with subnet as the EDNS client subnet.
func (n *Network) resolve(port int, qtype uint16, subnet string) ([]string, error) {
	q := &dns.Msg{}
	q.SetQuestion("rest.localhost.", qtype)
	q.SetEdns0(1232, false)
	opt := q.IsEdns0()
	ip, network, err := net.ParseCIDR(subnet)
	if err != nil {
		return nil, err
	}
	o := &dns.EDNS0_SUBNET{Code: dns.EDNS0SUBNET, Family: 2, Address: ip}
	if ip.To4() != nil {
		o.Family = 1
	}
	bits, _ := network.Mask.Size()
	o.SourceNetmask = uint8(bits)
	opt.Option = append(opt.Option, o)
	client := &dns.Client{Timeout: 2 * time.Second}
	a, _, err := client.Exchange(q, fmt.Sprintf("127.0.0.1:%d", n.Port(port)))
	if err != nil {
		return nil, err
	}
	if a.Rcode != dns.RcodeSuccess {
		return nil, fmt.Errorf("%s", dns.RcodeToString[a.Rcode])
	}
	var out []string
	for _, rr := range a.Answer {
		switch rr := rr.(type) {
		case *dns.A:
			out = append(out, rr.A.String())
		case *dns.AAAA:
			out = append(out, rr.AAAA.String())
		}
	}
	return out, nil
}

// awaitDNS waits until some edges lead a subnet to the addresses of the wanted edge. Edges are named by their HTTP ports.
func (n *Network) awaitDNS(t *testing.T, subnet string, wanted int, edges ...int) {
	t.Helper()

	for _, port := range edges {
		for qtype, prefix := range map[uint16]string{dns.TypeA: "192.0.2.", dns.TypeAAAA: "2001:db8::"} {
			want := []string{fmt.Sprint(prefix, wanted%100)}

			Within(t, routingLimit, fmt.Sprintf("%d leads %s to %s", port, subnet, want), func() error {
				got, err := n.resolve(port+1400, qtype, subnet)
				if err == nil && !slices.Equal(got, want) {
					err = fmt.Errorf("it answers %v", got)
				}
				return err
			})
		}
	}
}

// edgesAnswerDNS checks that every edge returns the addresses of the other edges, which it learns by gossip.
func edgesAnswerDNS(t *testing.T, n *Network) {
	for subnet, nearest := range map[string]int{
		"133.39.1.0/24": asia, "130.14.29.0/24": useast, "193.62.192.0/24": europe, "2001:200::/48": asia,
	} {
		n.awaitDNS(t, subnet, nearest, europe, asia, useast)
	}

	metrics := n.Get(9081, "/metrics").Text
	if !strings.Contains(metrics, `mirrornet_dns_answers_total{rcode="NOERROR"}`) {
		t.Error("/metrics has no DNS counter")
	}
}
