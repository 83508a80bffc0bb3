package edge

import (
	"cmp"
	"context"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/fetch"
)

// This file keeps what a dataset has stored apart from what other origins have supplied.

// followOrigins tells the cache about the dataset's present origins and catalogue. Call it after either has changed. A
// request reads ds.origins before them, so it never stores the old origins' response as one of the new.
func (e *Edge) followOrigins(ds *dataset) {
	ds.followingOrigins.Lock()
	defer ds.followingOrigins.Unlock()

	var catalogue *apispec.Catalogue
	if current := ds.keeper.Current(); current != nil {
		catalogue = current.Index.Catalogue()
	}

	last := ds.origins.Load()
	next := ds.cache.NextOrigins(last, ds.namespace, ds.originsInUse(), catalogue)
	if next == last {
		return
	}

	ds.origins.Store(next)
	e.aliases.invalidate()

	// The new site would seem to be failing, because it denies the files of the old one.
	if last != nil && !next.Continues(last) {
		ds.knownFiles.Clear()
	}
}

// originsInUse returns the origins that requests go to. These follow the settings with the next snapshot.
func (ds *dataset) originsInUse() []fetch.Source {
	if snapshot := ds.topology.Snapshot(); snapshot != nil {
		return snapshot.Listed()
	}
	return ds.topology.Sources()
}

// originsOf is [httpcache.Config.OriginsOf].
func (e *Edge) originsOf(namespace string) *httpcache.Origins {
	ds, served := e.datasets.byName(cmp.Or(region.DatasetName(namespace), region.DefaultDataset))
	if !served {
		return nil
	}
	return ds.origins.Load()
}

// datasetCopies keeps a dataset's saved catalogue. A neighbour in memcached may have other data, so each blob is there
// once for each origin, under that origin's name.
type datasetCopies struct {
	own, shared leader.Copies // either may be nil
	origins     *httpcache.Origins
}

func (c datasetCopies) GetBlob(ctx context.Context, name string) ([]byte, bool) {
	if c.own != nil {
		if data, ok := c.own.GetBlob(ctx, name); ok {
			return data, true
		}
	}

	for _, shared := range c.sharedNames(name) {
		if data, ok := c.shared.GetBlob(ctx, shared); ok {
			return data, true
		}
	}
	return nil, false
}

func (c datasetCopies) PutBlob(ctx context.Context, name string, data []byte) {
	for _, shared := range c.sharedNames(name) {
		c.shared.PutBlob(ctx, shared, data)
	}
	if c.own != nil {
		c.own.PutBlob(ctx, name, data)
	}
}

func (c datasetCopies) sharedNames(name string) (names []string) {
	if c.shared == nil {
		return nil
	}

	for _, id := range c.origins.IDs() {
		names = append(names, name+" of "+id)
	}
	return names
}
