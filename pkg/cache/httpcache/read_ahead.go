package httpcache

import (
	"context"
	"iter"

	"mirrornet/pkg/cache/store"
)

// ReadAhead returns a context for one pass of [Cache.Peek] over many keys of a dataset, so that memcached gets a few
// requests for all of them. The keys are as for [Cache.SetKey]. They are computed only if the memory tier lacks one.
func (c *Cache) ReadAhead(ctx context.Context, dataset string, keys iter.Seq[string]) context.Context {
	return store.ReadAhead(ctx, c.Settings().Store, func(yield func(string) bool) {
		for key := range keys {
			if !yield(KeyIn(dataset, key)) {
				return
			}
		}
	})
}
