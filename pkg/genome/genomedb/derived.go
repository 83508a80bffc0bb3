package genomedb

import (
	"context"
	"sync"

	"mirrornet/pkg/genome/genomedb/memory"
)

// derived holds what readers have computed from one database: one value of each type.
type derived struct {
	values sync.Map // the key of a V is a nil *V
}

// cache is a [memory.LRU] with any type of key.
type cache interface{ Clear() }

// clear releases the derived data of a database that is closed.
func (d *derived) clear() {
	for _, value := range d.values.Range {
		if c, ok := value.(cache); ok {
			c.Clear()
		}
	}
	d.values.Clear()
}

// Derived returns the database's one value of type V, and calls build if there is none yet. Concurrent first calls may
// each build a value, but all return the same one. The value stays until the database is closed and does not count
// against the memory budget, so it must be small. It must not refer to another database, which may be replaced. If
// it has a method Clear, closing calls that.
func Derived[V any](ctx context.Context, d *Database, build func(context.Context, *Database) (V, error)) (V, error) {
	key := (*V)(nil)
	kept, ok := d.derived.values.Load(key)
	if ok {
		return kept.(V), nil
	}

	value, err := build(ctx, d)
	if err != nil {
		return value, err
	}

	kept, _ = d.derived.values.LoadOrStore(key, value)
	return kept.(V), nil
}

// CacheOf returns the database's cache for keys of type K. As with context keys, each use needs its own key type. The
// cache shares the process's memory budget, and is cleared when the database is closed. If a value also depends on
// another database, that database belongs in the key.
func CacheOf[K comparable](d *Database) *memory.LRU[K] {
	key := (**memory.LRU[K])(nil)
	kept, ok := d.derived.values.Load(key)
	if !ok {
		kept, _ = d.derived.values.LoadOrStore(key, new(memory.LRU[K]))
	}
	return kept.(*memory.LRU[K])
}

// Cached returns the value of key in the database's cache (see [CacheOf]). On a miss it calls read, which returns the
// value and its approximate size in bytes. Clone a key that comes from a request, because a substring would retain the
// whole URL.
func Cached[K comparable, V any](ctx context.Context, d *Database, key K,
	read func(context.Context) (V, int64, error)) (V, error) {
	found, err := CacheOf[K](d).Get(ctx, key, func(ctx context.Context) (any, int64, error) { return read(ctx) })
	if err != nil {
		noteAbsence(ctx, err) // read may have run under another caller's context
	}

	value, _ := found.(V)
	return value, err
}
