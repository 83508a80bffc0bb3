package upstream

import (
	"context"
	"net/http"
	"time"

	"mirrornet/pkg/internal/cache/gather"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/upstream/internal/batches"
	"mirrornet/pkg/upstream/internal/verdict"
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
// While its database fails, Ensembl's server answers a batch as if no ID existed, but names the failure in the response
// to a GET. So only a GET can say "not found":
//
//   - No other error or doubtful response replaces a stored answer, and neither does a batch that has lost results.
//   - An element that has a stored answer keeps it, whatever a batch says. After a purge, its own GET decides.
//   - The absence of other elements is believed if the GET of one of them agrees.
//
// Combined GETs follow from this: one without a result is sent alone.
//
// checkTrust stores the elements of a part. It marks a response that must not be stored, and returns an error for one
// that the client must not get.
func (c *mirrorCall) checkTrust(ctx context.Context, o outcome, began time.Time) error {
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

// isWorseThanStored reports whether a client would lose a stored result by getting this response.
func (c *mirrorCall) isWorseThanStored(ctx context.Context, o outcome) bool {
	// The server is an origin whose own upstream has failed, so its response is partial.
	if gather.IsProvisional(o.resp.Header) && c.storedAnswer(ctx) != nil {
		return true
	}

	isCertain := o.verdict == verdict.Answer
	succeeded := isCertain && o.resp.StatusCode == http.StatusOK

	// A GET would name a failure of the database, so both its result and its "not found" are true.
	if c.Method != http.MethodPost && isCertain {
		if succeeded || verdict.SaysNotFound(o.body) {
			return false
		}
	}

	if stored := c.storedAnswer(ctx); stored != nil {
		if !succeeded {
			return true
		}

		// The data of a release does not change, so a shorter batch has lost results.
		if o.body != nil && len(o.body) < stored.Entry.Body.Len() {
			return true
		}
	}

	// A doubtful response to one part would become that of the whole batch, and hide its stored elements.
	if !isCertain && c.part != nil {
		return c.part.batch.hasAnyAnswer(ctx)
	}
	return false
}

// storedAnswer returns the stored response if it holds a result, whatever its age and the client's directives.
func (c *mirrorCall) storedAnswer(ctx context.Context) *httpcache.Response {
	cache, req := c.transport.cache, &httpcache.Request{Method: c.Method, Policy: c.Policy, Lasting: true}
	cache.SetKey(req, c.keyOf(c.name))

	stored := cache.Peek(ctx, req)
	if stored == nil || stored.Entry.Status != http.StatusOK || stored.Entry.Body.Len() == 0 {
		return nil
	}
	return stored
}
