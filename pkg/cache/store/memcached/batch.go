package memcached

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/bradfitz/gomemcache/memcache"
)

const (
	// maxBatchNames is the maximum number of reads in a batch. Larger batches save little more.
	maxBatchNames = 16
	// maxBatchBytes is the approximate size limit of a batch. Large records gain nothing from batching and delay the
	// other reads.
	maxBatchBytes = 128 << 10
	// maxBatches is the maximum number of concurrent batches. It matches memcached's four threads.
	maxBatches = 4
)

// batcher combines concurrent reads. It allows only a few requests in flight. Further reads wait and are sent as one
// batch when a request finishes. This saves system calls, which dominate the cost of a small read on both sides.
type batcher struct {
	limit int

	mu       sync.Mutex // guards the fields below
	inFlight int
	waiting  []*lookup
	length   int // moving average of the record length
}

// lookup is a pending read.
type lookup struct {
	name  string
	item  *memcache.Item // nil on a miss
	err   error
	turn  chan bool // capacity 1; true: send the next batch; false: item and err are set
	leads bool      // guarded by batcher.mu
}

func (b *batcher) init() { b.limit = min(runtime.GOMAXPROCS(0), maxBatches) }

// getBatched fetches an item as part of a batch. It returns nil on a miss.
func (s *server) getBatched(ctx context.Context, name string) (*memcache.Item, error) {
	g := &s.batcher
	g.mu.Lock()
	if g.inFlight < g.limit {
		g.inFlight++
		g.mu.Unlock()
		l := &lookup{name: name}
		s.lead(l)
		return l.item, l.err
	}
	l := &lookup{name: name, turn: make(chan bool, 1)}
	g.waiting = append(g.waiting, l)
	g.mu.Unlock()

	timer := time.NewTimer(s.client.Timeout / 2)
	defer timer.Stop()
	for again := false; ; again = true {
		select {
		case leads := <-l.turn:
			if leads {
				s.lead(l)
			}
			return l.item, l.err
		case <-ctx.Done():
			s.leave(l)
			return nil, errCanceled
		case <-timer.C:
			if s.leave(l) || again {
				return nil, errAllInUse
			}
			timer.Reset(2 * s.client.Timeout) // the batch is in flight and has its own timeout
		}
	}
}

// leave removes l from the queue. It returns false if l is already in flight.
func (s *server) leave(l *lookup) bool {
	g := &s.batcher
	g.mu.Lock()
	i := slices.Index(g.waiting, l)
	if i >= 0 {
		g.waiting = slices.Delete(g.waiting, i, i+1)
	}
	leads := l.leads
	g.mu.Unlock()
	if leads { // l was just chosen to send a batch; pass that on
		s.handOver()
	}
	return i >= 0 || leads
}

// handOver finishes a batch and lets the first waiting read send the next one.
func (s *server) handOver() {
	g := &s.batcher
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.waiting) == 0 {
		g.inFlight--
		return
	}
	first := g.waiting[0]
	g.waiting = slices.Delete(g.waiting, 0, 1)
	first.leads = true
	first.turn <- true
}

// lead sends one batch with l and other waiting reads.
func (s *server) lead(l *lookup) {
	runtime.Gosched() // let runnable goroutines join the batch
	g := &s.batcher
	g.mu.Lock()
	n := min(len(g.waiting), maxBatchNames-1, maxBatchBytes/max(1, g.length))
	all := append([]*lookup{l}, g.waiting[:n]...)
	g.waiting = slices.Delete(g.waiting, 0, n)
	g.mu.Unlock()
	defer func() { // release the waiters even after a panic
		s.handOver()
		for _, other := range all[1:] {
			other.turn <- false
		}
	}()
	s.fetchAll(all)
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, l := range all {
		if l.item != nil {
			g.length += (len(l.item.Value) - g.length) / 8
		}
	}
}

// fetchAll gives each lookup an item of its own, because a sealed one is decrypted in place.
func (s *server) fetchAll(all []*lookup) {
	names := make([]string, 0, len(all))
	var repeated []*lookup
	for _, l := range all {
		if slices.Contains(names, l.name) {
			repeated = append(repeated, l)
		} else {
			names = append(names, l.name)
		}
	}

	s.fetchNames(all, names)
	for _, l := range repeated {
		if l.item != nil {
			l.item = &memcache.Item{Value: slices.Clone(l.item.Value)}
		}
	}
}

// fetchNames answers the lookups, whose distinct names are given.
func (s *server) fetchNames(all []*lookup, names []string) {
	if len(names) == 1 {
		item, err := s.fetchOne(names[0])
		for _, l := range all {
			l.item, l.err = item, err
		}
		return
	}
	var items map[string]*memcache.Item
	err := s.exchange(&s.gets, func() (err error) {
		items, err = s.client.GetMulti(names)
		return err
	})
	for _, l := range all {
		l.item, l.err = items[l.name], err
	}
}

func (s *server) fetchOne(name string) (item *memcache.Item, err error) {
	err = s.exchange(&s.gets, func() (err error) {
		if item, err = s.client.Get(name); errors.Is(err, memcache.ErrCacheMiss) {
			return nil
		}
		return err
	})
	return item, err
}
