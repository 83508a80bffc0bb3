package upstream

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/internal/urlpath"
	"mirrornet/pkg/upstream/internal/batches"
	"mirrornet/pkg/upstream/internal/monitor"
	"mirrornet/pkg/upstream/internal/verdict"
)

var (
	errWorseThanStored = passing(http.StatusServiceUnavailable,
		"the upstream API's response is doubtful, and does not replace the stored one")
	errFalseAbsence = passing(http.StatusServiceUnavailable,
		"the upstream API's batch omits IDs that it knows; if this lasts, send smaller batches or single GETs")
	errUnprovenAbsence = passing(http.StatusServiceUnavailable,
		"the upstream API's batch has no result, and its database may have failed")
)

// checkTrust decides what a mirror makes of a response. Every response that may be stored passes through it.
//
// While its database fails, Ensembl's server answers a batch as if no ID existed, but names the failure in the response
// to a GET. So only a GET can say "not found":
//
//   - A doubtful response never replaces a stored answer, and neither does a batch that has lost results.
//   - An element that has a stored answer keeps it, whatever a batch says.
//   - The absence of other elements is believed if the GET of one of them agrees.
//
// Combined GETs follow from this: one without a result is sent alone. After a purge, nothing counts as stored.
//
// checkTrust stores the elements of a part. It marks a response that must not be stored, and returns an error for one
// that the client must not get.
func (q *call) checkTrust(ctx context.Context, o outcome, began time.Time) error {
	hasContent := o.resp.StatusCode != http.StatusNotModified && !httpcache.Unusable(o.resp.StatusCode)
	if q.transport.mirror == nil || q.endpoint == nil || !hasContent {
		return nil
	}

	isWholeBatch := q.Method == http.MethodPost && q.part == nil
	if o.verdict == verdict.Doubtful || isWholeBatch {
		stored := q.storedAnswer(ctx, q.Method, q.name)
		succeeded := o.resp.StatusCode == http.StatusOK && o.verdict == verdict.Answer
		if stored != nil && (!succeeded || len(o.body) < stored.Entry.Body.Len()) {
			return errWorseThanStored
		}
	}

	// The client would take the error for that of every element, also of those that are stored.
	if o.verdict == verdict.Doubtful && q.part != nil && q.part.batch.hasAnyAnswer(ctx) {
		return errWorseThanStored
	}

	rule := batches.RuleOf(q.endpoint.Path)
	mayLackResults := o.resp.StatusCode == http.StatusOK || o.resp.StatusCode == http.StatusNotFound
	if q.Method != http.MethodPost || rule == nil || !mayLackResults || o.verdict == verdict.Doubtful {
		return nil
	}

	// Store the results. In another format than JSON, any element may be absent.
	ids := rule.Elements(q.Body)
	portions, exact := rule.Split(ids, o.resp.StatusCode, o.body)
	if portions == nil {
		portions = slices.Repeat([]batches.Portion{{Guessed: true}}, len(ids))
	}

	var found, absent []int
	for n, p := range portions {
		switch {
		case len(p.Body) > 0:
			found = append(found, n)
		case q.part == nil || !q.part.hasAnswer(ctx, n):
			absent = append(absent, n)
		}
	}

	if len(found) > 0 {
		q.transport.sender.monitor.GotResults()
	}
	if q.part != nil && exact {
		q.part.keep(ctx, found, portions, o.resp.Header, began)
	}
	if len(absent) == 0 {
		return nil
	}

	// Ask for one of the absent elements alone.
	absentIDs := make([]string, len(absent))
	for i, n := range absent {
		absentIDs[i] = ids[n]
	}

	witness := rule.Witness(absentIDs)
	alone, err := q.askAlone(ctx, witness)
	if err != nil {
		return err
	}

	status := alone.resp.StatusCode
	answered := alone.verdict == verdict.Answer
	rejected := status == http.StatusBadRequest || status == http.StatusNotFound
	notFound := answered && (rejected || string(alone.body) == "[]")
	exists := answered && status == http.StatusOK && !notFound
	// Its result may be there under another name, or in a format that is not read.
	maybeInBatch := portions[absent[0]].Guessed && o.resp.StatusCode == http.StatusOK

	if notFound {
		portions[slices.Index(ids, witness)].Guessed = false
	}

	switch {
	case notFound, exists && maybeInBatch:
		if q.part != nil && exact {
			q.part.keep(ctx, absent, portions, o.resp.Header, began)
		}
		return nil
	case exists && (q.part != nil || len(found) == 0):
		return errFalseAbsence
	case status > http.StatusInternalServerError, len(found) == 0 && !rejected:
		return errUnprovenAbsence
	}

	// Nothing shows a failure of the database, but the GET proves nothing either, as for an unknown species.
	o.resp.Header.Set("Cache-Control", "no-store")
	return nil
}

// storedAnswer returns the stored response of a name if it holds a result, whatever its age and the client's
// directives. It returns nil after a purge.
func (q *call) storedAnswer(ctx context.Context, method, name string) *httpcache.Response {
	if q.NoFallback {
		return nil
	}

	cache, p := q.transport.cache, &httpcache.Request{Method: method, Policy: q.Policy, Lasting: true}
	cache.SetKey(p, q.keyOf(name))

	stored := cache.Peek(ctx, p)
	if stored == nil || stored.Entry.Status != http.StatusOK || stored.Entry.Body.Len() == 0 {
		return nil
	}
	return stored
}

// askAlone sends the GET for one element of q's batch, past the cache. It goes ahead of the queue, because the batch
// has had its turn.
func (q *call) askAlone(ctx context.Context, element string) (outcome, error) {
	isSegment := element != "" && element != "." && !strings.Contains(element, "/")
	if !isSegment || urlpath.HasParentSegment(element) { // the server needs its database to reject any ID
		element = "no_such_id"
	}

	batch := q.request.URL
	target := &url.URL{Path: batch.Path + "/" + element, RawPath: batch.EscapedPath() + "/" + url.PathEscape(element),
		RawQuery: batch.RawQuery}

	j := ownJob(batch, http.MethodGet, target)
	j.kind, j.urgent, j.attempts = monitor.Data, true, maxAttempts
	j.endpoint, j.format = "GET "+q.endpoint.ID, apispec.JSON

	o, err := q.transport.sender.run(ctx, j)
	if err != nil {
		return o, err
	}

	o.discard()
	return o, o.error()
}
