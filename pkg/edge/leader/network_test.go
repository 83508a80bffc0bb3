package leader

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/transport/fetch"
)

// This file models a network around the real step, views, reports and judgement. A call replaces each round trip.

const (
	leadingOrigin = 0
	replicaOrigin = 1
)

var originNames = [2]string{"leading", "replica"}

// publisherKeys are all keys of a history. The model takes it that a node has seen its origins with each earlier one.
var publisherKeys = func() (keys []string) {
	for key := range 100 {
		keys = append(keys, strconv.Itoa(key))
	}
	return keys
}()

// publication is one state of the published folder. Two contents share a release.
type publication struct{ serial, content, key int }

// served is what an origin sends for a publication.
type served struct {
	publication
	version *Version
	replica *replica
	header  http.Header
}

// library holds each publication once, because parsing takes longer than all else.
type library map[publication]*served

func (l library) get(p publication) *served {
	if l[p] != nil {
		return l[p]
	}

	content := strconv.Itoa(p.content)
	c := apispec.Catalogue{Title: "test", Version: "1", Release: strconv.Itoa(100 + p.content/2),
		Endpoints: []apispec.Endpoint{{ID: "ping", Group: "G", Method: "GET", Path: "/ping",
			Formats: []string{apispec.JSON}}},
		Fingerprints: apispec.Fingerprints{"all": content, "human": content},
		Published:    &apispec.Published{Key: strconv.Itoa(p.key), Serial: int64(p.serial), Databases: 1}}

	text, _ := json.Marshal(c)
	version, err := parse(text)
	if err != nil {
		panic(err)
	}

	l[p] = &served{p, version, newReplica(version),
		http.Header{"Ensembl-Release": {c.Release}, "Ensembl-Fingerprint": {c.Fingerprints.Field("human")}}}
	return l[p]
}

type modelOrigin struct {
	*served
	down bool
}

type modelNode struct {
	state
	down    bool
	origins int        // it lists this many
	seen    [2]*served // by its last successful polls
	polled  [2]time.Time
	failed  [2]bool
	cached  *View // nil after a change
}

// network has the nodes 0 and 1 in one region, and 2 and 3 in the other. A copy is independent of its original.
type network struct {
	library    library
	now        time.Time
	published  []*served // by serial, from 1
	origins    [2]modelOrigin
	nodes      [4]modelNode
	promotion  *status.Promotion
	promotions int
}

func regionOf(node int) int  { return node / 2 }
func siblingOf(node int) int { return node ^ 1 }

func (w *network) event(node int) event {
	n := &w.nodes[node]
	e := event{now: w.now, promotion: w.promotion, origins: make([]observation, n.origins)}

	for i := range e.origins {
		o := observation{name: originNames[i], polled: n.polled[i], pollFailed: n.failed[i], reachable: !n.failed[i]}
		o.keys = publisherKeys
		if n.seen[i] != nil {
			o.version = n.seen[i].version
			o.reachable = o.reachable && (n.current == nil || n.role(o) != status.Excluded)
		}
		e.origins[i] = o
	}
	return e
}

func (w *network) view(node int) *View {
	n := &w.nodes[node]
	if n.cached != nil {
		return n.cached
	}

	e := w.event(node)
	origins := make([]*origin, len(e.origins))
	for i, o := range e.origins {
		origins[i] = &origin{observation: o, gotError: o.pollFailed}
		if n.seen[i] != nil {
			origins[i].replica = n.seen[i].replica
		}
	}

	n.cached = newView(n.current, n.state, e, origins)
	return n.cached
}

// apply makes a step. needed and other may be zero.
func (w *network) apply(node int, needed string, other *peer) {
	n, e := &w.nodes[node], w.event(node)
	e.needed, e.peer = needed, other

	var do effects
	n.state, do = step(n.state, e)
	n.cached = nil

	if do.hold {
		w.agree(node)
	}
}

func (w *network) poll(node, origin int) {
	n, o := &w.nodes[node], w.origins[origin]
	n.failed[origin], n.polled[origin] = o.down, w.now
	if !o.down {
		n.seen[origin] = o.served
	}
	w.apply(node, "", nil)
}

func (w *network) pollAll(node int) {
	for origin := range w.nodes[node].origins {
		w.poll(node, origin)
	}
}

// agree is poller.agreeWith.
func (w *network) agree(node int) {
	sibling := siblingOf(node)
	if w.nodes[sibling].down || w.nodes[sibling].current == nil {
		return
	}

	w.follow(node, sibling, false)
	if !w.nodes[sibling].Data.is(w.nodes[node].Data) {
		w.follow(sibling, node, true)
	}
}

// follow is poller.queryPeer.
func (w *network) follow(node, other int, switched bool) {
	n, view := &w.nodes[node], w.view(other)
	theirs := &peer{leadReport: view.leadReport(), version: view.Current, kind: regionPeer}
	if regionOf(node) == regionOf(other) {
		theirs.kind = siblingPeer
	}

	differs := n.current == nil || !theirs.data().is(n.Data)
	if differs && (n.current == nil || switched || n.mayBeBehind(theirs)) {
		w.pollAll(node)
	}
	w.apply(node, "", theirs)
}

// start runs a node from its saved record, or without one.
func (w *network) start(node int, forget bool) {
	n := &w.nodes[node]
	text, _ := json.Marshal(n.record)
	version := n.current
	*n = modelNode{origins: n.origins}

	if !forget {
		var saved record
		if err := json.Unmarshal(text, &saved); err != nil {
			panic(err)
		}
		n.state = restored(saved, version)
	}

	w.apply(node, "", nil)
	w.agree(node)
}

// miss returns what a client gets, or nil for 503. The replica is asked first, the other region last, and the origins
// once more in between.
func (w *network) miss(node int, forwarded bool) *served {
	asked := w.view(node)

	for _, origin := range []int{replicaOrigin, leadingOrigin, replicaOrigin} {
		o := w.origins[origin]
		if o.down || origin >= w.nodes[node].origins {
			continue
		}

		w.catchUp(node, origin)
		source := fetch.Source{Kind: fetch.Origin, Name: originNames[origin]}
		if w.view(node).judge(asked, source, o.header, false) != Refused {
			return o.served
		}
	}

	for other := range w.nodes {
		if forwarded || regionOf(other) == regionOf(node) || w.nodes[other].down {
			continue
		}

		got := w.miss(other, true)
		if got == nil {
			continue
		}
		if !w.nodes[node].current.mayHaveProduced(labelOf(got.header)) {
			w.follow(node, other, false)
		}
		if w.view(node).judge(asked, fetch.Source{Kind: fetch.Region, Name: "other"}, got.header, false) != Refused {
			return got
		}
	}
	return nil
}

// catchUp is poller.catchUpWithOrigin.
func (w *network) catchUp(node, origin int) {
	n, name, got := &w.nodes[node], originNames[origin], labelOf(w.origins[origin].header)
	if n.current.mayHaveProduced(got) {
		return
	}
	if n.failed[origin] || n.seen[origin] == nil || !n.seen[origin].version.mayHaveProduced(got) {
		w.poll(node, origin)
	}

	leads, ifAway := w.view(node).mayLeadForMiss(name)
	if ifAway {
		leader := w.event(node).position(n.Leader)
		w.poll(node, leader)
		leads = n.failed[leader]
	}
	if leads {
		w.apply(node, name, nil)
	}
}

// key is equal for networks that behave alike from now on.
func (w *network) key(b []byte) []byte {
	flag := func(set bool) byte {
		if set {
			return 1
		}
		return 0
	}
	age := func(t time.Time) byte {
		return flag(!t.IsZero()) * byte(1+min(w.now.Sub(t), max(rollbackDelay, upgradeDelay))/time.Second)
	}

	for _, p := range w.published {
		b = append(b, byte(p.content), byte(p.key))
	}
	for _, o := range w.origins {
		b = append(b, 255, byte(o.serial), flag(o.down))
	}
	if w.promotion != nil {
		b = fmt.Append(b, w.promotion.From, w.promotion.To, w.promotion.StandIn, w.promotion.Serial)
	}

	for i := range w.nodes {
		n := &w.nodes[i]
		b = append(b, 255, n.Leader[0], byte(n.Data.Serial), byte(n.Awaited.Serial), byte(n.Switches), flag(n.Borrowed),
			flag(n.down), flag(w.promotion != nil && n.LastPromotion == w.promotion.ID))
		for _, f := range n.Left {
			b = append(b, byte(f.Serial), flag(f.Rejected))
		}
		if n.down {
			continue
		}

		b = append(b, 255, age(n.awaySince), age(n.goingBackSince))
		for origin, seen := range n.seen {
			if seen != nil {
				b = append(b, byte(origin), byte(seen.serial))
			}
			b = append(b, 254, flag(n.failed[origin]))
		}
	}
	return b
}
