//go:build linux

package world

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rollout"
)

const (
	sampleEvery = 40 * time.Millisecond
	catchUp     = 2 * time.Second // limit for a missed purge to reach a node that has a working link
)

// A promise is the time from which a node must not serve anything older than a version.
type promise struct {
	node, reason string
	from         time.Time
	version      int64
	soft         bool // older responses may be served as stale
}

func (p promise) brokenBy(s sample) bool {
	return s.err == nil && s.node == p.node && s.version < p.version && !s.begin.Before(p.from) &&
		!(p.soft && strings.Contains(s.status, "ttl=-"))
}

// An audit samples a document on all nodes, and compares the samples with the nodes' promises. The first key uses the
// fast path and the second the handler. The others are requested only at the end, so their old copies stay in the
// stores.
type audit struct {
	*round
	document *document
	promises []promise
	stop     func()

	mu      sync.Mutex // guards samples
	samples []sample
}

// startAudit returns when all nodes have stored a new document, and every tier has served it.
func (r *round) startAudit() *audit { return r.startAuditEvery(sampleEvery) }

// startAuditEvery is like startAudit, with another pause between two samples.
func (r *round) startAuditEvery(interval time.Duration) *audit {
	a := &audit{round: r, document: r.stamper.newDocument(6, 100*time.Millisecond)}
	r.fill(a.document.keys)
	ctx, cancel := context.WithCancel(r.World.t.Context())
	var wg sync.WaitGroup
	a.stop = func() { cancel(); wg.Wait() }
	r.World.t.Cleanup(a.stop)
	for _, h := range r.nodes {
		for i, k := range a.document.keys[:2] {
			wg.Go(func() {
				for ; ctx.Err() == nil; wait(pause(interval)) {
					a.record(r.sample(h, k, i == 0))
				}
			})
		}
	}
	r.within(20*time.Second, "every tier serves the document", func() error {
		for _, tier := range tiers {
			if len(a.find(func(s sample) bool { return s.tier == tier })) < len(r.nodes) {
				return fmt.Errorf("too few hits from %s", tier)
			}
		}
		return nil
	})
	return a
}

func (a *audit) record(s sample) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.samples = append(a.samples, s)
}

func (a *audit) find(is func(sample) bool) (found []sample) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, s := range a.samples {
		if is(s) {
			found = append(found, s)
		}
	}
	return found
}

// byTag returns the usual purge of a document.
func (d *document) byTag() purge.Request { return purge.Request{Tags: []string{d.tag}} }

// sendPurge posts a purge to a node's admin listener.
func (w *World) sendPurge(issuer *host, request purge.Request) (receipt rollout.Receipt, err error) {
	body, err := json.Marshal(request)
	if err == nil {
		header := http.Header{"Authorization": {"Bearer " + w.token}, "Content-Type": {"application/json"}}
		body, _, err = localRequest(w.patient, issuer, adminURL+"/purge", header, body)
	}
	if err == nil {
		err = json.Unmarshal(body, &receipt)
	}
	return receipt, err
}

// purge changes the document and purges it. Each confirmation becomes a promise.
func (a *audit) purge(issuer *host, request purge.Request) rollout.Receipt {
	version := a.document.version.Add(1)
	receipt, err := a.sendPurge(issuer, request)
	received := time.Now()
	var listed []string
	var longest, confirmed time.Duration
	took := func(n rollout.NodeResult) time.Duration {
		return time.Duration(n.Milliseconds * float64(time.Millisecond))
	}
	for _, n := range receipt.Nodes {
		listed, longest = append(listed, n.Node), max(longest, took(n))
	}
	if err != nil || receipt.Issuer != issuer.name || !slices.Equal(listed, names(a.nodes)) {
		a.failf("the receipt of %s does not list every node once: %+v (%v)", issuer.name, receipt, err)
	}
	for _, n := range receipt.Nodes {
		if n.State == rollout.Confirmed {
			// Counting back from the receipt's arrival gives the latest possible time of the confirmation.
			from := received.Add(took(n) - longest)
			a.promises = append(a.promises, promise{n.Node, "confirmed", from, version, request.Soft})
			confirmed = max(confirmed, took(n))
		}
	}
	a.f.add("last confirmation", 0, confirmed)
	return receipt
}

func names(hosts []*host) (list []string) {
	for _, h := range hosts {
		list = append(list, h.name)
	}
	slices.Sort(list)
	return list
}

// wantMissing checks that exactly these nodes have not confirmed.
func (r *round) wantMissing(receipt rollout.Receipt, nodes ...*host) {
	if got := receipt.Missing(); !slices.Equal(got, names(nodes)) {
		r.failf("%v did not confirm, want %v: %+v", got, names(nodes), receipt)
	}
}

// require makes a node promise the current version.
func (a *audit) require(h *host, from time.Time, reason string) {
	a.promises = append(a.promises, promise{h.name, reason, from, a.document.version.Load(), false})
}

// converged waits until the nodes serve the current version. It then returns lastOld.
func (a *audit) converged(nodes []*host, since time.Time) time.Duration {
	version, now := a.document.version.Load(), time.Now()
	for _, h := range nodes {
		if _, err := until(20*time.Second-time.Since(now), func() error {
			latest := a.find(func(s sample) bool { return s.node == h.name && s.begin.After(now) })
			if len(latest) == 0 || latest[len(latest)-1].version != version {
				return fmt.Errorf("%s does not serve version %d: %+v", h.name, version, latest[max(0, len(latest)-1):])
			}
			return nil
		}); err != nil {
			a.failf("%v", err)
			return never
		}
	}
	return a.lastOld(nodes, version, since)
}

// lastOld returns the time from since to the start of the last request that got an older version.
func (a *audit) lastOld(nodes []*host, version int64, since time.Time) (last time.Duration) {
	for _, h := range nodes {
		for _, s := range a.find(promise{node: h.name, from: since, version: version}.brokenBy) {
			last = max(last, s.begin.Sub(since))
		}
	}
	return last
}

// finish requests all keys on all nodes, and checks every sample against every promise.
func (a *audit) finish() {
	a.converged(a.nodes, time.Now())
	for _, h := range a.nodes {
		a.require(h, time.Now(), "served the new version")
	}
	onAll(a.nodes, func(_ int, h *host) {
		onAll(a.document.keys, func(_ int, k *key) { a.record(a.sample(h, k, false)) })
	})
	a.fill(a.document.keys)
	a.stop()
	for _, p := range a.promises {
		if old := a.find(p.brokenBy); len(old) > 0 {
			last := old[len(old)-1]
			a.failf("%s served %d responses older than version %d, until %s after it %s: %+v",
				p.node, len(old), p.version, short(last.begin.Sub(p.from)), p.reason, last)
		}
	}
	counts := map[string]int{}
	for _, s := range a.samples {
		if s.err != nil {
			s.tier = "failed"
		}
		counts[cmp.Or(s.tier, "miss")]++
	}
	a.logf("%d promises, %d samples: %v", len(a.promises), len(a.samples), counts)
}

// TestPromise checks the oracle of the purge scenarios.
func TestPromise(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		sample     sample
		hard, soft bool
	}{
		"old":          {sample{node: "a", begin: now, version: 1, status: "a; hit; ttl=9"}, true, true},
		"stale":        {sample{node: "a", begin: now, version: 1, status: "a; hit; ttl=-1"}, true, false},
		"current":      {sample: sample{node: "a", begin: now, version: 2}},
		"earlier":      {sample: sample{node: "a", begin: now.Add(-1), version: 1}},
		"another node": {sample: sample{node: "b", begin: now, version: 1}},
		"failed":       {sample: sample{node: "a", begin: now, err: io.EOF}},
	} {
		for soft, want := range map[bool]bool{false: c.hard, true: c.soft} {
			if got := (promise{node: "a", from: now, version: 2, soft: soft}).brokenBy(c.sample); got != want {
				t.Errorf("%s, soft %v: broken is %v", name, soft, got)
			}
		}
	}
}
