package leader

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/collapse"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/ttlmap"
	"mirrornet/pkg/internal/wake"
	"mirrornet/pkg/status"
)

const (
	pollInterval  = 5 * time.Second
	retryInterval = 500 * time.Millisecond // while there is no catalogue, or a rollback is pending
	awayInterval  = time.Second            // while the leading origin is away and another has other data
	minInterval   = 100 * time.Millisecond // between polls triggered by PollNow
	// An origin counts as silent after silentAfter. Its poll goes on until pollTimeout, because it may only be slow.
	silentAfter = 2 * time.Second
	pollTimeout = 10 * time.Second
	// adviceWithin is how long a node that starts without a catalogue looks for another node to compare with.
	adviceWithin = 30 * time.Second
)

// origin holds the results of polling one origin.
type origin struct {
	observation
	source  fetch.Source
	etag    string
	failed  bool      // the last poll failed
	late    bool      // a request has waited in vain for a poll, and none has ended since
	pending time.Time // start of the running poll; zero if none runs
	round   int64     // in which its last finished poll began
	owed    int64     // the round whose poll a request has waited for in vain
	absence absence

	replica *replica                // nil unless it serves a published folder
	pull    *apispec.Pull           // nil unless it pulls one
	mirror  *apispec.UpstreamStatus // what a mirror has said beside its catalogue, or in place of it
	// upstream is the last limit that a mirror has stated in that way. It outlasts a failed poll.
	upstream *apispec.Upstream
}

// tag returns the value by which the origin names its catalogue to health probes.
func (o *origin) tag() string { return cmp.Or(strings.Trim(o.etag, `"`), o.version.Hash) }

// message is what other goroutines send to Run. The zero value asks for a fresh view.
type message struct {
	needed string            // see [event]
	peer   *peer             // see [event]
	order  *status.Promotion // replaces the one that other nodes have sent
	note   func()            // records a result; Run calls it before the step
	done   chan struct{}

	testimonies map[string]testimony // of nodes that give none themselves; may be nil
}

// poller is the state of one call of Run.
type poller struct {
	*Keeper
	ctx         context.Context // of Run
	started     time.Time
	messages    chan message
	running     sync.WaitGroup
	consulting  collapse.Group[string, struct{}] // calls to other regions' nodes
	unexplained ttlmap.Map[bool]                 // labels of responses that a poll could not confirm

	// Only Run uses these.
	adviceUntil time.Time // zero if the catalogue needs no comparison with another node's
	peersDue    bool      // the peers have not been polled in this round
	peersBusy   bool
	superseded  string // the ID of the shared promotion that one made on this node has replaced

	mu         sync.Mutex      // guards the fields below
	told       map[string]data // by sibling: the last data of this node that it has learnt of
	agreeing   bool            // siblings that have missed a switch are being told
	comparison context.Context // the latest with the siblings; may be nil
	comparedAt time.Time
}

// Run polls for the catalogues until ctx ends, and makes every step. A silent origin delays no other.
func (k *Keeper) Run(ctx context.Context) {
	p := &poller{Keeper: k, ctx: ctx, started: time.Now(), messages: make(chan message), told: map[string]data{}}
	if k.Current() == nil && len(k.Origins()) > 1 {
		p.adviceUntil = time.Now().Add(adviceWithin)
	}

	k.poller.Store(p)
	defer p.stop()

	if len(k.siblings()) > 0 { // the region may have switched while this node was down
		p.agreeThen(p.holdRequests())
	}

	timer := time.NewTimer(0)
	defer timer.Stop()

	var began time.Time // of the last round
	interval, woken := pollInterval, false
	for {
		select {
		case <-timer.C:
			began, woken = time.Now(), false
			p.startRound()
			interval = p.handle(message{})
		case m := <-p.messages:
			interval = p.handle(m)
			close(m.done)
		case <-k.wake:
			woken = true
		case <-ctx.Done():
			return
		}

		if woken { // responses with other data would otherwise cause a busy loop
			interval = minInterval
		}
		timer.Reset(interval - time.Since(began))
	}
}

// stop waits for the poller's goroutines.
func (p *poller) stop() {
	p.mu.Lock()
	p.poller.Store(nil)
	p.mu.Unlock()

	p.running.Wait()
	for _, o := range p.origins {
		o.pending = time.Time{}
	}
}

// send returns the view once Run has handled a message, or has ended.
func (p *poller) send(m message) *View {
	m.done = make(chan struct{})

	select {
	case p.messages <- m:
		<-m.done
	case <-p.ctx.Done():
	}
	return p.View()
}

// handle makes one step and carries out its effects. It returns the time from one round of polls to the next.
func (p *poller) handle(m message) time.Duration {
	if p.ctx.Err() != nil { // a cancelled poll says nothing about its origin
		return pollInterval
	}
	if m.note != nil {
		m.note()
	}

	e := p.observe(p.Reachable())
	if len(e.origins) == 0 {
		return retryInterval
	}

	shared := p.promotion()
	if shared != nil && shared.ID == p.superseded { // the caller of Promote has yet to share its successor
		shared = nil
	}

	e.needed = m.needed
	e.peer = m.peer
	e.order = cmp.Or(m.order, shared)
	if m.testimonies != nil {
		maps.Copy(m.testimonies, e.testimonies)
		e.testimonies = m.testimonies
	}

	next, do := step(p.state, e)
	if do.reason != "" && p.state.current != nil && next.Leader != p.state.Leader {
		p.Settings().Logger.Warn("another origin leads", "origin", next.Leader, "before", p.state.Leader,
			"reason", do.reason, "release", next.Data.Release)
	}
	p.state = next

	if shared != nil && m.order != nil && next.Promotion == m.order.ID {
		p.superseded = shared.ID
	}
	if do.hold { // the siblings are told after the save, so a restart cannot return to the old data
		defer p.agreeThen(p.holdRequests())
	}
	p.publish(e, next.Leader)
	p.saveState(p.ctx)
	p.startPeers(e.now)

	if next.ByStandby && time.Now().Before(p.adviceUntil) {
		return retryInterval
	}
	return do.pollAfter
}

// observe updates the list of origins, and returns it as an event.
func (k *Keeper) observe(reachable []fetch.Source) event {
	cfg, known := k.Settings(), k.origins
	e := event{now: cfg.Now(), takeover: cfg.Takeover, testimonies: k.heard.Load().testimonies}

	k.origins = nil
	for _, source := range k.Origins() {
		o := &origin{}
		if i := slices.IndexFunc(known, func(o *origin) bool { return o.name == source.Name }); i >= 0 {
			o = known[i]
		}

		o.name, o.source = source.Name, source
		o.id = idOf(source.Name)
		o.inReplicas = k.InReplicas != nil && k.InReplicas(source.Name)
		o.source.Up = nil // a poll must also reach an origin that fails its health checks

		probed := slices.IndexFunc(reachable, func(s fetch.Source) bool { return s.Name == source.Name })
		o.reachable = probed >= 0
		if o.reachable {
			o.source.Latency = reachable[probed].Latency
		}

		overdue := !o.pending.IsZero() && e.now.Sub(o.pending) >= silentAfter+2*o.source.Latency
		o.silent = o.failed || o.late || overdue

		k.origins, e.origins = append(k.origins, o), append(e.origins, o.observation)
	}
	return e
}

// startRound polls each origin, unless its last poll is still running or it is known to have no catalogue.
func (p *poller) startRound() {
	now, round := p.observe(p.Reachable()).now, p.round.Add(1)

	for _, o := range p.origins {
		if !o.pending.IsZero() || time.Now().Before(o.absence.nextPoll) {
			continue
		}

		o.pending = now
		last := *o
		p.running.Go(func() {
			got, err := p.download(p.ctx, last, pollTimeout+2*last.source.Latency, nil)

			result := message{note: func() { p.recordPoll(o, round, got, err) }}
			if got.version.isSample() {
				result.testimonies = p.askUnheard()
			}
			p.send(result)

			if isFirst := last.version == nil && err == nil; isFirst {
				p.openOtherConnection(last)
			}
		})
	}

	p.startAgreeing()
	p.peersDue = true
}

// openOtherConnection repeats an origin's first download on the connection that the next poll will take. The download
// widens TCP's window, which saves the first export a round trip.
func (p *poller) openOtherConnection(o origin) {
	o.round++
	_, _ = p.download(p.ctx, o, pollTimeout+2*o.source.Latency, nil) // the next poll would report a failure
}

func (p *poller) recordPoll(o *origin, round int64, got downloaded, err error) {
	o.pending = time.Time{}
	o.polled = p.Settings().Now()
	o.round = round
	o.failed, o.late = err != nil, false

	o.pull, o.mirror = nil, nil
	if pull, ok := apispec.ParsePull(got.header.Get(apispec.PullField)); ok {
		o.pull = &pull
	}
	if mirror, ok := apispec.ParseUpstreamStatus(got.header.Get(apispec.UpstreamField)); ok {
		o.mirror, o.upstream = &mirror, &apispec.Upstream{TimeoutSeconds: mirror.TimeoutSeconds}
	}

	if err == nil && got.version != o.version {
		o.version = cmp.Or(p.View().known(got.version.Text), got.version) // another poll may have parsed it too
		o.replica = newReplica(o.version)
		if key := o.version.key(); !slices.Contains(o.keys, key) {
			o.keys = append(slices.Clip(o.keys), key)
		}

		if o.version.Hash == p.savedHash {
			p.savedHash = "" // memcached may have lost its copy
		}
	}
	if err == nil {
		o.etag = got.etag
	}
	p.recordAbsence(o, err)
}

// awaitPoll waits for a poll of an origin that begins after the round since. It reports whether the origin has sent its
// catalogue. One that misses the deadline counts as silent.
func (p *poller) awaitPoll(name string, since int64, deadline time.Time) bool {
	overdue := time.NewTimer(time.Until(deadline))
	defer overdue.Stop()

	for {
		view := p.View()
		o := view.originStatus(name)

		switch {
		case o.round > since:
			return !o.failed
		case o.name == "", time.Now().Before(o.absence.nextPoll):
			return false
		case o.pending.IsZero(): // a round skips an origin whose earlier poll still runs
			p.PollNow()
		}

		select {
		case <-view.outdated:
		case <-p.ctx.Done():
			return false
		case <-overdue.C:
			p.send(message{note: func() { p.recordLate(name, since) }})
			return false
		}
	}
}

func (p *poller) recordLate(name string, since int64) {
	for _, o := range p.origins {
		if o.name == name && o.round <= since {
			o.late, o.owed = true, max(o.owed, since+1)
		}
	}
}

// startPeers asks the other nodes for advice, if no origin has supplied a catalogue or the node is new.
func (p *poller) startPeers(now time.Time) {
	waiting := slices.ContainsFunc(p.origins, func(o *origin) bool {
		return !o.pending.IsZero() && now.Sub(o.pending) < silentAfter
	})
	needed := p.Current() == nil || time.Now().Before(p.adviceUntil)
	if !needed || waiting || !p.peersDue || p.peersBusy {
		return
	}

	p.peersDue, p.peersBusy = false, true
	p.running.Go(func() {
		for _, node := range p.Peers() {
			got, err := p.download(p.ctx, origin{source: node}, silentAfter, nil)
			if err == nil {
				adviser := &peer{name: node.Name, version: got.version, adviser: true}
				if r, ok := parseReport(got.header.Get(LeadField)); ok && r.SampleChosen {
					adviser.switchHistory = r.switchHistory
				}

				p.send(message{peer: adviser, note: func() { p.peersBusy, p.adviceUntil = false, time.Time{} }})
				return
			}
		}
		p.send(message{note: func() { p.peersBusy = false }})
	})
}

// PollNow makes Run poll without waiting for the interval.
func (k *Keeper) PollNow() {
	wake.Signal(k.wake)
}

// Notice takes the tag that the first responding origin has sent to a health probe. It triggers a poll if no origin is
// known to have that catalogue, or if the tag has just changed to a standby's.
func (k *Keeper) Notice(tag string) {
	view := k.View()
	if view.Current == nil || tag == "" {
		return
	}

	last := k.noticed.Swap(&tag)
	inUse, known := view.tags[tag]
	changed := last == nil || *last != tag
	if tag != view.Current.Hash && !inUse && (!known || changed) {
		k.PollNow()
	}
}
