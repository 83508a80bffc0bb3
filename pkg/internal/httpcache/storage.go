package httpcache

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// keepStale is how long an expired response is kept for revalidation and for outages.
const keepStale = 8 * 24 * time.Hour

// keepLasting keeps a response until its space is needed.
const keepLasting = 100 * 365 * 24 * time.Hour

// keep returns how long a response is kept that stays fresh for the given time. A file with a validator costs only a
// 304 to renew, however old it is.
func (p *Request) keep(r *store.Response, fresh time.Duration) time.Duration {
	isFile := p.Strict && p.Method == http.MethodGet && len(rfc9111.ConditionalHeader(ForRules(r))) > 0
	if p.Lasting || isFile {
		return keepLasting
	}
	return fresh + keepStale
}

// A response is stored under one of three keys, which are read in this order:
//
//	Key                      a body in a record; also a long one, if the request has no file key
//	the file key             a long body
//	either, and newerFormats a long body as gzip, or the header of a file that is stored in parts
//
// Versions up to 0.4.0 never use the third, so they neither read nor remove what it holds.
const newerFormats = "\nformat 5"

// storage adds variants and invalidation to the Store.
type storage struct {
	*Config
	invalidations *versions
	writes        *versions // counts fetches that stored a response
}

// Lookup is the result of reading the store.
type Lookup struct {
	response *store.Response // nil on a miss
	tier     store.Tier
	reuse    rfc9111.Reuse
	variants bool            // only other variants are stored; response is their index
	parts    *store.Response // an incomplete response, which reuse then refers to
	file     *Lookup         // the header of a file that is stored in parts
	writes   uint64          // the key's write count before the read
}

// Found reports whether a complete response is stored, fresh or stale.
func (s Lookup) Found() bool { return s.response != nil && !s.variants }

// Fresh reports whether the stored response may be served as it is.
func (s Lookup) Fresh() bool { return s.Found() && s.reuse.Verdict == rfc9111.Fresh }

// Stock returns what the lookup has found, for [Decide].
func (s Lookup) Stock() Stock {
	switch {
	case s.Fresh():
		return Fresh
	case s.Found() && s.reuse.Verdict == rfc9111.StaleWhileRevalidate:
		return Renewable
	case s.StaleIfError():
		return Stale
	}
	return Nothing
}

// StaleIfError reports whether the stored response may be served in place of an error.
func (s Lookup) StaleIfError() bool { return s.Found() && s.reuse.StaleIfError }

// Status returns the status of the stored response, or 0.
func (s Lookup) Status() int {
	if !s.Found() {
		return 0
	}
	return s.response.Status
}

// longKey returns the key of the stored long body, or of the header of a file in parts, or "".
func (s Lookup) longKey() string {
	switch {
	case s.file != nil:
		return s.file.response.Key
	case s.Found() && s.response.Body.Source() != nil:
		return s.response.Key
	}
	return ""
}

// WithoutResponse returns the Lookup of a request that must not be conditional.
func (s Lookup) WithoutResponse() Lookup { return Lookup{reuse: s.reuse} }

// Hit returns the stored response, for a request that no source has seen. detail goes into Cache-Status.
func (s Lookup) Hit(detail string) *Response {
	return &Response{Entry: s.response, Hit: true, FromStore: true, Tier: s.tier, Reuse: s.reuse, Detail: detail}
}

// lookUp reads the response that the request selects and evaluates its freshness.
func (db *storage) lookUp(ctx context.Context, p *Request) Lookup {
	return db.lookUpAmong(ctx, p, true)
}

// lookUpAmong is lookUp. Unless mayBeLong is set, it saves the read for the newer formats.
func (db *storage) lookUpAmong(ctx context.Context, p *Request, mayBeLong bool) Lookup {
	cfg, writes := db.Settings(), db.writes.of(p.fetchKey())

	s := p.lookUpIn(ctx, cfg.Store, p.Key, cfg.Now)
	if !s.Found() && p.fileKey != "" {
		if long := p.lookUpIn(ctx, db.Disk, p.fileKey, cfg.Now); long.Found() {
			s = long
		}
	}

	if !s.Found() && mayBeLong && db.Disk != nil {
		newer := p.lookUpIn(ctx, db.Disk, p.fetchKey()+newerFormats, cfg.Now)

		switch {
		case !newer.Found():
		case newer.response.Body.Source() != nil:
			s = newer
		default:
			s.file = new(newer)
		}
	}

	s.writes = writes
	return s
}

// delete removes the responses under a key, in all formats.
func (db *storage) delete(ctx context.Context, key string) {
	db.Settings().Store.Delete(ctx, key)
	if db.Disk != nil {
		db.Disk.Delete(ctx, key+newerFormats)
	}
}

func (p *Request) lookUpIn(ctx context.Context, from store.Store, key string, now func() time.Time) (s Lookup) {
	resp, tier, ok := from.Get(ctx, key)
	if ok && p.ByVary && resp.Status == 0 {
		variants := resp
		resp, tier, ok = from.Get(ctx, variantKey(variants, rfc9111.VaryKey(variants.Vary, p.ClientHeader)))
		if !ok {
			return Lookup{response: variants, variants: true}
		}
	}
	if !ok || resp.Status == 0 || resp.ResponseTime.Before(p.invalidated) || p.hasOtherData(resp.Header) ||
		(p.ByVary && !safeToShare(resp)) {
		return Lookup{}
	}
	s = Lookup{response: resp, tier: tier}
	s.reuse = rfc9111.Evaluate(p.rules(), ForRules(resp), p.Policy, now())
	if s.reuse.Verdict == rfc9111.Miss {
		return Lookup{reuse: s.reuse}
	}
	if p.NoFallback {
		s.reuse.StaleIfError = false
	} else if p.Lasting && !s.reuse.StaleIfError {
		s.reuse.StaleIfError = p.mayEverBeStale(resp)
	}

	s = p.AfterPurges(s, now)
	if s.Found() && resp.Status == http.StatusPartialContent {
		s.response = nil
		s.parts = resp
		s.reuse.Fwd = "partial"
	}
	return s
}

// mayEverBeStale reports whether the directives of a response allow serving it just after it has expired.
func (p *Request) mayEverBeStale(r *store.Response) bool {
	// A response may arrive long expired, as from a slow server or another cache. So its age is left out.
	young := rfc9111.Response{Status: r.Status, Header: r.Header.Clone(), ResponseTime: r.ResponseTime}
	young.Header.Del("Age")
	if date, ok := rfc9111.ParseDate(r.Header.Get("Date")); ok {
		young.ResponseTime = date
	}

	lifetime, _ := rfc9111.FreshnessLifetime(young)
	return rfc9111.Evaluate(p.rules(), young, p.Policy, young.ResponseTime.Add(lifetime+time.Second)).StaleIfError
}

// anonymous tags a response that has no explicit lifetime and was requested without credentials. Earlier versions also
// stored such responses for requests with credentials, so an untagged one may be private.
const anonymous = "anonymous"

// safeToShare reports whether a stored response without a catalogue entry may be used.
func safeToShare(r *store.Response) bool {
	return slices.Contains(r.Tags, anonymous) || rfc9111.StatesLifetime(ForRules(r))
}

// variantKey includes the time of the variant index, so that deleting the index invalidates all variants.
func variantKey(variants *store.Response, variant string) string {
	return variants.Key + "\n" + strconv.FormatInt(variants.ResponseTime.UnixNano(), 36) + "\n" + variant
}

// ForRules converts a stored response for package rfc9111.
func ForRules(r *store.Response) rfc9111.Response {
	return rfc9111.Response{Status: r.Status, Header: r.Header, RequestTime: r.RequestTime, ResponseTime: r.ResponseTime,
		ClockSet: r.ClockSet}
}

// isCurrent reports whether none of the request's keys has been invalidated since it arrived.
func (db *storage) isCurrent(p *Request) bool {
	version := db.invalidations.of(p.Key)
	if p.fileKey != "" {
		version = max(version, db.invalidations.of(p.fileKey))
	}
	return version == p.version
}

func (db *storage) put(ctx context.Context, p *Request, f *Response, resp *store.Response) {
	cfg := db.Settings()
	keep := p.keep(resp, f.Reuse.Age+f.Reuse.TTL)
	if p.ByVary && !rfc9111.StatesLifetime(ForRules(resp)) {
		resp.Tags = []string{anonymous} // with credentials it would not have been storable
	}
	resp.Tags = withStamp(resp.Tags, p.Since.Stamp())

	key, to := p.Key, cfg.Store
	_, longGzip := resp.Body.LongGzip()
	long := resp.Body.Source() != nil

	switch {
	case f.inParts:
		key, to = p.fetchKey()+newerFormats, db.Disk
	case longGzip:
		key = p.fetchKey() + newerFormats
	case long:
		key = p.fetchKey()
	}
	resp.Key = key

	if p.ByVary && len(f.vary) > 0 {
		variants, _, ok := to.Get(ctx, key)
		isNew := !ok || variants.Status != 0 || !slices.Equal(variants.Vary, f.vary)
		if isNew {
			variants = &store.Response{Key: key, Vary: f.vary, ResponseTime: resp.ResponseTime}
		}
		if isNew || keep == keepLasting || long { // only the memory tier may have it, after a failed write
			to.Put(ctx, variants, keep)
		}
		resp.Key = variantKey(variants, f.variant)
	}

	if db.fits(resp.Body) {
		to.Put(ctx, resp, keep)
	} else {
		to.Delete(ctx, resp.Key) // the previous version is outdated
	}

	// An earlier version under another key would hide this one, or outlast it.
	if long && key != p.Key {
		cfg.Store.Delete(ctx, p.Key)
	}
	if f.outdated != "" && f.outdated != resp.Key {
		cfg.Store.Delete(ctx, f.outdated)
	}
}

// putResponse stores a response that did not come from a flight, unless its key was invalidated.
func (db *storage) putResponse(ctx context.Context, p *Request, got rfc9111.Response, body store.Body) *Response {
	f := &Response{Entry: &store.Response{Key: p.Key, Status: got.Status,
		Header: db.dropOwnHeaders(rfc9111.StoredHeader(got, p.Policy)), Body: body,
		RequestTime: got.RequestTime, ResponseTime: got.ResponseTime}}
	f.vary = selectingFields(got.Header)
	f.variant = rfc9111.VaryKey(f.vary, p.ClientHeader)
	f.Reuse = rfc9111.Evaluate(p.rules(), got, p.Policy, db.Settings().Now())
	f.Stored = db.mayStore(p, f) && db.fits(body)
	if f.Stored {
		resp := *f.Entry // put may change the key
		db.put(ctx, p, f, &resp)
	}
	return f
}

// updateByHead applies a HEAD response to the stored GET response (RFC 9111 §4.3.5).
func (db *storage) updateByHead(ctx context.Context, p *Request, head rfc9111.Response) {
	get := *p
	get.Method = http.MethodGet
	s := db.lookUp(ctx, &get)
	if !s.Found() || s.response.Status != http.StatusOK || s.reuse.Detail == softPurge {
		return
	}
	alignETag(s.response, head.Header)
	if !rfc9111.HeadUpdates(ForRules(s.response), head, s.response.Body.Len()) {
		db.Settings().Store.Delete(ctx, s.response.Key)
		return
	}
	if len(head.Header["Set-Cookie"]) > 0 && !rfc9111.StatesLifetime(head) {
		return // the cookie belongs to one client
	}
	updated := rfc9111.Update(ForRules(s.response), head, p.Policy)
	if ok, _ := rfc9111.Storable(get.rules(), updated, p.Policy); ok {
		db.putResponse(context.WithoutCancel(ctx), &get, updated, s.response.Body)
	}
}
