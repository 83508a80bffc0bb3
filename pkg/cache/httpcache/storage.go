package httpcache

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/protocol/rfc9111"
)

// This file reads the store, and storage_write.go writes it. A response is stored under one of three keys, which are
// read in this order:
//
//	key                          holds
//	Request.Key                  a short body; also a long one, if the request has no file key
//	the file key (SetFileKey)    a long body
//	fetchKey() + newerFormats    a long body as gzip, or the header of a file that is stored in parts
//
// If responses have Vary, that key holds only an index: the names in Vary. Each variant is then under its variantKey.

// newerFormats ends the third key. mirrornet up to 0.4.0 never uses that key, so it neither reads nor removes what it
// would not understand.
const newerFormats = "\nformat 5"

// storage adds variants and invalidation to the Store.
type storage struct {
	*Config
	invalidations *counters
	writes        *counters // counts the writes of keep and updateStamp, and no others

	erasing atomic.Pointer[families] // nil outside a pass of ErasePurged
}

// lookUp reads the response that the request selects and evaluates its freshness.
func (s *storage) lookUp(ctx context.Context, req *Request) Lookup {
	return s.lookUpFrom(ctx, s.Store, req, s.Now)
}

// lookUpFrom is lookUp with from in place of [Config.Store].
func (s *storage) lookUpFrom(ctx context.Context, from store.Store, req *Request, now func() time.Time) Lookup {
	lookup := s.lookUpOlderFormats(ctx, from, req, now)

	// Only the disk tier holds the newer formats.
	if lookup.Found() || s.Disk == nil {
		return lookup
	}

	newer := req.lookUpIn(ctx, s.Disk, req.fetchKey()+newerFormats, now)
	if !newer.Found() {
		return lookup
	}

	// A record without a long body is the header of a file in parts. It is no response that a client could get.
	if !isInBodyFile(newer.response.Body) {
		lookup.head = new(newer)
		return lookup
	}

	newer.writes = lookup.writes
	return newer
}

// lookUpOlderFormats is lookUpFrom for the first two keys only.
func (s *storage) lookUpOlderFormats(ctx context.Context, from store.Store, req *Request, now func() time.Time) Lookup {
	// The count is read first, so that a flight notices any write that the reads below have missed.
	writes := s.writes.of(req.fetchKey())
	lookup := req.lookUpIn(ctx, from, req.Key, now)

	// A neighbour may have written to memcached, or the disk's own record has been copied there without a label.
	if lookup.foreign && lookup.tier != store.TierDisk && s.Disk != nil {
		own := req.lookUpIn(ctx, s.Disk, req.Key, now)
		if own.Found() && !own.foreign {
			lookup = own
			lookup.hidden = true
		}
	}

	// A long body is stored once for all hostnames.
	if !lookup.Found() && req.fileKey != "" {
		long := req.lookUpIn(ctx, s.Disk, req.fileKey, now)
		if long.Found() {
			lookup = long
		}
	}

	lookup.writes = writes
	return lookup
}

// lookUpIn reads one key, and the request's variant if that key holds an index.
func (req *Request) lookUpIn(ctx context.Context, from store.Store, key string, now func() time.Time) Lookup {
	stored, tier, found := from.Get(ctx, key)
	if !found {
		return Lookup{}
	}

	if req.Kind.UsesVary() && stored.Variants() {
		index := stored
		stored, tier, found = from.Get(ctx, variantKey(index, rfc9111.VaryKey(index.Vary, req.ClientHeader)))
		if !found {
			return Lookup{response: index, variants: true}
		}
	}

	if !req.mayUse(stored) {
		return Lookup{}
	}

	// Versions up to 0.10.0 have stored a page with the cookie of the client that fetched it.
	if rfc9111.Cookies(stored.Header) != nil {
		if rfc9111.BeginsSession(stored.Header) {
			return Lookup{}
		}
		stored = withoutCookies(stored)
	}

	if !req.Origins.owns(stored, tier) {
		return req.evaluateForeign(stored, tier, now)
	}
	return req.evaluateStored(stored, tier, now)
}

// withoutCookies returns a copy of a stored response that sets no cookie.
func withoutCookies(stored *store.Response) *store.Response {
	page := *stored
	page.Header = stored.Header.Clone()
	rfc9111.RemoveCookies(page.Header)
	return &page
}

// variantKey includes the time of the variant index, so that deleting the index invalidates all variants.
func variantKey(index *store.Response, variant string) string {
	return index.Key + "\n" + strconv.FormatInt(index.ResponseTime.UnixNano(), 36) + "\n" + variant
}

// mayUse reports whether a record can serve the request at all, whatever its age.
func (req *Request) mayUse(stored *store.Response) bool {
	// An index is no response, and only a kind that uses Vary follows it.
	if stored.Variants() {
		return false
	}

	// The key has been invalidated, but a tier has failed to delete the response.
	if stored.ResponseTime.Before(req.invalidated) {
		return false
	}

	// The origins' data has changed since the response was stored.
	if req.hasOtherData(stored.Header) {
		return false
	}

	// Versions up to 0.8.0 have stored a proxy's page as an endpoint's answer.
	if req.ForData && provenance.IsPage(stored.Status, stored.Header) {
		return false
	}

	// mirrornet 0.7.0 has stored a mirrored site's 404s and redirects, also those of an outage.
	if stored.Status >= http.StatusMultipleChoices && req.isUnstorableDenial(stored.Status, stored.Header) {
		return false
	}

	// Outside the catalogue, the response may have been fetched with a client's credentials.
	if req.Kind.UsesVary() {
		return safeToShare(stored)
	}
	return true
}

// anonymous tags a response that has no explicit lifetime and was requested without credentials. An older mirrornet
// also stored such responses for requests with credentials, so an untagged one may be private.
const anonymous = "anonymous"

// safeToShare reports whether a stored response without a catalogue entry may be used.
func safeToShare(r *store.Response) bool {
	return slices.Contains(r.Tags, anonymous) || rfc9111.StatesLifetime(ForRules(r))
}

// evaluateStored decides how a stored response may serve the request, by its age, its directives and the purges.
func (req *Request) evaluateStored(stored *store.Response, tier store.Tier, now func() time.Time) Lookup {
	lookup := Lookup{response: stored, tier: tier}
	lookup.reuse = rfc9111.Evaluate(req.rules(), ForRules(stored), req.Policy, now())

	// Not even a validation would make the response usable. Cache-Status still tells the client why.
	if lookup.reuse.Verdict == rfc9111.Miss {
		return lookup.WithoutResponse()
	}

	// htslib's opening of a file is always validated (file_versions.go). A stored 404 for a CSI index is exempt,
	// because it exists to save that trip to the site.
	if req.opensFile() && !req.isAbsentCSI(stored.Status) {
		lookup = lookup.unconfirmed()
	}

	if stored.ResponseTime.Before(req.StaleBefore) && !lookup.reuse.OnlyIfCached {
		lookup = lookup.unconfirmed()
	}

	lookup.reuse.StaleIfError = req.mayReplaceError(stored, lookup.reuse)
	lookup = req.AfterPurges(lookup, now)

	// A partial response serves only some ranges. For all other purposes, the request has missed.
	if lookup.Status() == http.StatusPartialContent {
		lookup.response = nil
		lookup.partial = stored
		lookup.reuse.Fwd = "partial"
	}
	return lookup
}

// mayReplaceError reports whether a stored response may be served if the sources fail. reuse is RFC 9111's view of it.
func (req *Request) mayReplaceError(stored *store.Response, reuse rfc9111.Reuse) bool {
	// The client is an edge that has purged this response, and would store it again as fresh.
	if req.NoFallback {
		return false
	}
	if reuse.StaleIfError {
		return true
	}

	// The time for stale-if-error is over. A lasting response serves at any age, unless it forbids all stale use.
	if req.isLasting() {
		return req.mayEverBeStale(stored)
	}

	// A response that counts as fresh even now does so by the client's max-stale. It is a hit, so no source can fail,
	// and the slow checks below are saved.
	if reuse.Verdict == rfc9111.Fresh {
		return false
	}

	// A site's file with a validator serves at any age too, unless the site has set a limit of its own.
	if !req.isSiteFile(stored) || statesStaleIfError(stored.Header) {
		return false
	}
	return req.mayEverBeStale(stored)
}

// isSiteFile reports whether a stored response is a site's file that a 304 can confirm.
func (req *Request) isSiteFile(r *store.Response) bool {
	return req.Kind.TracksVersions() && hasValidator(r)
}

// hasValidator reports whether a response has an ETag or a Last-Modified.
func hasValidator(r *store.Response) bool { return len(rfc9111.ConditionalHeader(ForRules(r))) > 0 }

func statesStaleIfError(h http.Header) bool {
	directives := strings.ToLower(strings.Join(h["Cache-Control"], ","))
	return strings.Contains(directives, "stale-if-error")
}

// mayEverBeStale reports whether the directives of a response allow serving it a second after it has expired.
func (req *Request) mayEverBeStale(r *store.Response) bool {
	// A response may arrive long expired, as from a slow server or another cache. So this copy arrives without an age,
	// at the time of its Date.
	young := rfc9111.Response{Status: r.Status, Header: r.Header.Clone(), ResponseTime: r.ResponseTime}
	young.Header.Del("Age")
	if date, ok := rfc9111.ParseDate(r.Header.Get("Date")); ok {
		young.ResponseTime = date
	}

	lifetime, _ := rfc9111.FreshnessLifetime(young)
	justExpired := young.ResponseTime.Add(lifetime + time.Second)
	return rfc9111.Evaluate(req.rules(), young, req.Policy, justExpired).StaleIfError
}

// ForRules converts a stored response for package rfc9111.
func ForRules(r *store.Response) rfc9111.Response {
	return rfc9111.Response{Status: r.Status, Header: r.Header,
		RequestTime: r.RequestTime, ResponseTime: r.ResponseTime, ClockSet: r.ClockSet}
}
