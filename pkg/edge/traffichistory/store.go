package traffichistory

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/wake"
)

// Beyond these limits, the runs that ended first are dropped. A node has 268 samples of about 100 bytes.
const (
	maxSamples = 100_000
	maxRuns    = 4096
)

// Config configures a [Store].
type Config struct {
	Node      string
	Region    region.Name
	Totals    func() observe.Totals // this node's counters; required
	Peers     func() []string       // base URLs of the other running nodes; may be nil
	Transport http.RoundTripper     // defaults to http.DefaultTransport
	State     string                // folder of history.json.gz; "" keeps the history only in memory
	Logger    *slog.Logger          // nil disables logging
}

// A Store holds the samples of all nodes. It is safe for concurrent use.
type Store struct {
	cfg  Config
	own  runID
	file stateFile

	reports  [len(ranges)]cached[*Report]
	encoded  [len(ranges)]cached[[]byte]
	fullCopy cached[[]byte]

	mu      sync.Mutex // guards the fields below
	runs    map[runID]*run
	sampled int64          // end of this node's newest sample
	totals  observe.Totals // the counters at that time
	read    time.Time      // time of the last report
}

// New returns a Store with the history from the state folder. Call [Store.Run] to start it.
func New(c Config) *Store {
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Transport == nil {
		c.Transport = http.DefaultTransport
	}
	now := time.Now().UnixMilli()
	s := &Store{cfg: c, own: runID{c.Node, c.Region, now}, runs: map[runID]*run{}, sampled: now}
	s.file.store = s
	s.file.load()
	return s
}

// Run samples, copies and saves until ctx is done. It then saves a final sample.
func (s *Store) Run(ctx context.Context) error {
	var workers sync.WaitGroup
	if s.cfg.Peers != nil {
		workers.Go(func() { s.follow(ctx) })
	}
	workers.Go(func() { s.file.keep(ctx) })
	for nextStep(ctx, 0) {
		s.record(time.Now().Round(time.Second).Truncate(sampleEvery).UnixMilli()) // the wall clock may lag the timer
	}
	s.record(time.Now().UnixMilli())
	workers.Wait()
	s.file.save()
	return nil
}

// nextStep waits until delay after the start of the next step. It returns false if ctx is done.
func nextStep(ctx context.Context, delay time.Duration) bool {
	return wake.After(ctx, time.Until(time.Now().Truncate(sampleEvery).Add(sampleEvery+delay)))
}

// record stores this node's traffic since the previous sample. Steps in which the process was frozen stay empty.
func (s *Store) record(to int64) {
	totals := s.cfg.Totals()
	s.mu.Lock()
	defer s.mu.Unlock()
	from := max(s.sampled, ranges[0].slot(to)*sampleEvery.Milliseconds())
	s.sampled = to
	if to <= from { // the clock was set back; the next sample gets the counts
		return
	}
	for i := range ranges {
		s.run(s.own).put(i, sample{from, to, difference(totals, s.totals)}, sum)
	}
	s.totals = totals
	s.prune(to)
}

// run finds or adds a run. The caller holds s.mu.
func (s *Store) run(id runID) *run {
	if s.runs[id] == nil {
		s.runs[id] = &run{runID: id}
	}
	return s.runs[id]
}

// prune removes expired samples and enforces the limits. It keeps one more step, because reports lag behind the clock.
// The caller holds s.mu.
func (s *Store) prune(now int64) {
	total := 0
	for id, r := range s.runs {
		for i, list := range r.Samples {
			if rest := after(list, now-(ranges[i].Length+sampleEvery).Milliseconds()); len(rest) < len(list) {
				r.Samples[i] = append([]sample(nil), rest...)
			}
		}
		total += r.size()
		if r.size() == 0 {
			delete(s.runs, id)
		}
	}
	if total <= maxSamples && len(s.runs) <= maxRuns {
		return
	}
	for _, r := range slices.SortedFunc(maps.Values(s.runs), func(a, b *run) int {
		return cmp.Compare(a.end(), b.end())
	}) {
		if r.runID != s.own && (total > maxSamples || len(s.runs) > maxRuns) {
			total -= r.size()
			delete(s.runs, r.runID)
		}
	}
}

// cached limits how often public requests can cause an expensive computation.
type cached[T any] struct {
	mu    sync.Mutex
	value T
	until time.Time
}

func (c *cached[T]) get(ttl time.Duration, compute func() T) T {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !time.Now().Before(c.until) {
		c.value = compute()
		c.until = time.Now().Add(ttl)
	}
	return c.value
}
