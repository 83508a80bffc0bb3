package topology

import (
	"slices"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
)

// ViewConfig configures the [View] of a further dataset. The fields of [Config] with the same names describe them.
type ViewConfig struct {
	Origins         func() []region.Origin // in order of preference; called at each use
	Canaries        func() []apispec.Canary
	Excluded        func(origin string) bool
	HasOtherRelease func(origin string) bool
	Metered         func(origin string) bool
	IsSite          func(origin string) bool
	HoldsFiles      bool
	IsArchive       func() bool // its data never changes, so it gets few probes; may be nil
	Published       func(origin string) (*apispec.Published, []apispec.Canary)
	Updated         func(w *Snapshot, rerouted bool)
}

// View is the network as one dataset uses it: the dataset's origins and the nodes that serve it.
// It is safe for concurrent use.
type View struct {
	config  ViewConfig
	name    region.DatasetName // empty for the default dataset
	tracker *Tracker

	current  atomic.Pointer[Snapshot]
	contexts sourceContexts
	nodes    sourceContexts // by node; see NodeUp

	// Guarded by Tracker.observing.
	lost    health.Losses // endpoint classes that no origin of this node serves
	shields shieldState
}

// Default returns the View of the default dataset, which every node serves.
func (tr *Tracker) Default() *View { return &tr.defaultView }

// Add starts to observe and announce a further dataset. It takes the View's first snapshot, so it calls c's functions.
func (tr *Tracker) Add(name region.DatasetName, c ViewConfig) *View {
	v := &View{config: c, name: name, tracker: tr}

	tr.observing.Lock()
	defer tr.observing.Unlock()

	tr.renew(append(slices.Clone(tr.nonDefaultViews()), v))
	return v
}

// Remove ends the work of Add. The View keeps its last snapshot, for the requests that still use it.
func (tr *Tracker) Remove(v *View) {
	tr.observing.Lock()
	defer tr.observing.Unlock()

	tr.Metrics.NoDataset(string(v.name))
	tr.renew(slices.DeleteFunc(slices.Clone(tr.nonDefaultViews()), func(other *View) bool { return other == v }))
}

// nonDefaultViews returns the Views except the default one. The caller must not modify the slice.
func (tr *Tracker) nonDefaultViews() []*View {
	if views := tr.further.Load(); views != nil {
		return *views
	}
	return nil
}

// views returns all Views, the default one first.
func (tr *Tracker) views() []*View { return append([]*View{tr.Default()}, tr.nonDefaultViews()...) }

// Snapshot returns the current snapshot.
func (v *View) Snapshot() *Snapshot { return v.current.Load() }

// Sources returns the origins in the configured order, whatever their health.
func (v *View) Sources() []fetch.Source { return sourcesOf(v.origins()) }

// InReplicas reports whether the region's replicas list an origin, and the node's own origins do not.
func (v *View) InReplicas(name string) bool {
	position := slices.IndexFunc(v.Sources(), func(s fetch.Source) bool { return s.Name == name })
	return v.name == "" && position >= len(v.tracker.Settings().Origins)
}

// replace puts a new snapshot in place. The caller holds Tracker.observing.
func (v *View) replace(snap *Snapshot) {
	old := v.current.Load()

	var last *route.Router
	if old != nil {
		last = old.Router
	}
	snap.Router = last.Recompile(snap.World)

	same := old != nil && old.routesSameAs(snap)
	if same && old.isHeldBack() == snap.isHeldBack() {
		snap.nearest, snap.moved = old.nearest, old.moved
	} else {
		snap.nearest = sync.OnceValue(snap.nearestCountries)
		snap.moved = sync.OnceValue(snap.movedCountries)
	}

	v.nodes.markNodes(snap)
	v.current.Store(snap)
	v.contexts.cancelUnusable()
	v.nodes.cancelUnusable()
	v.config.Updated(snap, !same)
	updateMetrics(v.tracker.Metrics, old, snap)
}
