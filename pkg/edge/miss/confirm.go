package miss

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/wake"
)

const (
	// confirmAfter is the minimum delay before an origin can confirm its own 404 or 400.
	confirmAfter = time.Second
	// confirmWait is the timeout for a second origin's response.
	confirmWait = 2 * time.Second
	// unconfirmedFor is how long an unconfirmed status is remembered.
	unconfirmedFor = time.Minute
)

// denial is a 404 or 400 that contradicts a stored 200, and has been seen once.
type denial struct {
	status int
	since  time.Time
}

// isDenial reports whether a status says that something does not exist. Ensembl answers an unknown ID with 400.
func isDenial(status int) bool {
	return status == http.StatusNotFound || status == http.StatusBadRequest
}

func notConfirmed(status int) string { return strconv.Itoa(status) + " not confirmed" }

// confirm is the last part of [miss.accept]. It decides whether resp replaces the stored 200 of a catalogue endpoint.
//
// An origin that briefly loses its data returns 404 or 400 for everything, which must not empty the cache. The
// stored response is served until a second origin, or the same one a second later, agrees. If two origins
// disagree, the one with the data wins. Deliberate refusals (401, 403, 410, 451) apply at once.
func (m *miss) confirm(at attempt, a *fetch.Answer, resp *httpcache.Response) error {
	status, now := resp.FwdStatus, m.now()
	secondOpinion := at.refused != nil && at.refused.reason == errUnconfirmed

	if !isDenial(status) {
		switch status {
		case http.StatusUnauthorized, http.StatusForbidden, http.StatusGone, http.StatusUnavailableForLegalReasons:
			resp.Replaces = true
		}
		if secondOpinion {
			m.Metrics.Negative("overruled")
		}

		m.unconfirmed.Delete(m.Key)
		return nil
	}

	if !at.stored.StaleIfError() { // the origin forbids serving it stale
		resp.Replaces = true
		return nil
	}

	earlier, seen := m.unconfirmed.Get(m.Key, now)
	repeated := seen && earlier.status == status
	if repeated && (secondOpinion || now.Sub(earlier.since) >= confirmAfter) {
		m.unconfirmed.Delete(m.Key)
		m.Metrics.Negative("replaced")
		resp.Replaces = true
		return nil
	}

	if !repeated && !secondOpinion {
		m.unconfirmed.Put(m.Key, denial{status, now}, now.Add(unconfirmedFor), now)
		m.recheckLater()
	}

	refused := preferCopy(a, errUnconfirmed, notConfirmed(status))
	refused.othersMayHelp = !secondOpinion
	return refused
}

// recheckLater repeats the request after confirmAfter, unless a second origin has settled the matter. If background
// work is off, the next client request does so.
func (m *miss) recheckLater() {
	m.Cache.Background(func(ctx context.Context) {
		if !wake.After(ctx, confirmAfter) {
			return
		}

		if _, open := m.unconfirmed.Get(m.Key, m.now()); !open {
			return
		}

		later := *m
		later.Snapshot = m.Topology.Snapshot()
		later.Hops = 0
		later.background = true

		if stored := m.Cache.LookUp(ctx, m.Request.Request); stored.Found() {
			later.walkInBackground(ctx, []step{later.originsStep()}, stored)
		}
	})
}

// recentDenial returns the key's unconfirmed status, if it is too recent for another fetch to confirm it.
func (m *miss) recentDenial() (status int, ok bool) {
	now := m.now()
	d, ok := m.unconfirmed.Get(m.Key, now)
	return d.status, ok && now.Sub(d.since) < confirmAfter
}
