package httpcache

import (
	"context"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
)

// exportEpoch stands for the start of an export in the times of its entries. The nodes' clocks therefore do not
// matter. From RequestTime to ResponseTime, an exported entry spans the age that it had on arrival.
var exportEpoch = time.Unix(0, 0)

// Export reads entries for [Cache.Import] on another node. Tags stay unchanged, so purges apply to the copies too.
type Export struct {
	config        *Config
	from          store.Store
	began         time.Time
	invalidations *counters
	count         uint64 // of all invalidations at the start
}

// Export begins an export. from is the cache's store, without any wrapper that would count the reads as use.
func (c *Cache) Export(from store.Store) *Export {
	v := c.storage.invalidations
	v.mu.RLock()
	defer v.mu.RUnlock()
	return &Export{&c.Config, from, c.Now(), v, v.all}
}

// primaryKey removes the part of a key that selects a variant.
func primaryKey(key string) string {
	key, _, _ = strings.Cut(key, "\n")
	return key
}

// Get returns the response stored under key, or nil. A variant is preceded by its index. A body in a file
// is not exported. Nor is a hard-purged response, which must not return to a disk, or one of other origins.
func (e *Export) Get(ctx context.Context, key string) (entries []*store.Response, fresh bool) {
	r, tier, ok := e.from.Get(ctx, key)
	_, invalidated := e.invalidations.last(primaryKey(key))
	if !ok || r.Variants() || r.Body.Source() != nil || r.ResponseTime.Before(invalidated) {
		return nil, false
	}

	dataset, _ := SplitKey(key)
	origins := e.config.originsOf(dataset)
	if e.config.isRemoved(r) || !origins.owns(r, tier) {
		return nil, false
	}

	if key != primaryKey(key) {
		index, _, ok := e.from.Get(ctx, primaryKey(key))
		if !ok || !strings.HasPrefix(key, variantKey(index, "")) {
			return nil, false
		}
		entries = append(entries, index)
	}

	rules := ForRules(r)
	arrived := r.ResponseTime.Add(r.ClockSet)

	out := *r
	origins.Claim(&out)
	out.ResponseTime = exportEpoch.Add(arrived.Sub(e.began))
	out.RequestTime = out.ResponseTime.Add(-rfc9111.CurrentAge(rules, arrived))
	lifetime, _ := rfc9111.FreshnessLifetime(rules)
	return append(entries, &out), rfc9111.CurrentAge(rules, e.began) < lifetime
}

// Invalidated reports whether key has been invalidated since the export began.
func (e *Export) Invalidated(key string) bool { return e.invalidations.of(primaryKey(key)) > e.count }

// Import stores an exported entry, which it modifies. began is a local time at or before the start of the export.
// Import returns false if the key is already stored or was ever invalidated here, or if the response is hard-purged or
// too long.
func (c *Cache) Import(ctx context.Context, r *store.Response, began time.Time) bool {
	db, keep := c.Store, keepStale
	invalidated := func() bool { return c.storage.invalidations.of(primaryKey(r.Key)) > 0 }
	if _, _, stored := db.Get(ctx, r.Key); stored || invalidated() || !c.fits(r.Body) {
		return false
	}
	if !r.Variants() && c.isRemoved(r) {
		return false
	}

	if !r.Variants() { // an index's time is a part of its variants' keys
		toLocalTime(r, began)
		lifetime, _ := rfc9111.FreshnessLifetime(ForRules(r))
		keep += lifetime - began.Sub(r.ResponseTime)
	}

	c.storage.erasing.Load().keep(r)
	db.Put(ctx, r, keep)
	if invalidated() { // during Put
		db.Delete(ctx, r.Key)
		return false
	}
	return keep > 0
}

// toLocalTime gives an exported response the same age by this node's clock.
func toLocalTime(r *store.Response, began time.Time) {
	r.RequestTime, r.ResponseTime = began.Add(r.RequestTime.Sub(exportEpoch)), began.Add(r.ResponseTime.Sub(exportEpoch))
	delete(r.Header, "Age") // RequestTime accounts for it
	date, ok := rfc9111.ParseDate(r.Header.Get("Date"))
	ahead := r.RequestTime.Sub(date).Round(time.Second)
	if !ok || ahead <= 0 {
		return
	}
	// This clock is ahead, so Date would make the response look older (RFC 9111 §4.2.3).
	for _, name := range [...]string{"Date", "Expires"} {
		for i, value := range r.Header[name] {
			if t, ok := rfc9111.ParseDate(value); ok {
				r.Header[name][i] = t.Add(ahead).UTC().Format(http.TimeFormat)
			}
		}
	}
}
