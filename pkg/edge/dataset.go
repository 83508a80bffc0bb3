package edge

import (
	"mirrornet/pkg/edge/internal/catalogue"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/turns"
)

// dataset is the state that belongs to one body of data. All datasets share the store, the fetcher, the rate limits,
// the purge log and gossip.
type dataset struct {
	topology  *topology.Tracker
	catalogue *catalogue.Keeper
	origins   func() []fetch.Source // in the configured order
	gate      turns.Gate            // a slow origin delays only the misses of its own dataset
}

// datasets holds the datasets that this node serves.
type datasets struct {
	standard *dataset // the default dataset
}

// all returns the default dataset, then the others by name.
func (d *datasets) all() []*dataset { return []*dataset{d.standard} }

// newDefaultDataset returns the dataset of Config.Origins. It also creates e.topology.
func (e *Edge) newDefaultDataset() *dataset {
	ds := &dataset{origins: func() []fetch.Source { return e.topologySettings().Sources() }}

	ds.catalogue = catalogue.New(catalogue.Config{
		Settings: e.catalogueSettings, Fetcher: e.fetcher,
		Changed:   e.aliases.invalidate,
		Peers:     func() []fetch.Source { return ds.topology.Snapshot().Peers() },
		Origins:   ds.origins,
		Reachable: func() []fetch.Source { return ds.topology.Snapshot().ReachableOrigins("") },
		Promotion: e.promotion, RolesChanged: func() { e.topology.Refresh() },
	})

	e.topology = topology.New(topology.Config{
		Settings: e.topologySettings, Canaries: ds.catalogue.Canaries, OriginWorks: e.fetcher.Works,
		WarmToken: e.warmer.token,
		Excluded:  func(origin string) bool { return ds.catalogue.View().Excludes(origin) },
		Metered:   func(origin string) bool { return ds.catalogue.View().Metered(origin) },
		Updated: func(w *topology.Snapshot, rerouted bool) {
			if rerouted {
				e.aliases.invalidate()
			}
			ds.catalogue.Notice(w.CatalogueTag())
		},
	})
	ds.topology = e.topology
	return ds
}
