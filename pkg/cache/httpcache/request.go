package httpcache

import (
	"cmp"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/htslib"
	"mirrornet/pkg/util/ttlmap"
)

// ConditionalHeaders are the request headers that can lead to an incomplete or empty response.
var ConditionalHeaders = [...]string{"If-None-Match", "If-Modified-Since", "If-Match", "If-Unmodified-Since",
	"If-Range", "Range"}

// Request describes how to look up and fetch one response. A rule that holds for all requests of a kind is a method of
// [Kind], and no switch here.
type Request struct {
	Kind Kind
	Key  string // set by [Cache.SetKey]
	// Dataset selects the purges that apply. It is empty for the default dataset.
	Dataset string
	// Origins are those of the dataset when the request arrived. Nil accepts the stored responses of any.
	Origins *Origins
	// Since is the position of the purge log before any source was contacted. If it is nil, SetKey sets it.
	Since *purge.Position
	// InBatch, if not zero, describes the request as an element of a batch. Purges that match it apply too.
	InBatch InBatch
	// KeyHeaders, if not nil, are the headers that Key covers. A response that varies by another is not stored.
	KeyHeaders []string

	Method       string
	Target       string
	Header       http.Header // sent to sources; a hit does not need it
	Body         []byte      // of a safe POST
	Long         bool        // as in [fetch.Request]
	ForData      bool        // the same
	ClientHeader http.Header // supplies request directives and the values for Vary
	Client       netip.Addr
	Interim      func(status int, h http.Header) // receives 1xx responses; may be nil
	Htslib       *htslib.Request                 // nil unless the request is a strict GET of that library

	Endpoint      *apispec.Endpoint // the catalogue entry, or nil
	Data          Data              // nil accepts any
	Tags          []string
	Policy        rfc9111.Policy // begins as [Kind.Policy]
	NeedsFullBody bool           // the caller cannot use a stream, as for a range or JSONP
	Range         string         // that the client of a GET wants, or empty

	// Lasting keeps a response until it is evicted, and serves it at any age if the sources fail. A mirror sets
	// it, and a [File] needs no such switch.
	Lasting bool
	// StaleBefore makes the responses that were stored before it stale, except for a request with only-if-cached.
	StaleBefore time.Time
	// NoFallback forbids serving a stored response in place of a failed fetch, or the result of a fetch that began
	// before the request. See [NoFallbackDirective].
	NoFallback bool

	fileKey       string // set by [Cache.SetFileKey]
	purges        *purge.Log
	withdrawals   *ttlmap.Map[time.Time]
	invalidations uint64          // the higher of the two keys' counts when the request arrived
	writes        uint64          // of the key before [Cache.Peek]
	invalidated   time.Time       // older responses are invalid, even if a tier failed to delete them
	partial       *store.Response // a partial response stored under the key
}

// Data is the data that a request expects. A response with other data is not stored, and not read from the store.
type Data interface {
	// Matches reports whether a response with this header has the data.
	Matches(http.Header) bool
	// Fingerprint changes whenever the data does.
	Fingerprint() string
}

func (req *Request) rules() rfc9111.Request {
	return rfc9111.Request{Method: req.Method, Header: req.ClientHeader}
}

// OnlyIfCached reports whether the client forbids contacting a source.
func (req *Request) OnlyIfCached(now time.Time) bool {
	return len(req.ClientHeader["Cache-Control"]) > 0 &&
		rfc9111.Evaluate(req.rules(), rfc9111.Response{}, req.Policy, now).OnlyIfCached
}

// OwnerKey returns the key that selects an owner node. It does not depend on the hostname, so it is the same in all
// regions.
func (req *Request) OwnerKey() string {
	if req.Kind.UsesVary() && req.Key != "" {
		return req.Target
	}
	return req.Key
}

// AcceptsCaches reports whether a sibling's or parent's cache may serve the request. The request must have no cache
// directives or Authorization, and this node must not have invalidated its key.
func (req *Request) AcceptsCaches() bool {
	for _, name := range [...]string{"Cache-Control", "Pragma", "Authorization"} {
		if len(req.ClientHeader[name]) > 0 && (name != "Cache-Control" || !req.validatesForNode()) {
			return false
		}
	}
	return req.invalidated.IsZero()
}

// AcceptsGzip reports whether the client takes a body as gzip.
func (req *Request) AcceptsGzip() bool { return respond.AcceptsGzip(req.ClientHeader) }

func (req *Request) isLasting() bool { return req.Lasting || req.Kind.OutlastsOutages() }

func (req *Request) hasOtherData(h http.Header) bool { return req.Data != nil && !req.Data.Matches(h) }

// collapseKey groups the requests that may wait for each other. Requests with credentials form their own groups, so
// that their private responses do not disable collapsing for other clients.
func (req *Request) collapseKey() string {
	key := req.fetchKey()

	switch {
	case req.rules().NoStore():
		return key + "\nno-store"
	case req.NoFallback:
		return key + "\nno fallback"
	case req.ClientHeader.Get("Authorization") != "":
		return key + "\nauthorized"
	case req.Kind.UsesVary() && rfc9111.CredentialField(req.ClientHeader) != "":
		return key + "\ncredentials"
	}
	return key
}

// fetchKey is equal for requests that the sources cannot tell apart.
func (req *Request) fetchKey() string { return cmp.Or(req.fileKey, req.Key) }

// canShare reports whether resp, which was obtained for another request, may also serve req (RFC 9111 §4).
func (req *Request) canShare(resp *Response, now time.Time) bool {
	switch {
	case resp.alwaysShared:
		return true
	case !req.Kind.UsesVary():
		return resp.storable || resp.FromStore
	case req.predatesWithdrawal(resp.Entry.Status, resp.Entry.RequestTime, resp.Entry.Header):
		return false
	case resp.Stream != nil && resp.Stream.Filed() && req.NeedsSite(): // the download may have begun long ago
		return false
	case resp.Stream != nil && resp.Stream.Filed() && req.Kind == File &&
		now.Sub(resp.Entry.ResponseTime) > resp.Reuse.TTL:
		return false
	case resp.FromStore:
		return req.CanReuse(resp, now)
	}
	return resp.answersOthers && rfc9111.AnswersOthers(req.rules(), ForRules(resp.Entry), req.Policy)
}

// CanReuse reports whether a cached response, fresh or stale, may serve req.
func (req *Request) CanReuse(resp *Response, now time.Time) bool {
	if !req.Kind.UsesVary() {
		return true
	}
	return rfc9111.Evaluate(req.rules(), ForRules(resp.Entry), req.Policy, now).Verdict != rfc9111.Miss
}

// keyCovers reports whether the key covers every header that the response varies by.
func (req *Request) keyCovers(response http.Header) bool {
	if req.KeyHeaders == nil {
		return true
	}
	names, star := rfc9111.VaryFields(response)
	return !star && !slices.ContainsFunc(names, func(name string) bool {
		return name != "Accept-Encoding" && !slices.Contains(req.KeyHeaders, name)
	})
}
