package httpcache

import (
	"context"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/header"
)

// Only a file replaces a stored file of a mirrored site. A denial is any other answer for it, except a server's error:
// a 404 or 403, a redirect, or a web page under the file's name. It is not stored, and it deletes nothing.
// A confirmed one keeps the copy from being served, though; see withdrawals.go.

// Denial is what a site's denial means, as package filesite has judged it.
//
//	denial     the site                          a client with a stored copy gets  any other client gets
//	Confirmed  delivers others, or has moved it  the denial                        the denial
//	Doubtful   may be healthy, or failing        the copy                          the denial
//	Outage     denies the other known files too  the copy                          503, which replaces the denial
type Denial string

const (
	NoDenial  Denial = ""
	Confirmed Denial = "confirmed"
	Doubtful  Denial = "doubtful"
	Outage    Denial = "outage"
)

// IsDenial reports whether a response for a target of a mirrored site is a denial. The target is an escaped path.
func IsDenial(target string, status int, h http.Header) bool {
	switch status {
	// A maintenance page may come with these.
	case http.StatusOK, http.StatusPartialContent:
		return isHTML(h) && !NamesPage(target)

	case http.StatusNotModified:
		return false

	// These answer a condition or a range, unless a maintenance page has failed it.
	case http.StatusPreconditionFailed, http.StatusRequestedRangeNotSatisfiable:
		return h[header.Denial] != nil
	}
	return !Unusable(status) && !addsSlash(target, h.Get("Location"))
}

// IsFile reports whether a response shows that a mirrored site can reach its files. A page does not: a site that has
// lost its storage may still have a front page, and lists its folders as empty.
func IsFile(target string, status int, h http.Header) bool {
	hasContent := status == http.StatusOK || status == http.StatusPartialContent
	return hasContent && !isHTML(h) && !NamesPage(target)
}

// NamesPage reports whether a target is that of a folder's listing or of a web page.
func NamesPage(target string) bool {
	return strings.HasSuffix(target, "/") || strings.Contains(strings.ToLower(path.Ext(target)), "htm")
}

func isHTML(h http.Header) bool {
	return strings.HasPrefix(strings.ToLower(h.Get("Content-Type")), "text/html")
}

// addsSlash reports whether a redirect leads to the folder whose final slash the client has left out.
func addsSlash(target, location string) bool {
	folder, err := url.PathUnescape(target + "/")
	if err != nil {
		return false
	}

	to, err := url.Parse(location)
	return err == nil && strings.HasSuffix(to.Path, folder)
}

// IsAbsentCSI reports whether a status says that a site has no CSI index at a target. It is the one denial that may be
// stored; see keepAbsentCSI.
func IsAbsentCSI(target string, status int) bool {
	return status == http.StatusNotFound && strings.HasSuffix(target, ".csi")
}

// isDenied reports whether the request is for a mirrored site, and a response to it is a denial.
func (req *Request) isDenied(status int, h http.Header) bool {
	return req.Kind.JudgesDenials() && IsDenial(req.Target, status, h)
}

// Doubts reports whether a response is a denial that no node has confirmed.
func (req *Request) Doubts(status int, h http.Header) bool {
	return req.isDenied(status, h) && Denial(h.Get(header.Denial)) != Confirmed
}

// leavesCopy reports whether a response says nothing about the version of a stored file.
func (req *Request) leavesCopy(status int, h http.Header) bool {
	return Unusable(status) || req.isDenied(status, h)
}

// isUnstorableDenial reports whether a response is a denial that the store must not have.
func (req *Request) isUnstorableDenial(status int, h http.Header) bool {
	return req.isDenied(status, h) && !req.isAbsentCSI(status)
}

// These two values travel in a context because they must cross a RoundTripper. Only the transport of package filesite
// reads them, and they must not be headers, which would also go to other nodes.
type (
	hasCopyKey    struct{}
	copyHeaderKey struct{}
)

// HasCopy reports whether a request to a mirrored site only validates a whole copy, which its clients get if it fails.
func HasCopy(ctx context.Context) bool { return ctx.Value(hasCopyKey{}) != nil }

// CopyHeader returns the header of the copy that a mirrored site's response would replace, or nil.
func CopyHeader(ctx context.Context) http.Header {
	h, _ := ctx.Value(copyHeaderKey{}).(http.Header)
	return h
}

// WithCopyHeader returns a context for which [CopyHeader] returns h.
func WithCopyHeader(ctx context.Context, h http.Header) context.Context {
	return context.WithValue(ctx, copyHeaderKey{}, h)
}

// Replacing returns the context of a request to the sources, for [CopyHeader]. The copy may be whole or in parts.
func (req *Request) Replacing(ctx context.Context, stored Lookup) context.Context {
	if stored.InParts() {
		stored = stored.fileHead()
	}

	if !req.Kind.JudgesDenials() || stored.Status() != http.StatusOK || stored.foreign {
		return ctx
	}
	return WithCopyHeader(ctx, stored.response.Header)
}

// withCopy returns the context of a fetch, for [HasCopy] and [CopyHeader].
func (req *Request) withCopy(ctx context.Context, stored Lookup) context.Context {
	ctx = req.Replacing(ctx, stored)
	if !req.Kind.JudgesDenials() || stored.StaleCopy() != StaleAnswer {
		return ctx
	}

	// htslib may be refused a copy that the site has not confirmed, if the other half of its pair has changed.
	if req.NeedsSite() {
		return ctx
	}
	return context.WithValue(ctx, hasCopyKey{}, true)
}

// SomeFiles returns the targets of up to n stored files of a dataset, whole or in parts. Their keys are prefix and the
// target. It ends early with ctx.
func (c *Cache) SomeFiles(ctx context.Context, dataset, prefix string, n int) (targets []string) {
	if c.Disk == nil {
		return nil
	}

	ctx, enough := context.WithCancel(ctx)
	defer enough()

	_ = c.Disk.Keys(ctx, func(key string) { // after an error, the files so far suffice
		fileKey, isPart := strings.CutPrefix(key, partPrefix)
		fileKey, _, _ = strings.Cut(fileKey, "\n")

		target, isWanted := strings.CutPrefix(fileKey, KeyIn(dataset, prefix))
		if !isWanted || slices.Contains(targets, target) {
			return
		}

		if isPart {
			key = fileKey + newerFormats // the file's head
		}
		if c.holdsFile(ctx, c.originsOf(dataset), key, target) {
			targets = append(targets, target)
		}
		if len(targets) == n {
			enough()
		}
	})
	return targets
}

// holdsFile reports whether the disk's record under a key is a file of some origins, and not a listing, a
// redirect or a 404.
func (c *Cache) holdsFile(ctx context.Context, origins *Origins, key, target string) bool {
	stored, tier, found := c.Disk.Get(ctx, key)
	return found && origins.owns(stored, tier) && IsFile(target, stored.Status, stored.Header)
}
