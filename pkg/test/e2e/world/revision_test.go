//go:build linux

package world

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/protocol/status"
)

const (
	// routedWithin is the limit from the start of the command until the last node routes by its revision.
	routedWithin = time.Second
	// askEvery is the pause between two questions to a node. It adds to the measured time. A shorter one takes CPU time
	// from the nodes.
	askEvery = 50 * time.Millisecond
)

// revisionApplied takes a region's clients away and gives them back: first by its state, then by another region's rule.
func revisionApplied(r *round) {
	client := homes[1+r.n%4]
	usual, second := nearest(client, sites)[0], nearest(client, sites)[1]
	draining := r.regionsFolder(map[string]string{usual: siteOf(usual).file() + "state: draining\n"})
	moved := func(h home) []string {
		if h == client {
			return []string{second}
		}
		return without()(h)
	}

	for i, step := range []struct {
		what     string
		args     []string
		expected func(home) []string
	}{
		{"region draining", []string{"apply", draining}, without(usual)},
		{"region back", []string{"apply", r.regionsFolder(nil)}, without()},
		{"country moved", []string{"apply", r.folderMoving(client, second)}, moved},
		{"rolled back", []string{"rollback"}, without()},
	} {
		issuer, earlier := r.nodes[(r.n+3*i)%len(r.nodes)], len(r.f.outs)
		r.t.expecting(either(usual))
		r.t.ended(time.Now()) // a request that is under way still expects the earlier revision

		begin := time.Now()
		var applying sync.WaitGroup
		applying.Go(func() {
			r.reviseEverywhere(issuer, nil, step.args...)
			r.f.add("receipt", 0, time.Since(begin))
		})
		r.f.add(step.what, routedWithin, r.routedTo(step.expected(client)[0], client, begin))
		applying.Wait()

		// A client that was redirected just before a drain is proxied to the drained region's neighbour.
		r.t.expecting(step.expected)
		r.t.ended(time.Now())
		r.undisturbed(2 * pause(pace))
		r.noFailures("clients failed", r.f.outs[earlier:], func(o outcome) bool { return o.begin.After(begin) })
	}
}

// folderMoving returns a regions folder in which a region serves the client's country.
func (w *World) folderMoving(client home, region string) string {
	text := strings.Replace(siteOf(region).file(), "serves: {", "serves: {countries: ["+client.country+"], ", 1)
	return w.regionsFolder(map[string]string{region: text})
}

// routedTo returns the time from begin until the last node sends a client's page loads to region.
func (r *round) routedTo(region string, client home, begin time.Time) time.Duration {
	took := make([]time.Duration, len(r.nodes))
	onAll(r.nodes, func(i int, h *host) {
		var err error
		for ; time.Since(begin) < outlast(routedWithin); wait(pause(askEvery)) {
			var x status.Explanation
			x, err = r.decision(h, client)
			if string(x.Region) == region {
				took[i] = time.Since(begin)
				return
			}
			err = errors.Join(err, fmt.Errorf("it chooses %s: %s", x.Region, x.Reason))
		}

		took[i] = never
		r.failf("%s does not send %s to %s: %v", h.name, client.city, region, err)
	})
	return slices.Max(took)
}

// decision returns a node's route for a client's page load.
func (w *World) decision(h *host, client home) (x status.Explanation, err error) {
	err = w.ask(h, "/route?navigate=1&addr="+client.addr, &x)
	return x, err
}

// A conflict is a partition in which each side has applied a revision of its own.
type conflict struct {
	*round
	parent   string // the revision before the partition
	receipts [2]rollout.Receipt
	mend     func() // ends the partition
}

// The two revisions of a conflict send this client to different regions.
var (
	disputed  = homes[4]
	claimants = [2]string{"useast", "samerica"}
)

// startConflict applies two revisions at once. It kills one node before its revision arrives, and one directly after.
// Both run again when it returns.
func (r *round) startConflict() *conflict {
	first := r.folderMoving(disputed, "europe")
	c := &conflict{round: r, parent: r.reviseEverywhere(r.nodes[0], nil, "apply", first).ID}
	r.t.expecting(func(h home) []string { return nearest(h, sites) })

	sides := [][]*host{r.except("asia", "samerica"), r.in("asia", "samerica")}
	early, late := r.in("africa")[r.n%2], r.in("samerica")[r.n%2]
	folders := []string{r.folderMoving(disputed, claimants[0]), r.folderMoving(disputed, claimants[1])}
	c.mend = r.fw.apply(effect{from: ends(sides[0]), to: ends(sides[1]), both: true, block: true})
	undelay := r.fw.apply(effect{to: set{early.endpoint: true}, later: time.Second})

	var running sync.WaitGroup
	for i, side := range sides {
		running.Go(func() { c.receipts[i] = r.revise(side[0], "apply", folders[i]) })
	}
	running.Go(func() { c.killWhenRevised(early, sides[0][0]) })
	running.Go(func() { c.killWhenRevised(late, late) })
	running.Wait()
	undelay()

	killed := []*host{early, late}
	survivors := allBut(r.nodes, killed...)
	for i, side := range sides {
		r.logf("%s from %s: no confirmation of %v", c.receipts[i].ID, side[0].name, c.receipts[i].Missing())
		for _, h := range survivors {
			if confirmed(c.receipts[i], h) != slices.Contains(side, h) {
				r.failf("the receipt is wrong about %s: %+v", h.name, c.receipts[i])
			}
		}
		r.wantConfirmedHave(c.receipts[i], survivors)
	}

	c.restartAlone(killed)
	return c
}

func allBut(nodes []*host, others ...*host) []*host {
	return slices.DeleteFunc(slices.Clone(nodes), func(h *host) bool { return slices.Contains(others, h) })
}

// killWhenRevised kills victim as soon as witness has a new revision.
func (c *conflict) killWhenRevised(victim, witness *host) {
	defer victim.process().kill(syscall.SIGKILL)

	for begin := time.Now(); time.Since(begin) < allowed(hold); wait(10 * time.Millisecond) {
		id, err := c.appliedRevision(witness)
		if err == nil && id != c.parent {
			return
		}
	}
	c.failf("%s got no new revision", witness.name)
}

// restartAlone starts killed nodes without a link to any other node. Each must have what it confirmed, from its disk.
func (c *conflict) restartAlone(nodes []*host) {
	reconnect := c.fw.apply(effect{from: ends(nodes), to: ends(c.nodes), both: true, block: true})
	defer reconnect()

	for _, h := range nodes {
		c.startEdge(h)
	}

	saved := []string{c.parent, c.receipts[0].ID, c.receipts[1].ID}
	for _, h := range nodes {
		var id string
		c.within(heal, h.name+" starts alone", func() (err error) {
			id, err = c.appliedRevision(h)
			return err
		})
		if !slices.Contains(saved, id) {
			c.failf("%s started with the revision %q, want one of %v", h.name, id, saved)
		}
	}

	for _, receipt := range c.receipts {
		c.wantConfirmedHave(receipt, nodes)
	}
}

// resolve ends the partition. All nodes must then route by the same revision, and list the other one as lost.
func (c *conflict) resolve(nodes []*host) {
	won := 0
	if c.receipts[1].ID > c.receipts[0].ID { // the numbers are equal, so the hash decides
		won = 1
	}
	winner, loser := c.receipts[won].ID, c.receipts[1-won].ID

	c.mend()
	c.f.add("one revision after mending", 0, c.within(heal, "all nodes have the winner", func() error {
		for _, h := range nodes {
			id, err := c.appliedRevision(h)
			if id != winner {
				return fmt.Errorf("%s has %q, want %s (%v)", h.name, id, winner, err)
			}
		}
		return nil
	}))

	history := map[string]string{winner: "current", loser: "lost", c.parent: "replaced"}
	for _, h := range nodes {
		c.within(heal, "the history shows the loser", func() error { return c.hasHistory(h, history) })
	}

	// Flap damping may still keep clients from the winner's region, so the test reads the rule and not its result.
	var maps []string
	for _, h := range nodes {
		x, err := c.decision(h, disputed)
		claimed := slices.ContainsFunc(x.Candidates, func(y status.Candidate) bool {
			return string(y.Region) == claimants[won] && strings.Contains(y.Rule, disputed.country)
		})
		if !claimed {
			c.failf("%s does not prefer %s for %s: %+v (%v)", h.name, claimants[won], disputed.city, x, err)
		}
		maps = append(maps, x.Revision)
	}
	if len(slices.Compact(maps)) != 1 {
		c.failf("the nodes route by different region maps: %v", maps)
	}
}

// revisionsInPartition lets running nodes settle a conflict.
func revisionsInPartition(r *round) { r.startConflict().resolve(r.nodes) }

// revisionsWithPowerCut kills all nodes during a conflict. The first node never returns. It issued one of the
// revisions, and it is the only node that gossip.join names. The kernel keeps its page cache, so a missing fsync would
// go unnoticed.
func revisionsWithPowerCut(r *round) {
	c := r.startConflict()
	first, others := r.nodes[:1], r.nodes[1:]

	onAll(r.nodes, func(_ int, h *host) {
		h.process().kill(syscall.SIGKILL)
		h.memcached.kill(syscall.SIGKILL)
	})
	for _, h := range r.nodes {
		r.memcached(h)
	}

	c.restartAlone(others)
	c.resolve(others)

	// The network can still be changed, and its receipts still count the first node.
	issuer := others[len(others)-1]
	r.within(heal, issuer.name+" meets all other nodes", func() error { return r.hasMembers(issuer, others) })
	r.reviseEverywhere(issuer, first, "apply", r.regionsFolder(nil))
}

// hasMembers checks that a node takes all of members for alive.
func (w *World) hasMembers(h *host, members []*host) error {
	report, err := w.report(h)
	if err != nil {
		return err
	}

	for _, m := range members {
		alive := slices.ContainsFunc(report.Nodes, func(n status.Node) bool {
			return n.Name == m.name && n.Membership == "alive"
		})
		if !alive {
			return fmt.Errorf("%s does not take %s for alive", h.name, m.name)
		}
	}
	return nil
}
