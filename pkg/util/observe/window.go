package observe

import (
	"slices"
	"sync"
	"time"
)

const (
	// windowLength is the period that a Window covers. SampleEvery is the intended interval between samples.
	windowLength = time.Minute
	SampleEvery  = 5 * time.Second
)

// Window holds the counts of the last minute, or since the first sample if that is more recent.
type Window struct {
	At       time.Time
	Span     time.Duration     // 0 for the first sample
	Requests uint64            // client requests, excluding requests about this node
	API      uint64            // Requests that were served or proxied
	Hits     map[string]uint64 // cache hits among API, by tier
	Reasons  map[string]uint64 // Requests by [Outcome].Why
	P50, P99 time.Duration     // time to the end of the response; 0 without requests

	// Answered and Failed divide the clients' own Requests that were not pages, redirects or blocked. Status 5xx and
	// 429 count as failed.
	Answered, Failed uint64
	// Failing is set if most of these failed between the latest two samples that have any between them. The
	// refusals of the node's own rate limit do not count here: one eager client can cause most, and harms nobody.
	Failing bool
}

// windows keeps samples, the oldest first.
type windows struct {
	mu      sync.Mutex // guards samples
	samples []sample
}

// sample is a snapshot of the cumulative counters.
type sample struct {
	Window
	durations buckets
	errors    uint64 // clients' own Requests with status 5xx
	unwanted  uint64 // Failed, without the refusals of the rate limit
}

// buckets is a cumulative histogram.
type buckets struct {
	bounds []float64 // seconds
	counts []uint64
	all    uint64
}

// Sample takes a snapshot of the counters and returns their change over the last minute. Call it about every
// [SampleEvery].
func (m *Metrics) Sample(now time.Time) Window {
	s := m.sample(now)
	w := &m.windows
	w.mu.Lock()
	defer w.mu.Unlock()
	w.samples = append(w.samples, s)
	for len(w.samples) > 2 && now.Sub(w.samples[1].At) >= windowLength {
		w.samples = w.samples[1:]
	}

	window := s.since(w.samples[0])
	for _, earlier := range slices.Backward(w.samples) {
		answered, failed := s.Answered-earlier.Answered, s.unwanted-earlier.unwanted
		if answered+failed > 0 {
			window.Failing = failed > answered
			break
		}
	}
	return window
}

func (m *Metrics) sample(now time.Time) sample {
	s := sample{At: now, Hits: map[string]uint64{}, Reasons: map[string]uint64{},
		durations: m.distribution()}
	m.series.Range(func(_, v any) bool {
		c := v.(*Series)
		if c.of.action == "self" {
			return true
		}

		n := c.count.Load()
		s.Requests += n

		if c.of.class == 5 && !c.of.from.isServer() {
			s.errors += n
		}

		switch {
		case c.of.from.isServer(), c.of.action == "page", c.of.action == "redirect", c.of.action == "block":
		case c.of.failed:
			s.Failed += n
			if !c.of.overLimit {
				s.unwanted += n
			}
		default:
			s.Answered += n
		}

		if c.of.why != "" {
			s.Reasons[c.of.why] += n
		}
		if c.of.action == "serve" || c.of.action == "proxy" {
			s.API += n
			if c.of.cache == "hit" && c.of.tier != "" {
				s.Hits[c.of.tier] += n
			}
		}
		return true
	})
	return s
}

// distribution returns the histogram of all request durations.
func (m *Metrics) distribution() (d buckets) {
	families, err := m.durations.Gather()
	if err != nil {
		return d
	}
	for _, f := range families {
		for _, metric := range f.GetMetric() {
			h := metric.GetHistogram()
			d.all += h.GetSampleCount()
			for i, b := range h.GetBucket() {
				if i == len(d.counts) {
					d.bounds, d.counts = append(d.bounds, b.GetUpperBound()), append(d.counts, 0)
				}
				d.counts[i] += b.GetCumulativeCount()
			}
		}
	}
	return d
}

// since returns the difference between s and first.
func (s sample) since(first sample) Window {
	w := Window{At: s.At, Span: s.At.Sub(first.At), Requests: s.Requests - first.Requests, API: s.API - first.API,
		Hits: subtract(s.Hits, first.Hits), Reasons: subtract(s.Reasons, first.Reasons),
		Answered: s.Answered - first.Answered, Failed: s.Failed - first.Failed}
	d := s.durations.subtract(first.durations)
	w.P50, w.P99 = d.quantile(0.5), d.quantile(0.99)
	return w
}

func subtract(now, before map[string]uint64) map[string]uint64 {
	d := map[string]uint64{}
	for k, n := range now {
		if n > before[k] {
			d[k] = n - before[k]
		}
	}
	return d
}

func (b buckets) subtract(before buckets) buckets {
	out := buckets{bounds: b.bounds, counts: make([]uint64, len(b.counts)), all: b.all - before.all}
	for i, n := range b.counts {
		out.counts[i] = n
		if i < len(before.counts) {
			out.counts[i] -= before.counts[i]
		}
	}
	return out
}

// quantile estimates the q-quantile by linear interpolation within a bucket. The result is capped at the last bound.
func (b buckets) quantile(q float64) time.Duration {
	if b.all == 0 || len(b.bounds) == 0 {
		return 0
	}

	rank := q * float64(b.all)
	var low float64  // the bucket's lower bound
	var below uint64 // the count up to that bound
	for i, n := range b.counts {
		if float64(n) >= rank && n > below {
			at := low + (b.bounds[i]-low)*(rank-float64(below))/float64(n-below)
			return time.Duration(at * float64(time.Second))
		}
		low, below = b.bounds[i], n
	}
	return time.Duration(low * float64(time.Second))
}
