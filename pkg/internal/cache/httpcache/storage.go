package httpcache

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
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
func (req *Request) keep(r *store.Response, fresh time.Duration) time.Duration {
	if req.Lasting || (req.Method == http.MethodGet && req.isFile(r)) {
		return keepLasting
	}
	return fresh + keepStale
}

func (req *Request) isFile(r *store.Response) bool {
	return req.Strict && len(rfc9111.ConditionalHeader(ForRules(r))) > 0
}

// servesAtAnyAge reports whether a stale response may replace an error for as long as it is kept. A file's site can set
// its own limit.
func (req *Request) servesAtAnyAge(r *store.Response) bool {
	hasLimit := strings.Contains(strings.ToLower(strings.Join(r.Header["Cache-Control"], ",")), "stale-if-error")
	return req.Lasting || (req.isFile(r) && !hasLimit)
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
func (lookup Lookup) Found() bool { return lookup.response != nil && !lookup.variants }

// Fresh reports whether the stored response may be served as it is.
func (lookup Lookup) Fresh() bool { return lookup.Found() && lookup.reuse.Verdict == rfc9111.Fresh }

// Stock returns what the lookup has found, for [Decide].
func (lookup Lookup) Stock() Stock {
	switch {
	case lookup.Fresh():
		return Fresh
	case lookup.Found() && lookup.reuse.Verdict == rfc9111.StaleWhileRevalidate:
		return Renewable
	case lookup.StaleIfError():
		return Stale
	}
	return Nothing
}

// StaleIfError reports whether the stored response may be served in place of an error.
func (lookup Lookup) StaleIfError() bool { return lookup.Spare().Replaces(Failed) }

// Spare returns what the lookup has found, for [Spare.Replaces].
func (lookup Lookup) Spare() Spare {
	switch {
	case !lookup.Found() || !lookup.reuse.StaleIfError:
		return NoSpare
	case lookup.response.Status == http.StatusOK:
		return SpareAnswer
	}
	return SpareOther
}

// Status returns the status of the stored response, or 0.
func (lookup Lookup) Status() int {
	if !lookup.Found() {
		return 0
	}
	return lookup.response.Status
}

// longKey returns the key of the stored long body, or of the header of a file in parts, or "".
func (lookup Lookup) longKey() string {
	switch {
	case lookup.file != nil:
		return lookup.file.response.Key
	case lookup.Found() && lookup.response.Body.Source() != nil:
		return lookup.response.Key
	}
	return ""
}

// WithoutResponse returns the Lookup of a request that must not be conditional.
func (lookup Lookup) WithoutResponse() Lookup { return Lookup{reuse: lookup.reuse} }

// Hit returns the stored response, for a request that no source has seen. detail goes into Cache-Status.
func (lookup Lookup) Hit(detail string) *Response {
	return &Response{Entry: lookup.response, Hit: true, FromStore: true, Tier: lookup.tier,
		Reuse: lookup.reuse, Detail: detail}
}

// lookUp reads the response that the request selects and evaluates its freshness.
func (s *storage) lookUp(ctx context.Context, req *Request) Lookup {
	return s.lookUpAmong(ctx, req, true)
}

// lookUpAmong is lookUp. Unless mayBeLong is set, it saves the read for the newer formats.
func (s *storage) lookUpAmong(ctx context.Context, req *Request, mayBeLong bool) Lookup {
	cfg, writes := s.Settings(), s.writes.of(req.fetchKey())

	lookup := req.lookUpIn(ctx, cfg.Store, req.Key, cfg.Now)
	if !lookup.Found() && req.fileKey != "" {
		if long := req.lookUpIn(ctx, s.Disk, req.fileKey, cfg.Now); long.Found() {
			lookup = long
		}
	}

	if !lookup.Found() && mayBeLong && s.Disk != nil {
		newer := req.lookUpIn(ctx, s.Disk, req.fetchKey()+newerFormats, cfg.Now)

		switch {
		case !newer.Found():
		case newer.response.Body.Source() != nil:
			lookup = newer
		default:
			lookup.file = new(newer)
		}
	}

	lookup.writes = writes
	return lookup
}

// delete removes the responses under a key, in all formats.
func (s *storage) delete(ctx context.Context, key string) {
	s.Settings().Store.Delete(ctx, key)
	if s.Disk != nil {
		s.Disk.Delete(ctx, key+newerFormats)
	}
}

func (req *Request) lookUpIn(ctx context.Context, from store.Store, key string, now func() time.Time) (lookup Lookup) {
	resp, tier, ok := from.Get(ctx, key)
	if ok && req.ByVary && resp.Status == 0 {
		variants := resp
		resp, tier, ok = from.Get(ctx, variantKey(variants, rfc9111.VaryKey(variants.Vary, req.ClientHeader)))
		if !ok {
			return Lookup{response: variants, variants: true}
		}
	}
	if !ok || resp.Status == 0 || resp.ResponseTime.Before(req.invalidated) || req.hasOtherData(resp.Header) ||
		(req.ByVary && !safeToShare(resp)) {
		return Lookup{}
	}
	lookup = Lookup{response: resp, tier: tier}
	lookup.reuse = rfc9111.Evaluate(req.rules(), ForRules(resp), req.Policy, now())
	if lookup.reuse.Verdict == rfc9111.Miss {
		return Lookup{reuse: lookup.reuse}
	}
	if req.opensFile() && !req.isAbsentIndex(resp.Status) {
		lookup = lookup.unconfirmed()
	}
	if req.NoFallback {
		lookup.reuse.StaleIfError = false
	} else if !lookup.reuse.StaleIfError && (req.Lasting || !lookup.Fresh()) && req.servesAtAnyAge(resp) {
		lookup.reuse.StaleIfError = req.mayEverBeStale(resp)
	}

	lookup = req.AfterPurges(lookup, now)
	if lookup.Found() && resp.Status == http.StatusPartialContent {
		lookup.response = nil
		lookup.parts = resp
		lookup.reuse.Fwd = "partial"
	}
	return lookup
}

// mayEverBeStale reports whether the directives of a response allow serving it just after it has expired.
func (req *Request) mayEverBeStale(r *store.Response) bool {
	// A response may arrive long expired, as from a slow server or another cache. So its age is left out.
	young := rfc9111.Response{Status: r.Status, Header: r.Header.Clone(), ResponseTime: r.ResponseTime}
	young.Header.Del("Age")
	if date, ok := rfc9111.ParseDate(r.Header.Get("Date")); ok {
		young.ResponseTime = date
	}

	lifetime, _ := rfc9111.FreshnessLifetime(young)
	return rfc9111.Evaluate(req.rules(), young, req.Policy, young.ResponseTime.Add(lifetime+time.Second)).StaleIfError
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
func (s *storage) isCurrent(req *Request) bool {
	version := s.invalidations.of(req.Key)
	if req.fileKey != "" {
		version = max(version, s.invalidations.of(req.fileKey))
	}
	return version == req.version
}

func (s *storage) put(ctx context.Context, req *Request, resp *Response, entry *store.Response) {
	cfg := s.Settings()
	keep := req.keep(entry, resp.Reuse.Age+resp.Reuse.TTL)
	if req.ByVary && !rfc9111.StatesLifetime(ForRules(entry)) {
		entry.Tags = []string{anonymous} // with credentials it would not have been storable
	}
	entry.Tags = withStamp(entry.Tags, req.Since.Stamp())

	key, to := req.Key, cfg.Store
	_, longGzip := entry.Body.LongGzip()
	long := entry.Body.Source() != nil

	switch {
	case resp.inParts:
		key, to = req.fetchKey()+newerFormats, s.Disk
	case longGzip:
		key = req.fetchKey() + newerFormats
	case long:
		key = req.fetchKey()
	}
	entry.Key = key

	if req.ByVary && len(resp.vary) > 0 {
		variants, _, ok := to.Get(ctx, key)
		isNew := !ok || variants.Status != 0 || !slices.Equal(variants.Vary, resp.vary)
		if isNew {
			variants = &store.Response{Key: key, Vary: resp.vary, ResponseTime: entry.ResponseTime}
		}
		if isNew || keep == keepLasting || long { // only the memory tier may have it, after a failed write
			to.Put(ctx, variants, keep)
		}
		entry.Key = variantKey(variants, resp.variant)
	}

	if s.fits(entry.Body) {
		to.Put(ctx, entry, keep)
	} else {
		to.Delete(ctx, entry.Key) // the previous version is outdated
	}

	// An earlier version under another key would hide this one, or outlast it.
	if long && key != req.Key {
		cfg.Store.Delete(ctx, req.Key)
	}
	if resp.outdated != "" && resp.outdated != entry.Key {
		cfg.Store.Delete(ctx, resp.outdated)
	}
}

// putResponse stores a response that did not come from a flight, unless its key was invalidated.
func (s *storage) putResponse(ctx context.Context, req *Request, got rfc9111.Response, body store.Body) *Response {
	resp := &Response{Entry: &store.Response{Key: req.Key, Status: got.Status,
		Header: s.dropOwnHeaders(rfc9111.StoredHeader(got, req.Policy)), Body: body,
		RequestTime: got.RequestTime, ResponseTime: got.ResponseTime}}
	resp.vary = selectingFields(got.Header)
	resp.variant = rfc9111.VaryKey(resp.vary, req.ClientHeader)
	resp.Reuse = rfc9111.Evaluate(req.rules(), got, req.Policy, s.Settings().Now())
	resp.Stored = s.mayStore(req, resp) && s.fits(body)
	if resp.Stored {
		entry := *resp.Entry // put may change the key
		s.put(ctx, req, resp, &entry)
	}
	return resp
}

// updateByHead applies a HEAD response to the stored GET response (RFC 9111 §4.3.5).
func (s *storage) updateByHead(ctx context.Context, req *Request, head rfc9111.Response) {
	get := *req
	get.Method = http.MethodGet
	lookup := s.lookUp(ctx, &get)
	if !lookup.Found() || lookup.response.Status != http.StatusOK || lookup.reuse.Detail == softPurge {
		return
	}
	alignETag(lookup.response, head.Header)
	if !rfc9111.HeadUpdates(ForRules(lookup.response), head, lookup.response.Body.Len()) {
		s.Settings().Store.Delete(ctx, lookup.response.Key)
		return
	}
	if len(head.Header["Set-Cookie"]) > 0 && !rfc9111.StatesLifetime(head) {
		return // the cookie belongs to one client
	}
	updated := rfc9111.Update(ForRules(lookup.response), head, req.Policy)
	if ok, _ := rfc9111.Storable(get.rules(), updated, req.Policy); ok {
		s.putResponse(context.WithoutCancel(ctx), &get, updated, lookup.response.Body)
	}
}
