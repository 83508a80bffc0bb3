// Package costs counts which networks, endpoints and user agents spend the most time on cache misses. It keeps no URL,
// and its memory does not grow with the number of clients.
//
// The counts stay in memory. edge top shows the narrowest network that covers a client's addresses.
package costs

import (
	"container/list"
	"net/netip"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"mirrornet/pkg/util/limit/fairqueue"
)

const (
	windows    = 6
	windowTime = time.Minute / windows

	// keptRows is the number of rows that remain when a table has grown to twice as many.
	keptRows = 256
	maxAgent = 256 // bytes
)

// Meter counts the misses of the last minute at one node. The zero Meter is ready and safe for concurrent use.
type Meter struct {
	mu      sync.Mutex
	running list.List // of *Miss
	windows [windows]window
}

// window holds the misses that ended in one windowTime.
type window struct {
	began time.Time
	Counts
}

// Miss is a request in progress.
type Miss struct {
	client          fairqueue.Client
	endpoint, agent string
	began           time.Time
	place           *list.Element // in Meter.running
}

// Begin counts a miss from now on. The caller must call [Meter.End].
func (m *Meter) Begin(now time.Time, client netip.Addr, endpoint, agent string) *Miss {
	miss := &Miss{client: fairqueue.ClientOf(client), endpoint: endpoint, agent: printableStart(agent), began: now}

	m.mu.Lock()
	defer m.mu.Unlock()

	miss.place = m.running.PushBack(miss)
	return miss
}

// End ends a miss.
func (m *Meter) End(now time.Time, miss *Miss) {
	began := now.Truncate(windowTime)

	m.mu.Lock()
	defer m.mu.Unlock()

	w := &m.windows[uint64(began.UnixNano()/int64(windowTime))%windows]
	if !w.began.Equal(began) {
		*w = window{began: began}
	}

	m.running.Remove(miss.place)
	w.count(miss, tally{Misses: 1, Time: miss.spent(now)})
}

// Counts returns the misses of the last minute, with those in progress.
func (m *Meter) Counts(now time.Time) (sum Counts) {
	m.mu.Lock()
	defer m.mu.Unlock()

	for _, w := range m.windows {
		if now.Sub(w.began).Abs() < time.Minute {
			sum.Merge(w.Counts)
		}
	}

	var running Counts
	for e := m.running.Front(); e != nil; e = e.Next() {
		miss := e.Value.(*Miss)
		running.count(miss, tally{Misses: 1, Waiting: 1, Time: miss.spent(now)})
	}

	sum.Merge(running)
	return sum
}

func (m *Miss) spent(now time.Time) time.Duration { return min(max(now.Sub(m.began), 1), time.Minute) }

// printableStart returns a copy of as much of an agent as a terminal may show. "…" marks a cut, because the start of a
// crawler's agent may be all of a browser's.
func printableStart(agent string) string {
	start := agent[:min(len(agent), maxAgent)]

	end := strings.IndexFunc(start, func(c rune) bool { return c == utf8.RuneError || !unicode.IsPrint(c) })
	if end >= 0 {
		start = start[:end]
	}

	if start != agent {
		return start + "…"
	}
	return strings.Clone(agent)
}
