package leader

import (
	"cmp"
	"context"
	"sync"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/singleflight"
	"mirrornet/pkg/util/ttlmap"
)

// This file has the one goroutine that changes a node's state. It turns each message into an event, calls [step], and
// carries out the effects.

// message is what other goroutines send to Run. All fields are optional.
type message struct {
	beforeStep func()            // stores a result in fields that only Run may change
	needed     string            // see [event]
	peer       *peer             // see [event]
	promotion  *status.Promotion // an operator has just made it on this node

	done chan struct{} // closed after the step
}

// poller is the state of one call of Run.
type poller struct {
	*Keeper
	ctx           context.Context // of Run
	started       time.Time
	messages      chan message
	running       sync.WaitGroup
	regionQueries singleflight.Group[string, struct{}] // calls to other regions' nodes
	unexplained   ttlmap.Map[bool]                     // labels of responses that a poll could not confirm

	// Only Run uses these.
	adviceUntil   time.Time // until when the node looks for an adviser although it has a catalogue; may be zero
	adviceDue     bool      // no search for an adviser has begun in this round
	seekingAdvice bool      // a search is running
	superseded    string    // the ID of the shared promotion that one made on this node has replaced

	mu         sync.Mutex      // guards the fields below
	told       map[string]data // by sibling: the last data of this node that it has learnt of
	agreeing   bool            // siblings that have missed a switch are being told
	comparison context.Context // the latest with the siblings; may be nil
	comparedAt time.Time
}

// Run polls for the catalogues until ctx ends, and makes every step. An origin that hangs delays no other.
func (k *Keeper) Run(ctx context.Context) {
	p := &poller{Keeper: k, ctx: ctx, started: time.Now(), messages: make(chan message), told: map[string]data{}}

	// A new node with several origins may choose a standby whose data the network has left.
	if k.Current() == nil && len(k.Origins()) > 1 {
		p.adviceUntil = time.Now().Add(adviceWithin)
	}

	k.poller.Store(p)
	defer p.stop()

	// The region may have switched while this node was down.
	if len(k.siblings()) > 0 {
		resume := p.holdRequests()
		p.agreeThen(resume)
	}

	p.loop()
}

// loop handles messages and starts the rounds of polls, until the poller's context ends.
func (p *poller) loop() {
	nextRound := time.NewTimer(0)
	defer nextRound.Stop()

	var roundBegan time.Time
	interval := pollInterval
	hurried := false // PollNow was called since the round began

	for {
		select {
		case <-nextRound.C:
			roundBegan = time.Now()
			hurried = false
			p.startRound(interval == pollInterval)
			interval = p.handle(message{})
		case m := <-p.messages:
			interval = p.handle(m)
			close(m.done)
		case <-p.wake:
			hurried = true
		case <-p.ctx.Done():
			return
		}

		// Package miss calls PollNow for each response with other data. minInterval prevents a busy loop of polls.
		if hurried {
			interval = minInterval
		}
		nextRound.Reset(interval - time.Since(roundBegan))
	}
}

// stop waits for the poller's goroutines.
func (p *poller) stop() {
	p.mu.Lock()
	p.poller.Store(nil)
	p.mu.Unlock()

	p.running.Wait()
	for _, o := range p.origins {
		o.pollBegan = time.Time{}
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

// refresh returns a view that reflects the present settings, health checks and time.
func (p *poller) refresh() *View { return p.send(message{}) }

// handle makes one step and carries out its effects. It returns the time from one round of polls to the next.
func (p *poller) handle(m message) time.Duration {
	// The node is stopping. A cancelled poll says nothing about its origin, and must not cause a switch.
	if p.ctx.Err() != nil {
		return pollInterval
	}
	if m.beforeStep != nil {
		m.beforeStep()
	}

	e := p.observe(p.Reachable())
	if len(e.origins) == 0 {
		return retryInterval
	}

	shared := p.validPromotion()
	e = m.addTo(e, shared)

	next, do := step(p.state, e)
	p.logNewLeader(next, do.reason)
	p.state = next
	p.noteSuperseded(shared, m.promotion)

	// Requests are held before the new view is published. The siblings are told only after the save, so that a restart
	// cannot return this node to the data that they have left.
	if do.hold {
		resume := p.holdRequests()
		defer p.agreeThen(resume)
	}
	p.publish(e, next.Leader)
	p.saveState(p.ctx)
	p.seekAdvice(e.now)

	// A new node may be serving a standby's outdated data. It looks for the first origin and an adviser more often.
	if next.ByStandby && time.Now().Before(p.adviceUntil) {
		return retryInterval
	}
	return do.pollAfter
}

// addTo returns e with the content of the message. shared is the promotion that gossip has, or nil.
func (m message) addTo(e event, shared *status.Promotion) event {
	e.needed = m.needed
	e.peer = m.peer
	e.promotion = cmp.Or(m.promotion, shared)
	return e
}

// validPromotion returns the promotion that gossip has, or nil if there is none or it is superseded.
func (p *poller) validPromotion() *status.Promotion {
	shared := p.sharedPromotion()

	// The caller of Promote has yet to share the new promotion. Meanwhile the previous one could undo it.
	if shared != nil && shared.ID == p.superseded {
		return nil
	}
	return shared
}

// noteSuperseded remembers the shared promotion if the node has just applied its own instead. Either may be nil.
func (p *poller) noteSuperseded(shared, own *status.Promotion) {
	if shared == nil || own == nil {
		return
	}
	if p.state.LastPromotion == own.ID {
		p.superseded = shared.ID
	}
}

// logNewLeader warns the operator if the step to next gives another origin the lead with other data.
func (p *poller) logNewLeader(next state, reason string) {
	if reason == "" || next.Leader == p.state.Leader {
		return
	}

	// A node's first choice is no change for its clients.
	if p.state.current == nil {
		return
	}

	p.Logger.Warn("another origin leads", "origin", next.Leader, "before", p.state.Leader,
		"reason", reason, "release", next.Data.Release)
}
