package httpcache

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/htslib"
)

// A reader of a file must get one version of it. Two kinds of request are therefore validated at the site, however
// fresh the stored copy is:
//
//   - htslib's opening of a file, because htslib never compares the versions of its later ranges
//   - a request that might come upon a missing part after its response has begun (mayBreakOff)

const (
	// validateAtSite is the Cache-Control with which a node asks for that. Unlike a client's directives, it takes the
	// usual way through other nodes, so that they learn of a new version too.
	validateAtSite = "max-age=0, mirror-file"
	// passRangesFor is how long the ranges of a file are passed on after a conflict of its versions.
	passRangesFor = 24 * time.Hour
)

// NeedsSite reports whether a stored response serves the request only if the site confirms it, or fails.
func (req *Request) NeedsSite() bool { return req.opensFile() || req.validatesForNode() }

// OpensForHtslib reports whether the request is htslib's opening of a file, or stands for one that another node has got.
func (req *Request) OpensForHtslib() bool { return req.Htslib != nil && req.NeedsSite() }

// opensFile reports whether the request is htslib's opening of a file, and may be validated.
func (req *Request) opensFile() bool {
	if req.Htslib == nil || req.Range != "" {
		return false
	}

	// A client that forbids contacting the site gets what is stored.
	return !req.OnlyIfCached(time.Time{})
}

// opensInParts reports whether the request opens a file that htslib will seek in. That is false for a text or a
// .tbi, which htslib reads whole.
func (req *Request) opensInParts() bool { return req.opensFile() && htslib.SeeksIn(req.Target) }

// validatesForNode reports whether the request comes from another node that needs a validation at the site.
func (req *Request) validatesForNode() bool {
	return req.Kind.TracksVersions() && slices.Equal(req.ClientHeader["Cache-Control"], []string{validateAtSite})
}

// unconfirmed returns the lookup of a request that must validate what it has found.
func (lookup Lookup) unconfirmed() Lookup {
	lookup.reuse.Verdict = rfc9111.Validate
	lookup.reuse.Fwd = cmp.Or(lookup.reuse.Fwd, "request")
	return lookup
}

// noteFetched notices if a flight's response is another version of a file than the stored one.
func (c *Cache) noteFetched(ctx context.Context, req *Request, stored Lookup, resp *Response) {
	if !req.Kind.TracksVersions() || !req.mayBeNewVersion(resp) {
		return
	}

	old := cmp.Or(stored.fileHead().response, stored.response)
	if old == nil {
		req.markFirstSeen(resp)
		return
	}

	req.compareWithCopy(resp, old)
	if isSameVersion(old, resp.Entry) {
		return
	}

	// A conflict ends the use of parts, so it matters only if ranges will follow. Another site's version shows none.
	change := replacement
	if req.opensInParts() && !stored.foreign && !stored.fileHead().foreign {
		change = classifyChange(old, resp.Entry, beforeResponse)
	}
	c.noteChange(ctx, req, change)

	// htslib may leave before the new version is stored, and its ranges must not come from the old one then.
	if req.NeedsSite() {
		c.storage.delete(ctx, req.Key)
		c.storage.delete(ctx, req.fetchKey()) // also the head, which a lookup does not show if it finds a whole copy
	}
}

// mayBePaired reports whether the request is for an index, or for a file that may have one.
func (req *Request) mayBePaired() bool {
	filePath, _, _ := strings.Cut(req.Target, "?")
	return htslib.IsIndex(filePath) || htslib.Indexes(filePath) != nil
}

// markFirstSeen records in a fetched response that this node had no copy. Another node on the way may know more.
func (req *Request) markFirstSeen(resp *Response) {
	h := resp.Entry.Header
	isMarked := h[header.FirstSeen] != nil || h[header.ChangedAfter] != nil

	if req.mayBePaired() && !resp.FromStore && !isMarked && h["Date"] != nil {
		h.Set(header.FirstSeen, h.Get("Date"))
	}
}

// compareWithCopy records in a fetched response what [Response.HtslibVersion] must know of the copy that it replaces.
func (req *Request) compareWithCopy(resp *Response, old *store.Response) {
	// A stale copy that stands in for the site's response is shared, and has not changed.
	if resp.FromStore {
		return
	}
	before, h := old.Header, resp.Entry.Header

	// Unlike isSameVersion, this needs no proof. A site without validators would otherwise change with each request.
	isAlike := lengthIn(old) == lengthIn(resp.Entry) && before.Get("Etag") == h.Get("Etag") &&
		before.Get("Last-Modified") == h.Get("Last-Modified")
	if isAlike {
		resp.repeatsCopy = h.Get("Etag") != "" || h.Get("Last-Modified") != ""
		for _, name := range [...]string{header.ChangedAfter, header.FirstSeen} {
			if before[name] != nil {
				h[name] = before[name]
			}
		}
		return
	}

	// A changed file deletes its indexes on this node, but a sibling may still have one.
	if !req.mayBePaired() {
		return
	}

	// The change lies between the two dates. A file that the same job has fetched just before must still fit.
	lastSeen, _ := rfc9111.ParseDate(before.Get("Date"))
	fetched, _ := rfc9111.ParseDate(h.Get("Date"))
	changedAfter := fetched.Add(-htslib.ReadLasts)
	if lastSeen.After(changedAfter) {
		changedAfter = lastSeen
	}
	h.Set(header.ChangedAfter, changedAfter.UTC().Format(http.TimeFormat))
}

// HtslibVersion describes a response for a file or an index, so that they can be paired.
func (resp *Response) HtslibVersion() (v htslib.Version) {
	h := resp.Entry.Header
	v.Modified, _ = rfc9111.ParseDate(h.Get("Last-Modified"))
	v.Confirmed, _ = rfc9111.ParseDate(h.Get("Date"))
	v.ChangedAfter, _ = rfc9111.ParseDate(h.Get(header.ChangedAfter))
	v.FirstSeen, _ = rfc9111.ParseDate(h.Get(header.FirstSeen))

	v.Fallback = resp.FromStore || HasDetail(resp.EarlierHops, InsteadOfError)

	isNotModified := func(hop string) bool { return strings.Contains(hop, "; fwd-status=304") }
	hadCopy := resp.FwdStatus == http.StatusNotModified || resp.repeatsCopy
	v.IsNew = !v.Fallback && !hadCopy && !slices.ContainsFunc(resp.EarlierHops["Cache-Status"], isNotModified)
	return v
}

// mayBeNewVersion reports whether a fetched response can show that a file has changed.
func (req *Request) mayBeNewVersion(resp *Response) bool {
	// The source has confirmed the stored version.
	if resp.FwdStatus == http.StatusNotModified {
		return false
	}

	// A failure or a denial says nothing about the file, and neither does another node's stale copy.
	return !req.leavesCopy(resp.FwdStatus, resp.Entry.Header) && !resp.Reserve
}

// hasNewerParts reports whether a later request has stored parts of another version than a download's.
func (c *Cache) hasNewerParts(ctx context.Context, req *Request, download *store.Response) bool {
	head := c.storage.lookUp(context.WithoutCancel(ctx), req).fileHead().response
	if head == nil {
		return false
	}
	return head.RequestTime.After(download.RequestTime) && !isSameVersion(head, download)
}

// isSameVersion reports whether two responses are known to have the same bytes. That needs a strong validator.
func isSameVersion(a, b *store.Response) bool {
	return validatorOf(a.Header) != "" && versionOf(a) == versionOf(b)
}

// VersionsDiffer reports whether two headers are known to describe two versions of a file.
func VersionsDiffer(a, b http.Header) bool {
	differs := func(name string) bool { return a[name] != nil && b[name] != nil && a.Get(name) != b.Get(name) }
	return differs("Etag") || differs("Last-Modified")
}

// versionChange is why a site has sent another version of a file than the stored one.
//
//	change       what has probably happened                       the file's ranges
//	replacement  the site has replaced the file                   are stored in parts of the new version
//	conflict     the site's machines give one file several ETags  are passed on for passRangesFor
type versionChange uint8

const (
	replacement versionChange = iota
	conflict
)

// responseStage is how far a client's response has got.
type responseStage uint8

const (
	beforeResponse responseStage = iota // the client can still get another version
	duringResponse                      // another version cuts its response
)

// classifyChange tells a replacement from a conflict. The signs of a replacement are a later date and another length.
// Before the response, either one suffices. During the response, both are needed.
func classifyChange(old, next *store.Response, stage responseStage) versionChange {
	// The new version will not be stored in parts in any case.
	if validatorOf(next.Header) == "" {
		return replacement
	}

	oldDate, _ := rfc9111.ParseDate(old.Header.Get("Last-Modified"))
	nextDate, _ := rfc9111.ParseDate(next.Header.Get("Last-Modified"))
	isLater := nextDate.After(oldDate)
	hasOtherLength := lengthIn(old) != lengthIn(next)

	isReplaced := isLater || hasOtherLength

	// This change cuts a response, and an unnoticed conflict would go on cutting responses.
	if stage == duringResponse {
		isReplaced = isLater && hasOtherLength
	}

	if isReplaced {
		return replacement
	}
	return conflict
}

// noteChange reacts to another version of the request's file.
func (c *Cache) noteChange(ctx context.Context, req *Request, change versionChange) {
	// The operator gets one warning for each period.
	if change == conflict && !c.passesRanges(req) {
		c.withoutParts.Add(req.collapseKey(), passRangesFor, c.Now())

		// Only files get here, so the path is no variant. A query may still hold what a client has sent.
		file, _, _ := strings.Cut(req.Target, "?")
		c.Logger.Warn("passing on the ranges of a file whose versions conflict; "+
			"the site's machines may have different ETags",
			"dataset", req.Dataset, "target", file, "for", passRangesFor.String())
	}

	// During an outage, htslib would otherwise get an old index for the new file, and read at the wrong offsets.
	c.deleteHtslibIndexes(ctx, req)
}

// deleteHtslibIndexes removes the stored indexes of the request's file, such as its .tbi.
func (c *Cache) deleteHtslibIndexes(ctx context.Context, req *Request) {
	filePath, _, _ := strings.Cut(req.Target, "?")

	// An index has the file's keys, with its own path in place of the file's.
	for _, indexPath := range htslib.Indexes(filePath) {
		for _, key := range [...]string{req.Key, req.fileKey} {
			before, after, hasPath := strings.Cut(key, filePath)
			if hasPath {
				c.storage.delete(ctx, before+indexPath+after)
			}
		}
	}
}

// passesRanges reports whether the ranges of the request's file currently go to the source, and not into parts.
func (c *Cache) passesRanges(req *Request) bool {
	return c.withoutParts.Has(req.collapseKey(), c.Now())
}
