package traffichistory

import (
	"cmp"
	"math"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/observe"
)

// A Range is a period that a report can cover.
type Range struct {
	Name, Title  string
	Length, Step time.Duration
}

// sampleEvery is the step of the shortest range. It divides all other steps.
const sampleEvery = 5 * time.Second

// ranges is part of the format of files and copies: each run has one list of samples per range, in this order.
var ranges = [...]Range{
	{"5m", "5 minutes", 5 * time.Minute, sampleEvery},
	{"1h", "1 hour", time.Hour, time.Minute},
	{"6h", "6 hours", 6 * time.Hour, 5 * time.Minute},
	{"24h", "24 hours", 24 * time.Hour, 20 * time.Minute},
}

// Ranges returns all ranges, shortest first.
func Ranges() []Range { return slices.Clone(ranges[:]) }

// slot numbers the step that contains the millisecond before the Unix time end.
func (r Range) slot(end int64) int64 { return (end - 1) / r.Step.Milliseconds() }

// Positions in a sample's counts.
const (
	requests = iota
	apiRequests
	hits
	serverErrors
	durations // the first bucket of the histogram
	counters  = durations + len(observe.Durations{})
)

// sample is the traffic of one run within one step.
type sample struct {
	From   int64            `json:"from"` // Unix milliseconds
	To     int64            `json:"to"`
	Counts [counters]uint32 `json:"counts,omitzero"`
}

func capped(n uint64) uint32 { return uint32(min(n, math.MaxUint32)) }

func difference(now, before observe.Totals) (c [counters]uint32) {
	c[requests], c[apiRequests] = capped(now.Requests-before.Requests), capped(now.API-before.API)
	c[hits], c[serverErrors] = capped(now.Hits-before.Hits), capped(now.Errors-before.Errors)
	for i, n := range now.Durations {
		c[durations+i] = capped(n - before.Durations[i])
	}
	return c
}

func sum(a, b sample) sample {
	a.From, a.To = min(a.From, b.From), max(a.To, b.To)
	for i, n := range b.Counts {
		a.Counts[i] = capped(uint64(a.Counts[i]) + uint64(n))
	}
	return a
}

func newer(a, b sample) sample {
	if b.To > a.To {
		return b
	}
	return a
}

// runID identifies one process of a node.
type runID struct {
	Node    string      `json:"node"`
	Region  region.Name `json:"region"`
	Started int64       `json:"started"` // Unix milliseconds
}

// run holds the samples of one process, oldest first.
type run struct {
	runID
	Samples [len(ranges)][]sample `json:"samples"`
}

// put stores s in range i. If the step has a sample already, combine gives the result.
func (r *run) put(i int, s sample, combine func(old, s sample) sample) {
	at, found := slices.BinarySearchFunc(r.Samples[i], s, func(a, b sample) int {
		return cmp.Compare(ranges[i].slot(a.To), ranges[i].slot(b.To))
	})
	if found {
		r.Samples[i][at] = combine(r.Samples[i][at], s)
	} else {
		r.Samples[i] = slices.Insert(r.Samples[i], at, s)
	}
}

// end returns the end of the newest sample.
func (r *run) end() (end int64) {
	for _, list := range r.Samples {
		if len(list) > 0 {
			end = max(end, list[len(list)-1].To)
		}
	}
	return end
}

func (r *run) size() (n int) {
	for _, list := range r.Samples {
		n += len(list)
	}
	return n
}

// after returns the samples that end after the Unix time t.
func after(list []sample, t int64) []sample {
	for len(list) > 0 && list[0].To <= t {
		list = list[1:]
	}
	return list
}
