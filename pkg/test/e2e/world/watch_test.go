//go:build linux

package world

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"sync"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

// A decision is a node's route for a client, sampled every pollEvery.
type decision struct {
	at       time.Time
	node     string
	client   string // continent
	nearest  string
	action   string
	region   string // where the request would go
	isolated bool   // the node reported isolation just before; only watchIsolated sets it
}

const pollEvery = 100 * time.Millisecond

// watch samples how nodes route page loads of clients. end stops the sampling and returns the decisions.
func (w *World) watch(nodes []*host, clients []home) (end func() []decision) {
	return w.sampleRoutes(nodes, clients, func(*host) bool { return false })
}

// watchIsolated is like watch, and also sets decision.isolated. That takes a whole status report for each sample. For all
// nodes, those reports would take a quarter of the world's CPU time.
func (w *World) watchIsolated(nodes []*host, clients []home) (end func() []decision) {
	return w.sampleRoutes(nodes, clients, func(h *host) bool {
		report, err := w.report(h)
		return err == nil && report.Isolated
	})
}

func (w *World) sampleRoutes(nodes []*host, clients []home, isIsolated func(*host) bool) (end func() []decision) {
	ctx, stop := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	var mu sync.Mutex
	var all []decision
	for _, h := range nodes {
		wg.Go(func() {
			tick := time.NewTicker(pause(pollEvery))
			defer tick.Stop()
			for i := 0; ; i++ {
				select {
				case <-ctx.Done():
					return
				case <-tick.C:
				}

				c := clients[i%len(clients)]
				isolated := isIsolated(h)

				var x status.Explanation
				at := time.Now()
				if w.ask(h, "/route?"+url.Values{"addr": {c.addr}, "navigate": {"1"}}.Encode(), &x) != nil {
					continue // the node is not running
				}

				mu.Lock()
				all = append(all, decision{at, h.name, c.continent, string(x.Nearest), x.Action, string(x.Region), isolated})
				mu.Unlock()
			}
		})
	}
	return func() []decision {
		stop()
		wg.Wait()
		mu.Lock()
		defer mu.Unlock()
		return all
	}
}

// lastNamed returns the time from begin to the last decision for region, and the node that made it.
func lastNamed(all []decision, region string, begin time.Time) (last time.Duration, by string) {
	for _, d := range all {
		if d.nearest == region || d.region == region && d.action != "serve" {
			if after := d.at.Sub(begin); after > last {
				last, by = after, d.node
			}
		}
	}
	return last, by
}

// firstAll returns the time from begin until all nodes routed to region. others holds the last decision of each node
// that never did.
func firstAll(all []decision, nodes []*host, region string, begin time.Time) (took time.Duration, others []decision) {
	first, last := map[string]time.Time{}, map[string]decision{}
	for _, d := range all {
		last[d.node] = d
		if d.nearest == region && first[d.node].IsZero() && !d.at.Before(begin) {
			first[d.node] = d.at
		}
	}
	for _, h := range nodes {
		if first[h.name].IsZero() {
			others = append(others, last[h.name])
		}
		took = max(took, first[h.name].Sub(begin))
	}
	return took, others
}

// A change is a health verdict from a node's log.
type change struct {
	at                 time.Time
	node, target, kind string
	state              string
	before             string // empty for a process's first verdict on the target
	isExcused          bool   // the node has since learned that this outage was its own
}

// verdicts returns the health verdicts in a node's log.
func (w *World) verdicts(h *host) (all []change) {
	text, _ := os.ReadFile(w.at(h, "edge.log")) // a node that never ran has no verdicts

	latest := map[string]int{} // by target, the index in all

	for line := range bytes.Lines(text) {
		if bytes.Contains(line, []byte(`"msg":"serving"`)) {
			clear(latest) // the node restarted
		}

		var l struct {
			Time                   time.Time
			Msg, Target, Kind, Why string
		}
		if !bytes.Contains(line, []byte(`"msg":"health: `)) || json.Unmarshal(line, &l) != nil {
			continue
		}

		if l.Kind == "entrance" { // a node's address must be as steady as the node
			l.Kind = "edge"
		}

		// Only the early end of a hold gives a reason. It excuses the outage before it too.
		c := change{at: l.Time, node: h.name, target: l.Target, kind: l.Kind, state: l.Msg[len("health: "):],
			isExcused: l.Why != ""}
		if i, found := latest[l.Target]; found {
			c.before = all[i].state
			all[i].isExcused = all[i].isExcused || c.isExcused
		}

		latest[l.Target] = len(all)
		all = append(all, c)
	}
	return all
}

// changes returns the health state changes that the nodes logged after since. A verdict can repeat the previous one,
// because an address is probed anew after gossip has taken its node for dead.
func (w *World) changes(nodes []*host, since time.Time) (all []change) {
	for _, h := range nodes {
		for _, c := range w.verdicts(h) {
			if c.before != "" && c.before != c.state && !c.at.Before(since) {
				all = append(all, c)
			}
		}
	}
	return all
}

// awaitProbes returns when the nodes' start can cause no further change. Addresses are probed less often than nodes.
func (w *World) awaitProbes() {
	w.t.Helper()
	w.within(heal, "all probes of nodes and addresses succeed", func() error {
		for _, h := range w.nodes {
			// The log would also name addresses that the node has left to other witnesses.
			var current struct{ Health []health.TargetStatus }
			if err := w.ask(h, "/status.json", &current); err != nil {
				return err
			}

			for _, t := range current.Health {
				if t.Target.Kind != health.Origin && t.State != health.Serving {
					return fmt.Errorf("%s sees %s %s", h.name, t.Target.ID, t.State)
				}
			}
		}
		return nil
	})
}

// mostPerMinute is the largest number of changes of one target of a kind that
// one node saw within a minute.
func mostPerMinute(all []change, kind string) (most int, of change) {
	series := map[[2]string][]change{}
	for _, c := range all {
		if c.kind != kind {
			continue
		}
		key := [2]string{c.node, c.target}
		series[key] = append(series[key], c)
		s := series[key]
		n := 0
		for _, e := range s {
			if c.at.Sub(e.at) < time.Minute {
				n++
			}
		}
		if n > most {
			most, of = n, c
		}
	}
	return most, of
}
