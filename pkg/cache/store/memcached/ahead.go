package memcached

import (
	"context"
	"errors"
	"hash/maphash"
	"iter"
	"sync"
	"sync/atomic"
	"time"

	"github.com/bradfitz/gomemcache/memcache"

	"mirrornet/pkg/cache/store"
)

const (
	// readAheadKeys is the number of keys in one round trip.
	readAheadKeys = 512
	// readAheadBytes limits its reply, because the lengths of the items are unknown. Longer records gain little from
	// being read together.
	readAheadBytes = 2 << 20
)

// keyVersions counts the finished writes of each key. Keys share counters, so a collision only costs another read.
type keyVersions [1 << 15]atomic.Uint32

var versionSeed = maphash.MakeSeed()

func (v *keyVersions) of(key string) *atomic.Uint32 {
	return &v[maphash.String(versionSeed, key)%uint64(len(v))]
}

// readAhead is the tier for a caller that has announced its keys. The first Get of a key fetches its whole group, so a
// caller that stops early has read little in vain.
type readAhead struct {
	*Store
	plan func() map[string]*keyAhead // by key; computed once
	// ended is set after an incomplete reply. The remaining keys are then read as if they had not been announced.
	ended atomic.Bool
}

// keyGroup is the keys of one round trip.
type keyGroup struct {
	server *server
	keys   []*keyAhead
	fetch  sync.Once
}

type keyAhead struct {
	key   string
	name  string
	group *keyGroup
	taken atomic.Bool

	// The group's fetch sets the fields below.
	version uint32         // of the key before the round trip
	known   bool           // the server has answered
	item    *memcache.Item // nil on a miss
}

// ReadAhead implements [store.ReadAheader]. A Get of the result may wait for one more round trip.
func (m *Store) ReadAhead(keys iter.Seq[string]) store.Store {
	plan := sync.OnceValue(func() map[string]*keyAhead { return m.group(keys) })
	return &readAhead{Store: m, plan: plan}
}

func (a *readAhead) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	r, _, from, ok := a.GetWithTTL(ctx, key)
	return r, from, ok
}

func (a *readAhead) GetWithTTL(ctx context.Context, key string) (*store.Response, time.Duration, store.Tier, bool) {
	return a.get(ctx, a, key)
}

// group divides keys into round trips.
func (m *Store) group(keys iter.Seq[string]) map[string]*keyAhead {
	plan := map[string]*keyAhead{}
	latest := map[*server]*keyGroup{}

	for key := range keys {
		if plan[key] != nil {
			continue
		}

		at := m.place(key)
		s := at.server
		if latest[s] == nil || len(latest[s].keys) == readAheadKeys {
			latest[s] = &keyGroup{server: s}
		}

		group := latest[s]
		plan[key] = &keyAhead{key: key, name: at.name, group: group}
		group.keys = append(group.keys, plan[key])
	}
	return plan
}

// takeReadAhead returns the item of an announced key, which is nil on a miss. Unless known is set, the caller must ask
// the server.
func (m *Store) takeReadAhead(
	ctx context.Context, ahead *readAhead, name, key string,
) (item *memcache.Item, known bool) {
	if ahead == nil {
		return nil, false
	}

	// A key has another name if the secret has changed since the plan.
	k := ahead.plan()[key]
	if k == nil || k.name != name || k.taken.Swap(true) {
		return nil, false
	}

	k.group.fetch.Do(func() {
		if !ahead.ended.Load() && !m.fetchGroup(ctx, k.group) {
			ahead.ended.Store(true)
		}
	})

	item = k.item
	k.item = nil // the caller decides how much it keeps
	return item, k.known && k.version == m.written.of(key).Load()
}

// fetchGroup reports whether the reply was complete.
func (m *Store) fetchGroup(ctx context.Context, group *keyGroup) bool {
	names := make([]string, len(group.keys))
	for i, k := range group.keys {
		names[i] = k.name
		k.version = m.written.of(k.key).Load()
	}

	items, err := group.server.get(ctx, group.server.ahead, names)
	if err != nil && !errors.Is(err, errLongReply) {
		m.count(err)
	}

	for _, k := range group.keys {
		k.item = items[k.name]
		k.known = err == nil || k.item != nil
	}
	return err == nil
}
