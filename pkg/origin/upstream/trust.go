package upstream

import (
	"context"
	"net/http"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/origin/upstream/batches"
	"mirrornet/pkg/origin/upstream/verdict"
	"mirrornet/pkg/protocol/rfc9111"
)

var (
	errWorseThanStored = temporary(http.StatusServiceUnavailable,
		"the upstream API's response is doubtful, and does not replace the stored one")
	errFalseAbsence = temporary(http.StatusServiceUnavailable,
		"the upstream API's batch omits IDs that it knows; if this lasts, send smaller batches or single GETs")
	errUnprovenAbsence = temporary(http.StatusServiceUnavailable,
		"the upstream API's batch lacks results, and its database seems to have failed")
)

// checkTrust decides what a mirror makes of a response. Every response that may be stored passes through it.
//
// The data of a release does not change, and the mirror may hold its only copy. So an error, an empty answer or a
// truncated text replaces no stored answer (trust_losses.go). A purge ends that protection. So does no-cache in a GET.
// An origin's "not found" and empty answers are believed.
//
// While its database fails, Ensembl's server answers a batch as if no ID existed, but names the failure in the response
// to a GET. So only a GET can say "not found" (trust_absences.go):
//
//   - An element that has a stored answer keeps it, whatever a batch says. After a purge, or if an origin has answered
//     the batch, its own GET decides.
//   - The absence of other elements is believed if the GET of one of them agrees. It is fresh only as long as "not
//     found", and so is a batch that has it.
//
// Combined GETs follow from this: one without a result is sent alone.
//
// checkTrust stores the elements of a part. It marks a response that must not be stored, and returns an error for one
// that the client must not get.
func (c *call) checkTrust(ctx context.Context, o outcome, began time.Time) error {
	// Nothing is known about the responses of a path outside the catalogue.
	if c.endpoint == nil {
		return nil
	}

	// The cache keeps its stored response after these statuses by itself.
	status := o.resp.StatusCode
	if status == http.StatusNotModified || httpcache.Unusable(status) {
		return nil
	}

	// The error makes the cache serve what it has stored. That helps only a request that may fall back on it.
	if !c.NoFallback && c.isWorseThanStored(ctx, o) {
		return errWorseThanStored
	}

	// Only a batch that looks like an answer can hide a failure of the database.
	if c.Method != http.MethodPost || o.verdict != verdict.Answer {
		return nil
	}

	// A batch without any sequence has status 404. Other errors are about the request.
	if status != http.StatusOK && status != http.StatusNotFound {
		return nil
	}

	rule := batches.RuleOf(c.endpoint.Path)
	if rule == nil {
		return nil
	}
	return c.checkAbsences(ctx, rule, o, began)
}

// limitEmptyAnswer makes an empty answer fresh only as long as "not found", because Ensembl's server also sends one
// while it fails (Ensembl/ensembl-rest#686).
func (c *call) limitEmptyAnswer(o outcome) {
	if c.endpoint == nil || o.isFromOrigin || !o.succeeded() || !o.hasNoResult() {
		return
	}

	// A lifetime that the server has stated stays, as it does for "not found".
	if o.resp.Header.Get("Cache-Control") != c.endpoint.Freshness.CacheControl(http.StatusOK) {
		return
	}
	c.limitToNotFound(o.resp.Header)
}

// limitToNotFound makes a 200 fresh only as long as "not found". It may still serve in an outage.
func (c *call) limitToNotFound(h http.Header) {
	// Without a lifetime for "not found", a true absence would not be stored for outages.
	freshness := c.endpoint.Freshness
	if freshness.Negative == 0 {
		return
	}

	// A shorter lifetime stays, and so does no-store.
	lifetime, _ := rfc9111.FreshnessLifetime(rfc9111.Response{Status: http.StatusOK, Header: h})
	if lifetime <= time.Duration(freshness.Negative)*time.Second {
		return
	}

	freshness.MaxAge = freshness.Negative
	freshness.StaleWhileRevalidate = 0
	h.Set("Cache-Control", freshness.CacheControl(http.StatusOK))
}
