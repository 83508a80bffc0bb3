package upstream

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/cache/gather"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/internal/urlpath"
	"mirrornet/pkg/upstream/internal/batches"
	"mirrornet/pkg/upstream/internal/monitor"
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

const (
	// noSuchID is an element that does not exist. The server needs its database to reject it.
	noSuchID = "no_such_id"
	// hasResultsFrom is a length that the response to a batch without results does not reach, for each of its elements.
	hasResultsFrom = 256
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
	status := o.resp.StatusCode
	if c.endpoint == nil || status == http.StatusNotModified || httpcache.Unusable(status) {
		return nil
	}

	isPartial := gather.IsProvisional(o.resp.Header) // the server is an origin whose own upstream has failed
	if isPartial && !c.NoFallback && c.storedAnswer(ctx) != nil {
		return errWorseThanStored
	}

	isBatch, certain := c.Method == http.MethodPost, o.verdict == verdict.Answer
	succeeded := certain && status == http.StatusOK
	if !isBatch && certain && (succeeded || verdict.SaysNotFound(o.body)) {
		return nil
	}

	stored := c.storedAnswer(ctx)
	shorter := stored != nil && o.body != nil && len(o.body) < stored.Entry.Body.Len()
	worse := shorter || (stored != nil && !succeeded)
	hidesElements := !certain && c.part != nil && c.part.batch.hasAnyAnswer(ctx)
	if (worse || hidesElements) && !c.NoFallback {
		return errWorseThanStored
	}

	rule := batches.RuleOf(c.endpoint.Path)
	mayLackResults := certain && (status == http.StatusOK || status == http.StatusNotFound)
	if !isBatch || rule == nil || !mayLackResults {
		return nil
	}
	return c.checkAbsences(ctx, rule, o, began)
}

// checkAbsences is checkTrust for a batch that may lack results.
func (c *mirrorCall) checkAbsences(ctx context.Context, rule *batches.Rule, o outcome, began time.Time) error {
	// In another format than JSON, any element may be absent.
	ids := rule.Elements(c.Body)
	portions, exact := rule.Split(ids, o.resp.StatusCode, o.body)
	unread := portions == nil
	if unread {
		portions = slices.Repeat([]batches.Portion{{Guessed: true}}, len(ids))
	}

	keep := func(chosen []int) {
		if c.part != nil && exact {
			c.part.keep(ctx, chosen, portions, o.resp.Header, began)
		}
	}

	// Store the results, and choose the elements whose GETs must agree.
	var found, absent, witnesses []int
	var absentIDs []string
	for n, p := range portions {
		switch {
		case len(p.Body) > 0:
			found = append(found, n)
		case c.part == nil || !c.part.hasAnswer(ctx, n):
			absent, absentIDs = append(absent, n), append(absentIDs, ids[n])
		case c.NoFallback:
			witnesses = append(witnesses, n)
		}
	}

	keep(found)
	if len(found) > 0 {
		c.transport.sender.monitor.GotResults()
	}
	if len(absent) > 0 {
		witnesses = append(witnesses, slices.Index(ids, rule.Witness(absentIDs)))
	}

	for _, n := range witnesses {
		// A long response has results. The witness then shows only that the database still works, and needs no result.
		witness := ids[n]
		if unread && c.part == nil && (o.body == nil || len(o.body) > hasResultsFrom*(len(ids)+1)) {
			witness = noSuchID
		}

		alone, err := c.fetchElement(ctx, witness)
		if err != nil {
			return err
		}

		status, certain := alone.resp.StatusCode, alone.verdict == verdict.Answer
		rejected := status == http.StatusBadRequest || status == http.StatusNotFound
		notFound := certain && (rejected || string(alone.body) == "[]")
		exists := certain && status == http.StatusOK && !notFound
		// Its result may be there under another name, or in a format that is not read.
		maybeInBatch := portions[n].Guessed && o.resp.StatusCode == http.StatusOK

		switch {
		case notFound:
			portions[n].Guessed = false
			if c.part != nil && c.NoFallback {
				c.part.forget(ctx, n)
			}
			keep([]int{n})
		case exists && maybeInBatch:
		case exists && (c.part != nil || len(found) == 0):
			return errFalseAbsence
		case status > http.StatusInternalServerError, len(found) == 0 && !rejected:
			return errUnprovenAbsence
		default: // nothing shows a failure of the database, but the GET proves nothing, as for an unknown species
			o.resp.Header.Set("Cache-Control", "no-store")
			return nil
		}
	}

	keep(slices.DeleteFunc(absent, func(n int) bool { return slices.Contains(witnesses, n) }))
	return nil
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

// fetchElement sends the GET for one element of c's batch, past the cache. It goes ahead of the queue, because the
// batch has had its turn.
func (c *mirrorCall) fetchElement(ctx context.Context, element string) (outcome, error) {
	isSegment := element != "" && element != "." && !strings.Contains(element, "/")
	if !isSegment || urlpath.HasParentSegment(element) {
		element = noSuchID
	}

	batch := c.request.URL
	target := &url.URL{Path: batch.Path + "/" + element, RawPath: batch.EscapedPath() + "/" + url.PathEscape(element),
		RawQuery: batch.RawQuery}

	j := ownJob(batch, http.MethodGet, target)
	j.kind = monitor.Data
	j.urgent = true
	j.witness = true
	j.attempts = maxAttempts
	j.endpoint, j.format = "GET "+c.endpoint.ID, apispec.JSON

	o, err := c.transport.sender.run(ctx, j)
	if err != nil {
		return o, err
	}

	o.discard()
	if o.verdict == verdict.DatabaseError { // a later answer would say nothing about the time of the batch
		return o, errUnprovenAbsence
	}
	return o, o.error()
}
