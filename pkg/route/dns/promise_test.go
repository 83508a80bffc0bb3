package dns

import (
	"flag"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/miekg/dns"
)

var (
	drawnPlans = flag.Int("plans", 100, "the number of networks that TestClientsGetAnAddressThatWorks draws")
	planSeed   = flag.Uint64("plan-seed", 1, "the seed with which it draws them")
)

// The promise: once the faults have settled, every name server gives every client only addresses that work, for every
// hostname, if any address works for that client. And a browser is redirected only where it can follow. A client has
// IPv4, IPv6 or both. With both it prefers IPv6, and does not fall back.
//
// An address works if a real request gets the origin's response there. promise_exceptions_test.go lists the exceptions.
// With -v, the test counts the networks that each has excused.
func TestClientsGetAnAddressThatWorks(t *testing.T) {
	plans := slices.Concat(notablePlans, plansWithOneFault(), drawPlans(*planSeed, *drawnPlans))
	if testing.Short() {
		plans = notablePlans
	}

	var mu sync.Mutex
	networks := map[string]int{} // by exception
	t.Cleanup(func() {
		for _, e := range exceptions {
			t.Logf("%4d of %d networks: %s", networks[e.situation], len(plans), e.situation)
		}
	})

	for _, p := range plans {
		t.Run(p.String(), func(t *testing.T) {
			t.Parallel()
			excused := judgePlan(t, p, func(*trial) {})

			mu.Lock()
			defer mu.Unlock()
			for _, situation := range excused {
				networks[situation]++
			}
		})
	}
}

// judgePlan checks the promise after each step of a plan, and returns the situations that have excused a breach.
func judgePlan(t *testing.T, p plan, atEnd func(*trial)) (excused []string) {
	runDeployment(t, "", func(d *deployment) {
		j := judge{trial: newTrial(d, p), excused: map[string]bool{}}
		for !d.t.Failed() && j.next() {
			j.checkNames()
			j.checkRedirects()
		}

		atEnd(j.trial)
		excused = slices.Sorted(maps.Keys(j.excused))
	})
	return excused
}

// A client has one IP family or both.
type client struct {
	name       string
	ipv4, ipv6 bool
}

var (
	ipv4Only  = client{"only IPv4", true, false}
	ipv6Only  = client{"only IPv6", false, true}
	dualStack = client{"both families", true, true}
)

func (c client) canUse(a netip.Addr) bool { return (c.ipv4 && a.Is4()) || (c.ipv6 && a.Is6()) }

type judge struct {
	*trial
	excused map[string]bool // by situation
	told    []string
}

func (j *judge) checkNames() {
	for _, server := range j.nameServers() {
		for _, hostname := range j.hostnames() {
			for _, place := range j.places() {
				a, aaaa := j.lookUp(server, hostname, dns.TypeA, place), j.lookUp(server, hostname, dns.TypeAAAA, place)

				j.checkAnswer(server, hostname, ipv4Only, a)
				j.checkAnswer(server, hostname, ipv6Only, aaaa)
				if len(aaaa) > 0 {
					j.checkAnswer(server, hostname, dualStack, aaaa)
				} else {
					j.checkAnswer(server, hostname, dualStack, a)
				}
			}
		}
	}
}

// checkAnswer is the oracle.
func (j *judge) checkAnswer(server *site, hostname string, c client, got []netip.Addr) {
	working := j.addressesWhere(func(a netip.Addr) bool { return c.canUse(a) && j.works[target{hostname, a}] })
	if len(working) == 0 {
		return
	}

	// It is enough that the name server has a reason to overlook each working address.
	if len(got) == 0 && !j.excuses(isLeftOut, server, hostname, working...) {
		j.fail("a client with %s gets no address for %s from %s", c.name, hostname, server.node)
	}

	for _, a := range got {
		if slices.Contains(working, a) || j.excuses(isGiven, server, hostname, a) {
			continue
		}
		if !j.excuses(isUnknown, server, hostname, working...) {
			j.fail("a client with %s gets the dead address %s for %s from %s", c.name, a, hostname, server.node)
		}
	}
}

func (j *judge) checkRedirects() {
	for _, entrance := range j.addressesWhere(func(a netip.Addr) bool { return j.works[target{canonical, a}] }) {
		if !j.isGivenOut(entrance) {
			continue
		}

		for _, place := range j.places() {
			if to := j.redirectOf(entrance, place); to != "" {
				j.checkRedirect(entrance, string(to)+".test", place)
			}
		}
	}
}

// isGivenOut reports whether any client gets an address for the canonical hostname.
func (j *judge) isGivenOut(a netip.Addr) bool {
	for _, server := range j.nameServers() {
		for _, place := range j.places() {
			if slices.Contains(j.lookUp(server, canonical, queryType(a), place), a) {
				return true
			}
		}
	}
	return false
}

func queryType(a netip.Addr) uint16 {
	if a.Is4() {
		return dns.TypeA
	}
	return dns.TypeAAAA
}

// checkRedirect follows a browser that may have only the family with which it has come.
func (j *judge) checkRedirect(entrance netip.Addr, hostname string, place int) {
	node := j.siteOf(entrance)
	if len(j.lookUp(node, hostname, queryType(entrance), place)) == 0 {
		j.fail("%s sends a browser to %s, which has no address of its family", entrance, hostname)
	}

	// The hostname may be one that the network's name servers do not resolve, so the region itself must work.
	there := j.addressesWhere(func(a netip.Addr) bool {
		return j.siteOf(a).hostname() == hostname && a.Is4() == entrance.Is4()
	})
	isUsable := func(a netip.Addr) bool { return j.works[target{hostname, a}] }
	isExcused := func(a netip.Addr) bool { return j.excuses(isGiven, node, hostname, a) }

	if !slices.ContainsFunc(there, isUsable) && !slices.ContainsFunc(there, isExcused) {
		j.fail("%s sends a browser to %s, which it cannot reach", entrance, hostname)
	}
}

// excuses reports whether each of the addresses is in a situation in which DNS treats it so. It notes the situations.
func (j *judge) excuses(how treatment, server *site, hostname string, addresses ...netip.Addr) bool {
	var situations []string
	for _, a := range addresses {
		v := viewpoint{j.trial, server, hostname, a, j.siteOf(a)}

		i := slices.IndexFunc(exceptions, func(e exception) bool { return e.dns.covers(how, a) && e.applies(v) })
		if i < 0 {
			return false
		}
		situations = append(situations, exceptions[i].situation)
	}

	for _, situation := range situations {
		j.excused[situation] = true
	}
	return true
}

// fail reports a breach once, although the clients of several places meet it.
func (j *judge) fail(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if !slices.Contains(j.told, text) {
		j.told = append(j.told, text)
		j.t.Errorf("step %d: %s", j.step, text)
	}
}

// Each exception's example pins what DNS answers in that situation. So a change for the better is noticed too.
func TestAnswersInTheExceptions(t *testing.T) {
	for _, e := range exceptions {
		t.Run(e.situation, func(t *testing.T) {
			t.Parallel()

			excused := judgePlan(t, e.example, func(tr *trial) {
				if got := tr.answersForAsia(); got != e.answers {
					tr.t.Errorf("%v: DNS gives %q, want %q", e.example, got, e.answers)
				}
			})
			if !slices.Contains(excused, e.situation) {
				t.Errorf("%v needs only the exceptions %q", e.example, excused)
			}
		})
	}
}

// answersForAsia describes what each name server gives a client in Tokyo for asia's hostname. In "europe-1: asia-1/6!",
// europe-1 gives the IPv6 address of asia-1, which is dead.
func (tr *trial) answersForAsia() string {
	const hostname, tokyo = "asia.test", 1

	var answers []string
	for _, server := range tr.nameServers() {
		answer := server.node + ":"
		describe := func(qtype uint16, family string) {
			for _, a := range tr.lookUp(server, hostname, qtype, tokyo) {
				answer += " " + tr.siteOf(a).node + family
				if !tr.works[target{hostname, a}] {
					answer += "!"
				}
			}
		}

		describe(dns.TypeA, "/4")
		describe(dns.TypeAAAA, "/6")
		answers = append(answers, answer)
	}
	return strings.Join(answers, ", ")
}
