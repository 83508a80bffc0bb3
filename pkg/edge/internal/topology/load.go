package topology

import (
	"encoding/json"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/region"
)

// LoadTopic is the statement topic for request rates.
const LoadTopic = "load"

const (
	loadEvery  = time.Second     // sampling interval
	loadWindow = 5 * time.Second // smoothing of a node's request rate
	// spillWindow is the time constant of spill. It is four times the delay until a change shows in the load, which
	// prevents overshoot.
	spillWindow = 30 * time.Second
	maxSpill    = 0.9 // the remaining clients show when the load drops
	spillStep   = 5   // percent
	relief      = 0.9 // overload ends below this fraction of the hard limit
)

// loadReport is the value of a LoadTopic statement. The region's leader sets Spill and Over for the whole region.
type loadReport struct {
	RPS   float64 `json:"rps"`
	Spill int     `json:"spill,omitempty"` // percent
	Over  bool    `json:"over,omitempty"`  // above the hard limit
}

func (l loadReport) valid() bool {
	return l.RPS >= 0 && l.RPS < 1e9 && l.Spill >= 0 && l.Spill <= 100
}

// differsEnough reports whether the rate has changed enough to publish.
func (l loadReport) differsEnough(was loadReport) bool {
	return math.Abs(l.RPS-was.RPS) >= max(1, was.RPS/10)
}

// loads holds each region's total load. It is immutable once published.
type loads map[region.Name]loadReport

// loadMeter measures this node's load.
type loadMeter struct {
	known    atomic.Pointer[loads] // nil before the first sample
	siblings atomic.Uint64         // requests forwarded by siblings

	mu          sync.Mutex // guards the fields below
	rate        rate
	share       float64 // the spill fraction before rounding and hysteresis
	published   loadReport
	publishedAt time.Time
}

// publishInterval is the minimum time between a node's load reports. All reports together use at most half of
// the gossip
// bandwidth.
func publishInterval(nodes int) time.Duration {
	return max(time.Second, time.Duration(nodes)*time.Second/30)
}

// rate is the smoothed rate of a counter.
type rate struct {
	count     uint64
	at        time.Time
	perSecond float64
}

// next returns the rate after a new sample.
func (r rate) next(count uint64, now time.Time) rate {
	dt := now.Sub(r.at)
	if r.at.IsZero() || count < r.count || dt <= 0 {
		return rate{count, now, r.perSecond}
	}
	seen := float64(count-r.count) / dt.Seconds()
	weight := 1 - math.Exp(-float64(dt)/float64(loadWindow))
	return rate{count, now, r.perSecond + weight*(seen-r.perSecond)}
}

// nextSpill returns the fraction of clients that a region sends to others after dt. It approaches the value at
// which the
// load equals the soft limit. room is the other regions' spare capacity.
//
// The fraction stays unchanged if one step less would exceed the limit.
func nextSpill(share, load, soft, room float64, dt time.Duration) float64 {
	if soft <= 0 {
		return 0
	}
	load = max(load, soft/1e6)
	weight := 1 - math.Exp(-float64(dt)/float64(spillWindow))
	left := 1 - share
	if load > soft {
		share += weight * min(left*(1-soft/load), max(0, room)/load)
	} else if load*(left+spillStep/100.)/left < soft {
		share -= weight * left * min(1, soft/load-1)
	}
	return min(max(share, 0), maxSpill)
}

// roundToStep rounds a fraction to a percentage in steps of spillStep. Hysteresis keeps routing stable.
func roundToStep(share float64, before int) int {
	percent := 100 * share
	if math.Abs(percent-float64(before)) < spillStep*0.8 {
		return before
	}
	return spillStep * int(math.Round(percent/spillStep))
}

// exceedsHardLimit reports whether a region is above its hard limit.
func exceedsHardLimit(load, hard float64, before bool) bool {
	return hard > 0 && (load > hard || (before && load > hard*relief))
}

// UpdateLoad samples and publishes this node's load and totals each region's. It reports whether routing is affected.
func (tr *Tracker) UpdateLoad(now time.Time) (changed bool) {
	cfg := tr.Settings()
	m := &tr.load
	m.mu.Lock()
	defer m.mu.Unlock()

	before := m.rate.at
	m.rate = m.rate.next(tr.Served(), now)

	snap := tr.Snapshot()
	own, known := m.published, m.gather(tr, snap)
	own.RPS = m.rate.perSecond
	if self, ok := snap.Map.Region(cfg.Region); ok && !before.IsZero() {
		total := known[cfg.Region].RPS
		if snap.leads(cfg.Node) {
			m.share = nextSpill(m.share, total, self.SoftRPS, known.spareCapacity(snap, cfg.Region), now.Sub(before))
			own.Spill, own.Over = roundToStep(m.share, own.Spill), exceedsHardLimit(total, self.HardRPS, own.Over)
		} else { // follow the leader, to be able to take over
			own.Spill, own.Over = known[cfg.Region].Spill, known[cfg.Region].Over
			m.share = float64(own.Spill) / 100
		}
		l := known[cfg.Region]
		l.Spill, l.Over = own.Spill, own.Over
		known[cfg.Region] = l
	}

	urgent := own.Spill != m.published.Spill || own.Over != m.published.Over
	due := now.Sub(m.publishedAt) >= publishInterval(len(snap.members))
	isNews := m.publishedAt.IsZero() || own.differsEnough(m.published)
	if cfg.Statements != nil && (urgent || (due && isNews)) {
		if text, err := json.Marshal(own); err == nil && cfg.Statements.Share(LoadTopic, cfg.Node, text) == nil {
			m.publishedAt, m.published = now, own
		}
	}
	if cfg.Statements == nil {
		m.published = own
	}

	old := m.known.Swap(&known)
	return old == nil || !old.routesLike(known)
}

// Served returns the number of requests that count as this node's load. It excludes redirects, the node's own paths
// and requests from siblings.
func (tr *Tracker) Served() uint64 {
	passed := tr.load.siblings.Load() // read first, so that the difference cannot be negative
	return tr.Settings().Metrics.Served() - passed
}

// gather totals the load reports per region. The caller holds m.mu.
func (m *loadMeter) gather(tr *Tracker, snap *Snapshot) loads {
	cfg := tr.Settings()
	reports := map[string]loadReport{}
	if cfg.Statements != nil {
		for _, s := range cfg.Statements.Statements(LoadTopic) {
			var l loadReport
			if s.Subject == s.Writer && json.Unmarshal(s.Value, &l) == nil && l.valid() {
				reports[s.Subject] = l
			}
		}
	}
	reports[cfg.Node] = loadReport{RPS: m.rate.perSecond, Spill: m.published.Spill, Over: m.published.Over}
	known := loads{}
	for _, r := range snap.Map.Regions() {
		var sum loadReport
		first := ""
		for _, n := range snap.nodesOf(r.Name) {
			l := reports[n]
			sum.RPS += l.RPS
			if first == "" || n < first {
				first = n
				sum.Spill = l.Spill
				sum.Over = l.Over
			}
		}
		known[r.Name] = sum
	}
	return known
}

// nodesOf returns the names of a region's serving nodes.
func (snap *Snapshot) nodesOf(r region.Name) []string { return snap.servingNodes[r] }

// leads reports whether node is this region's leader: the first serving node by name.
func (snap *Snapshot) leads(node string) bool {
	return !slices.ContainsFunc(snap.nodesOf(snap.Self), func(n string) bool { return n < node })
}

// spareCapacity returns the spare capacity of all regions except r, up to their soft limits.
func (l loads) spareCapacity(snap *Snapshot, r region.Name) (sum float64) {
	for _, other := range snap.Map.Regions() {
		if other.Name == r || !snap.Status[other.Name].IsOpen() || other.State != region.Serving {
			continue
		}
		if other.SoftRPS <= 0 {
			return math.Inf(1)
		}
		sum += max(0, other.SoftRPS-l[other.Name].RPS)
	}
	return sum
}

func (l loads) routesLike(other loads) bool {
	for name, a := range other {
		if b := l[name]; a.Spill != b.Spill || a.Over != b.Over {
			return false
		}
	}
	return true
}

// Load returns a region's requests per second, its spill percentage and whether it is above its hard limit.
func (tr *Tracker) Load(r region.Name) (perSecond float64, spill int, over bool) {
	if known := tr.load.known.Load(); known != nil {
		l := (*known)[r]
		return l.RPS, l.Spill, l.Over
	}
	return 0, 0, false
}

// CountForwarded notes a request from another node. A sibling's request already counts as that sibling's load.
func (tr *Tracker) CountForwarded(snap *Snapshot, node string) {
	if slices.ContainsFunc(snap.members, func(n Member) bool { return n.Node == node && n.Region == snap.Self }) {
		tr.load.siblings.Add(1)
	}
}
