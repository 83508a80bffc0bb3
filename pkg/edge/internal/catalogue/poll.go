package catalogue

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/collapse"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/ttlmap"
)

const (
	pollInterval  = 5 * time.Second
	retryInterval = 500 * time.Millisecond // while there is no catalogue, or a rollback is pending
	awayInterval  = time.Second            // while the leading origin is away and another has other data
	minInterval   = 100 * time.Millisecond // between polls triggered by PollNow
	// An origin counts as silent after silentAfter. Its poll goes on until pollTimeout, because it may only be slow.
	silentAfter = 2 * time.Second
	pollTimeout = 10 * time.Second
	// confirmWithin is how long a node that starts without a catalogue looks for another node to compare with.
	confirmWithin = 30 * time.Second
)

// origin holds the results of polling one origin.
type origin struct {
	fetch.Source
	version   *Version // its last catalogue; nil before the first
	etag      string
	failed    bool      // the last poll failed
	pending   time.Time // start of the running poll; zero if none runs
	reachable bool      // by its health checks
	absence   absence
	round     int               // in which its last finished poll began
	demanded  int               // the round whose poll a response with other data has waited for in vain
	pull      *apispec.Pull     // nil unless it pulls a published folder
	upstream  *apispec.Upstream // what a mirror has said beside its catalogue, or in place of it; nil for other origins
}

// owesCatalogue reports whether the origin has responded with other data, and no poll that began later has ended.
func (o *origin) owesCatalogue() bool { return o.round < o.demanded }

// silent reports whether the last poll has failed or is overdue.
func (o *origin) silent(now time.Time) bool {
	overdue := !o.pending.IsZero() && now.Sub(o.pending) >= silentAfter+2*o.Latency
	return o.failed || overdue
}

// answers reports whether o.version is up to date.
func (o *origin) answers(now time.Time) bool { return o.version != nil && !o.silent(now) }

// away reports whether the origin is known not to serve.
func (o *origin) away(now time.Time) bool { return o.silent(now) || !o.reachable }

// tag returns the value by which the origin names its catalogue to health probes.
func (o *origin) tag() string { return cmp.Or(strings.Trim(o.etag, `"`), o.version.Hash) }

// listOrigins updates c.origins from the settings and the health checks. The caller holds c.mu.
func (c *Keeper) listOrigins() {
	known, reachable := c.origins, c.Reachable()

	c.origins = nil
	for _, source := range c.Origins() {
		o := &origin{}
		if i := slices.IndexFunc(known, func(o *origin) bool { return o.Name == source.Name }); i >= 0 {
			o = known[i]
		}

		o.Source = source
		o.Up = nil // a poll must also reach an origin that fails its health checks

		probed := slices.IndexFunc(reachable, func(s fetch.Source) bool { return s.Name == source.Name })
		o.reachable = probed >= 0
		if o.reachable {
			o.Latency = reachable[probed].Latency
		}

		c.origins = append(c.origins, o)
	}
}

// poller is the state of one call of Run. Keeper.mu guards the fields after finished.
type poller struct {
	*Keeper
	ctx         context.Context // of Run
	running     sync.WaitGroup
	consulting  collapse.Group[string, struct{}] // calls to other regions' nodes
	unexplained ttlmap.Map[bool]                 // labels of responses that a poll could not confirm
	finished    chan struct{}                    // holds one signal that a poll has ended

	round     int                // counts the rounds of polls
	pollEnded chan struct{}      // closed and replaced when a poll ends
	told      map[string]edition // by sibling: the last data of this node that it has learnt of
	agreeing  bool               // siblings that have missed a switch are being told
	compared  *comparison        // the latest; may be nil

	confirmUntil time.Time // zero if the catalogue needs no comparison with another node's
	peersDue     bool      // the peers have not been polled in this round
	peersBusy    bool
}

// Run polls for the catalogues until ctx ends. A silent origin delays no other.
func (c *Keeper) Run(ctx context.Context) {
	p := c.startPoller(ctx)
	defer p.stop()

	timer := time.NewTimer(0)
	defer timer.Stop()

	var round time.Time // when the last polls began
	woken := false
	for {
		select {
		case <-timer.C:
			round, woken = time.Now(), false
			p.startRound(ctx)
		case <-c.wake:
			woken = true
		case <-p.finished:
		case <-ctx.Done():
			return
		}

		interval := minInterval // responses with other data would otherwise cause a busy loop
		if !woken {
			interval = p.interval()
		}
		timer.Reset(interval - time.Since(round))
	}
}

func (c *Keeper) startPoller(ctx context.Context) *poller {
	c.mu.Lock()
	defer c.mu.Unlock()

	p := &poller{Keeper: c, ctx: ctx, finished: make(chan struct{}, 1), pollEnded: make(chan struct{}),
		told: map[string]edition{}}
	if c.Current() == nil && len(c.Origins()) > 1 {
		p.confirmUntil = time.Now().Add(confirmWithin)
	}

	c.listOrigins()
	for _, o := range c.origins {
		o.round, o.demanded = 0, 0
	}

	c.poller.Store(p)
	if len(c.siblings()) > 0 { // the region may have switched while this node was down
		p.pauseForSiblings()
	}
	return p
}

// stop waits for the poller's goroutines.
func (p *poller) stop() {
	p.mu.Lock()
	p.poller.Store(nil)
	p.mu.Unlock()

	p.running.Wait()
}

// interval returns the time from one round of polls to the next.
func (p *poller) interval() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()

	standsIn := time.Now().Before(p.confirmUntil) && p.Current() != nil && p.lead.leader(p.origins) > 0
	switch {
	case p.Current() == nil, standsIn, !p.lead.earlierSince.IsZero():
		return retryInterval
	case !p.lead.awaySince.IsZero() && p.View().differ:
		return awayInterval
	}
	return pollInterval
}

// startRound polls each origin, unless its last poll is still running or it is known to have no catalogue.
func (p *poller) startRound(ctx context.Context) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.listOrigins()
	p.round++

	skipped := false
	for _, o := range p.origins {
		if !o.pending.IsZero() || time.Now().Before(o.absence.nextPoll) {
			skipped = true
			continue
		}

		o.pending = p.Settings().Now()
		last := *o
		last.round = p.round
		p.running.Go(func() { p.pollOrigin(ctx, o, last) })
	}

	p.startAgreeing()
	p.peersDue = true
	if skipped { // there may be no result to react to
		p.review(ctx, p.promotion())
		p.startPeers(ctx)
	}
}

// pollOrigin updates o. last is a copy of o, which may be read without the lock.
func (p *poller) pollOrigin(ctx context.Context, o *origin, last origin) {
	got, err := p.download(ctx, last, pollTimeout+2*last.Latency, nil)

	p.mu.Lock()
	defer p.mu.Unlock()

	o.pending = time.Time{}
	if ctx.Err() != nil {
		return
	}

	o.failed, o.round, o.pull = err != nil, last.round, pullOf(got.header)
	p.recordUpstream(o, got.header)
	if err == nil {
		o.version, o.etag = firstCopy(got.version, p.Current(), p.origins), got.etag
	}
	p.recordAbsence(o, err)

	p.review(ctx, p.promotion())
	if err == nil && got.version != last.version && got.version.Hash == p.currentHash() {
		p.saveCatalogue(ctx) // memcached may have lost its copy
	}
	p.startPeers(ctx)

	close(p.pollEnded)
	p.pollEnded = make(chan struct{})
	signal(p.finished)
}

// pullOf returns the progress of the pull that a catalogue's response reports, or nil.
func pullOf(h http.Header) *apispec.Pull {
	pull, ok := apispec.ParsePull(h.Get(apispec.PullField))
	if !ok {
		return nil
	}
	return &pull
}

func (c *Keeper) currentHash() string {
	if s := c.Current(); s != nil {
		return s.Hash
	}
	return ""
}

// startPeers polls the other nodes, if no origin has supplied a catalogue or the first one needs confirmation. The
// caller holds p.mu.
func (p *poller) startPeers(ctx context.Context) {
	now := p.Settings().Now()
	waiting := slices.ContainsFunc(p.origins, func(o *origin) bool {
		return !o.pending.IsZero() && now.Sub(o.pending) < silentAfter
	})
	needed := p.Current() == nil || time.Now().Before(p.confirmUntil)
	if !needed || waiting || !p.peersDue || p.peersBusy {
		return
	}

	p.peersDue, p.peersBusy = false, true
	p.running.Go(func() { p.pollPeers(ctx) })
}

// pollPeers uses the first node that has a catalogue.
func (p *poller) pollPeers(ctx context.Context) {
	var theirs *Version
	var from string
	for _, peer := range p.Peers() {
		got, err := p.download(ctx, origin{Source: peer}, silentAfter, nil)
		if err == nil {
			theirs, from = got.version, peer.Name
			break
		}
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	p.peersBusy = false
	if theirs == nil || ctx.Err() != nil {
		return
	}

	p.confirmUntil = time.Time{}
	next := p.lead.confirm(p.situation(), theirs)
	if p.publish(next, from) {
		p.saveRecord(ctx)
		p.saveCatalogue(ctx)
	}
	signal(p.finished)
}

// PollNow makes Run poll without waiting for the interval.
func (c *Keeper) PollNow() { signal(c.wake) }

// signal sends to a channel with room for one value, unless a signal is already pending.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Notice takes the tag that the first responding origin has sent to a health probe. It triggers a poll if no origin is
// known to have that catalogue, or if the tag has just changed to a standby's.
func (c *Keeper) Notice(tag string) {
	view := c.View()
	if view.Current == nil || tag == "" {
		return
	}

	last := c.noticed.Swap(&tag)
	inUse, known := view.tags[tag]
	changed := last == nil || *last != tag
	if tag != view.Current.Hash && !inUse && (!known || changed) {
		c.PollNow()
	}
}
