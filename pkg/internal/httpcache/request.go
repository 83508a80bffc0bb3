package httpcache

import (
	"context"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/turns"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
	"mirrornet/pkg/tracing"
)

// DefaultStaleIfError applies to responses without a stale-if-error directive. RFC 9111 §4.2.4 lets a
// disconnected cache serve
// stale responses, and a stale response is more useful than an error.
const DefaultStaleIfError = 24 * time.Hour

// ConditionalHeaders are the request headers that can lead to an incomplete or empty response.
var ConditionalHeaders = [...]string{"If-None-Match", "If-Modified-Since", "If-Match", "If-Unmodified-Since",
	"If-Range", "Range"}

// Request describes how to look up and fetch one response.
type Request struct {
	Key string // set by [Cache.SetKey]
	// Dataset selects the purges that apply. It is empty for the default dataset.
	Dataset string
	// Since is the position of the purge log before any source was contacted. If it is nil, SetKey sets it.
	Since *purge.Position
	// InBatch, if not zero, describes the request as an element of a batch. Purges that match it apply too.
	InBatch InBatch
	// KeyHeaders, if not nil, are the headers that Key covers. A response that varies by another is not stored.
	KeyHeaders []string

	Method       string
	Target       string
	Header       http.Header // sent to sources; may be nil until [Backend.Prepare]
	Body         []byte      // of a safe POST
	ClientHeader http.Header // supplies request directives and the values for Vary
	Client       netip.Addr
	Interim      func(status int, h http.Header) // receives 1xx responses; may be nil

	Endpoint      *apispec.Endpoint // the catalogue entry, or nil
	Release       string            // the expected data release; empty accepts any
	Tags          []string
	Policy        rfc9111.Policy
	Strict        bool // follow RFC 9111 only, without the mirror network's own rules
	ShareErrors   bool // collapsed requests share a 5xx or 429 response
	NeedsFullBody bool // the caller cannot use a stream, as for a range or JSONP
	// ByVary stores variants under the key, selected by Vary. Otherwise the key alone determines the response.
	ByVary bool

	Fingerprints  apispec.Fingerprints // the expected content of Release; empty accepts any
	OtherReleases []string             // of single species; as good as Release
	// Leader names the origin that may differ from Release and Fingerprints because its data has just changed.
	// Other sources that differ are standbys. Empty means that there are no standbys.
	Leader string

	// Lasting keeps a response until it is evicted, and serves it at any age if the sources fail.
	Lasting bool
	// NoFallback forbids serving a stored response in place of a failed fetch, or the result of a fetch that began
	// before the request. See [NoFallbackDirective].
	NoFallback bool
	// StaleAfter, if not zero, replaces [Config.StaleAfter].
	StaleAfter time.Duration

	// FromMirror means that an origin may wait for another server. If a stale response would do, the client waits
	// only briefly, and the fetch continues in the background.
	FromMirror bool
	// Patience, if not zero, replaces [Settings.Timeout] because the origins need that long.
	Patience time.Duration

	Backend     Backend
	OriginsDown bool // every origin is known to be unreachable
	OriginsSlow bool // every origin that responds is known to be slow
	Overloaded  bool // only the store and siblings may be used

	purges      *purge.Log
	version     uint64          // of the key when the request arrived
	writes      uint64          // of the key before [Cache.Peek]
	invalidated time.Time       // older responses are invalid, even if a tier failed to delete them
	parts       *store.Response // an incomplete response stored under the key
	fallback    lookup          // for [Request.Fallback]
	span        *tracing.Span   // the parent of background work; may be nil
}

// Backend connects a Request to its sources. A fresh hit calls none of its methods.
// Stages, OriginStage and Do may be called on other goroutines, also after [Cache.Get] has returned.
type Backend interface {
	// Prepare sets Request.Header. It is called before the other methods.
	Prepare()
	// AwaitTurn waits until the client may use a source. If it fails, the client gets a stale response or the error.
	AwaitTurn(context.Context) (turns.Turn, error)
	// BeforeFetch is called when the client is about to wait for a source.
	BeforeFetch()
	// Stages returns a new list of the stages to try, in order. If shared is false, other caches cannot help.
	Stages(shared bool) []Stage
	// OriginStage returns a stage with only the origins, according to their latest health.
	OriginStage() Stage
	// Do sends a request like [fetch.Client.Do].
	Do(context.Context, []fetch.Source, fetch.Request) (*fetch.Answer, error)
}

func (p *Request) rules() rfc9111.Request {
	return rfc9111.Request{Method: p.Method, Header: p.ClientHeader}
}

// OnlyIfCached reports whether the client forbids contacting a source.
func (p *Request) OnlyIfCached(now time.Time) bool {
	return len(p.ClientHeader["Cache-Control"]) > 0 &&
		rfc9111.Evaluate(p.rules(), rfc9111.Response{}, p.Policy, now).OnlyIfCached
}

// OwnerKey returns the key that selects an owner node. It does not depend on the hostname, so it is the same in all
// regions.
func (p *Request) OwnerKey() string {
	if p.ByVary && p.Key != "" {
		return p.Target
	}
	return p.Key
}

// AcceptsCaches reports whether a sibling's or parent's cache may serve the request. The request must have no cache
// directives or Authorization, and this node must not have invalidated its key.
func (p *Request) AcceptsCaches() bool {
	for _, name := range [...]string{"Cache-Control", "Pragma", "Authorization"} {
		if len(p.ClientHeader[name]) > 0 {
			return false
		}
	}
	return p.invalidated.IsZero()
}

// KeepsCredentials reports whether the sources may receive the request's cookies and Authorization.
func (p *Request) KeepsCredentials(sources ...fetch.Source) bool {
	h := fetch.WithoutCredentials(p.Header, sources)
	return len(h["Authorization"]) == len(p.Header["Authorization"]) && len(h["Cookie"]) == len(p.Header["Cookie"])
}

// otherRelease reports whether a response belongs to a different release than the catalogue, or to different content
// of the same release.
func (p *Request) otherRelease(h http.Header) bool {
	release := h.Get(apispec.ReleaseField)
	if release == "" || p.Release == "" || p.Strict {
		return false
	}

	served := release == p.Release || slices.Contains(p.OtherReleases, release)
	return !served || !p.Fingerprints.Match(h.Get(apispec.FingerprintField))
}

// fromStandby reports whether a response has other data than the catalogue, and does not come from the leading origin.
func (p *Request) fromStandby(a *fetch.Answer) bool {
	return p.Leader != "" && a.Source.Name != p.Leader && p.otherRelease(a.Response.Header)
}

// collapseKey groups the requests that may wait for each other. Requests with credentials form their own
// groups, so that
// their private responses do not disable collapsing for other clients.
func (p *Request) collapseKey() string {
	switch {
	case p.rules().NoStore():
		return p.Key + "\nno-store"
	case p.NoFallback:
		return p.Key + "\nno fallback"
	case p.ClientHeader.Get("Authorization") != "":
		return p.Key + "\nauthorized"
	case p.ByVary && rfc9111.CredentialField(p.ClientHeader) != "":
		return p.Key + "\ncredentials"
	}
	return p.Key
}

// canShare reports whether f, which was obtained for another request, may also serve p (RFC 9111 §4).
func (p *Request) canShare(f *Response, now time.Time) bool {
	switch {
	case f.common:
		return true
	case !p.ByVary:
		return f.storable || f.FromStore
	case f.FromStore:
		return p.canReuse(f, now)
	}
	return f.shared && rfc9111.AnswersOthers(p.rules(), ForRules(f.Entry), p.Policy)
}

// canReuse reports whether a cached response, fresh or stale, may serve p.
func (p *Request) canReuse(f *Response, now time.Time) bool {
	return !p.ByVary || rfc9111.Evaluate(p.rules(), ForRules(f.Entry), p.Policy, now).Verdict != rfc9111.Miss
}

// keyCovers reports whether the key covers every header that the response varies by.
func (p *Request) keyCovers(response http.Header) bool {
	if p.KeyHeaders == nil {
		return true
	}
	names, star := rfc9111.VaryFields(response)
	return !star && !slices.ContainsFunc(names, func(name string) bool {
		return name != "Accept-Encoding" && !slices.Contains(p.KeyHeaders, name)
	})
}
