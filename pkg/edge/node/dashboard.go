package node

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/edge/dashboard"
	"mirrornet/pkg/edge/eventstream"
	"mirrornet/pkg/edge/traffichistory"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/observe"
)

// newHub creates the hub that streams network changes to the pages.
func newHub(logger *slog.Logger, transport http.RoundTripper, r *reporter) *eventstream.Hub {
	return eventstream.New(eventstream.Config{
		Report:       r.status,
		Client:       r.client,
		Operators:    func() any { return r.operators() },
		Figures:      r.figures,
		FiguresEvery: observe.SampleEvery,
		Refused:      r.regionErrors,
		Ask:          r.figuresOf(transport),
		Idle:         func() bool { return r.node.history.Idle() },
		Detail:       r.eventDetail,
		Logger:       logger,
	})
}

func newPages(geo *geoDatabases, history *traffichistory.Store) (*dashboard.Pages, error) {
	pages, err := dashboard.New()
	if err != nil {
		return nil, err
	}

	pages.ShowCredits(geo.credits)
	pages.ShowHistory(history)
	return pages, nil
}

func (r *reporter) client(request *http.Request) netip.Addr { return r.node.edge.Client(request) }

// figures returns this node's traffic over the last minute, its cache sizes and its GeoIP database.
func (r *reporter) figures(ctx context.Context) status.Figures {
	n := r.node
	w := n.metrics.Sample(time.Now())
	f := status.Figures{At: w.At.UTC(), Window: w.Span.Seconds(), P50: milliseconds(w.P50), P99: milliseconds(w.P99),
		Hits: map[string]float64{}, Decisions: []status.Count{}}

	if w.Span > 0 {
		f.Requests = float64(w.Requests) / w.Span.Seconds()
	}
	f.Failures = eventstream.FailuresIn(w)
	f.Unlocated, _ = n.edge.Unlocated()

	if w.API > 0 {
		for _, tier := range []string{"lane", "memory", "memcached"} {
			f.Hits[tier] = float64(w.Hits[tier]) / float64(w.API)
		}
		if n.cache.disk != nil {
			f.Hits["disk"] = float64(w.Hits["disk"]) / float64(w.API)
		}
	}

	for reason, count := range w.Reasons {
		f.Decisions = append(f.Decisions, status.Count{Reason: reason, N: count})
	}
	slices.SortFunc(f.Decisions, func(a, b status.Count) int {
		return cmp.Or(cmp.Compare(b.N, a.N), strings.Compare(a.Reason, b.Reason))
	})

	if n.cache.memory != nil {
		s := n.cache.memory.Stats()
		f.Memory = &status.CacheSize{Bytes: s.Bytes + n.cache.aliases.Bytes(), Limit: n.reloader.current().Memory,
			Entries: int64(s.Entries)}
	}
	if n.cache.memcached != nil {
		f.Memcached = r.memcachedSize.next(n.cache.memcached.Usage(ctx))
	}
	if n.cache.disk != nil {
		s := n.cache.disk.Stats()
		f.Disk = &status.CacheSize{Bytes: s.Bytes, Limit: s.Limit, Entries: int64(s.Entries)}
	} else if n.cache.diskError != nil {
		f.Disk = &status.CacheSize{Down: true}
	}

	if info := n.geo.locator.Info(); info.Path != "" {
		f.GeoIP = &status.GeoIP{Type: info.Type, Built: info.Built.UTC()}
	}
	return f
}

// memcachedUsage remembers the last size that memcached reported. The server counts as down only after two failed
// queries in a row.
type memcachedUsage struct {
	last   *status.CacheSize // nil until there is a result
	failed bool
}

func (u *memcachedUsage) next(now memcached.Usage, err error) *status.CacheSize {
	switch {
	case err == nil:
		u.last, u.failed = &status.CacheSize{Bytes: now.Bytes, Limit: now.Limit, Entries: now.Items}, false
	case u.failed:
		u.last = &status.CacheSize{Down: true}
	default:
		u.failed = true
	}
	return u.last
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// regionErrors returns the errors in this node's region files.
func (r *reporter) regionErrors() (list []string) {
	for _, p := range r.node.regions.Refused() {
		list = append(list, p.String())
	}
	return list
}

// figuresOf returns a function that fetches another node's figures from its advertised URL.
func (r *reporter) figuresOf(transport http.RoundTripper) func(context.Context, string) (*status.Figures, error) {
	client := &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}
	return func(ctx context.Context, name string) (*status.Figures, error) {
		at := r.node.cluster.addressOf(name)
		if at == "" {
			return nil, fmt.Errorf("%s advertises no URL", name)
		}

		target := at + "/-/status.json?" + eventstream.FiguresQuery(r.node.edge.Status())
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
		if err != nil {
			return nil, err
		}
		a, err := client.Do(request)
		if err != nil {
			return nil, err
		}
		defer a.Body.Close()
		if a.StatusCode != http.StatusOK {
			return nil, fmt.Errorf("%s returned %s", name, a.Status)
		}
		return eventstream.ReadFigures(a.Body, name)
	}
}

// eventDetail returns the part of an event that only operators may see.
func (r *reporter) eventDetail(e status.Event) string {
	n := r.node
	switch e.Kind {
	case status.Joined:
		return n.cluster.addressOf(e.Node)
	case status.Drained:
		subject := "node " + e.Node
		if e.Node == "" {
			subject = "region " + string(e.Region)
		}
		for _, d := range n.drains.List() {
			if d.Subject() == subject {
				return d.String()
			}
		}
	case status.ConfigRefused:
		if e.Node == n.config.Node {
			return strings.Join(r.regionErrors(), "\n")
		}
	}
	return ""
}

// operators returns the network details that only operators may see.
func (r *reporter) operators() status.Operators {
	n := r.node
	o := status.Operators{RegionsFolder: n.config.Regions, Problems: r.regionErrors(), NodeProblems: r.ownProblems(),
		Addresses: map[string]string{}, AppliedRevision: string(n.revisions.Applied())}
	o.Warnings = problem.Sentences(o.NodeProblems)

	for _, m := range n.cluster.remembered() {
		if m.URL != "" {
			o.Addresses[m.Name] = m.URL
		}
	}
	for _, m := range n.cluster.Members() {
		if m.Advertise != "" {
			o.Addresses[m.Node] = m.Advertise
		}
	}
	for _, d := range n.drains.List() {
		o.Drains = append(o.Drains, status.Drain{
			Kind: string(d.Kind), Name: d.Name, By: d.By, Why: d.Why, Until: d.Until.UTC(),
		})
	}
	for _, a := range n.maps.Outcomes() {
		o.Announcements = append(o.Announcements, status.Announcement{
			Node: a.Node, Region: a.Region, Outcome: string(a.Use), Text: strings.Join(a.Notes, "; "),
		})
	}
	return o
}

// operatorsPage serves the network page on the admin listener.
func (r *reporter) operatorsPage(w http.ResponseWriter, request *http.Request) {
	n := r.node
	var client netip.Addr
	if peer, err := netip.ParseAddrPort(request.RemoteAddr); err == nil {
		client = peer.Addr().Unmap()
	}
	v := n.edge.Visit(client)
	v.Report, v.Asked = n.hub.Operators(v.Report), n.edge.Answer(request.URL.Query(), true)
	n.pages.Operators(w, request, v, r.operators())
}
