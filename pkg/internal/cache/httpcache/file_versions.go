package httpcache

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/internal/htslib"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// A reader of a file must get one version of it. So a request is validated at the site, however fresh the stored copy
// is, if it is htslib's opening of a file or if it might come upon a missing part after its response has begun.

const (
	// validateAtSite is the Cache-Control with which a node asks for that. Unlike a client's directives, it takes the
	// usual way through other nodes, so that they learn of a new version too.
	validateAtSite = "max-age=0, mirror-file"
	// passRangesFor is how long the ranges of a file are passed on after a conflict of its versions.
	passRangesFor = 24 * time.Hour
)

// NeedsSite reports whether a stored response serves the request only if the site confirms it, or fails.
func (req *Request) NeedsSite() bool { return req.opensFile() || req.validatesForNode() }

func (req *Request) opensFile() bool {
	return req.Htslib != nil && req.Range == "" && !req.OnlyIfCached(time.Time{})
}

func (req *Request) opensInParts() bool { return req.opensFile() && htslib.SeeksIn(req.Target) }

func (req *Request) validatesForNode() bool {
	return req.Strict && slices.Equal(req.ClientHeader["Cache-Control"], []string{validateAtSite})
}

// unconfirmed returns the lookup of a request that must validate what it has found.
func (lookup Lookup) unconfirmed() Lookup {
	lookup.reuse.Verdict, lookup.reuse.Fwd = rfc9111.Validate, cmp.Or(lookup.reuse.Fwd, "request")
	return lookup
}

// noteFetched compares a flight's response with the stored one. htslib may leave before the new version is stored, and
// its ranges must not come from the old one then.
func (c *Cache) noteFetched(ctx context.Context, req *Request, stored Lookup, resp *Response) {
	old := cmp.Or(stored.fileHead().response, stored.response)
	isNew := resp.FwdStatus != http.StatusNotModified && !Unusable(resp.FwdStatus) && !resp.Reserve
	if !req.Strict || old == nil || !isNew || isSameVersion(old, resp.Entry) {
		return
	}

	c.noteChange(ctx, req, req.opensInParts() && versionsConflict(old, resp.Entry, false))
	if req.NeedsSite() {
		c.storage.delete(ctx, req.Key)
		c.storage.delete(ctx, req.fetchKey()) // parts may lie beneath a whole copy
	}
}

// isOvertaken reports whether a later request has stored parts of another version than a download's.
func (c *Cache) isOvertaken(ctx context.Context, req *Request, download *store.Response) bool {
	head := c.storage.lookUp(context.WithoutCancel(ctx), req).fileHead().response
	return head != nil && head.RequestTime.After(download.RequestTime) && !isSameVersion(head, download)
}

func isSameVersion(a, b *store.Response) bool {
	return validatorOf(a.Header) != "" && versionOf(a) == versionOf(b)
}

// versionsConflict reports whether a version looks like another machine's copy. A replacement has a later date and
// another length. If a response is being cut, it must show both.
func versionsConflict(old, next *store.Response, cuts bool) bool {
	oldDate, _ := rfc9111.ParseDate(old.Header.Get("Last-Modified"))
	nextDate, _ := rfc9111.ParseDate(next.Header.Get("Last-Modified"))

	notLater, sameLength := !nextDate.After(oldDate), lengthIn(old) == lengthIn(next)
	return validatorOf(next.Header) != "" && ((notLater && sameLength) || (cuts && (notLater || sameLength)))
}

// noteChange removes the indexes of a file that has another version, so that no outage pairs them with that.
func (c *Cache) noteChange(ctx context.Context, req *Request, conflict bool) {
	if conflict && !c.passesRanges(req) {
		c.withoutParts.Add(req.collapseKey(), passRangesFor, c.Settings().Now())
		c.Settings().Logger.Warn("passing on the ranges of a file whose versions conflict; "+
			"the site's machines may have different ETags", "target", req.Target, "for", passRangesFor.String())
	}

	file, _, _ := strings.Cut(req.Target, "?")
	for _, index := range htslib.Indexes(file) {
		for _, key := range [...]string{req.Key, req.fileKey} {
			if before, after, found := strings.Cut(key, file); found {
				c.storage.delete(ctx, before+index+after)
			}
		}
	}
}

func (c *Cache) passesRanges(req *Request) bool {
	return c.withoutParts.Has(req.collapseKey(), c.Settings().Now())
}
