// Package provenance tells a source's own response from one that another program has sent in its place, such as a
// proxy's maintenance page or the 404 of a router without a backend. Such a response is foreign, and counts as none.
//
// Each kind of source puts a mark on its responses, and has one document that only it serves, its proof (proof.go).
// A response is foreign only if two signs agree:
//
//  1. An endpoint's data was asked for, and a web page or a redirect has come that no origin has labelled.
//  2. The response lacks a mark that its source has sent before, and the source's proof is replaced in the same way.
//
// A missing mark alone is never enough, because a proxy may strip it, or leave some paths to another server. If the
// rule cannot tell, it believes the source. So it believes a stub that spares the proof, one whose proof takes too
// long, and one that was there before this process saw a mark.
//
// Only a status that makes a claim about the data is judged. A 401 or a 503 is true whoever sends it.
package provenance

import (
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// Foreign is the error for a response that is not its source's own. Its fields are safe to publish.
type Foreign struct {
	Status int
	Type   string // the media type; empty if the response has no valid one
}

// maxType limits the length of [Foreign.Type].
const maxType = 64

// Describe returns the error for a response that is known to be foreign.
func Describe(resp *http.Response) *Foreign {
	mediaType, _, _ := mime.ParseMediaType(resp.Header.Get("Content-Type")) // an invalid type gives ""
	if len(mediaType) > maxType {
		mediaType = ""
	}
	return &Foreign{Status: resp.StatusCode, Type: mediaType}
}

func (f *Foreign) Error() string { return "another server answers in its place, with " + f.What() }

// What says what has come, as in "status 200 and type text/html".
func (f *Foreign) What() string {
	if f.Type == "" {
		return fmt.Sprintf("status %d and no type", f.Status)
	}
	return fmt.Sprintf("status %d and type %s", f.Status, f.Type)
}

// A claim is what a client concludes about its data from a status.
type claim uint8

const (
	noClaim claim = iota
	isHere
	hasMoved
	isUnknown  // Ensembl answers an unknown ID with 400
	isNotFound // differs from isUnknown, because Ensembl's server answers a request for the catalogue with 404
	isGone
)

func claimOf(status int) claim {
	switch {
	// A proxy may drop any header from a 304, and the stored response is the source's own.
	case status == http.StatusNotModified:
		return noClaim

	// A web server that shows a static page for every path refuses a POST with 405.
	case status/100 == 2, status == http.StatusMethodNotAllowed:
		return isHere

	case status/100 == 3:
		return hasMoved
	case status == http.StatusBadRequest:
		return isUnknown
	case status == http.StatusNotFound:
		return isNotFound
	case status == http.StatusGone:
		return isGone
	}
	return noClaim
}

// MayBeForeign reports whether the rule judges a status at all.
func MayBeForeign(status int) bool { return claimOf(status) != noClaim }

// IsPage is the rule's first case. It reports whether a response to a request for data is a web page or a redirect
// instead. It needs only the header, so it also judges a stored response.
func IsPage(status int, h http.Header) bool {
	if claimOf(status) == hasMoved {
		return !IsLabelled(h)
	}

	// Other errors may be the request's own fault, as when nginx finds its URL too long.
	if status/100 != 2 && status != http.StatusNotFound {
		return false
	}
	return isHTML(h) && !IsLabelled(h)
}

func isHTML(h http.Header) bool {
	values := h["Content-Type"]
	if len(values) == 0 {
		return false
	}

	mediaType, _, _ := strings.Cut(values[0], ";")
	mediaType = strings.TrimSpace(mediaType)
	return strings.EqualFold(mediaType, apispec.HTML) || strings.EqualFold(mediaType, "application/xhtml+xml")
}

// AsksForData reports whether no server of the API would answer a request with HTML. r is that request as the catalogue
// reads it, and target and h are what the source gets.
func AsksForData(r apispec.Request, target *url.URL, h http.Header) bool {
	if r.Endpoint == nil || r.Format == apispec.HTML || r.ErrorFormat == apispec.HTML {
		return false
	}

	// Ensembl's server sends HTML unless the request names a format.
	return namesFormat(target, h, r.Format)
}

// namesFormat reports whether a request names a media type, in any of the ways that Ensembl's API allows.
func namesFormat(target *url.URL, h http.Header, format string) bool {
	if strings.Contains(h.Get("Accept"), format) || strings.Contains(h.Get("Content-Type"), format) {
		return true
	}

	_, byExtension := apispec.CutExtension(target.EscapedPath(), target.RawQuery, h)
	return byExtension == format || apispec.ParseQuery(target.RawQuery).Get("content-type") == format
}

// HasCredentials reports whether a request's header may hold a client's login.
func HasCredentials(h http.Header) bool { return len(h["Authorization"]) > 0 || len(h["Cookie"]) > 0 }
