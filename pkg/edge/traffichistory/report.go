package traffichistory

import (
	"maps"
	"math"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/observe"
)

const (
	reportTTL = 500 * time.Millisecond
	// maxLag is how long a run without new samples counts as late rather than ended.
	maxLag = 35 * time.Second
)

// Report is the traffic of all regions over one range.
type Report struct {
	Range   string    `json:"range"`
	Start   time.Time `json:"start"` // beginning of the first step
	Step    int       `json:"step_seconds"`
	Steps   int       `json:"steps"`
	Regions []Series  `json:"regions"` // by name; only regions with samples
}

// Series holds one value per step in each list. A value is nil if the region has no sample for the step. Ratios and
// response times are also nil without requests.
type Series struct {
	Region     region.Name `json:"region"`
	Requests   []*float64  `json:"requests"`
	Rate       []*float64  `json:"requests_per_second"`
	HitRatio   []*float64  `json:"hit_ratio"`   // of API requests
	ErrorRatio []*float64  `json:"error_ratio"` // responses with status 5xx
	P50        []*float64  `json:"p50_ms"`
	P99        []*float64  `json:"p99_ms"`
}

// Report returns the traffic over the named range. For an empty or unknown name, the range grows with the age of the
// history, up to 6 hours. Callers share the result and must not modify it.
func (s *Store) Report(name string) *Report {
	i, _ := s.rangeNamed(name)
	return s.reports[i].get(reportTTL, func() *Report { return s.report(i) })
}

// rangeNamed returns the index of a range, or that of the default range and false.
func (s *Store) rangeNamed(name string) (i int, known bool) {
	if i := slices.IndexFunc(ranges[:], func(r Range) bool { return r.Name == name }); i >= 0 {
		return i, true
	}
	const longestDefault = 2
	s.mu.Lock()
	defer s.mu.Unlock()
	var sampled time.Duration // of the longest-lived node; downtime does not count
	nodes := map[string]time.Duration{}
	for id, r := range s.runs {
		if list := r.Samples[longestDefault]; len(list) > 0 {
			nodes[id.Node] += time.Duration(r.end()-list[0].From) * time.Millisecond
			sampled = max(sampled, nodes[id.Node])
		}
	}
	for i < longestDefault && sampled > 2*ranges[i].Length {
		i++
	}
	return i, false
}

func (s *Store) report(i int) *Report {
	g, now := ranges[i], time.Now()
	steps := int(g.Length / g.Step)
	// The last step is the newest one whose samples have had time to arrive.
	first := g.slot(now.Add(-2*fetchDelay).Truncate(sampleEvery).UnixMilli()) - int64(steps) + 1
	out := &Report{Range: g.Name, Start: time.UnixMilli(first * g.Step.Milliseconds()).UTC(),
		Step: int(g.Step.Seconds()), Steps: steps, Regions: []Series{}}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.read = now

	regions, newest := map[region.Name][]*run{}, map[string]int64{}
	for id, r := range s.runs {
		newest[id.Node] = max(newest[id.Node], id.Started)
		if len(r.Samples[i]) > 0 {
			regions[id.Region] = append(regions[id.Region], r)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(regions)) {
		totals := make([]total, steps)
		complete := int64(steps) // later steps still lack a node, and would look like a drop in traffic
		for _, r := range regions[name] {
			running := r.Started == newest[r.Node] && r.end() > now.Add(-maxLag).UnixMilli()
			if running {
				complete = min(complete, g.slot(r.end())-first+1)
			}
			for _, p := range r.Samples[i] {
				if at := g.slot(p.To) - first; at >= 0 && at < int64(steps) {
					totals[at].add(p, running && p.To == r.end())
				}
			}
		}

		clear(totals[max(0, complete):])
		out.Regions = append(out.Regions, newSeries(name, totals))
	}
	return out
}

// total is the traffic of one region within one step.
type total struct {
	from, to int64
	counts   [counters]uint64
	open     []sample // the samples that are still growing
}

func (t *total) add(s sample, open bool) {
	if t.to == 0 {
		t.from = s.From
	}
	t.from, t.to = min(t.from, s.From), max(t.to, s.To)
	for i, n := range s.Counts {
		t.counts[i] += uint64(n)
	}
	if open {
		t.open = append(t.open, s)
	}
}

// rate returns the requests per second. A node whose sample is late is assumed to have kept its rate.
func (t *total) rate() *float64 {
	n := float64(t.counts[requests])
	for _, s := range t.open {
		n += float64(s.Counts[requests]) * float64(t.to-s.To) / float64(s.To-s.From)
	}
	return rounded(1000 * n / float64(t.to-t.from))
}

func (t *total) ratio(part, whole int) *float64 {
	if t.counts[whole] == 0 {
		return nil
	}
	return rounded(min(1, float64(t.counts[part])/float64(t.counts[whole])))
}

func (t *total) quantile(q float64) *float64 {
	d := observe.Durations(t.counts[durations:]).Quantile(q)
	if d == 0 {
		return nil
	}
	return rounded(d.Seconds() * 1000)
}

func rounded(f float64) *float64 { return new(math.Round(f*1e6) / 1e6) }

func newSeries(name region.Name, totals []total) Series {
	list := func(value func(*total) *float64) []*float64 {
		values := make([]*float64, len(totals))
		for i := range totals {
			if totals[i].to != 0 {
				values[i] = value(&totals[i])
			}
		}
		return values
	}
	return Series{
		Region:     name,
		Requests:   list(func(t *total) *float64 { return new(float64(t.counts[requests])) }),
		Rate:       list((*total).rate),
		HitRatio:   list(func(t *total) *float64 { return t.ratio(hits, apiRequests) }),
		ErrorRatio: list(func(t *total) *float64 { return t.ratio(serverErrors, requests) }),
		P50:        list(func(t *total) *float64 { return t.quantile(0.5) }),
		P99:        list(func(t *total) *float64 { return t.quantile(0.99) }),
	}
}
