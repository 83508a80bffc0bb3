package httpcache

import (
	"net/http"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
)

// This file has the rules for whether a fetched response is stored, and whether other waiters may get it. newResponse
// records the outcome in three fields of the [Response]:
//
//	storable  answersOthers  alwaysShared  example                            is stored  the other waiters
//	yes       yes            any           a 200 with max-age                 yes        get it
//	yes       no             no            a 200 with no-cache, for a Site    yes        fetch their own
//	no        no             yes           a catalogue endpoint's 500         no         get it
//	no        no             no            a 200 with "private"               no         fetch their own
//
// Four kinds of response are alwaysShared even if they say "private": a 5xx or 429 under [Kind.SharesErrors], a
// transient response, a mirrored site's denial, and a catalogue endpoint's response with other data.
//
// prepareDownload clears the first two fields if a body is too long for memory and gets no body file. Finally, each
// waiter decides for itself, in canShare (request.go). None of them gets the cookies; see [Response.Cookies].

// OfOtherData is the detail in Cache-Status of a response that is not stored, because it has other data than expected.
const OfOtherData = "another release than the catalogue's"

// tooLong is a detail in Cache-Status.
const tooLong = "too long to store"

// decideStorable sets resp.storable. For a response that is not storable, it puts the reason into resp.Detail, and sets
// resp.alwaysShared if the waiters may have it nevertheless.
func (l *loader) decideStorable(req *Request, lookup Lookup, resp *Response, got *incoming) {
	// The sender has made the response for the waiting requests only, such as a batch with stale elements.
	if got.transient {
		resp.alwaysShared = true
		return
	}

	// The stated length shows already that the body will not fit.
	if resp.Stream != nil && resp.Stream.Weight() > l.maxObject() {
		resp.Detail = tooLong
		return
	}

	if resp.FwdStatus >= 500 && !req.mayStoreServerError(lookup) {
		resp.Detail = "an error does not replace an answer"
		return
	}

	// The request holds nothing of its client, so each waiter would get the same denial.
	if req.isUnstorableDenial(resp.FwdStatus, got.Header) {
		resp.Detail = "only a file replaces a file"
		resp.alwaysShared = true
		return
	}

	// The key belongs to the expected release, so later clients would get the wrong data. Waiters for a catalogue
	// endpoint share the response, because their own fetches would bring the same.
	if resp.OtherData {
		resp.Detail = OfOtherData
		resp.alwaysShared = req.Endpoint != nil
		return
	}

	// Clients with another value of that header have the same key, and would get the wrong variant.
	if !req.keyCovers(got.Header) {
		resp.Detail = "varies by a header outside the key"
		return
	}

	resp.storable, resp.Detail = rfc9111.Storable(req.rules(), got.Response, req.Policy)
}

// mayStoreServerError reports whether a 5xx is stored if its header allows that, as RFC 9111 has it.
func (req *Request) mayStoreServerError(lookup Lookup) bool {
	// The error would overwrite the stored response, which clients need during this very outage.
	if lookup.response != nil {
		return false
	}

	// The error may lack Vary. It would then overwrite the variant index, and hide all stored variants.
	if lookup.variants {
		return false
	}

	// The next client of a catalogue endpoint gets a new attempt, which another origin may answer.
	return req.Endpoint == nil
}

// isSharedError reports whether a status is an error that all waiters get, even if it is not storable.
func (l *loader) isSharedError(req *Request, status int, lifetimeFromCatalogue bool) bool {
	// The origin has counted the requests of one client. The other waiters have limits of their own.
	if l.ClientLimited(status) {
		return false
	}

	// A catalogue request contains nothing of its client, and the origin has not restricted the response. So each
	// waiter would get the same error.
	if lifetimeFromCatalogue && status >= 400 {
		return true
	}

	// A source that is failing or overloaded should not get a further request from each waiter.
	return req.Kind.SharesErrors() && Unusable(status)
}

// sharesWithWaiters reports whether a storable response also serves the requests that have waited for it.
func (req *Request) sharesWithWaiters(got rfc9111.Response) bool {
	// The key alone determines the response, so all waiters have asked for exactly this one.
	if !req.Kind.UsesVary() {
		return true
	}
	return rfc9111.AnswersOthers(req.rules(), got, req.Policy)
}

// DefaultFreshness sets Cache-Control from the catalogue if the API sent no caching headers.
// It reports whether it did. The endpoint may be nil.
func DefaultFreshness(endpoint *apispec.Endpoint, resp *http.Response) bool {
	if endpoint == nil {
		return false
	}

	// A Cache-Control in a 304 would overwrite that of the stored response.
	if resp.StatusCode == http.StatusNotModified {
		return false
	}
	if hasCachingHeaders(resp.Header) {
		return false
	}

	resp.Header.Set("Cache-Control", endpoint.Freshness.CacheControl(resp.StatusCode))
	return true
}

func hasCachingHeaders(h http.Header) bool {
	return h.Get("Cache-Control") != "" || h.Get("Expires") != ""
}

// keepAbsentCSI gives a lifetime to the 404 for an index in the format CSI, if its site has given none. htslib asks
// for two such indexes before each read of a file, and most files have neither. Each would cost a trip to the site.
func (req *Request) keepAbsentCSI(resp *http.Response) {
	if req.isAbsentCSI(resp.StatusCode) && !hasCachingHeaders(resp.Header) {
		resp.Header.Set("Cache-Control", "max-age=300")
	}
}

// isAbsentCSI reports whether a status says that a site has no CSI index at the request's target.
func (req *Request) isAbsentCSI(status int) bool {
	return req.Kind.TracksVersions() && IsAbsentCSI(req.Target, status)
}
