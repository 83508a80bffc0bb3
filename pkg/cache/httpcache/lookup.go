package httpcache

import (
	"net/http"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
)

// Lookup is the result of reading the store. Its fields say what the store holds for the request:
//
//	the store holds                       response     variants  partial  head
//	nothing that the request may use      nil          false     nil      nil
//	a complete response, fresh or stale   that         false     nil      nil
//	only other variants                   their index  true      nil      nil
//	a partial response (partial.go)       nil          false     that     nil
//	a file in parts (parts.go)            nil          false     nil      the lookup of the file's head
//
// The last row may also be combined with one of the two before it. [Flight.Fetch] gets the third row without the index:
// variants is true, and response is nil.
type Lookup struct {
	response *store.Response
	variants bool
	partial  *store.Response
	head     *Lookup

	tier   store.Tier    // of response or partial
	reuse  rfc9111.Reuse // of response or partial
	writes uint64        // the key's write count before the read

	withdrawn bool // see [Lookup.Withdrawn]
	foreign   bool // the key has a record of other origins; if that is the response, it must be confirmed (origins.go)
	hidden    bool // the response is from the disk, and a tier above has such a record
}

// Found reports whether a complete response is stored, fresh or stale.
func (lookup Lookup) Found() bool { return lookup.response != nil && !lookup.variants }

// Fresh reports whether the stored response may be served as it is.
func (lookup Lookup) Fresh() bool { return lookup.Found() && lookup.reuse.Verdict == rfc9111.Fresh }

// Freshness returns how fresh the stored response is, for [Decide].
func (lookup Lookup) Freshness() Freshness {
	switch {
	case !lookup.Found():
		return Nothing
	case lookup.reuse.Verdict == rfc9111.Fresh:
		return Fresh
	case lookup.reuse.Verdict == rfc9111.StaleWhileRevalidate:
		return Revalidatable
	case lookup.reuse.StaleIfError:
		return Stale
	}
	return Nothing
}

// StaleIfError reports whether the stored response may be served in place of an error.
func (lookup Lookup) StaleIfError() bool { return lookup.StaleCopy().Replaces(Failed) }

// StaleCopy returns the kind of stale copy that the request can fall back on, for [StaleCopy.Replaces].
func (lookup Lookup) StaleCopy() StaleCopy {
	switch {
	case !lookup.Found(), !lookup.reuse.StaleIfError:
		return NoStaleCopy
	case lookup.response.Status == http.StatusOK:
		return StaleAnswer
	}
	return StaleOther
}

// Status returns the status of the stored response, or 0.
func (lookup Lookup) Status() int {
	if !lookup.Found() {
		return 0
	}
	return lookup.response.Status
}

// Hit returns the stored response, for a request that no source has seen. detail goes into Cache-Status.
func (lookup Lookup) Hit(detail string) *Response {
	return &Response{Entry: lookup.response, Hit: true, FromStore: true, Tier: lookup.tier,
		Reuse: lookup.reuse, Detail: detail}
}

// WithoutResponse returns the Lookup of a request that must not be conditional.
func (lookup Lookup) WithoutResponse() Lookup { return Lookup{reuse: lookup.reuse} }

// InParts reports whether the header of a file that is stored in parts was found.
func (lookup Lookup) InParts() bool { return lookup.head != nil }

// PartsHeader returns that header. InParts must be true.
func (lookup Lookup) PartsHeader() http.Header { return lookup.head.response.Header }

// fileHead returns the lookup of that header, which has found nothing if there is none.
func (lookup Lookup) fileHead() Lookup {
	if lookup.head == nil {
		return Lookup{}
	}
	return *lookup.head
}

// longKey returns the key of the stored long body, or of the header of a file in parts, or "". The next version may be
// stored under another key, and must then delete this one.
func (lookup Lookup) longKey() string {
	if lookup.InParts() {
		return lookup.head.response.Key
	}
	if lookup.Found() && isInBodyFile(lookup.response.Body) {
		return lookup.response.Key
	}
	return ""
}

// isInBodyFile reports whether a body is a long one, which has a file of its own in the disk tier.
func isInBodyFile(body store.Body) bool { return body.Source() != nil }
