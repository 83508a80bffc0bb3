package miss

import (
	"context"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
)

// This file deals with a mirror's copy that is older than a purge. Package httpcache describes the three requests, in
// purge_behind.go.

// needsOldCopy reports whether a mirror has failed to renew its softly purged copy, and the client has no other.
func (at attempt) needsOldCopy(retry *fetch.Answer) bool {
	outcome := gather.OutcomeOf(retry.Response.StatusCode, retry.Response.Header)
	return outcome != httpcache.Answered && !at.staleCopyAtHand().Replaces(outcome)
}

// sendPastPurged sends a request that bypasses this node's cache. It gets past a mirror's purged copy too.
func (m *miss) sendPastPurged(ctx context.Context, at attempt, out fetch.Request) (*fetch.Answer, error) {
	a, err := m.sendAgain(ctx, at, out)
	if err != nil || !m.Resendable {
		return a, err
	}

	bypass := m.Cache.BypassFor(m.Request.Request, out.Header, a)
	if bypass == nil {
		return a, nil
	}
	a.Response.Body.Close()

	retry := out
	retry.Header = bypass.Header
	a, err = m.sendAgain(ctx, at, retry)
	if err != nil || !bypass.IsSoft || !at.needsOldCopy(a) {
		return a, err
	}
	a.Response.Body.Close()

	a, err = m.sendAgain(ctx, at, out)
	if err != nil {
		return nil, err
	}

	// No cache may take the old copy for a fresh one.
	a.Response.Header.Set("Cache-Control", "no-store")
	return a, nil
}
