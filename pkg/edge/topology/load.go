package topology

import (
	"encoding/json"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/region"
)

// This file measures this node's request rate, gossips it, and totals the rates of each region. shed.go decides what a
// region does about too much load.

// LoadTopic is the statement topic for request rates.
const LoadTopic = "load"

const (
	loadEvery  = time.Second     // sampling interval
	loadWindow = 5 * time.Second // smoothing of a node's request rate

	// maxReportsPerSecond limits the reports of all nodes' rates together, so that gossip has room for other news.
	maxReportsPerSecond = 30
)

// loadReport is the value of a LoadTopic statement. Spill and Over concern the node's whole region. Other nodes take
// them from the report of its first serving node by name; see decidesShedding.
type loadReport struct {
	RPS   float64 `json:"rps"`
	Spill int     `json:"spill,omitempty"` // the percentage of clients that go to their next region
	Over  bool    `json:"over,omitempty"`  // above the hard limit
}

func (l loadReport) valid() bool {
	plausibleRate := l.RPS >= 0 && l.RPS < 1e9
	isPercentage := l.Spill >= 0 && l.Spill <= 100
	return plausibleRate && isPercentage
}

// routesLike reports whether both reports send the same clients away.
func (l loadReport) routesLike(other loadReport) bool {
	return l.Spill == other.Spill && l.Over == other.Over
}

// loads holds each region's total load. It is immutable once published.
type loads map[region.Name]loadReport

// routesLike reports whether each region of other sends the same clients away in l.
func (l loads) routesLike(other loads) bool {
	for name, report := range other {
		if !report.routesLike(l[name]) {
			return false
		}
	}
	return true
}

// loadMeter measures this node's load.
type loadMeter struct {
	known    atomic.Pointer[loads] // nil before the first sample
	siblings atomic.Uint64         // requests forwarded by siblings

	mu           sync.Mutex // guards the fields below
	rate         rate
	shedFraction float64 // the fraction of clients to shed, before rounding and hysteresis
	published    loadReport
	publishedAt  time.Time
}

// rate is the smoothed rate of a counter.
type rate struct {
	count     uint64
	at        time.Time
	perSecond float64
}

// next returns the rate after a new sample.
func (r rate) next(count uint64, now time.Time) rate {
	next := rate{count: count, at: now, perSecond: r.perSecond}

	// The first sample has nothing to be compared with.
	if r.at.IsZero() {
		return next
	}

	// The counter was reset, or the clock has not advanced. The rate stays until the next sample.
	elapsed := now.Sub(r.at)
	if count < r.count || elapsed <= 0 {
		return next
	}

	current := float64(count-r.count) / elapsed.Seconds()
	next.perSecond += smoothingWeight(elapsed, loadWindow) * (current - r.perSecond)
	return next
}

// smoothingWeight returns the fraction of the way to a new value that an exponential moving average goes in elapsed.
func smoothingWeight(elapsed, window time.Duration) float64 {
	return 1 - math.Exp(-float64(elapsed)/float64(window))
}

// UpdateLoad samples and publishes this node's load and totals each region's. It reports whether routing is affected.
func (tr *Tracker) UpdateLoad(now time.Time) (changed bool) {
	m := &tr.load
	m.mu.Lock()
	defer m.mu.Unlock()

	lastSample := m.rate.at
	m.rate = m.rate.next(tr.Served(), now)
	own := m.published
	own.RPS = m.rate.perSecond

	snap := tr.Snapshot()
	totals := tr.totalLoads(snap, own)

	// Shedding needs the limits in the region's file, and the time since an earlier sample.
	if self, hasFile := snap.Map.Region(tr.Region); hasFile && !lastSample.IsZero() {
		total := totals[tr.Region]

		if snap.decidesShedding(tr.Node) {
			room := totals.spareCapacity(snap, tr.Region)
			m.shedFraction = nextShed(m.shedFraction, total.RPS, self.SoftRPS, room, now.Sub(lastSample))
			total.Spill = roundToStep(m.shedFraction, own.Spill)
			total.Over = exceedsHardLimit(total.RPS, self.HardRPS, own.Over)
		} else {
			// A sibling decides. This node keeps up with it, so that no client moves if it has to take over.
			m.shedFraction = float64(total.Spill) / 100
		}

		totals[tr.Region] = total
		own.Spill, own.Over = total.Spill, total.Over
	}
	m.publish(&tr.Config, own, len(snap.members), now)

	old := m.known.Swap(&totals)
	return old == nil || !old.routesLike(totals)
}

// publish gossips this node's report if the other nodes need it. The caller holds m.mu.
func (m *loadMeter) publish(c *Config, own loadReport, nodes int, now time.Time) {
	// A node without gossip tells nobody, but its next decision starts from this one.
	if c.Statements == nil {
		m.published = own
		return
	}
	if !m.isWorthPublishing(own, nodes, now) {
		return
	}

	// After an error, the next sample tries again.
	text, err := json.Marshal(own)
	if err != nil {
		return
	}
	err = c.Statements.Share(LoadTopic, c.Node, text)
	if err != nil {
		return
	}
	m.published, m.publishedAt = own, now
}

// isWorthPublishing reports whether a report justifies its gossip. The caller holds m.mu.
func (m *loadMeter) isWorthPublishing(own loadReport, nodes int, now time.Time) bool {
	// The other nodes have no report of this one yet.
	if m.publishedAt.IsZero() {
		return true
	}

	// The other nodes must learn at once which clients to send elsewhere.
	if !own.routesLike(m.published) {
		return true
	}

	// A mere change of the rate can wait.
	if now.Sub(m.publishedAt) < publishInterval(nodes) {
		return false
	}

	// The rate must have changed by at least 10 %, and by at least one request a second.
	return math.Abs(own.RPS-m.published.RPS) >= max(1, m.published.RPS/10)
}

// publishInterval is the minimum time between a node's reports of its rate. It grows with the network, so that all
// nodes together stay within maxReportsPerSecond.
func publishInterval(nodes int) time.Duration {
	return max(time.Second, time.Duration(nodes)*time.Second/maxReportsPerSecond)
}

// totalLoads adds up the rates of each region's serving nodes. own is this node's report.
func (tr *Tracker) totalLoads(snap *Snapshot, own loadReport) loads {
	reports := tr.readLoadReports()
	reports[tr.Node] = own

	totals := loads{}
	for _, r := range snap.Map.Regions() {
		nodes := snap.servingNodes[r.Name]

		var total loadReport
		for _, node := range nodes {
			total.RPS += reports[node].RPS
		}
		if len(nodes) > 0 {
			deciding := reports[slices.Min(nodes)]
			total.Spill, total.Over = deciding.Spill, deciding.Over
		}
		totals[r.Name] = total
	}
	return totals
}

// readLoadReports returns the valid report of each node.
func (tr *Tracker) readLoadReports() map[string]loadReport {
	reports := map[string]loadReport{}
	statements := tr.Statements
	if statements == nil {
		return reports
	}

	for _, s := range statements.Statements(LoadTopic) {
		// A node speaks only for itself.
		if s.Subject != s.Writer {
			continue
		}

		var report loadReport
		err := json.Unmarshal(s.Value, &report)
		if err == nil && report.valid() {
			reports[s.Subject] = report
		}
	}
	return reports
}

// Load returns a region's requests per second, the percentage that it sheds, and whether it is overloaded.
func (tr *Tracker) Load(r region.Name) (perSecond float64, spill int, over bool) {
	known := tr.load.known.Load()
	if known == nil {
		return 0, 0, false
	}

	total := (*known)[r]
	return total.RPS, total.Spill, total.Over
}

// Served returns the number of requests that count as this node's load. It excludes redirects, the node's own paths
// and requests from siblings.
func (tr *Tracker) Served() uint64 {
	fromSiblings := tr.load.siblings.Load() // read first, so that the difference cannot be negative
	return tr.Metrics.Served() - fromSiblings
}

// CountForwarded notes a request from another node. A sibling's request already counts as that sibling's load.
func (tr *Tracker) CountForwarded(snap *Snapshot, node string) {
	isSibling := func(n Member) bool { return n.Node == node && n.Region == snap.Self }
	if slices.ContainsFunc(snap.members, isSibling) {
		tr.load.siblings.Add(1)
	}
}
