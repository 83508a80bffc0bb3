package leader

import (
	"slices"
	"time"

	"mirrornet/pkg/protocol/header"
)

// A node that starts without a saved catalogue has no history. If its first origin is down, it cannot tell whether a
// standby's data is out of date. So it asks another node, its adviser, which data the network serves.

// adviceWithin is how long such a node looks for an adviser. A node that is still empty goes on looking.
const adviceWithin = 30 * time.Second

// seekAdvice starts a search for an adviser, if one is due.
func (p *poller) seekAdvice(now time.Time) {
	if !p.needsAdvice(now) {
		return
	}

	p.adviceDue = false
	p.seekingAdvice = true
	p.running.Go(func() {
		adviser := p.findAdviser()

		p.send(message{peer: adviser, beforeStep: func() {
			p.seekingAdvice = false
			if adviser != nil {
				p.adviceUntil = time.Time{}
			}
		}})
	})
}

func (p *poller) needsAdvice(now time.Time) bool {
	// The node has had advice, has given up on it, or has never needed any.
	if p.Current() != nil && !time.Now().Before(p.adviceUntil) {
		return false
	}

	// The other nodes get one search in each round of polls, and one at a time.
	if !p.adviceDue || p.seekingAdvice {
		return false
	}

	// The advice is compared with the origins' data, so it waits for each poll that is not overdue.
	return !slices.ContainsFunc(p.origins, func(o *origin) bool {
		return o.isBeingPolled() && now.Sub(o.pollBegan) < overdueAfter
	})
}

// findAdviser returns the first other node that sends its catalogue, or nil.
func (p *poller) findAdviser() *peer {
	for _, node := range p.Peers() {
		got, err := p.download(p.ctx, origin{source: node}, overdueAfter, nil)
		if err != nil {
			continue
		}

		adviser := &peer{name: node.Name, kind: adviserPeer, version: got.version}

		// Only the adviser's history tells that an operator has promoted its sample, so that it may be served.
		theirs, ok := parseLeadReport(got.header.Get(header.Lead))
		if ok && theirs.SampleChosen {
			adviser.switchHistory = theirs.switchHistory
		}
		return adviser
	}
	return nil
}

// followAdviser corrects a new node's first choice, which differs from the adviser's data.
func (s *state) followAdviser(e event, p *peer) {
	theirs := p.data()

	// This node has applied a promotion, which may not have reached the adviser yet.
	if s.LastPromotion != "" {
		return
	}

	// The sample never replaces real data.
	if p.version.isSample() && s.current.isReal() {
		return
	}

	// One of this node's origins has the adviser's data. If that is later, the network has upgraded without the
	// leading origin, and clients must not go back. A foreign regional origin still needs a promotion.
	if holder := e.firstServing(theirs); holder != nil {
		if theirs.isLaterThan(s.Data) && !s.isForeignRegional(*holder) {
			s.giveLeadTo(e, *holder, replaced)
		}
		return
	}

	// A standby leads only because the first origin was away at the start. The adviser has probably seen that origin's
	// data. So the node does as if it had seen it too, unless that would take its clients back.
	if s.ByStandby && !theirs.isEarlierThan(s.Data) {
		s.borrow(e.origins[0].name, p)
	}
}
