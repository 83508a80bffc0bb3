package leader

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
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

	reportVersion = 1
)

func parseLeadReport(field string) (r leadReport, ok bool) {
	err := json.Unmarshal([]byte(field), &r)
	valid := r.Version == reportVersion && r.Leader >= 1 && r.Switches >= 0 && r.Serial >= 0
	return r, err == nil && valid
}

// Report returns the catalogue in use, or nil, and the value of [header.Lead] that belongs to it.
func (k *Keeper) Report() (current *Version, field string) {
	view := k.View()
	text, _ := json.Marshal(view.leadReport()) // it holds only strings and numbers
	return view.Current, string(text)
}

func (v *View) leadReport() leadReport {
	return leadReport{
		Version:         reportVersion,
		Leader:          1 + max(0, v.event.position(v.Leader)),
		Serial:          v.state.Data.Serial,
		LeaderLacksData: !v.originStatus(v.Leader).serves(v.state.Data),
		Key:             v.state.Key,
		switchHistory:   v.state.switchHistory,
	}
}

// Settled is like View, but first waits until the siblings have followed a switch to other data. It calls waiting
// before it blocks.
func (k *Keeper) Settled(waiting func()) *View {
	for {
		view := k.View()
		pause := k.pause.Load() // read second, because it is stored before the view that it guards
		if pause == nil {
			return view
		}

		waiting()
		<-*pause
	}
}

// holdRequests makes requests wait until resume is called, and at most for maxPause.
func (p *poller) holdRequests() (resume func()) {
	pause := make(chan struct{})
	p.pause.Store(&pause)

	end := sync.OnceFunc(func() {
		p.pause.CompareAndSwap(&pause, nil)
		close(pause)
	})
	overdue := time.AfterFunc(maxPause, end)

	return func() {
		overdue.Stop()
		end()
	}
}

// agreeThen calls done in the background, once each sibling serves the same data, has declined to, or is overdue.
func (p *poller) agreeThen(done func()) {
	p.running.Go(func() {
		defer done()
		p.agreeWithAll(p.siblings())
	})
}

// siblings returns the other processes that answer for this region, including those of this node.
func (k *Keeper) siblings() []fetch.Source {
	_, relatives := k.relatives()
	if k.Siblings == nil {
		return relatives
	}
	return slices.Concat(relatives, k.Siblings())
}

// startAgreeing contacts the reachable siblings that have missed the last switch.
func (p *poller) startAgreeing() {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.state.current == nil || p.agreeing || p.pause.Load() != nil {
		return
	}

	missed := slices.DeleteFunc(p.siblings(), func(sibling fetch.Source) bool {
		told, known := p.told[sibling.Name]
		return (known && told == p.state.Data) || !p.reaches(sibling)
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

func (k *Keeper) reaches(node fetch.Source) bool {
	probed := slices.ContainsFunc(k.Peers(), func(peer fetch.Source) bool { return peer.Name == node.Name })
	return probed || k.isRelative(node)
}

// agreeWithAll gives the relatives a head start over the other nodes. A node that is asked to follow requests this
// node's catalogue, and a relative may be the process that responds.
func (p *poller) agreeWithAll(siblings []fetch.Source) {
	ctx, cancel := context.WithTimeout(p.ctx, maxPause)
	defer cancel()

	nodes := slices.DeleteFunc(slices.Clone(siblings), p.isRelative)
	relatives := slices.DeleteFunc(siblings, func(sibling fetch.Source) bool { return !p.isRelative(sibling) })
	agree := func(sibling fetch.Source) { p.agreeWith(ctx, sibling, maxPause) }

	relativesDone := make(chan struct{})
	go func() {
		defer close(relativesDone)
		forEach(relatives, agree)
	}()

	select {
	case <-relativesDone:
	case <-time.After(relativeWait):
	}

	forEach(nodes, agree)
	<-relativesDone
}

// forEach calls do for all nodes at once, and waits for them.
func forEach(nodes []fetch.Source, do func(fetch.Source)) {
	var all sync.WaitGroup
	for _, node := range nodes {
		all.Go(func() { do(node) })
	}
	all.Wait()
}

// agreeWith follows a sibling that is ahead of this node. Otherwise it asks the sibling to follow. wait limits the
// time until the sibling's first response.
func (p *poller) agreeWith(ctx context.Context, sibling fetch.Source, wait time.Duration) {
	starting := time.Since(p.started) < maxPause // its probes have had no time to find the sibling
	if !starting && !p.reaches(sibling) {
		wait = min(wait, unprobedWait)
	}

	theirs, err := p.queryPeer(ctx, sibling, wait, false)
	view := p.View()
	if err != nil || view.Current == nil {
		return
	}

	mine := view.state.Data
	if theirs != nil && !theirs.data().is(mine) {
		_, err = p.ask(ctx, sibling, maxPause, http.Header{header.Switch: {p.nameAt(sibling)}})
		if err != nil {
			p.Logger.Warn("a sibling has not confirmed the switch to other data",
				"sibling", sibling.Name, "release", mine.Release, "error", err)
			return
		}
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.told[sibling.Name] = mine
}

// downloadFromNode is download for another node, which is likely to have the catalogue in use.
func (k *Keeper) downloadFromNode(
	ctx context.Context, node fetch.Source, wait time.Duration, h http.Header,
) (downloaded, error) {
	node.Life = 0 // the node sends nothing while it follows
	known := origin{source: node, version: k.Current()}
	if known.version != nil {
		known.etag = `"` + known.version.Hash + `"`
	}

	return k.download(ctx, known, wait, h)
}

// ask returns the state of another node. It is nil if that node has no catalogue or does not report its lead.
func (k *Keeper) ask(ctx context.Context, node fetch.Source, wait time.Duration, h http.Header) (*peer, error) {
	got, err := k.downloadFromNode(ctx, node, wait, h)
	if got.header == nil {
		return nil, err
	}

	r, ok := parseLeadReport(got.header.Get(header.Lead))
	if err != nil || !ok {
		return nil, nil
	}

	kind := regionPeer
	if node.Kind == fetch.Sibling {
		kind = siblingPeer
	}
	return &peer{leadReport: r, name: node.Name, kind: kind, version: got.version}, nil
}

// FollowSibling returns once this node has decided whether to serve the same data as the named sibling. The name is
// only a hint: the data's description comes from the sibling itself and from the origins.
func (k *Keeper) FollowSibling(ctx context.Context, name string) {
	p := k.poller.Load()
	if p == nil {
		return
	}

	for _, sibling := range k.siblings() {
		if sibling.Name != name {
			continue
		}

		theirs, _ := p.queryPeer(ctx, sibling, unprobedWait, true)
		if theirs != nil {
			return
		}
	}

	p.awaitPoll(p.refresh().state.Leader, p.round.Load(), time.Now().Add(originWait))
}

// queryPeer asks another node what it serves, and tells Run. If that may replace this node's data, it first has the
// origins polled. switched tells that the other node has just changed its data. The leading origin is then polled too.
func (p *poller) queryPeer(ctx context.Context, node fetch.Source, wait time.Duration, switched bool) (*peer, error) {
	theirs, err := p.ask(ctx, node, wait, nil)
	if theirs == nil {
		return nil, err
	}

	view := p.refresh()
	since, deadline := p.round.Load(), time.Now().Add(originWait)
	s, wanted := view.state, theirs.data()

	switch {
	case len(view.origins) == 0, s.current != nil && wanted.is(s.Data):
	case s.current == nil || s.mayBeBehind(theirs):
		named := s.leaderAt(view.event, theirs).name
		p.awaitPoll(named, since, deadline)

		// Another origin may have the data, or may still serve this node's.
		for _, o := range view.event.origins {
			latest := p.View()
			confirmed := latest.originStatus(named).serves(wanted) && !s.hasLeft(wanted)
			open := latest.Current != nil && !latest.state.Data.is(wanted) && !confirmed
			if open && !latest.originStatus(o.name).pollFailed {
				p.awaitPoll(o.name, since, deadline)
			}
		}
	case switched:
		p.awaitPoll(s.Leader, since, deadline)
	}

	p.send(message{peer: theirs})
	return theirs, nil
}
