package httpcache

import (
	"context"
	"crypto/sha256"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// A file that a mirrored site has withdrawn must not come back in an outage. So a node remembers when it last saw a
// confirmed denial, and serves no copy that the site has confirmed before that: neither its own nor another node's. The
// copy stays stored, so a 304 suffices if the file returns.
//
// The time is kept in memory, because clients can ask for any number of absent names. It is also a tag of the stored
// copy, which outlasts a restart, and which the next validation drops.

const (
	// withdrawnPrefix precedes the time in the tag. No tag of a purge has a control character.
	withdrawnPrefix = "\nwithdrawn 1 "
)

// NoteWithdrawal learns from a source's answer whether the request's file is withdrawn, and marks the stored copy. It
// reports whether there was one without the mark.
func (c *Cache) NoteWithdrawal(req *Request, a *fetch.Answer) (hasMarkedCopy bool) {
	if !req.Kind.JudgesDenials() {
		return false
	}
	h := a.Response.Header

	at, _ := time.Parse(time.RFC3339Nano, h.Get(header.Withdrawn))
	if req.isWithdrawal(a.Response.StatusCode, h) {
		at = confirmedAt(a.RequestTime, h)
	}
	if at.IsZero() {
		return false
	}

	// The other node's clock may be ahead. Even the site's next delivery would then count as withdrawn.
	if at.After(a.RequestTime) {
		at = a.RequestTime
	}

	req.rememberWithdrawal(at)
	if c.Disk == nil {
		return false
	}
	return c.tagWithdrawn(req)
}

// isWithdrawal reports whether a response says that the site no longer offers the file to anybody.
func (req *Request) isWithdrawal(status int, h http.Header) bool {
	if Denial(h.Get(header.Denial)) != Confirmed {
		return false
	}

	switch status {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusGone,
		http.StatusUnavailableForLegalReasons:
		return true
	}

	// The site objects to one client's request, such as to an overlong header.
	if status >= http.StatusBadRequest {
		return false
	}

	// That leaves a page and a redirect. A file that has moved under its own name is still on offer.
	return !keepsName(req.Target, h.Get("Location"))
}

func keepsName(target, location string) bool {
	name, _ := url.PathUnescape(path.Base(target))
	to, err := url.Parse(location)
	return err == nil && location != "" && path.Base(to.Path) == name
}

// confirmedAt returns when the site has vouched for a response, which was requested at a time.
func confirmedAt(requested time.Time, h http.Header) time.Time {
	return requested.Add(-rfc9111.StatedAge(h))
}

// tagWithdrawn stores the file's whole copy and its head again, with the tag.
func (c *Cache) tagWithdrawn(req *Request) (hasTagged bool) {
	for _, key := range [...]string{req.Key, req.Key + newerFormats} {
		lookup := req.lookUpIn(context.Background(), c.Disk, key, c.Now)
		if !lookup.Found() || !lookup.withdrawn {
			continue
		}

		_, isTagged := taggedWithdrawal(lookup.response)
		if !isTagged {
			tagged := *lookup.response
			tagged.Tags = req.withWithdrawal(tagged.Tags)
			c.Disk.PutAndWait(&tagged, keepLasting)
			hasTagged = true
		}
	}
	return hasTagged
}

// withWithdrawal adds the tag. It comes first, because the last one is the stamp.
func (req *Request) withWithdrawal(tags []string) []string {
	return slices.Concat([]string{withdrawnPrefix + formatWithdrawal(req.withdrawnAt())}, tags)
}

func formatWithdrawal(at time.Time) string { return at.UTC().Format(time.RFC3339Nano) }

func taggedWithdrawal(r *store.Response) (at time.Time, isTagged bool) {
	for _, tag := range r.Tags {
		if text, ok := strings.CutPrefix(tag, withdrawnPrefix); ok {
			at, _ = time.Parse(time.RFC3339Nano, text)
			return at, true
		}
	}
	return time.Time{}, false
}

// withdrawalKey is short, however long the name that a client has asked for.
func (req *Request) withdrawalKey() string {
	sum := sha256.Sum256([]byte(req.Key))
	return string(sum[:])
}

// withdrawnAt returns the time of the file's latest withdrawal, or zero. The site may have delivered it since.
func (req *Request) withdrawnAt() (at time.Time) {
	if req.Kind.JudgesDenials() && req.withdrawals != nil {
		at, _ = req.withdrawals.Get(req.withdrawalKey(), time.Now())
	}
	return at
}

func (req *Request) rememberWithdrawal(at time.Time) {
	if req.withdrawals != nil && at.After(req.withdrawnAt()) {
		req.withdrawals.Put(req.withdrawalKey(), at, time.Now().Add(keepLasting), time.Now())
	}
}

// ReportWithdrawal sets [header.Withdrawn] in the header of a response to another edge.
func (req *Request) ReportWithdrawal(h http.Header) {
	if at := req.withdrawnAt(); !at.IsZero() {
		h.Set(header.Withdrawn, formatWithdrawal(at))
	}
}

// IsWithdrawnCopy reports whether an answer is another node's copy of a file that the site has withdrawn since.
func (req *Request) IsWithdrawnCopy(a *fetch.Answer) bool {
	return a.Source.Kind.Edge() && req.predatesWithdrawal(a.Response.StatusCode, a.RequestTime, a.Response.Header)
}

// predatesWithdrawal reports whether a response sends or confirms a file that the site has withdrawn since.
func (req *Request) predatesWithdrawal(status int, requested time.Time, h http.Header) bool {
	isFile := status == http.StatusOK || status == http.StatusPartialContent || status == http.StatusNotModified
	if !req.Kind.JudgesDenials() || !isFile || req.isDenied(status, h) {
		return false
	}

	at := req.withdrawnAt()
	return !at.IsZero() && confirmedAt(requested, h).Before(at)
}

// afterWithdrawal leaves a withdrawn copy only for a validation. The lookup has found a response.
func (req *Request) afterWithdrawal(lookup Lookup) Lookup {
	if !req.Kind.JudgesDenials() {
		return lookup
	}
	stored := lookup.response

	// After a restart, only the tag can keep the copies of other nodes away.
	at, isTagged := taggedWithdrawal(stored)
	if isTagged {
		req.rememberWithdrawal(at)
	}

	if !isTagged && !req.predatesWithdrawal(stored.Status, stored.RequestTime, stored.Header) {
		return lookup
	}

	lookup = lookup.unconfirmed()
	lookup.reuse.StaleIfError = false
	lookup.withdrawn = true
	return lookup
}

// Withdrawn reports whether the stored response is a file that serves only if its site delivers it again.
func (lookup Lookup) Withdrawn() bool { return lookup.withdrawn }
