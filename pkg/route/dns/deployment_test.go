package dns

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/geo"
)

// This file builds networks of real edges with real probes, in simulated time. deployments_test.go has the cases.

var britain, japan = netip.MustParseAddr("131.111.1.1"), rig.Japan

// A deployment is a network in which each node has a proxy at its public addresses, and answers DNS.
type deployment struct {
	*rig.Network
	t        *testing.T
	machines map[string]*machine // by node
	misses   int
	noDNS    bool // the nodes answer no DNS

	mu     sync.Mutex // guards the fields below
	drains map[string]string
	lacked map[string]http.HandlerFunc // by address and hostname: what the proxy does in place of passing a request on
	probes map[string]int              // by address and hostname
}

type machine struct {
	addresses  []netip.Addr
	nameServer *Server
}

func runDeployment(t *testing.T, name string, test func(*deployment)) {
	rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
		n.Configure(rig.Probing)
		n.Place(britain.String(), geo.Place{Country: "GB", Continent: "EU"})

		test(&deployment{Network: n, t: t, machines: map[string]*machine{}, drains: map[string]string{},
			lacked: map[string]http.HandlerFunc{}, probes: map[string]int{}})
	})
}

// The usual addresses. The origin runs on europe-1's machine.
const (
	europe4, asia4, africa4 = "10.9.1.1", "10.9.2.1", "10.9.3.1"
	europe6, asia6          = "fd00::1", "fd00::2"
)

// startTwo starts europe-1 and asia-1, and waits for their first reports.
func (d *deployment) startTwo() {
	d.add("europe-1", europe4)
	d.add("asia-1", asia4)
	time.Sleep(15 * time.Second)
}

// startThree also starts africa-1, which is farther from Japan than europe is.
func (d *deployment) startThree() {
	d.ChangeRegion("africa", func(r *region.Region) { r.Location, _ = geo.At(-33.9, 18.4) })
	d.add("africa-1", africa4)
	d.startTwo()
}

func (d *deployment) add(node string, addresses ...string) {
	m := &machine{}
	for _, address := range addresses {
		m.addresses = append(m.addresses, netip.MustParseAddr(address))
		d.Server(address).Handle(d.proxy(node, address))
	}

	d.Edge(node, func(c *rig.Config) { c.Addresses, c.AnswersDNS, c.Drains = m.addresses, !d.noDNS, d.activeDrains })
	m.nameServer = newServer(Config{Node: node, TTL: 20 * time.Second, Limit: -1, Locator: places{d.Network},
		Network: edgeView{d.Node(node).Edge}, Logger: slog.New(slog.DiscardHandler),
		Dataset: func(name region.DatasetName) Network {
			dataset, _ := d.Node(node).Dataset(name)
			return edgeView{dataset}
		}})
	d.machines[node] = m
}

// places adapts the rig's GeoIP database.
type places struct{ rig *rig.Network }

func (p places) Locate(a netip.Addr) geo.Place     { return p.rig.Locate(a) }
func (p places) Network(a netip.Addr) netip.Prefix { return netip.PrefixFrom(a, a.BitLen()) }

// edgeView adapts an edge or one of its datasets.
type edgeView struct {
	view interface {
		World() route.World
		Addresses() map[region.Name][]edge.PublicAddress
	}
}

func (v edgeView) World() route.World { return v.view.World() }

func (v edgeView) Addresses() map[region.Name][]Address {
	all := map[region.Name][]Address{}
	for name, list := range v.view.Addresses() {
		for _, a := range list {
			all[name] = append(all[name], Address(a))
		}
	}
	return all
}

func (d *deployment) proxy(node, address string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		d.mu.Lock()
		d.probes[address+" "+r.Host]++
		handler := d.lacked[address+" "+r.Host]
		d.mu.Unlock()

		if handler == nil {
			handler = d.Server(node).Handler()
		}
		if handler == nil {
			handler = rig.Respond(http.StatusBadGateway, "")
		}
		handler(w, r)
	}
}

// lack makes the proxy at an address fail for some hostnames. The rig has no TLS, so a broken connection stands for a
// certificate without the name.
func (d *deployment) lack(address string, hostnames ...string) {
	d.divert(address, rig.Abort, hostnames...)
}

// divert gives the requests for some hostnames at an address to a handler. With nil, the edge gets them again.
func (d *deployment) divert(address string, handler http.HandlerFunc, hostnames ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for _, hostname := range hostnames {
		d.lacked[address+" "+hostname] = handler
	}
}

// requestsFor returns the number of requests for a hostname at an address so far.
func (d *deployment) requestsFor(address, hostname string) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.probes[address+" "+hostname]
}

func (d *deployment) activeDrains() map[string]string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.drains
}

// drain drains a subject such as "region asia".
func (d *deployment) drain(subject string) {
	d.mu.Lock()
	d.drains = map[string]string{subject: "until noon"}
	d.mu.Unlock()

	time.Sleep(3 * time.Second)
}

// hostsOn returns the hosts of the simulated network that a node's machine stands for.
func (d *deployment) hostsOn(node string) []string {
	hosts := []string{node}
	for _, a := range d.machines[node].addresses {
		hosts = append(hosts, a.String())
	}

	if node == "europe-1" {
		hosts = append(hosts, "origin")
	}
	return hosts
}

// cutOff cuts a machine's links to the other machines. Clients and resolvers still reach it.
func (d *deployment) cutOff(node string) {
	for other := range d.machines {
		if other == node {
			continue
		}
		for _, a := range d.hostsOn(node) {
			for _, b := range d.hostsOn(other) {
				d.Between(a, b).Cut()
			}
		}
	}
}

// kill stops a machine.
func (d *deployment) kill(node string) {
	d.Node(node).Kill()
	for _, host := range d.hostsOn(node) {
		d.Server(host).Kill()
		d.Server(host).Isolate()
	}
}

// declareDead is gossip's verdict on a node that the others have lost, and that node's verdict on them.
func (d *deployment) declareDead(node string) {
	isDead := func(m *topology.Member) { m.State = "dead" }

	for other := range d.machines {
		if other != node {
			d.Node(other).ChangeMember(node, isDead)
			d.Node(node).ChangeMember(other, isDead)
		}
	}
}

// afterLosing runs a check when the probes have noticed the loss of a node, and again when gossip has.
func (d *deployment) afterLosing(node string, check func()) {
	time.Sleep(8 * time.Second)
	check()

	d.declareDead(node)
	time.Sleep(20 * time.Second)
	check()
}

// A lookup is one name server's response.
type lookup struct {
	addresses []string
	ttl       uint32
	late      bool
}

// ask queries one node's name server for a client.
func (d *deployment) ask(node, hostname string, qtype uint16, client netip.Addr) (got lookup) {
	d.t.Helper()
	s := d.machines[node].nameServer
	s.Refresh()

	packet, _ := new(dns.Msg).SetQuestion(hostname+".", qtype).Pack()
	w := s.worker(&s.counts[0])

	var response dns.Msg
	err := response.Unpack(w.respond(packet, client, false, noon))
	if err != nil || response.Rcode != dns.RcodeSuccess {
		d.t.Fatalf("%s gives for %s: %v, %v", node, hostname, &response, err)
	}

	got.late = w.response.stranded
	for _, record := range response.Answer {
		got.addresses = append(got.addresses, dns.Field(record, 1))
		got.ttl = record.Header().Ttl
	}
	return got
}

// resolve returns each address that a resolver may get. It prefers the name servers that respond promptly.
func (d *deployment) resolve(hostname string, qtype uint16, client netip.Addr) []string {
	d.t.Helper()
	byLateness := map[bool][]lookup{}

	for _, e := range d.Nodes() {
		if e.IsAlive() {
			got := d.ask(e.Name, hostname, qtype, client)
			byLateness[got.late] = append(byLateness[got.late], got)
		}
	}

	taken := byLateness[false]
	if taken == nil {
		taken = byLateness[true]
	}

	var addresses []string
	for _, got := range taken {
		addresses = append(addresses, got.addresses...)
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

// leadsTo checks the addresses of both families that a client gets for a hostname.
func (d *deployment) leadsTo(hostname string, client netip.Addr, want ...string) {
	d.t.Helper()

	got := append(d.resolve(hostname, dns.TypeA, client), d.resolve(hostname, dns.TypeAAAA, client)...)
	if !slices.Equal(got, want) {
		d.t.Errorf("%s leads the client %s to %v, want %v", hostname, client, got, want)
	}
}

// servesAt is leadsTo, and also checks that a miss succeeds at each address.
func (d *deployment) servesAt(hostname string, client netip.Addr, want ...string) {
	d.t.Helper()
	d.leadsTo(hostname, client, want...)

	for _, address := range want {
		d.misses++
		target := fmt.Sprint("/thing/", d.misses)
		if got := d.Server(address).From(client.String()).Get(target, "Host", hostname); got.Status != http.StatusOK {
			d.t.Errorf("%s at %s gives %v", hostname, address, got)
		}
	}
}

// lateAre checks which of the running name servers respond late, and with a short TTL.
func (d *deployment) lateAre(want ...string) {
	d.t.Helper()

	for _, e := range d.Nodes() {
		if !e.IsAlive() {
			continue
		}

		got, isLate := d.ask(e.Name, "rest.test", dns.TypeA, britain), slices.Contains(want, e.Name)
		if got.late != isLate || (got.ttl == 2) != isLate {
			d.t.Errorf("%s responds %+v, want late: %t", e.Name, got, isLate)
		}
	}
}

// warns checks that every running node has a warning with each of the texts, or none if there are none.
func (d *deployment) warns(texts ...string) {
	d.t.Helper()

	for _, e := range d.Nodes() {
		if !e.IsAlive() {
			continue
		}

		got := strings.Join(problem.Sentences(e.Status().EntranceProblems()), "\n")
		isMissing := func(text string) bool { return !strings.Contains(got, text) }
		if slices.ContainsFunc(texts, isMissing) || (texts == nil && got != "") {
			d.t.Errorf("%s warns %q, want %q", e.Name, got, texts)
		}
	}
}
