package livecheck

import (
	"context"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/protocol/status"
)

// A row is an expected result: its state, a part of its text, and the records to delete (-) and to add (+).
type row struct {
	state   State
	text    string
	changes string
}

const moveNS2 = "-ns2.example.org. A 192.0.2.9, +ns2.example.org. A 192.0.2.2"

var (
	isRight = row{OK, "rest.example.org, asia.example.org", ""}
	isStale = row{Failed, "ns2.example.org leads to 192.0.2.9", moveNS2}
)

type delegationCase struct {
	name    string
	arrange func(*world)
	want    []row
}

func runDelegationCases(t *testing.T, cases []delegationCase) {
	for _, test := range cases {
		t.Run(test.name, func(t *testing.T) {
			w := newWorld()
			test.arrange(w)
			w.dial = w.start(t)

			results := w.checkDelegation(t.Context())
			if len(results) != len(test.want) {
				t.Fatalf("got %+v, want %v", results, test.want)
			}

			for i, got := range results {
				want := test.want[i]
				if got.State != want.state || !strings.Contains(got.Subject+" "+got.Detail, want.text) {
					t.Errorf("got %+v, want %s with %q", got, want.state, want.text)
				}
				if changes(got) != want.changes || (got.Advice == "") != (got.State == OK) {
					t.Errorf("got the advice %q with %q, want %q", got.Advice, changes(got), want.changes)
				}
			}
		})
	}
}

func changes(r Result) string {
	var all []string
	for _, record := range r.Delete {
		all = append(all, "-"+record)
	}
	for _, record := range r.Add {
		all = append(all, "+"+record)
	}
	return strings.ReplaceAll(list(all), " 3600 IN", "")
}

func TestDelegationAgainstTheNetwork(t *testing.T) {
	runDelegationCases(t, []delegationCase{
		{"right", func(*world) {}, []row{isRight}},
		{"names swapped", func(w *world) { w.publish(delegated + "ns1 A 192.0.2.2\nNS2 A 192.0.2.1") }, []row{isRight}},
		{"drained", func(w *world) { w.Node.Regions[0].State = "draining" }, []row{isRight}},
		{"no name server", func(w *world) { w.Delegation.Addresses = nil }, nil},
		{"only local hostnames", func(w *world) { w.Delegation.Zones = nil }, nil},
		{"a zone within another", func(w *world) {
			w.Delegation.Zones = append(w.Delegation.Zones, "www.rest.example.org")
		}, []row{isRight}},

		{"moved", func(w *world) { w.publish(delegated + ns1 + staleNS2) }, []row{isStale}},
		{"moved, and a stranger has the old address", func(w *world) {
			w.publish(delegated + ns1 + staleNS2)
			w.servers["192.0.2.9"] = cached("")
		}, []row{isStale}},
		{"the old address was kept too", func(w *world) { w.publish(delegated + ns1 + ns2 + staleNS2) },
			[]row{{Failed, "192.0.2.9", "-ns2.example.org. A 192.0.2.9"}}},
		{"only the IPv6 address has changed", func(w *world) {
			w.Delegation.Addresses["asia"] = addresses("192.0.2.2 2001:db8::2")
			w.publish(delegated + ns1 + ns2 + "ns2 AAAA 2001:db8::9")
		}, []row{{Failed, "2001:db8::9", "-ns2.example.org. AAAA 2001:db8::9, +ns2.example.org. AAAA 2001:db8::2"}}},
		{"IPv6 is left out", func(w *world) {
			w.Delegation.Addresses["asia"] = addresses("192.0.2.2 2001:db8::2")
		}, []row{isRight}},
		{"a name server without an address", func(w *world) { w.publish(delegated + ns1) },
			[]row{{Failed, "ns2.example.org has no address", "+ns2.example.org. A 192.0.2.2"}}},
		{"one hostname lacks a name server", func(w *world) {
			w.publish("rest NS ns1\nrest NS ns2\nasia NS ns1\n" + ns1 + ns2)
		}, []row{
			{OK, "rest.example.org", ""},
			{Warning, "region asia", "+ns2.example.org. A 192.0.2.2, +asia.example.org. NS ns2.example.org."},
		}},

		{"removed, and still running", (*world).removeAsia,
			[]row{{Warning, "removed", "-ns2.example.org. A 192.0.2.2, +ns2.example.org. A 192.0.2.1"}}},
		{"removed and forgotten", (*world).forgetAsia,
			[]row{{Failed, "192.0.2.2", "-ns2.example.org. A 192.0.2.2, +ns2.example.org. A 192.0.2.1"}}},
		{"removed with its name", func(w *world) {
			w.forgetAsia()
			w.Delegation.Names = w.Delegation.Names[:1]
		}, []row{{Failed, "192.0.2.2", "-ns2.example.org. A 192.0.2.2, -rest.example.org. NS ns2.example.org."}}},

		{"not delegated", func(w *world) { w.publish("rest NS ns1\nrest NS ns2\nasia A 192.0.2.2\n" + ns1 + ns2) }, []row{
			{OK, "rest.example.org", ""},
			{Warning, "not delegated", "+asia.example.org. NS ns1.example.org., +asia.example.org. NS ns2.example.org."},
		}},
		{"not delegated, and the names are unknown", func(w *world) {
			w.publish("")
			w.Delegation.Names = nil
		}, []row{{Warning, "rest.example.org, asia.example.org not delegated", ""}}},
		{"delegated to a provider, one of whose servers is down", func(w *world) {
			w.publish("rest NS x\nrest NS y\nasia NS x\nasia NS y\nx A 198.51.100.1\ny A 198.51.100.2")
			w.servers["198.51.100.1"] = answersAs("")
			w.Delegation.Names = nil
		}, []row{{Warning, "delegated to x.example.org, y.example.org", ""}}},
	})
}

func TestOnlyProofFailsTheDelegation(t *testing.T) {
	lacksAsia := row{Warning, "region asia", "+ns1.example.org. A 192.0.2.2"}

	runDelegationCases(t, []delegationCase{
		{"a node is down", (*world).stopAsia, []row{{Warning, "may belong to asia-1", ""}}},
		{"a node has just died", func(w *world) { delete(w.servers, "192.0.2.2") }, []row{{Warning, "no response", ""}}},
		{"one of a region's nodes is down", func(w *world) {
			w.Node.Nodes = append(w.Node.Nodes, status.Node{Name: "asia-2", Region: "asia", Absent: true})
			w.publish(delegated + ns1 + ns2 + staleNS2)
		}, []row{{Warning, "may belong to asia-2", ""}}},
		{"a node has yet to tell its addresses", func(w *world) {
			w.Node.Nodes = append(w.Node.Nodes, status.Node{Name: "asia-2", Region: "asia", Membership: "alive"})
			w.publish(delegated + ns1 + ns2 + staleNS2)
		}, []row{{Warning, "may belong to asia-2", ""}}},
		{"a region has never started", func(w *world) {
			w.stopAsia()
			w.Node.Nodes = w.Node.Nodes[:1]
			w.publish(delegated + ns1)
		}, []row{{Warning, "region asia are unknown", ""}}},
		{"the node is alone", func(w *world) {
			w.forgetAsia()
			w.Node.Alone = true
		}, []row{{Warning, "the other nodes", ""}}},

		{"a load balancer", func(w *world) {
			w.publish(delegated + ns1 + staleNS2)
			w.servers["192.0.2.9"] = answersAs("asia-1")
		}, []row{isRight}},
		{"a load balancer whose node has just died", func(w *world) {
			w.publish(delegated + ns1 + staleNS2)
			delete(w.servers, "192.0.2.2")
		}, []row{{Warning, "may belong to region asia", ""}, lacksAsia}},
		{"a server that does not name a node", func(w *world) {
			w.publish(delegated + ns1 + staleNS2)
			w.servers["192.0.2.9"] = answersAs("")
		}, []row{{Warning, "no node of this network", ""}, lacksAsia}},

		{"IPv6 cannot be tried", func(w *world) {
			w.noIPv6 = true
			w.Delegation.Addresses["asia"] = addresses("192.0.2.2 2001:db8::2")
			w.publish(delegated + ns1 + ns2 + "ns2 AAAA 2001:db8::2\nns2 AAAA 2001:db8::9")
		}, []row{{Warning, "2001:db8::9, which is no node's address, and was not asked", ""}}},
	})
}

func TestParentsOfEveryKind(t *testing.T) {
	const (
		outside = "rest NS ns1\nrest NS ns.example.net.\nasia NS ns1\nasia NS ns.example.net.\n" + ns1
		inside  = "rest NS ns1\nrest NS ns.rest\nasia NS ns1\nasia NS ns.rest\n" + ns1
	)

	runDelegationCases(t, []delegationCase{
		{"no glue", func(w *world) { w.host(provider{zone: delegated + ns1 + staleNS2, noGlue: true}) }, []row{isStale}},
		{"truncation", func(w *world) {
			w.host(provider{zone: delegated + ns1 + staleNS2, truncates: true})
		}, []row{isStale}},

		{"a name server in another zone", func(w *world) {
			w.publish(outside)
			w.servers[providerC] = provider{zone: "ns.example.net. A 192.0.2.9"}
		}, []row{{Failed, "ns.example.net", "-ns.example.net. A 192.0.2.9, +ns.example.net. A 192.0.2.2"}}},
		{"glue for another zone does not count", func(w *world) {
			w.publish(outside + "ns.example.net. A 192.0.2.9")
			w.servers[providerC] = provider{zone: "ns.example.net. A 192.0.2.2"}
		}, []row{isRight}},
		{"the other zone is down", func(w *world) { w.publish(outside) }, []row{{Warning, "c.provider.test", ""}}},
		{"a name server within the delegated zone", func(w *world) { w.publish(inside + "ns.rest A 192.0.2.9") },
			[]row{{Failed, "192.0.2.9", "-ns.rest.example.org. A 192.0.2.9, +ns.rest.example.org. A 192.0.2.2"}}},
		{"a name server that is an alias", func(w *world) { w.publish(delegated + ns1 + "ns2 CNAME ns1") },
			[]row{{Warning, "alias", ""}}},

		{"one server has the old address", func(w *world) {
			w.servers[providerB] = provider{zone: delegated + ns1 + staleNS2}
		}, []row{{Failed, "disagree", "-ns2.example.org. A 192.0.2.9"}}},
		{"one server lacks the delegation", func(w *world) { w.servers[providerA] = provider{zone: ns1 + ns2} },
			[]row{isRight, {Warning, "different NS records", ""}}},
		{"one server is down", func(w *world) { delete(w.servers, providerB) },
			[]row{isRight, {Warning, "b.provider.test (no response", ""}}},
		{"one server refuses, and the other is stale", func(w *world) {
			w.publish(delegated + ns1 + staleNS2)
			w.servers[providerA] = dns.HandlerFunc(refuses)
		}, []row{isStale, {Warning, "REFUSED", ""}}},
		{"all servers are down", func(w *world) {
			delete(w.servers, providerA)
			delete(w.servers, providerB)
		}, []row{{Warning, "not checked", ""}}},
		{"a firewall sends all queries to a resolver", func(w *world) {
			w.servers[providerA], w.servers[providerB] = w.servers[resolverIP], w.servers[resolverIP]
		}, []row{{Warning, "not authoritative", ""}}},
		{"the resolver is down", func(w *world) { delete(w.servers, resolverIP) }, []row{{Warning, "resolver", ""}}},
		{"the root is the parent", func(w *world) {
			w.servers[resolverIP] = cached(". NS root.\nroot. A " + providerA)
			w.publish(delegated + ns1 + staleNS2)
		}, []row{isStale}},
	})
}

// The check cannot tell a wrong record from a right one that only this machine sees wrongly.
func TestAdviceAllowsForThisMachinesView(t *testing.T) {
	const plainRecords = "rest A 192.0.2.1\nasia A 192.0.2.2"

	for _, test := range []struct {
		zone       string
		knowsNames bool
		state      State
		want       string
	}{
		{delegated + ns1 + staleNS2, true, Failed, "load balancer"},
		{plainRecords, true, Warning, "--resolver"},
		{plainRecords, false, Warning, "--resolver"},
	} {
		w := newWorld()
		w.publish(test.zone)
		if !test.knowsNames {
			w.Delegation.Names = nil
		}
		w.dial = w.start(t)

		expect(t, worst(w.checkDelegation(t.Context())...), test.state, test.want)
	}
}

// Slow parents can use up the run's time before a load balancer is asked.
func TestLackOfTimeProvesNothing(t *testing.T) {
	w := newWorld()
	w.publish(delegated + ns1 + staleNS2)

	ctx, endRun := context.WithCancel(t.Context())
	defer endRun()

	dial := w.start(t)
	w.dial = func(_ context.Context, network, address string) (net.Conn, error) {
		if address == "192.0.2.9:53" {
			endRun()
		}
		return dial(t.Context(), network, address)
	}

	results := w.checkDelegation(ctx)
	isUntried := func(r Result) bool { return strings.Contains(r.Detail, errNoTime.Error()) }
	if worst(results...).State != Warning || !slices.ContainsFunc(results, isUntried) {
		t.Errorf("got %+v, want a warning that the time ran out", results)
	}
}

func TestNodeOfARemovedRegion(t *testing.T) {
	c := newChecker()
	c.region = status.Region{}
	c.Node.State, c.Node.Canonical = "serving", []string{"http://192.0.2.1", "https://rest.example.org:8443"}

	expect(t, c.checkState(t.Context())[0], Warning, "edge members leave")
	if got := c.servedHostname(); got != "rest.example.org" {
		t.Errorf("the name server is asked for %q, want the canonical hostname", got)
	}
}

// No reply of a parent's server makes the check panic, or puts a control character into a record that it prints.
func FuzzParentsReply(f *testing.F) {
	referral := &dns.Msg{Ns: records(delegated + "rest NS n\\027s\n"), Extra: records(ns1 + staleNS2)}
	seed, err := referral.Pack()
	if err != nil {
		f.Fatal(err)
	}
	f.Add(seed)

	f.Fuzz(func(t *testing.T, packet []byte) {
		var sent dns.Msg
		if sent.Unpack(packet) != nil {
			return
		}

		w := newWorld()
		w.Timeout = time.Second
		w.servers[providerA] = dns.HandlerFunc(func(out dns.ResponseWriter, query *dns.Msg) {
			reply := sent.Copy()
			reply.Id = query.Id
			out.WriteMsg(reply)
		})
		w.dial = w.start(t)

		for _, r := range w.checkDelegation(t.Context()) {
			if text := changes(r); text != oneLine(text) {
				t.Errorf("%q", text)
			}
		}
	})
}
