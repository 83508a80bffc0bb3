package network

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"mirrornet/pkg/protocol/status"
)

// totals aggregates the figures of several nodes.
type totals struct{ list []*status.Figures }

func one(f *status.Figures) totals { return totals{[]*status.Figures{f}} }

func (t *totals) add(f *status.Figures) {
	if f != nil {
		t.list = append(t.list, f)
	}
}

func (t totals) requests() (m measure) {
	for _, f := range t.list {
		m.Known, m.Value = true, m.Value+f.Requests
	}
	m.Text = rate(m.Value)
	return m
}

func (t totals) p99() (m measure) {
	for _, f := range t.list {
		m.Known, m.Value = m.Known || f.P99 > 0, max(m.Value, f.P99)
	}
	m.Text = milliseconds(m.Value)
	return m
}

// median returns the median response time of the busiest node. Medians cannot be summed.
func (t totals) median() (m measure) {
	if len(t.list) > 0 {
		m.Value = slices.MaxFunc(t.list, func(a, b *status.Figures) int { return cmp.Compare(a.Requests, b.Requests) }).P50
	}
	m.Known, m.Text = m.Value > 0, milliseconds(m.Value)
	return m
}

// spread formats the range of a latency, which cannot be summed.
func (t totals) spread(of func(*status.Figures) float64) string {
	var all []float64
	for _, f := range t.list {
		if v := of(f); v > 0 {
			all = append(all, v)
		}
	}
	if len(all) == 0 {
		return ""
	}
	low, high := milliseconds(slices.Min(all)), milliseconds(slices.Max(all))
	if low == high {
		return low
	}
	return strings.TrimSuffix(low, " ms") + " to " + high
}

// share averages a ratio over the nodes, weighted by request rate.
func (t totals) share(of func(*status.Figures) float64) (m measure) {
	requests := 0.0
	for _, f := range t.list {
		if f.Requests > 0 && f.Hits != nil {
			m.Known = true
			requests += f.Requests
			m.Value += f.Requests * of(f)
		}
	}
	if m.Known {
		m.Value /= requests
		m.Text = strconv.FormatFloat(m.Value*100, 'f', 0, 64) + "%"
	}
	return m
}

func (t totals) hits() measure {
	return t.share(func(f *status.Figures) (sum float64) {
		for _, share := range f.Hits {
			sum += share
		}
		return min(sum, 1)
	})
}

func (t totals) tier(name string) measure {
	return t.share(func(f *status.Figures) float64 { return f.Hits[name] })
}

// tiers returns the cache tiers in the figures, fastest first.
func (t totals) tiers() []string {
	names := map[string]bool{}
	for _, f := range t.list {
		for name := range f.Hits {
			names[name] = true
		}
	}
	order := map[string]int{"lane": 1, "memory": 2, "memcached": 3, "disk": 4}
	return slices.SortedFunc(maps.Keys(names), func(a, b string) int {
		return cmp.Or(cmp.Compare(cmp.Or(order[a], 9), cmp.Or(order[b], 9)), cmp.Compare(a, b))
	})
}

func (t totals) size(of func(*status.Figures) *status.CacheSize) cell {
	var sum status.CacheSize
	known := false
	for _, f := range t.list {
		if c := of(f); c != nil {
			known = true
			sum.Bytes += c.Bytes
			sum.Limit += c.Limit
			sum.Entries += c.Entries
		}
	}
	if !known {
		return cell{}
	}
	return cacheSize(&sum)
}

// decisions counts the routing decisions by reason.
func (t totals) decisions() map[string]uint64 {
	counts := map[string]uint64{}
	for _, f := range t.list {
		for _, c := range f.Decisions {
			counts[c.Reason] += c.N
		}
	}
	return counts
}

func (t totals) reasons() []string {
	counts := t.decisions()
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
}

// window returns the measuring period as a suffix for a heading, such as ", last 60 s".
func (t totals) window() string {
	if len(t.list) == 0 || t.list[0].Window <= 0 {
		return ""
	}
	return ", last " + strconv.FormatFloat(t.list[0].Window, 'f', 0, 64) + " s"
}

func (m measure) cell() cell { return known(m.Known, m.Text) }

func cacheSize(c *status.CacheSize) cell {
	if c == nil {
		return cell{}
	}
	if c.Down {
		return cell{Text: "unreachable", Sign: "unreachable", State: true}
	}
	text := size(c.Bytes)
	if c.Limit > 0 {
		text += " of " + size(c.Limit)
	}
	return cell{Text: text, More: counted(int(c.Entries), "entry", "entries")}
}

func origins(f *status.Figures) cell { return worstOrigin([]*status.Figures{f}) }

// worstOrigin describes the first serving origin. If any node reaches no origin, the state is "unreachable".
func worstOrigin(list []*status.Figures) (c cell) {
	for _, f := range list {
		if len(f.Origins) == 0 {
			continue
		}

		state := status.BestState(f.Origins)
		text := state
		var more string
		for i, o := range f.Origins {
			if o.State == "serving" {
				if i > 0 {
					text = "serving (" + humanize.Ordinal(o.Order) + " origin)"
				}
				if o.Slow {
					text += ", slow"
				}
				more = upstreamNote(o)
				if len(o.Without) > 0 {
					text += ", except " + strings.Join(o.Without, ", ")
				}
				break
			}
		}

		if !c.State || state == "unreachable" {
			c = cell{Text: text, More: more, Sign: state, State: true}
		}
	}
	return c
}
