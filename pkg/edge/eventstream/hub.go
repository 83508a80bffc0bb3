package eventstream

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/netip"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/wake"
)

const (
	pollInterval    = time.Second
	minPollInterval = 250 * time.Millisecond
	maxEvents       = 100
	// figuresEvery is the minimum gap between frames that differ only in figures. In a large network, some
	// figures change at every poll.
	figuresEvery = 4 * time.Second
	// settle is the time after start-up in which a node discovers the network. It produces no events.
	settle = 3 * time.Second
	// standstill is the gap between two polls from which the node counts as having stood still. It is shorter than the
	// age at which the node's probe results expire.
	standstill = 2500 * time.Millisecond

	fetchInterval   = 10 * time.Second
	watchedInterval = 2 * time.Second       // replaces fetchInterval while a stream is open
	idleInterval    = time.Minute           // replaces it otherwise, while the network is idle
	fetchGap        = 20 * time.Millisecond // average gap between fetches: at most 50 a second
	fetchTimeout    = time.Second
	maxFetches      = 8
	forgetAfter     = 30 * time.Second
)

// Config configures a [Hub]. Its functions must be safe for concurrent use.
type Config struct {
	// Report returns this node's current report without figures and events. The Hub may modify all of it except
	// Nearest and Moved.
	Report func() status.Report
	// Figures returns this node's figures without Origins, Release and Refused. It is called every FiguresEvery
	// (default 5 s).
	Figures      func(context.Context) status.Figures
	FiguresEvery time.Duration
	// Refused returns the errors in this node's region files.
	Refused func() []string
	// Ask fetches the figures of another node.
	Ask func(ctx context.Context, node string) (*status.Figures, error)
	// Idle, if not nil, reports whether the network has neither traffic nor a reader of its page.
	Idle func() bool
	// Operators returns extra data for the operators' stream. Detail returns the operator-only text of an event.
	Operators func() any
	Detail    func(status.Event) string
	// Watchers limits the public streams and, separately, the operators' streams. The default is 256. Client
	// returns a request's client address; one client may use a quarter of the limit. If Client is nil, there is
	// no per-client limit.
	Watchers int
	Client   func(*http.Request) netip.Addr
	Logger   *slog.Logger // nil disables logging
}

// A Hub tracks changes in the network and streams them to watchers. It is safe for concurrent use.
type Hub struct {
	cfg               Config
	notice            chan struct{}
	newest            atomic.Pointer[frame] // nil before Run
	public, operators stream

	mu     sync.Mutex // guards the fields below
	own    *status.Figures
	peers  map[string]*peer
	events []status.Event // newest first; replaced, never modified, because callers share it
	plain  []status.Event // events without Detail
	seq    uint64
}

// A frame is one encoded report, shared by all watchers.
type frame struct {
	public, operators func() []byte
	next              chan struct{} // closed when a newer frame exists
	last              bool          // the final frame before shutdown
}

// New returns a Hub. Call [Hub.Run] to start it.
func New(c Config) *Hub {
	if c.FiguresEvery <= 0 {
		c.FiguresEvery = 5 * time.Second
	}
	if c.Watchers <= 0 {
		c.Watchers = 256
	}
	if c.Client == nil {
		c.Client = func(*http.Request) netip.Addr { return netip.Addr{} }
	}
	if c.Refused == nil {
		c.Refused = func() []string { return nil }
	}
	if c.Operators == nil {
		c.Operators = func() any { return nil }
	}
	if c.Detail == nil {
		c.Detail = func(status.Event) string { return "" }
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	h := &Hub{cfg: c, notice: make(chan struct{}, 1), peers: map[string]*peer{}}
	h.public = stream{hub: h, clients: map[netip.Prefix]int{}, public: true, limit: int64(c.Watchers),
		of: func(f *frame) []byte { return f.public() }}
	h.operators = stream{hub: h, clients: map[netip.Prefix]int{}, limit: int64(c.Watchers), of: func(f *frame) []byte {
		return f.operators()
	}}
	return h
}

// Events returns the handler of the public event stream.
func (h *Hub) Events() http.Handler { return &h.public }

// OperatorEvents returns the handler of the event stream that includes operator-only data.
func (h *Hub) OperatorEvents() http.Handler { return &h.operators }

// Notice makes the Hub poll the report early. It does not block.
func (h *Hub) Notice() {
	wake.Signal(h.notice)
}

// Complete adds figures and public events to a report of this node.
func (h *Hub) Complete(r status.Report) status.Report { return h.complete(r, false) }

// Operators is like Complete but includes the events' details.
func (h *Hub) Operators(r status.Report) status.Report { return h.complete(r, true) }

func (h *Hub) complete(r status.Report, detail bool) status.Report {
	refused := len(h.cfg.Refused())
	h.mu.Lock()
	defer h.mu.Unlock()

	for i := range r.Nodes {
		n := &r.Nodes[i]
		switch a := h.peers[n.Name]; {
		case n.Self && h.own != nil:
			f := *h.own
			f.Refused = refused
			f.Origins = r.Origins
			if f.Origins == nil {
				f.Origins = []status.Origin{}
			}
			if r.Catalogue != nil {
				f.Release, f.Fingerprint = r.Catalogue.Release, r.Catalogue.Fingerprint
			}
			f.Version, f.Datasets = r.Version, datasetFigures(r.Datasets)
			f.Denials = r.Denials
			n.Figures = &f
		case a != nil && !n.Self:
			n.Figures = a.figures
		}

		if n.Self {
			n.Version = r.Version
		} else if n.Figures != nil {
			n.Version = n.Figures.Version
		}
	}

	keepDifferingSpecies(&r)

	r.Events = h.plain
	if detail {
		r.Events = h.events
	}
	return r
}

// Run polls the report until ctx is done. It then sends a final report and ends all streams.
func (h *Hub) Run(ctx context.Context) error {
	var workers sync.WaitGroup
	defer workers.Wait()
	if h.cfg.Figures != nil {
		h.count(ctx)
		workers.Go(func() { wake.Every(ctx, h.cfg.FiguresEvery, func() { h.count(ctx) }) })
	}
	if h.cfg.Ask != nil {
		workers.Go(func() { wake.Every(ctx, watchedInterval, func() { h.fetchDue(ctx, false) }) })
	}
	var before *snapshot
	var beforeStandstill *status.Report // nil unless the node is settling after a standstill
	begin, polled := time.Now(), time.Now()
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for ctx.Err() == nil {
		previous := polled
		polled = time.Now()

		// A node that wakes up has not heard from the others for long, and takes them all for down. So it settles as at
		// its start, and then reports what has really changed.
		if before != nil && polled.Sub(previous) >= standstill {
			h.record([]status.Event{standstillEvent(&before.report, previous, polled)})
			begin, beforeStandstill = polled, &before.report
		}

		isSettled := polled.Sub(begin) >= settle
		before = h.poll(before, isSettled, false)
		if isSettled {
			beforeStandstill = nil
		} else if beforeStandstill != nil {
			before.report = *beforeStandstill
		}

		select {
		case <-tick.C:
		case <-h.notice:
			select { // batch a burst of notices
			case <-time.After(minPollInterval - time.Since(polled)):
			case <-ctx.Done():
			}
		case <-ctx.Done():
		}
	}
	h.poll(before, true, true)
	return nil
}

// count refreshes this node's own figures.
func (h *Hub) count(ctx context.Context) {
	f := h.cfg.Figures(ctx)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.own = &f
}

// snapshot is the result of one poll.
type snapshot struct {
	report    status.Report // with the last known figures
	published status.Report // content of the newest frame; see withoutTimings
	id        uint64        // ID of that frame
	at        time.Time     // creation time of that frame
}

// poll publishes a frame if the report differs from before or if last is set. If withEvents is set, it also
// records the differences as events.
func (h *Hub) poll(before *snapshot, withEvents, last bool) *snapshot {
	report := h.Operators(h.cfg.Report())
	now := &snapshot{report: report, at: time.Now()}
	now.report.Nodes = slices.Clone(report.Nodes)
	if before != nil {
		fillFromPrevious(&before.report, &now.report)
		now.id = before.id
		if withEvents {
			h.record(Changes(&before.report, &now.report))
			report = h.Operators(report)
		}
	}
	now.published = withoutTimings(report)
	if before != nil && !last {
		unchanged := reflect.DeepEqual(before.published, now.published)
		figuresCanWait := now.at.Sub(before.at) < figuresEvery
		if unchanged || (figuresCanWait &&
			reflect.DeepEqual(withoutFigures(before.published), withoutFigures(now.published))) {
			now.published, now.at = before.published, before.at
			return now
		}
	}
	now.id++
	h.publish(report, now.id, last)
	return now
}

// record numbers the events and adds them to the history.
func (h *Hub) record(list []status.Event) {
	if len(list) == 0 {
		return
	}
	for i := range list {
		list[i].Detail = h.cfg.Detail(list[i])
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	events := make([]status.Event, 0, len(h.events)+len(list))
	for _, e := range list {
		h.seq++
		e.Seq = h.seq
		events = append(events, e)
	}
	slices.Reverse(events)
	events = append(events, h.events...)
	h.events = events[:min(len(events), maxEvents)]
	h.plain = slices.Clone(h.events)
	for i := range h.plain {
		h.plain[i].Detail = ""
	}
}

// withoutTimings clears timestamps and round-trip times. They differ at every poll, so they must not trigger a
// frame.
func withoutTimings(r status.Report) status.Report {
	r.Time = time.Time{}
	r.Nodes = slices.Clone(r.Nodes)
	r.Regions = slices.Clone(r.Regions)
	r.Origins = withoutLastOK(r.Origins)
	r.Datasets = datasetsWithoutLastOK(r.Datasets)
	r.Sites = slices.Clone(r.Sites)
	for i, site := range r.Sites {
		r.Sites[i].Origins = withoutLastOK(site.Origins)
	}

	for i := range r.Nodes {
		n := &r.Nodes[i]
		n.RTT = 0
		if n.Figures != nil {
			f := *n.Figures
			f.Origins, f.Datasets = withoutLastOK(f.Origins), datasetsWithoutLastOK(f.Datasets)
			n.Figures = &f
		}
	}
	for i := range r.Regions {
		r.Regions[i].RTT = 0
	}
	return r
}

func withoutFigures(r status.Report) status.Report {
	r.Nodes = slices.Clone(r.Nodes)
	for i := range r.Nodes {
		r.Nodes[i].Figures = nil
	}
	return r
}

func withoutLastOK(list []status.Origin) []status.Origin {
	list = slices.Clone(list)
	for i := range list {
		list[i].LastOK = nil
	}
	return list
}

// publish replaces the newest frame. The frame is encoded on first use.
func (h *Hub) publish(report status.Report, id uint64, last bool) {
	f := &frame{next: make(chan struct{}), last: last}
	text := func(v any) []byte {
		data, err := json.Marshal(v)
		if err != nil { // a figure is NaN or infinite
			h.cfg.Logger.Error("failed to encode a report", "error", err)
			return []byte(":\n\n")
		}
		return eventText(id, data)
	}
	f.public = sync.OnceValue(func() []byte {
		r := report
		r.Events = slices.Clone(r.Events)
		for i := range r.Events {
			r.Events[i].Detail = ""
		}
		return text(r)
	})
	f.operators = sync.OnceValue(func() []byte {
		return text(struct {
			status.Report
			Operators any `json:"operators,omitempty"`
		}{report, h.cfg.Operators()})
	})
	old := h.newest.Swap(f)
	if old != nil {
		close(old.next)
	}
}
