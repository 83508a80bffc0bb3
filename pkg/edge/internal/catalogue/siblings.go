package catalogue

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/fetch"
)

// Headers of a request for another node's catalogue, and of its response. Released nodes ignore them.
const (
	// SwitchField names a sibling that has switched to other data. The receiver follows it before it responds.
	SwitchField = "Mirror-Switch"
	// LeadField holds a [leadReport] as JSON.
	LeadField = "Mirror-Lead"
)

const (
	// maxPause is the longest time that requests wait for a sibling to follow a switch.
	maxPause = 2 * time.Second
	// unprobedWait limits the wait for the first response of a sibling that is not known to be reachable.
	unprobedWait = 500 * time.Millisecond
	// relativeWait is how long a relative that hangs can delay a request of another node that announces no switch.
	// It leaves room within unprobedWait.
	relativeWait = 300 * time.Millisecond
	// originWait is how long a node that follows another waits for its own origins. It leaves room within maxPause.
	originWait = time.Second

	leadReportVersion = 1
)

// leadReport tells another node how this one came to its data. It is public, so it names no origin's address.
type leadReport struct {
	Version  int       `json:"version"`
	Leader   int       `json:"leader"` // the leading origin's number, from 1
	Switches int       `json:"switches"`
	Replaced []edition `json:"replaced,omitempty"`
}

// peerState is the data that another node serves.
type peerState struct {
	leadReport
	name    string
	sibling bool
	version *Version
}

func parseLeadReport(field string) (report leadReport, ok bool) {
	err := json.Unmarshal([]byte(field), &report)
	valid := report.Version == leadReportVersion && report.Leader >= 1 && report.Switches >= 0
	return report, err == nil && valid
}

// Report returns the catalogue in use, or nil, and the value of [LeadField] that belongs to it.
func (c *Keeper) Report() (current *Version, field string) {
	c.mu.Lock()
	defer c.mu.Unlock()

	report := leadReport{Version: leadReportVersion, Leader: 1, Switches: c.lead.Switches, Replaced: c.lead.Replaced}
	if len(c.origins) > 0 {
		report.Leader += c.lead.leader(c.origins)
	}

	text, _ := json.Marshal(report) // it holds only strings and numbers
	return c.Current(), string(text)
}

// Settled is like View, but first waits until the siblings have followed a switch to other data. It calls waiting
// before it blocks.
func (c *Keeper) Settled(waiting func()) *View {
	for {
		view := c.View()
		pause := c.pause.Load() // read second, because it is stored before the view that it guards
		if pause == nil {
			return view
		}

		waiting()
		<-*pause
	}
}

// pauseForSiblings makes requests wait until each sibling serves the same data, has declined to, or is overdue. The
// caller holds p.mu.
func (p *poller) pauseForSiblings() {
	pause := make(chan struct{})
	p.pause.Store(&pause)

	resume := sync.OnceFunc(func() {
		p.pause.CompareAndSwap(&pause, nil)
		close(pause)
	})

	p.running.Go(func() {
		defer resume()
		overdue := time.AfterFunc(maxPause, resume)
		defer overdue.Stop()

		p.mu.Lock() // the new catalogue is saved by now, so a restart cannot return to the old one
		siblings := p.siblings()
		p.mu.Unlock()

		p.agreeWithAll(siblings)
	})
}

// siblings returns the other processes that answer for this region, including those of this node.
func (c *Keeper) siblings() []fetch.Source {
	_, relatives := c.relatives()
	if c.Siblings == nil {
		return relatives
	}
	return slices.Concat(relatives, c.Siblings())
}

// startAgreeing contacts the reachable siblings that have missed the last switch. The caller holds p.mu.
func (p *poller) startAgreeing() {
	current := p.Current()
	if current == nil || p.agreeing || p.pause.Load() != nil {
		return
	}

	missed := slices.DeleteFunc(p.siblings(), func(sibling fetch.Source) bool {
		told, known := p.told[sibling.Name]
		return (known && told == current.edition()) || !p.reaches(sibling)
	})
	if len(missed) == 0 {
		return
	}

	p.agreeing = true
	p.running.Go(func() {
		p.agreeWithAll(missed)

		p.mu.Lock()
		defer p.mu.Unlock()
		p.agreeing = false
	})
}

func (c *Keeper) reaches(node fetch.Source) bool {
	probed := slices.ContainsFunc(c.Peers(), func(peer fetch.Source) bool { return peer.Name == node.Name })
	return probed || c.isRelative(node)
}

// agreeWithAll gives the relatives a head start over the other nodes. A node that is asked to follow requests this
// node's catalogue, and a relative may be the process that responds.
func (p *poller) agreeWithAll(siblings []fetch.Source) {
	ctx, cancel := context.WithTimeout(p.ctx, maxPause)
	defer cancel()

	var relatives, nodes []fetch.Source
	for _, sibling := range siblings {
		if p.isRelative(sibling) {
			relatives = append(relatives, sibling)
		} else {
			nodes = append(nodes, sibling)
		}
	}

	relativesDone := make(chan struct{})
	go func() {
		defer close(relativesDone)
		p.agreeWithEach(ctx, relatives, maxPause)
	}()

	select {
	case <-relativesDone:
	case <-time.After(relativeWait):
	}

	p.agreeWithEach(ctx, nodes, maxPause)
	<-relativesDone
}

func (p *poller) agreeWithEach(ctx context.Context, siblings []fetch.Source, wait time.Duration) {
	var all sync.WaitGroup
	for _, sibling := range siblings {
		all.Go(func() { p.agreeWith(ctx, sibling, wait) })
	}
	all.Wait()
}

// agreeWith follows a sibling that is ahead of this node. Otherwise it asks the sibling to follow. wait limits the
// time until the sibling's first response.
func (p *poller) agreeWith(ctx context.Context, sibling fetch.Source, wait time.Duration) {
	if !p.reaches(sibling) {
		wait = min(wait, unprobedWait)
	}

	theirs, err := p.ask(ctx, sibling, wait, nil)
	if err != nil {
		return
	}
	if theirs != nil {
		p.follow(theirs, false)
	}

	current := p.Current()
	if current == nil {
		return
	}

	if theirs != nil && theirs.version.edition() != current.edition() {
		_, err = p.ask(ctx, sibling, maxPause, http.Header{SwitchField: {p.nameAt(sibling)}})
		if err != nil {
			p.Settings().Logger.Warn("a sibling has not confirmed the switch to other data",
				"sibling", sibling.Name, "release", current.edition().Release, "error", err)
			return
		}
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.told[sibling.Name] = current.edition()
}

// ask returns the state of another node. It is nil if that node has no catalogue or does not report its lead.
func (c *Keeper) ask(ctx context.Context, node fetch.Source, wait time.Duration, h http.Header) (*peerState, error) {
	node.Life = 0 // the node sends nothing while it follows
	known := origin{Source: node, version: c.Current()}
	if known.version != nil {
		known.etag = `"` + known.version.Hash + `"`
	}

	got, err := c.download(ctx, known, wait, h)
	if got.header == nil {
		return nil, err
	}

	report, ok := parseLeadReport(got.header.Get(LeadField))
	if err != nil || !ok {
		return nil, nil
	}
	return &peerState{leadReport: report, name: node.Name, sibling: node.Kind == fetch.Sibling, version: got.version}, nil
}

// FollowSibling returns once this node has decided whether to serve the same data as the named sibling. The name is
// only a hint: the data's description comes from the sibling itself and from the origins.
func (c *Keeper) FollowSibling(ctx context.Context, name string) {
	p := c.poller.Load()
	if p == nil {
		return
	}

	for _, sibling := range c.siblings() {
		if sibling.Name != name {
			continue
		}

		theirs, _ := c.ask(ctx, sibling, unprobedWait, nil)
		if theirs != nil {
			p.follow(theirs, true)
			return
		}
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.listOrigins()
	p.awaitPoll(p.leader(), p.demandPolls(), time.Now().Add(originWait))
}

// likelyLeader returns the origin of this node that leads at another node. Siblings list the same origins. Another
// region may not, so its choice only counts among origins that are away. The caller holds p.mu.
func (p *poller) likelyLeader(theirs *peerState) *origin {
	own, now := p.leader(), p.Settings().Now()
	if theirs.Leader > len(p.origins) {
		return own
	}

	named := p.origins[theirs.Leader-1]
	if theirs.sibling || (own.silent(now) && named.silent(now)) {
		return named
	}
	return own
}

// follow switches to another node's data if that has replaced this node's. If switched is set, the other node has
// just changed its data, so the leading origin is polled in any case.
func (p *poller) follow(theirs *peerState, switched bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.listOrigins()
	current := p.Current()
	if current != nil && current.edition() == theirs.version.edition() {
		p.lead.noteSwitches(theirs)
		return
	}

	behind := current == nil || p.lead.trails(p.situation(), theirs)
	if !behind && !switched {
		return
	}

	since, deadline := p.demandPolls(), time.Now().Add(originWait)
	leader := p.leader()
	if behind {
		leader = p.likelyLeader(theirs)
	}
	responds := p.awaitPoll(leader, since, deadline)

	// Another origin may have the data.
	for _, o := range p.origins {
		if p.Current() != nil && p.lead.trails(p.situation(), theirs) && !o.silent(p.Settings().Now()) {
			p.awaitPoll(o, since, deadline)
		}
	}

	before := p.lead.Leader
	next := p.lead.join(p.situation(), theirs, leader, responds)
	if next != nil {
		p.install(p.ctx, next, before, "node "+theirs.name+" has switched to its data")
	}
}
