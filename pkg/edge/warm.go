package edge

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/warm"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
)

const (
	maxDonors = 3 // nodes that one start tries
	// bytesPerKey is the cache size for which one key's use is counted, up to maxCountedKeys.
	bytesPerKey    = 2 << 10
	maxCountedKeys = 1 << 20
	// localBandwidth keeps a handover short, because both processes share the gossip socket until it ends.
	localBandwidth = 1 << 40
	// predecessorName is the name of a [Predecessor] as a donor.
	predecessorName = "predecessor"
)

// WarmStart configures how a starting node copies the most used entries of other nodes.
type WarmStart struct {
	// Time limits the copying. If it is positive, the node reports that it is not ready until [Edge.WarmUp] returns.
	// Otherwise the node neither takes nor offers entries.
	Time      time.Duration
	Bandwidth int64           // bytes per second, to receive and to send; the default is 16 MiB
	Bytes     int64           // size of the cache to fill; the default is 192 MiB
	Keys      func() [][]byte // the current gossip keys; may be nil
}

// Predecessor locates the cache of the process that this one replaces. See [Edge.OfferCache].
type Predecessor struct{ URL, Token string }

// warmer holds both sides of warm starts.
type warmer struct {
	WarmStart
	server  warm.Server
	pending atomic.Bool
}

// watchUse prepares warm starts, and returns a Store that counts the use of the keys in s.
func (w *warmer) watchUse(e *Edge, s store.Store) store.Store {
	w.WarmStart = e.deps.WarmStart
	if w.Time <= 0 {
		return s
	}
	w.Bandwidth, w.Bytes = cmp.Or(w.Bandwidth, 16<<20), cmp.Or(w.Bytes, 192<<20)
	if w.Keys == nil {
		w.Keys = noKeys
	}
	e.aliases.recency = warm.NewUsage(int(min(w.Bytes/bytesPerKey, maxCountedKeys)))
	w.server = warm.Server{Usage: e.aliases.recency, Token: rand.Text(), Keys: w.Keys, Bandwidth: w.Bandwidth,
		Now: e.deps.Now, Export: func() warm.Export { return e.cache.Export(s) }}
	w.pending.Store(true)
	return e.aliases.recency.Watch(s)
}

// token is empty while the node has nothing to offer, so that nodes that start together do not wait for each other.
func (w *warmer) token() string {
	if w.pending.Load() || w.server.Usage.Empty() {
		return ""
	}
	return w.server.Token
}

// Warming reports whether [Edge.WarmUp] has yet to finish. The Edge serves requests meanwhile.
func (e *Edge) Warming() bool { return e.warmer.pending.Load() }

// OfferCache returns the handler and the token for a successor's [Predecessor]. If there is nothing to copy, the token
// is empty.
func (e *Edge) OfferCache() (h http.Handler, token string) {
	s := &e.warmer.server
	return &warm.Server{Usage: s.Usage, Token: s.Token, Keys: noKeys, Bandwidth: localBandwidth, Now: s.Now,
		Export: s.Export}, e.warmer.token()
}

// noKeys replaces the gossip keys in a handover, where the key file may have changed. The token suffices on loopback.
func noKeys() [][]byte { return nil }

// WarmUp copies the most used entries of the predecessor, else of the siblings, else of the parent or another region.
// old may be nil. Call it once, after the node has joined the network. A failure only leaves the cache colder.
func (e *Edge) WarmUp(ctx context.Context, old *Predecessor) {
	if !e.Warming() {
		return
	}
	defer e.warmer.pending.Store(false)
	began := time.Now()
	job := warmJob{edge: e, end: began.Add(e.warmer.Time), room: e.warmer.Bytes}
	done := false
	if old != nil {
		base, err := url.Parse(old.URL)
		done = err == nil && job.pull(ctx, topology.Donor{Name: predecessorName, URL: base,
			Region: e.id.Region, Token: old.Token}, localBandwidth, noKeys())
	}
	if !done {
		donors := e.topology.Snapshot().Donors()
		for _, d := range donors[:min(len(donors), maxDonors)] {
			if (!done || d.Region == e.id.Region) && job.hasPurgesOf(ctx, d) { // each sibling owns other keys
				done = job.pull(ctx, d, e.warmer.Bandwidth, e.warmer.Keys()) || done
			}
		}
	}
	if len(job.from) > 0 {
		e.deps.Logger.Info("cache warmed", "from", strings.Join(job.from, ","), "entries", job.entries,
			"bytes", e.warmer.Bytes-job.room, "took", time.Since(began).Round(time.Millisecond))
	}
}

// warmJob is the state of one WarmUp.
type warmJob struct {
	edge    *Edge
	end     time.Time
	room    int64 // bytes
	entries int
	from    []string
}

// hasPurgesOf gets a donor's purges. Its entries include purged ones, which would look fresh without them.
func (j *warmJob) hasPurgesOf(ctx context.Context, d topology.Donor) bool {
	if ctx.Err() != nil || time.Until(j.end) < j.edge.warmer.Time/8 {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, time.Until(j.end)/3)
	defer cancel()
	err := j.edge.deps.Purges.CatchUpWith(ctx, d.Name)
	if err != nil {
		j.edge.deps.Logger.Warn("cannot get a node's purges, so its cache is not copied", "from", d.Name, "error", err)
	}
	return err == nil
}

// pull reports whether the donor sent a complete stream that was not empty.
func (j *warmJob) pull(ctx context.Context, d topology.Donor, bandwidth int64, keys [][]byte) bool {
	e := j.edge
	w := &j.edge.warmer
	var received bool

	limits := warm.Limits{Time: time.Until(j.end), Bandwidth: bandwidth, Bytes: j.room}
	if limits.Time < w.Time/8 || j.room < w.Bytes/8 || ctx.Err() != nil {
		return false // a short stream would only repeat the hottest entries
	}
	localKey := hostRenamer(e.deps.Maps.Map(), d.Region, e.id.Region)
	receive := func(entry warm.Entry, size int64, began time.Time) {
		received = true

		namespace, key := httpcache.SplitKey(entry.Key)
		origins := e.originsOf(namespace)
		if origins == nil { // this node does not serve the dataset
			return
		}

		// Another node has the dataset's data, whatever its origins are called. This node's last process may have had
		// another site.
		if d.Name != predecessorName || !httpcache.HasOrigins(entry.Response) {
			origins.Claim(entry.Response)
		}

		entry.Key = httpcache.KeyIn(namespace, localKey(key))
		if entry.Withdrawn {
			e.cache.Invalidate(ctx, entry.Key)
		} else if e.cache.Import(ctx, entry.Response, began) {
			w.server.Usage.Add(entry.Key, entry.Uses/2) // halved, so that the ranking follows this node's clients soon
			j.entries, j.room = j.entries+1, j.room-size
			e.deps.Metrics.Warmed(size)
		}
	}
	err := warm.Pull{Limits: limits, URL: d.URL.String(), Host: d.Host, Token: d.Token, Keys: keys, Now: e.deps.Now,
		Transport: e.fetcher.ToNodes(), Receive: receive}.Run(ctx)
	if err != nil && ctx.Err() == nil {
		e.deps.Logger.Warn("copying a node's cache ended early", "from", d.Name, "error", err)
	}
	if received {
		j.from = append(j.from, d.Name)
	}
	return received && err == nil
}

// hostRenamer returns a function that moves a key from one region's hostname to another's. Origins never see the
// hostname, so the response is the same.
func hostRenamer(m *region.Map, from, to region.Name) func(key string) string {
	source, known := m.Region(from)
	target, _ := m.Region(to)
	prefixes := map[string]string{}
	for _, scheme := range [...]string{"http", "https"} {
		prefix := func(r region.Region) string {
			return scheme + " " + cachekey.PlainTarget(hostOf(r.URLFor(scheme)), "/")
		}
		if known && from != to {
			prefixes[prefix(source)] = prefix(target)
		}
	}
	return func(key string) string {
		end := strings.IndexByte(key, '/') + 1
		if prefix, ok := prefixes[key[:end]]; ok {
			return prefix + key[end:]
		}
		return key
	}
}
