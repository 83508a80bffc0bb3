package eventstream

import (
	"cmp"
	"context"
	"maps"
	"sync"
	"time"

	"mirrornet/pkg/protocol/status"
)

// peer holds the fetched figures of another node.
type peer struct {
	since     time.Time // start of the node's membership; a new value may mean a restart
	requested time.Time
	figures   *status.Figures // nil if there is no recent response
	awaited   time.Time       // time of the first request since the last response; zero without one
}

// FetchAll renews the figures of all nodes, which may be a minute old in an idle network. It takes two seconds at
// most, and a node that does not respond in that time keeps its figures.
func (h *Hub) FetchAll(ctx context.Context) {
	if h.cfg.Ask == nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, 2*fetchTimeout)
	defer cancel()
	h.fetchDue(ctx, true)
}

// fetchDue fetches the figures of the nodes that are due, or of all.
func (h *Hub) fetchDue(ctx context.Context, all bool) {
	wait := fetchInterval
	if h.public.watchers.Load()+h.operators.watchers.Load() > 0 {
		wait = watchedInterval
	}

	idle := wait == fetchInterval && h.cfg.Idle != nil && h.cfg.Idle()
	now := time.Now()
	var due []string
	known := map[string]bool{}

	nodes := h.cfg.Report().Nodes
	// In a large network, a longer interval keeps the request rate bounded.
	wait = max(wait, time.Duration(len(nodes))*fetchGap)

	h.mu.Lock()
	for i := range nodes {
		n := &nodes[i]
		if n.Self || !present(n) {
			continue
		}

		known[n.Name] = true
		a := h.peers[n.Name]
		if a == nil {
			a = &peer{}
			h.peers[n.Name] = a
		}

		if !a.awaited.IsZero() && now.Sub(a.awaited) >= forgetAfter {
			a.figures = nil
		}
		rests := idle && a.awaited.IsZero() && now.Sub(a.requested) < idleInterval
		if all || !a.since.Equal(n.Since) || (!rests && now.Sub(a.requested) > wait-watchedInterval/2) {
			a.awaited = cmp.Or(a.awaited, now)
			a.requested, a.since = now, n.Since
			due = append(due, n.Name)
		}
	}

	maps.DeleteFunc(h.peers, func(name string, _ *peer) bool { return !known[name] })
	h.mu.Unlock()

	var fetches sync.WaitGroup
	defer fetches.Wait()
	slots := make(chan struct{}, maxFetches)
	for _, name := range due {
		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			return
		}
		fetches.Go(func() {
			defer func() { <-slots }()
			h.fetch(ctx, name)
		})
	}
}

func (h *Hub) fetch(ctx context.Context, name string) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	f, err := h.cfg.Ask(ctx, name)
	if err != nil {
		h.cfg.Logger.Debug("failed to fetch a node's figures", "node", name, "error", err)
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if a := h.peers[name]; a != nil {
		a.figures, a.awaited = f, time.Time{}
	}
}
