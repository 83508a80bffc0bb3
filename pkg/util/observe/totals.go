package observe

import "time"

// durationBounds holds the upper bounds of the histogram of response times, in seconds. Stored histories depend on it.
var durationBounds = [...]float64{.0001, .0002, .0005, .001, .002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10}

// Durations counts responses in each bucket of mirrornet_request_duration_seconds. It is not cumulative.
type Durations [len(durationBounds) + 1]uint64

// Quantile estimates the q-quantile, up to 10 s. It returns 0 if d is empty.
func (d Durations) Quantile(q float64) time.Duration {
	for i := 1; i < len(d); i++ {
		d[i] += d[i-1]
	}
	return buckets{bounds: durationBounds[:], counts: d[:len(d)-1], all: d[len(d)-1]}.quantile(q)
}

// Totals holds the counts since the node started, in the terms of [Window].
type Totals struct {
	Requests, API, Hits uint64
	Errors              uint64 // Requests with status 5xx
	Durations           Durations
}

// Totals reads the counters.
func (m *Metrics) Totals() Totals {
	s := m.sample(time.Time{})
	t := Totals{Requests: s.Requests, API: s.API, Errors: s.errors}
	for _, n := range s.Hits {
		t.Hits += n
	}
	var below uint64
	for i, n := range append(s.durations.counts, s.durations.all) {
		t.Durations[i], below = n-below, n
	}
	return t
}
