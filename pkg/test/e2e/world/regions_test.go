//go:build linux

package world

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"
)

const visible = 2 * time.Second // limit for a region change to reach all nodes

// regionAdded starts and stops the node of a region that no other node has a file for.
func regionAdded(r *round) {
	its := homes[5:] // Oceania
	if r.n == 0 {
		r.write(r.added, nil)
		r.memcached(r.added)
	}
	text := strings.Replace(oceania.file(), "title: oceania", fmt.Sprintf("title: Oceania, as it is the %d. time",
		r.n+1), 1)
	r.put(r.added, "regions/oceania.yaml", text)
	r.put(r.added, "regions/europe.yaml", siteOf("europe").file()) // the home region needs a file
	r.t.expecting(func(h home) []string { return []string{nearest(h, sites)[0], nearest(h, withOceania())[0]} })
	decisions := r.watch(r.nodes, its)
	r.startEdge(r.added)
	begin := time.Now()
	serving := begin.Add(r.within(heal, "the new node is ready", func() error {
		_, _, err := localRequest(r.local, r.added, adminURL+"/readyz", http.Header{}, nil) // includes the warm start
		return err
	}))
	r.wait(hold / 2)
	took, others := firstAll(decisions(), r.nodes, oceania.region, begin)
	if len(others) > 0 {
		r.f.fail("round %d: not every node routes to the new region within %s after %s: %+v",
			r.n+1, hold/2, short(serving.Sub(begin)), others)
	} else {
		r.f.add("routed to everywhere", visible, took-serving.Sub(begin))
		r.f.add("since its process began", 0, took)
	}
	p := r.added.process()
	gone := r.watch(r.nodes, its)
	begin = time.Now()
	p.cmd.Process.Signal(syscall.SIGTERM)
	<-p.done
	ended := time.Since(begin)
	wait(allowed(failover)) // in addition to the time that the node took to end
	named, _ := lastNamed(gone(), oceania.region, begin)
	r.f.add("to end", 0, ended)
	r.f.add("last named since TERM", failover, named)
	r.noFailures("clients failed", r.collect(), anybody)
	if err := os.RemoveAll(r.World.at(r.added, "state")); err != nil {
		r.failf("%v", err)
	}
}

func withOceania() []site { return append(sites[:len(sites):len(sites)], oceania) }

// regionDrained drains and resumes a region by command.
func regionDrained(r *round) {
	victim := sites[(r.n+1)%len(sites)].region
	by := r.except(victim)[r.n]
	_, its := r.clientsOf(victim)
	r.collect()
	decisions := r.watch(r.nodes, its)
	begin := time.Now()
	r.t.expecting(either(victim))
	if _, err := r.command(by, "drain", victim, "--for", "10m", "--why", "a trial"); err != nil {
		r.failf("%v", err)
	}
	said := time.Now()
	r.wait(hold)
	named, last := lastNamed(decisions(), victim, begin)
	r.logf("%s drained at %s: the command took %s, last named after %s, by %s",
		victim, by.name, short(said.Sub(begin)), short(named), last)
	r.f.add("last named", visible, named)
	r.t.expecting(without(victim))
	r.wait(hold / 2)
	r.t.expecting(either(victim))
	resumed := r.watch(r.nodes, its)
	begin = time.Now()
	if _, err := r.command(by, "resume", victim); err != nil {
		r.failf("%v", err)
	}
	r.wait(hold / 2)
	recoveryTime, others := firstAll(resumed(), r.except(victim), victim, begin)
	if len(others) > 0 {
		r.failf("not every node routes to %s within %s of resume", victim, hold/2)
	}
	r.f.add("named again", visible, recoveryTime)
	r.noFailures("clients failed", r.collect(), anybody)
}
