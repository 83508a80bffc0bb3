package livecheck

import (
	"context"
	"encoding/hex"
	"net"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// An internet holds name servers by their public addresses. Each runs on a loopback socket, and no query leaves the
// machine. An address without a server times out at once.
type internet struct {
	servers map[string]dns.Handler
	noIPv6  bool // the checking machine has no route for it
}

// start runs the servers until the test ends, and returns the way to them.
func (n *internet) start(t *testing.T) dialFunc {
	sockets := map[string]string{}
	for address, handler := range n.servers {
		udp, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		tcp, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { udp.Close(); tcp.Close() })

		go dns.ActivateAndServe(nil, udp, handler)
		go dns.ActivateAndServe(tcp, nil, handler)
		sockets["udp "+address], sockets["tcp "+address] = udp.LocalAddr().String(), tcp.Addr().String()
	}

	return func(ctx context.Context, network, server string) (net.Conn, error) {
		address := netip.MustParseAddrPort(server).Addr()
		if address.Is6() && n.noIPv6 {
			return nil, syscall.ENETUNREACH
		}

		socket, exists := sockets[network+" "+address.String()]
		if !exists {
			return blackHole{}, nil
		}
		return new(net.Dialer).DialContext(ctx, network, socket)
	}
}

// A blackHole is a connection whose deadline has passed.
type blackHole struct{ net.Conn }

func (blackHole) Write([]byte) (int, error)        { return 0, os.ErrDeadlineExceeded }
func (blackHole) Close() error                     { return nil }
func (blackHole) SetReadDeadline(time.Time) error  { return nil }
func (blackHole) SetWriteDeadline(time.Time) error { return nil }

func records(text string) (all []dns.RR) {
	parser := dns.NewZoneParser(strings.NewReader(text), "example.org.", "")
	parser.SetDefaultTTL(60)
	for record, more := parser.Next(); more; record, more = parser.Next() {
		all = append(all, record)
	}
	if parser.Err() != nil {
		panic(parser.Err())
	}
	return all
}

func matching(all []dns.RR, name string, kind uint16) (found []dns.RR) {
	for _, record := range all {
		if strings.EqualFold(record.Header().Name, name) && record.Header().Rrtype == kind {
			found = append(found, record)
		}
	}
	return found
}

// cached answers from a zone file's text, as a resolver does.
func cached(text string) dns.HandlerFunc {
	all := records(text)
	return func(w dns.ResponseWriter, query *dns.Msg) {
		reply := new(dns.Msg).SetReply(query)
		reply.RecursionAvailable = true
		reply.Answer = matching(all, query.Question[0].Name, query.Question[0].Qtype)
		w.WriteMsg(reply)
	}
}

// A provider serves a zone file's text with authority. Each NS record in it is a delegation.
type provider struct {
	zone      string
	noGlue    bool
	truncates bool // every reply over UDP
}

func (p provider) ServeDNS(w dns.ResponseWriter, query *dns.Msg) {
	all, q := records(p.zone), query.Question[0]
	reply := new(dns.Msg).SetReply(query)
	defer w.WriteMsg(reply)

	if p.truncates && w.LocalAddr().Network() == "udp" {
		reply.Truncated = true
		return
	}

	for _, record := range all {
		ns, isNS := record.(*dns.NS)
		if !isNS || !dns.IsSubDomain(ns.Hdr.Name, q.Name) {
			continue
		}

		reply.Ns = append(reply.Ns, ns)
		if !p.noGlue {
			reply.Extra = append(reply.Extra, matching(all, ns.Ns, dns.TypeA)...)
			reply.Extra = append(reply.Extra, matching(all, ns.Ns, dns.TypeAAAA)...)
		}
	}

	if len(reply.Ns) == 0 {
		reply.Authoritative = true
		reply.Answer = append(matching(all, q.Name, q.Qtype), matching(all, q.Name, dns.TypeCNAME)...)
	}
}

// answersAs answers for any zone with authority, under a node's name.
func answersAs(node string) dns.HandlerFunc {
	return func(w dns.ResponseWriter, query *dns.Msg) {
		reply := new(dns.Msg).SetReply(query).SetEdns0(udpSize, false)
		reply.Authoritative = true
		reply.IsEdns0().Option = []dns.EDNS0{&dns.EDNS0_NSID{Code: dns.EDNS0NSID, Nsid: hex.EncodeToString([]byte(node))}}
		w.WriteMsg(reply)
	}
}

func refuses(w dns.ResponseWriter, query *dns.Msg) {
	w.WriteMsg(new(dns.Msg).SetRcode(query, dns.RcodeRefused))
}

// A world is a network of europe and asia, with a right delegation. The provider of example.org has two servers, and
// that of example.net one.
type world struct {
	*checker
	internet
}

const (
	resolverIP = "203.0.113.53"
	providerA  = "203.0.113.1"
	providerB  = "203.0.113.2"
	providerC  = "203.0.113.3"

	delegated = "rest NS ns1\nrest NS ns2\nasia NS ns1\nasia NS ns2\n"
	ns1       = "ns1 A 192.0.2.1\n"
	ns2       = "ns2 A 192.0.2.2\n"
	staleNS2  = "ns2 A 192.0.2.9\n"

	// The resolver has the edges' own NS records, and addresses that are right whatever the provider says.
	resolverCache = `@ NS a.provider.test.
@ NS b.provider.test.
example.net. NS c.provider.test.
a.provider.test. AAAA 2001:db8:53::1
a.provider.test. A ` + providerA + `
b.provider.test. A ` + providerB + `
c.provider.test. A ` + providerC + "\n" + delegated + ns1 + ns2
)

func newWorld() *world {
	c := newChecker()
	c.Resolver = resolverIP + ":53"
	c.Node.Regions = []status.Region{{Name: "asia", State: "serving"}, {Name: "europe", State: "serving"}}
	c.Node.Nodes[1].Membership = "alive"
	c.Node.Keys = []adminapi.KeyHolder{{Node: "asia-1"}}
	c.Delegation = Delegation{
		Zones:     []string{"rest.example.org", "asia.example.org"},
		Names:     []string{"ns1.example.org", "NS2.example.org."},
		Addresses: map[region.Name][]netip.Addr{"europe": addresses("192.0.2.1"), "asia": addresses("192.0.2.2")},
	}

	w := &world{checker: c}
	w.servers = map[string]dns.Handler{
		resolverIP: cached(resolverCache), "192.0.2.1": answersAs("europe-1"), "192.0.2.2": answersAs("asia-1"),
	}
	w.publish(delegated + ns1 + ns2)
	return w
}

// publish gives both servers of example.org the same records.
func (w *world) publish(zone string) { w.host(provider{zone: zone}) }

func (w *world) host(p provider) { w.servers[providerA], w.servers[providerB] = p, p }

// stopAsia makes asia's node absent. The network then no longer knows its address.
func (w *world) stopAsia() {
	w.Node.Nodes[1].Membership, w.Node.Nodes[1].Absent = "dead", true
	w.Node.Keys = nil
	delete(w.Delegation.Addresses, "asia")
	delete(w.servers, "192.0.2.2")
}

// removeAsia takes the region out of the network's files. Its node runs on.
func (w *world) removeAsia() {
	w.Node.Regions = w.Node.Regions[1:]
	w.Delegation.Zones = w.Delegation.Zones[:1]
}

func (w *world) forgetAsia() {
	w.stopAsia()
	w.removeAsia()
	w.Node.Nodes = w.Node.Nodes[:1]
}
