package edge

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/filesite"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/edge/miss"
	"mirrornet/pkg/edge/outage"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/edge/usage"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/observe"
)

// dataset is the state that belongs to one body of data, such as a release or an assembly. All datasets share the
// fetcher, the rate limits, the purge log and gossip. Those of one kind share a cache.
type dataset struct {
	name       region.DatasetName
	holdsFiles bool // its origins are a download site; see files.go

	// These fields are zero for the default dataset, whose keys, hops and URLs name no dataset.
	namespace string   // the name in keys, sources and outcomes
	prefix    string   // selects the dataset on any hostname of the network
	field     []string // the value of [header.Dataset]
	declared  atomic.Pointer[region.Dataset]
	pins      atomic.Pointer[apispec.Pins] // what its name and hostnames say about its data

	topology *topology.View
	keeper   *leader.Keeper
	gate     fairqueue.Gate // a slow origin delays only the misses of its own dataset
	cache    *httpcache.Cache
	misses   *miss.Fetcher
	outages  outage.Counter

	origins          atomic.Pointer[httpcache.Origins] // nil until the dataset has its cache
	followingOrigins sync.Mutex                        // held while origins is replaced

	knownFiles filesite.KnownFiles // unused unless it holds files

	subjects  atomic.Pointer[usage.Subjects] // of the current catalogue; never nil
	redirects atomic.Pointer[observe.Series] // the metrics series of the last redirect
}

// declare applies the dataset's entry in network.yaml.
func (ds *dataset) declare(declared region.Dataset) {
	pins := apispec.PinsOf(append([]string{ds.namespace}, declared.Hostnames...)...)
	ds.pins.Store(&pins)
	ds.declared.Store(&declared)
}

func (ds *dataset) isArchive() bool {
	declared := ds.declared.Load()
	return declared != nil && declared.Archive
}

// pinsOf returns nothing if the dataset's origins do not describe their data.
func (e *Edge) pinsOf(ds *dataset) apispec.Pins {
	if ds.namespace == "" || !e.hasCatalogue(ds) {
		return nil
	}
	return *ds.pins.Load()
}

// ArchiveOrigins returns the origins from which this node gets an archive at present.
func (e *Edge) ArchiveOrigins(name region.DatasetName) []region.Origin {
	view := e.datasets.standard.keeper.View()
	return e.topology.ArchiveOrigins(name, func(origin string) bool { return view.ListsArchive(origin, string(name)) })
}

// nameIn tells the receiver of a response which dataset it comes from. An edge refuses any other than it has asked for.
func (ds *dataset) nameIn(h http.Header) {
	if ds.field != nil {
		h[header.Dataset] = ds.field
	}
}

// newDefaultDataset returns the dataset of Settings.Origins. It also creates e.topology.
func (e *Edge) newDefaultDataset() *dataset {
	ds := &dataset{name: region.DefaultDataset, holdsFiles: e.deps.Files.Default}
	ds.keeper = e.newKeeper(ds)

	view := e.viewConfig(ds)
	e.topology = topology.New(topology.Config{
		Node: e.id.Node, Region: e.id.Region, Addresses: e.id.Addresses, AnswersDNS: e.id.AnswersDNS,
		ShieldDetour: e.id.ShieldDetour,
		Maps:         e.deps.Maps, Members: e.deps.Members, Health: e.deps.Health, Statements: e.deps.Statements,
		Keys: e.deps.Keys, Drains: e.deps.Drains, Metrics: e.deps.Metrics, Logger: e.deps.Logger, Now: e.deps.Now,
		Settings: e.topologySettings, OriginWorks: e.fetcher.Works, WarmToken: e.warmer.token,
		Canaries: view.Canaries, Excluded: view.Excluded, Metered: view.Metered, Published: view.Published,
		Updated: view.Updated, IsSite: view.IsSite, HoldsFiles: view.HoldsFiles,
		HasOtherRelease: view.HasOtherRelease,
	})
	ds.topology = e.topology.Default()
	return ds
}

// newDataset returns a dataset of the region map, and announces that this node serves it.
func (e *Edge) newDataset(declared region.Dataset) *dataset {
	name := declared.Name
	ds := &dataset{name: name, namespace: string(name), prefix: name.Prefix(), field: []string{string(name)}}
	ds.holdsFiles = declared.Files
	ds.declare(declared)

	ds.keeper = e.newKeeper(ds)
	if state := ds.keeper.State; state != "" {
		_ = os.MkdirAll(state, 0o755) // the keeper reports each file that it cannot save
	}

	view := e.viewConfig(ds)
	view.Origins = func() []region.Origin {
		if own := e.settings.Load().DatasetOrigins[name]; len(own) > 0 {
			return own
		}
		if ds.isArchive() {
			return e.ArchiveOrigins(name)
		}
		return ds.declared.Load().Origins
	}
	ds.topology = e.topology.Add(name, view)
	e.connectCache(ds)

	if e.hasCatalogue(ds) {
		ds.keeper.Restore()
	}
	return ds
}

// connectCache gives a dataset the cache of its kind, and the fetcher of its misses.
func (e *Edge) connectCache(ds *dataset) {
	ds.cache = e.cache
	if ds.holdsFiles {
		ds.cache = e.files.cache()
		ds.knownFiles.Stored = ds.someStoredFiles
	}
	e.followOrigins(ds)

	ds.misses = miss.New(miss.Config{Cache: ds.cache, Network: e.fetcher, Topology: ds.topology, Catalogue: ds.keeper,
		Purges: e.deps.Purges, Metrics: e.deps.Metrics, Patience: e.headerTimeoutFor})
}

// newKeeper returns the catalogue keeper of a dataset. The keeper must not be used before ds.topology is set.
func (e *Edge) newKeeper(ds *dataset) *leader.Keeper {
	catalogueChanged := func() {
		e.followOrigins(ds)
		e.followSubjects(ds)
		e.aliases.invalidate()
	}
	ds.subjects.Store(e.usage.Subjects(string(ds.name), nil))

	state := e.id.State
	if state != "" && ds.namespace != "" {
		state = filepath.Join(state, ds.folder())
	}

	return leader.New(leader.Config{
		Node:         e.id.Node,
		State:        state,
		Logger:       e.deps.Logger,
		Now:          e.deps.Now,
		Settings:     func() leader.Settings { return e.keeperSettings(ds) },
		Fetcher:      e.fetcher,
		Origins:      func() []fetch.Source { return ds.topology.Sources() },
		Reachable:    func() []fetch.Source { return ds.topology.Snapshot().ReachableOrigins("") },
		InReplicas:   func(origin string) bool { return ds.topology.InReplicas(origin) },
		Peers:        func() []fetch.Source { return ds.topology.Snapshot().Peers() },
		Siblings:     func() []fetch.Source { return ds.topology.Siblings() },
		Relatives:    func() (string, []fetch.Source) { return e.relatives(ds) },
		Promotion:    func() []byte { return e.promotion(ds) },
		Pins:         func() apispec.Pins { return e.pinsOf(ds) },
		IsArchive:    ds.isArchive,
		Changed:      catalogueChanged,
		RolesChanged: func() { e.topology.Refresh() },
	})
}

// viewConfig connects a dataset's view of the network to its catalogue. It leaves Origins to the caller.
func (e *Edge) viewConfig(ds *dataset) topology.ViewConfig {
	return topology.ViewConfig{
		Canaries:        ds.keeper.Canaries,
		HoldsFiles:      ds.holdsFiles,
		IsArchive:       ds.isArchive,
		Excluded:        func(origin string) bool { return ds.keeper.View().Excludes(origin) },
		HasOtherRelease: func(origin string) bool { return ds.keeper.View().HasOtherRelease(origin) },
		Metered:         func(origin string) bool { return ds.keeper.View().Metered(origin) },
		IsSite: func(origin string) bool {
			return !e.hasCatalogue(ds) || ds.keeper.View().LacksCatalogue(origin)
		},
		Published: func(origin string) (*apispec.Published, []apispec.Canary) {
			return ds.keeper.View().Published(origin)
		},
		Updated: func(snapshot *topology.Snapshot, rerouted bool) {
			if ds.origins.Load() != nil {
				e.followOrigins(ds)
			}
			if rerouted {
				e.aliases.invalidate()
			}
			ds.keeper.Notice(snapshot.CatalogueTag())
			e.datasets.notice(snapshot.Map)
		},
	}
}

func (e *Edge) keeperSettings(ds *dataset) leader.Settings {
	var copies leader.Copies = datasetCopies{own: e.deps.Copies, shared: e.deps.SharedCopies, origins: ds.origins.Load()}
	if ds.namespace != "" {
		copies = copiesIn{ds.folder(), copies}
	}
	return leader.Settings{Copies: copies, Takeover: e.settings.Load().TakeoverTimeout}
}

// folder keeps the saved catalogue of a further dataset away from that of the default one.
func (ds *dataset) folder() string { return "datasets/" + ds.namespace + "/" }

// copiesIn puts a folder before the names of all blobs.
type copiesIn struct {
	folder string
	copies leader.Copies
}

func (c copiesIn) GetBlob(ctx context.Context, name string) ([]byte, bool) {
	return c.copies.GetBlob(ctx, c.folder+name)
}

func (c copiesIn) PutBlob(ctx context.Context, name string, data []byte) {
	c.copies.PutBlob(ctx, c.folder+name, data)
}
