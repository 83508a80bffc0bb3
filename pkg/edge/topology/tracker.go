package topology

import (
	"context"
	"hash/maphash"
	"log/slog"
	"net/netip"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/route/rtt"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/ttlmap"
)

// Members lists the nodes of the network, including this one.
type Members interface {
	Members() []Member
}

// Member is one node as gossip knows it.
type Member struct {
	Node      string
	Region    region.Name
	Advertise string // base URL of the node's listener
	Revision  string // revision of the node's region map
	State     string // alive, suspect, dead, left
	Since     time.Time
	RTT       time.Duration // zero if unknown
	Self      bool
}

func (m Member) present() bool { return m.State == "alive" || m.State == "suspect" }

// Health holds the probe results for other nodes and for the origins, by target ID.
type Health interface {
	View() *health.View
	ReportFailure(id string, err error)
	ReportSuccess(id string)
	EndHold(id string)
}

// Maps supplies the current region map.
type Maps interface {
	Map() *region.Map
}

// Statement is a value that one node publishes to all others.
type Statement struct {
	Topic, Subject, Writer string
	Value                  []byte
	Left                   time.Duration // time to expiry; zero means as long as the writer is a member
}

// Statements replicates short statements between nodes. The latest statement on a subject wins. A node's
// statements about
// itself last while it is a member. Callers must not modify values.
type Statements interface {
	Share(topic, subject string, value []byte) error
	Statements(topic string) []Statement
}

// Settings are the values that may change while a [Tracker] runs.
type Settings struct {
	Origins       []*url.URL
	OriginOptions []OriginOptions // by index in Origins; may be shorter
	Timeout       time.Duration   // for a response header
}

// Config configures a [Tracker] and the [View] of the default dataset.
type Config struct {
	Node         string
	Region       region.Name
	Addresses    []netip.Addr
	AnswersDNS   bool
	ShieldDetour time.Duration

	Keys       func() []string
	Maps       Maps
	Members    Members
	Health     Health
	Statements Statements
	Drains     func() map[string]string
	Metrics    *observe.Metrics
	Logger     *slog.Logger
	Now        func() time.Time

	Settings func() Settings // called at each use
	// Canaries returns the catalogue's probe targets, one per endpoint class.
	Canaries func() []apispec.Canary
	// OriginWorks is [fetch.Client.Works].
	OriginWorks func(origin string) bool
	// Updated is called after each new snapshot is in place. rerouted means that routing decisions may differ.
	// It must not call Refresh, Add or Remove.
	Updated func(w *Snapshot, rerouted bool)
	// WarmToken, if not nil, returns the token for [Donor], or "".
	WarmToken func() string
	// Excluded, if not nil, reports whether an origin must not be used because of its data. It counts as unreachable.
	Excluded func(origin string) bool
	// HasOtherRelease reports whether a standby has another release than the one in use. It may be nil.
	HasOtherRelease func(origin string) bool
	// Metered reports whether an origin has no catalogue and a rate limit. It may be nil.
	Metered func(origin string) bool
	// IsSite reports whether an origin has no catalogue, and so may be another party's. It may be nil.
	IsSite func(origin string) bool
	// HoldsFiles means that the origins are a download site, which may lie behind the environment's proxy.
	HoldsFiles bool
	// Published describes the published folder that an origin serves, and returns the origin's own canaries. Both are
	// nil for any other origin. Published may be nil.
	Published func(origin string) (*apispec.Published, []apispec.Canary)
}

// Tracker builds snapshots and publishes this node's observations. It is safe for concurrent use.
type Tracker struct {
	Config
	ClientRTTs *rtt.Table // round-trip times measured by this node

	defaultView View
	further     atomic.Pointer[[]*View] // each has a snapshot
	draining    atomic.Bool
	load        loadMeter
	trips       roundTrips
	voteState   voteState
	published   []byte // the last NodeTopic statement; used by Run only

	loggedForeign ttlmap.Set // by the source's name

	observing sync.Mutex // held while snapshots are built

	parsedFacts    parseCache[*nodeFacts]
	parsedDatasets parseCache[datasetFacts]
	parsedVotes    parseCache[*health.Said]
	parsedChecks   parseCache[unserved]
}

// New returns a Tracker. It has no snapshot until the first Refresh.
func New(c Config) *Tracker {
	tr := &Tracker{Config: c, ClientRTTs: rtt.NewTable(rtt.Config{})}
	tr.trips.seed, tr.trips.merged = maphash.MakeSeed(), c.Now()

	tr.defaultView.tracker = tr
	tr.defaultView.config = ViewConfig{Canaries: c.Canaries, Excluded: c.Excluded, Metered: c.Metered,
		Published: c.Published, Updated: c.Updated, IsSite: c.IsSite,
		HoldsFiles: c.HoldsFiles, HasOtherRelease: c.HasOtherRelease,
		Origins: tr.defaultOrigins}
	return tr
}

// Snapshot returns the current snapshot of the default dataset.
func (tr *Tracker) Snapshot() *Snapshot { return tr.defaultView.Snapshot() }

// Run keeps the snapshots and this node's statements up to date until ctx ends.
func (tr *Tracker) Run(ctx context.Context) {
	refresh, measure := time.NewTicker(500*time.Millisecond), time.NewTicker(loadEvery)
	defer refresh.Stop()
	defer measure.Stop()
	tr.publishNode()
	for ctx.Err() == nil {
		select {
		case <-measure.C:
			rttsChanged := tr.UpdateRTTs(tr.Now())
			if tr.UpdateLoad(tr.Now()) || rttsChanged {
				tr.Refresh()
			}
		case <-refresh.C:
			tr.Refresh()
			tr.publishNode()
		case <-ctx.Done():
		}
	}
}

// Refresh takes a new snapshot for each dataset and publishes this node's votes.
func (tr *Tracker) Refresh() {
	snap := tr.renewAll()
	tr.endHolds(snap)
	tr.publishVotes(snap)
}

func (tr *Tracker) renewAll() *Snapshot {
	tr.observing.Lock()
	defer tr.observing.Unlock()

	return tr.renew(tr.nonDefaultViews())
}

// renew sets the further Views, replaces all snapshots and returns the default one. The caller holds tr.observing, so
// an older snapshot never replaces a newer one.
func (tr *Tracker) renew(further []*View) *Snapshot {
	seen := tr.observe(len(further) > 0)
	snap := tr.defaultView.newSnapshot(seen)

	for _, v := range further {
		v.replace(v.newSnapshot(seen))

		if snap.datasets == nil {
			snap.datasets = map[region.DatasetName]health.OriginReport{}
		}
		snap.datasets[v.name] = v.Snapshot().ownOrigins()
	}

	tr.further.Store(&further)
	tr.defaultView.replace(snap)
	return snap
}

// Drain marks this node as shutting down.
func (tr *Tracker) Drain() { tr.draining.Store(true) }

// Draining reports whether this node is shutting down or drained by an operator.
func (tr *Tracker) Draining(snap *Snapshot) bool {
	_, drained := snap.drained["node "+tr.Node]
	return drained || tr.draining.Load()
}
