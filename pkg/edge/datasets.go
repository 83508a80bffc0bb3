package edge

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/wake"
)

// datasets holds the datasets that this node serves. They come and go with the region map.
type datasets struct {
	standard *dataset // the default dataset
	table    atomic.Pointer[datasetTable]
	changed  atomic.Pointer[chan struct{}] // made by Run; holds one signal that the map or the table is new

	following sync.Mutex // held while the table is replaced
}

// datasetTable lists the datasets of one region map. It is immutable.
type datasetTable struct {
	m    *region.Map // nil before the first Refresh
	list []*dataset  // the default dataset, then the others by name
	// pastHosts has every hostname that a dataset has had since this node started. DNS caches outlive a declaration.
	pastHosts map[string]bool
}

func newDatasets(standard *dataset) *datasets {
	d := &datasets{standard: standard}
	d.table.Store(&datasetTable{list: []*dataset{standard}})
	return d
}

// all returns the default dataset, then the others by name. The caller must not modify the slice.
func (d *datasets) all() []*dataset { return d.table.Load().list }

func (d *datasets) byName(name region.DatasetName) (*dataset, bool) {
	return d.table.Load().byName(name)
}

func (t *datasetTable) byName(name region.DatasetName) (*dataset, bool) {
	for _, ds := range t.list {
		if ds.name == name {
			return ds, true
		}
	}
	return nil, false
}

// nonDefault returns all datasets except the default one.
func (t *datasetTable) nonDefault() []*dataset { return t.list[1:] }

// notice makes Run follow a map that a snapshot has found before [Edge.Refresh] was called.
func (d *datasets) notice(m *region.Map) {
	if m != d.table.Load().m {
		d.signal()
	}
}

func (d *datasets) signal() {
	changed := d.changed.Load()
	if changed == nil {
		return
	}

	wake.Signal(*changed)
}

// followMap adds and removes datasets until they match the region map. A dataset that stays keeps its state.
// The default dataset follows the replicas of the node's region, and the limits follow the classes of clients.
func (e *Edge) followMap() {
	e.datasets.following.Lock()
	defer e.datasets.following.Unlock()

	old, m := e.datasets.table.Load(), e.deps.Maps.Map()
	if m == old.m {
		return
	}

	next := &datasetTable{m: m, list: []*dataset{e.datasets.standard}, pastHosts: map[string]bool{}}
	maps.Copy(next.pastHosts, old.pastHosts)

	for _, declared := range m.Datasets() {
		ds, stays := old.byName(declared.Name)
		if stays && ds.holdsFiles == declared.Files {
			ds.declare(declared)
			ds.keeper.PollNow() // its origins may have changed
		} else {
			ds = e.newDataset(declared)
		}

		next.list = append(next.list, ds)
		for _, host := range declared.Hostnames {
			next.pastHosts[host] = true
		}
	}

	e.datasets.table.Store(next)
	e.admission.setClasses(m.Network().Clients)
	e.aliases.invalidate()
	e.datasets.signal()

	for _, ds := range old.nonDefault() {
		if !slices.Contains(next.list, ds) {
			e.topology.Remove(ds.topology)
		}
	}

	if old.m != nil && !sameReplicas(old.m, m, e.id.Region) {
		e.topology.Refresh()
		e.datasets.standard.keeper.PollNow()
	}
}

// sameReplicas reports whether two maps give a region the same replicas.
func sameReplicas(a, b *region.Map, name region.Name) bool {
	return slices.EqualFunc(a.ReplicasAfter(nil, name), b.ReplicasAfter(nil, name), region.Origin.SameServer)
}

// keepCatalogues runs the catalogue keeper of each dataset until that is removed or ctx ends.
func (e *Edge) keepCatalogues(ctx context.Context) {
	var keepers sync.WaitGroup
	defer keepers.Wait()

	changed := make(chan struct{}, 1)
	e.datasets.changed.Store(&changed)
	defer e.datasets.changed.Store(nil)

	running := map[*dataset]context.CancelFunc{}
	for ctx.Err() == nil {
		e.followMap()
		current := e.datasets.all()

		for ds, stop := range running {
			if !slices.Contains(current, ds) {
				stop()
				delete(running, ds)
			}
		}

		for _, ds := range current {
			if running[ds] != nil || !e.hasCatalogue(ds) {
				continue
			}
			declared, stop := context.WithCancel(ctx)
			running[ds] = stop
			keepers.Go(func() { ds.keeper.Run(declared) })
		}

		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}
