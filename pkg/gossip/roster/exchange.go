package roster

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"mirrornet/pkg/gossip"
	"mirrornet/pkg/util/wake"
)

// Topic is the gossip topic of the digests and the exchanges.
const Topic = "roster"

const (
	tick         = 250 * time.Millisecond // also the shortest gap between the starts of two fetches
	pollInterval = 10 * time.Millisecond
	fetchTimeout = 3 * time.Second
	// maxFetches run at once. A node ignores a request until it knows the sender, so one fetch must not block the next.
	maxFetches = 4
	maxSeen    = 4096
)

// Notice makes Run look at gossip now. It does not block.
func (r *Roster) Notice() {
	select {
	case r.notice <- struct{}{}:
	default:
	}
}

// Run saves the roster and exchanges it with the other nodes until ctx ends.
func (r *Roster) Run(ctx context.Context) error {
	var workers sync.WaitGroup
	defer workers.Wait()

	workers.Go(func() { r.keepFetching(ctx, &workers) })

	ticker := time.NewTicker(tick)
	defer ticker.Stop()

	previous := ""
	for {
		digest, _ := r.compare()
		if digest != previous && r.config.OnChange != nil {
			r.config.OnChange()
		}
		previous = digest

		if err := r.config.Gossip.Share(Topic, r.config.Node, []byte(digest), 0); err != nil {
			r.config.Logger.Debug("cannot share the list of nodes", "error", err)
		}
		r.save()

		select {
		case <-ticker.C:
		case <-r.notice:
		case <-ctx.Done():
			r.save()
			return nil
		}
	}
}

// A source is a live node whose roster differs from this one.
type source struct {
	node, digest string
	unseen       bool // it may have records that this node lacks
}

// compare returns this roster's digest and the nodes that have another.
func (r *Roster) compare() (digest string, differing []source) {
	statements := r.config.Gossip.Statements(Topic)

	r.mu.Lock()
	defer r.mu.Unlock()

	living := r.observe()
	digest = r.records.digest()
	r.markSeen(digest)

	for _, s := range statements {
		n, theirs := living[s.Writer], string(s.Value)
		if s.Subject == s.Writer && n.State == gossip.Alive && !n.Self && theirs != digest {
			differing = append(differing, source{node: n.Name, digest: theirs, unseen: !r.seen[theirs]})
		}
	}
	return digest, differing
}

// markSeen notes that a roster has nothing new. The caller holds r.mu.
func (r *Roster) markSeen(digest string) {
	if len(r.seen) >= maxSeen {
		clear(r.seen) // this costs only some needless fetches
	}
	r.seen[digest] = true
}

func (r *Roster) unseen() (sources []source) {
	_, differing := r.compare()
	for _, s := range differing {
		if s.unseen {
			sources = append(sources, s)
		}
	}
	return sources
}

// keepFetching fetches one unseen roster in each tick.
func (r *Roster) keepFetching(ctx context.Context, workers *sync.WaitGroup) {
	slots := make(chan struct{}, maxFetches)

	for {
		sources := r.unseen()
		if len(sources) > 0 && len(slots) < maxFetches {
			slots <- struct{}{}
			from := sources[rand.N(len(sources))]

			workers.Go(func() {
				defer func() { <-slots }()
				if err := r.fetch(ctx, from); err != nil {
					r.config.Logger.Debug("cannot fetch a list of nodes", "node", from.node, "error", err)
				}
			})
		}

		if !wake.After(ctx, tick) {
			return
		}
	}
}

// fetch sends this roster to another node, and merges the response.
func (r *Roster) fetch(ctx context.Context, from source) error {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()

	data, err := r.config.Gossip.Exchange(ctx, from.node, Topic, r.Export())
	if err == nil {
		err = r.merge(data)
	}
	if err != nil && !errors.Is(err, errSkipped) {
		return err
	}

	r.mu.Lock()
	r.markSeen(from.digest)
	r.fetched = true
	r.mu.Unlock()

	r.Notice()
	return err
}

// Respond merges the roster that another node sent, and returns the result.
func (r *Roster) Respond(node string, request []byte) []byte {
	if err := r.merge(request); err != nil {
		r.config.Logger.Debug("cannot read a list of nodes", "node", node, "error", err)
	}

	r.Notice()
	return r.Export()
}

// Learn returns when a newcomer has the roster of another node, or when ctx ends. It does not wait if this node
// remembers the network, or if no node has anything to tell. It reports false if there is still something to learn.
func (r *Roster) Learn(ctx context.Context) (learned bool) {
	poll(ctx, func() bool {
		r.mu.Lock()
		fetched := r.fetched
		r.mu.Unlock()

		learned = !r.newcomer || fetched || len(r.unseen()) == 0
		return learned
	})
	return learned
}

// Spread waits until all live nodes that keep a roster have this one, or until ctx ends. It returns those that do not.
func (r *Roster) Spread(ctx context.Context) (behind []string) {
	var differing []source
	poll(ctx, func() bool {
		_, differing = r.compare()
		return len(differing) == 0
	})

	for _, s := range differing {
		behind = append(behind, s.node)
	}
	return behind
}

func poll(ctx context.Context, done func() bool) {
	for !done() {
		if !wake.After(ctx, pollInterval) {
			return
		}
	}
}
