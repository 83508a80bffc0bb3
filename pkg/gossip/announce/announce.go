// Package announce collects the regions that other nodes announce and overlays them on this node's region files. Gossip
// carries a digest of each node's region. On seeing a new digest, a [Follower] fetches the text from that node.
// [region.Overlay] decides which announcements to accept.
//
// The package is separate from package region, which does not use the network.
//
// # Decisions
//
// Only unknown digests are fetched. Nodes with the same files never query each other, and a large network needs one
// query per region. A text is accepted only if it matches the digest, so it is valid for every node with that digest.
//
// When all nodes of a region are gone, their announcements stay for five minutes. That outlasts a rolling restart of a
// small region. While any node of the region is present, absent nodes have no vote.
package announce

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/wake"
)

const (
	linger = 5 * time.Minute
	// The first try has a shorter timeout, because a node that has just joined ignores nodes that it does not know
	// yet. The query and the reply each open a connection. That takes three round trips, which can exceed a second
	// between continents.
	firstFetchTimeout = 1500 * time.Millisecond
	fetchTimeout      = 2 * time.Second
	maxFetches        = 8
	minBackoff        = 50 * time.Millisecond // doubles after each failure
	maxBackoff        = 10 * time.Second
	scanInterval      = time.Second // between scans if Notice is not called
)

// Unread is the outcome of an announcement whose text could not be fetched yet.
const Unread region.Use = "unread"

// A Node is one node as gossip knows it.
type Node struct {
	Name    string
	Region  region.Name
	Digest  string // digest of the announced region; empty if there is no announcement
	Present bool   // alive or suspect
	Self    bool
}

// Config configures [New].
type Config struct {
	Region region.Name                    // this node's region
	Files  interface{ Map() *region.Map } // this node's region files; required
	// Nodes lists the nodes of the network. It is nil for a standalone node.
	Nodes func() []Node
	// Ask fetches the text that a node announces. It is required if Nodes is set.
	Ask    func(ctx context.Context, node string) ([]byte, error)
	Logger *slog.Logger // nil disables logging
	// OnChange, if not nil, is called whenever the Map's revision changes. Calls do not overlap. It must not call
	// Refresh.
	OnChange func()
	// Removed, if not nil, reports whether the announcements of a region are void.
	Removed func(region.Name) bool
}

// A Follower maintains the Map that results from the region files and the announcements. Its methods are safe for
// concurrent use.
type Follower struct {
	cfg    Config
	now    atomic.Pointer[result]
	notice chan struct{} // wakes Run; capacity 1

	mu       sync.Mutex // guards the fields below
	nodes    map[string]*record
	texts    map[key]string
	fetching map[key]bool
	logged   map[string]string // last logged outcome, by node
	files    *region.Map       // files and list are the inputs of the current result
	list     []region.Announcement
	own      map[key]string // cached region texts of ownOf
	ownOf    *region.Map
}

type result struct {
	m        *region.Map
	outcomes []region.Outcome
}

// A key identifies the text of a region.
type key struct {
	region region.Name
	digest string
}

// A record tracks one node's announcement.
type record struct {
	key
	held    key // previous announcement, used until the text for key arrives
	present bool
	seen    time.Time     // when the node was last present
	next    time.Time     // earliest time of the next fetch
	wait    time.Duration // current backoff; 0 before the first failure
	err     error         // result of the last fetch
}

// New returns a Follower. Until Run or Refresh is called, its Map holds only the region files.
func New(c Config) *Follower {
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.OnChange == nil {
		c.OnChange = func() {}
	}
	if c.Removed == nil {
		c.Removed = func(region.Name) bool { return false }
	}
	if c.Nodes == nil {
		c.Nodes = func() []Node { return nil }
	}
	f := &Follower{
		cfg:      c,
		notice:   make(chan struct{}, 1),
		nodes:    map[string]*record{},
		texts:    map[key]string{},
		fetching: map[key]bool{},
		logged:   map[string]string{},
		files:    c.Files.Map(),
	}
	f.now.Store(&result{m: f.files})
	return f
}

// Map returns the current Map. It is never nil.
func (f *Follower) Map() *region.Map { return f.now.Load().m }

// Outcomes returns the outcome of each announcement, sorted by node. The caller must not modify the slice.
func (f *Follower) Outcomes() []region.Outcome { return f.now.Load().outcomes }

// Text returns the region text that this node announces, or "" if its region has no file.
func (f *Follower) Text() string {
	if r, ok := f.cfg.Files.Map().Region(f.cfg.Region); ok {
		return r.WithoutReplicas().Text()
	}
	return ""
}

// Digest returns the digest of Text, or "" if Text is empty.
func (f *Follower) Digest() string {
	if r, ok := f.cfg.Files.Map().Region(f.cfg.Region); ok {
		return r.WithoutReplicas().Digest()
	}
	return ""
}

// Notice makes Run scan the nodes now. It does not block.
func (f *Follower) Notice() {
	wake.Signal(f.notice)
}

// Refresh rebuilds the Map from the current files and the known announcements.
func (f *Follower) Refresh() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.scan(time.Now())
	f.apply()
}

// Run follows the nodes' announcements until ctx is done. It returns nil.
func (f *Follower) Run(ctx context.Context) error {
	var fetches sync.WaitGroup
	defer fetches.Wait()
	tick := time.NewTicker(scanInterval)
	defer tick.Stop()
	for ctx.Err() == nil {
		f.mu.Lock()
		now := time.Now()
		f.scan(now)
		f.apply()
		due, later := f.due(now)
		f.mu.Unlock()
		for name, r := range due {
			fetches.Go(func() { f.fetch(ctx, name, r) })
		}
		again := time.NewTimer(later)
		select {
		case <-f.notice:
		case <-tick.C:
		case <-again.C:
		case <-ctx.Done():
		}
		again.Stop()
	}
	return nil
}

// scan records which nodes are present and which digests they announce. It drops unused texts.
func (f *Follower) scan(now time.Time) {
	for _, r := range f.nodes {
		r.present = false
	}

	for _, n := range f.cfg.Nodes() {
		if n.Self || !n.Present || n.Digest == "" || !n.Region.Valid() {
			continue
		}

		r := f.nodes[n.Name]
		if k := (key{n.Region, n.Digest}); r == nil || r.key != k {
			before := r
			r = &record{key: k}
			f.nodes[n.Name] = r
			if before != nil && before.region == k.region {
				if _, known := f.text(before.key); known {
					r.held = before.key
				} else {
					r.held = before.held
				}
			}
		}
		r.present, r.seen = true, now
	}

	used := map[key]bool{}
	for name, r := range f.nodes {
		gone := !r.present && now.Sub(r.seen) >= linger
		if gone || f.cfg.Removed(r.region) {
			delete(f.nodes, name)
			continue
		}
		if _, known := f.text(r.key); known {
			r.held = key{}
		}
		used[r.key], used[r.held] = true, true
	}

	maps.DeleteFunc(f.texts, func(k key, _ string) bool { return !used[k] })
}

// due returns the nodes to fetch from now, and the delay until the next scan.
func (f *Follower) due(now time.Time) (nodes map[string]*record, later time.Duration) {
	nodes, later = map[string]*record{}, scanInterval
	for name, r := range f.nodes {
		if _, known := f.text(r.key); known || !r.present || f.fetching[r.key] {
			continue
		}
		switch wait := r.next.Sub(now); {
		case wait > 0:
			later = min(later, wait)
		case len(f.fetching) < maxFetches: // a finished fetch calls Notice
			f.fetching[r.key] = true
			nodes[name] = r
		}
	}
	return nodes, later
}

// text looks up k among the fetched texts and the local region files.
func (f *Follower) text(k key) (string, bool) {
	if text, ok := f.texts[k]; ok {
		return text, true
	}
	if files := f.cfg.Files.Map(); f.own == nil || files != f.ownOf {
		f.own, f.ownOf = map[key]string{}, files
		for _, r := range files.Regions() {
			r = r.WithoutReplicas()
			f.own[key{r.Name, r.Digest()}] = r.Text()
		}
	}
	text, ok := f.own[k]
	return text, ok
}

var errDigest = errors.New("the node's region text does not match its announced digest")

// fetch requests the text of r from node and stores the result.
func (f *Follower) fetch(ctx context.Context, node string, r *record) {
	limit := fetchTimeout
	if r.wait == 0 {
		limit = firstFetchTimeout
	}
	within, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	text, err := f.cfg.Ask(within, node)
	if err == nil && (region.Announcement{Region: r.region, Text: string(text)}).Digest() != r.digest {
		err = errDigest
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.fetching, r.key)
	r.err = err
	if err == nil {
		f.texts[r.key] = string(text)
	} else {
		r.wait = min(max(2*r.wait, minBackoff), maxBackoff)
		r.next = time.Now().Add(r.wait)
		f.cfg.Logger.Debug("cannot fetch a node's announcement", "node", node, "region", string(r.region), "error", err)
	}
	f.Notice()
}

// apply overlays the announcements on the files and publishes the result atomically.
func (f *Follower) apply() {
	files := f.cfg.Files.Map()
	list, unread := f.announcements()
	old := f.now.Load()
	if files == f.files && slices.Equal(list, f.list) && len(unread) == 0 && !slices.ContainsFunc(old.outcomes, isUnread) {
		return
	}
	f.files, f.list = files, list
	m, outcomes := region.Overlay(files, list)
	if m.Revision() == old.m.Revision() {
		m = old.m
	}
	outcomes = append(outcomes, unread...)
	slices.SortFunc(outcomes, func(a, b region.Outcome) int { return strings.Compare(a.Node, b.Node) })
	f.now.Store(&result{m, outcomes})
	f.log(outcomes)
	if m == old.m {
		return
	}
	f.cfg.Logger.Info("region map changed", "revision", m.Revision(), "was", old.m.Revision(),
		"regions", len(m.Regions()), "files", files.Revision())
	f.cfg.OnChange()
}

func isUnread(o region.Outcome) bool { return o.Use == Unread }

// announcements returns the announcements that have a vote, including this node's, and those whose text could not be
// fetched.
func (f *Follower) announcements() (list []region.Announcement, unread []region.Outcome) {
	live := map[region.Name]bool{} // regions with a present node
	for _, r := range f.nodes {
		live[r.region] = live[r.region] || r.present
	}
	for _, n := range f.cfg.Nodes() {
		if text := f.Text(); n.Self && text != "" {
			list = append(list, region.Announcement{Node: n.Name, Region: f.cfg.Region, Text: text})
			live[f.cfg.Region] = true
		}
	}

	for name, r := range f.nodes {
		if live[r.region] && !r.present {
			continue
		}
		if text, ok := f.text(r.key); ok {
			list = append(list, region.Announcement{Node: name, Region: r.region, Text: text})
			continue
		}

		if text, ok := f.text(r.held); ok {
			list = append(list, region.Announcement{Node: name, Region: r.region, Text: text})
		}
		if r.err != nil {
			unread = append(unread, region.Outcome{
				Node: name, Region: r.region, Digest: r.digest, Use: Unread, Notes: []string{r.err.Error()},
			})
		}
	}

	slices.SortFunc(list, func(a, b region.Announcement) int { return strings.Compare(a.Node, b.Node) })
	return list, unread
}

// log reports each announced region and each conflict once per node.
func (f *Follower) log(outcomes []region.Outcome) {
	logged := map[string]string{}
	for _, o := range outcomes {
		text := string(o.Use) + " " + o.Digest + " " + strings.Join(o.Notes, "\n")
		logged[o.Node] = text
		if f.logged[o.Node] == text {
			continue
		}
		switch args := []any{"node", o.Node, "region", string(o.Region), "digest", o.Digest, "use", string(o.Use),
			"notes", o.Notes}; {
		case len(o.Notes) > 0:
			f.cfg.Logger.Warn("a node's announcement differs from the region in use", args...)
		case o.Use == region.InForce:
			f.cfg.Logger.Info("a region without a file is announced", args...)
		}
	}
	f.logged = logged
}
