package upstream

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/origin/upstream/batches"
	"mirrornet/pkg/origin/upstream/monitor"
	"mirrornet/pkg/origin/upstream/verdict"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/urlpath"
)

const (
	// noSuchID is an element that does not exist. The server needs its database to reject it.
	noSuchID = "no_such_id"
	// hasResultsFrom is a length that the response to a batch without results does not reach, for each of its elements.
	hasResultsFrom = 256
)

// An absenceCheck finds out whether the elements that a batch's response omits really do not exist. It asks for some of
// them, the witnesses, by GET. Its numbers are indexes of ids and portions.
type absenceCheck struct {
	call     *call
	response outcome
	began    time.Time

	ids      []string
	portions []batches.Portion
	isExact  bool // the portions may be stored as the responses of their elements
	isUnread bool // the response could not be divided into portions

	found     []int // have a result
	absent    []int // have no result, and no stored answer
	witnesses []int
}

// checkAbsences is checkTrust for a batch that may lack results.
func (c *call) checkAbsences(ctx context.Context, rule *batches.Rule, o outcome, began time.Time) error {
	check := absenceCheck{call: c, response: o, began: began, ids: rule.Elements(c.Body)}
	check.portions, check.isExact = rule.Split(check.ids, o.resp.StatusCode, o.body)

	// In another format than JSON, any element may be absent.
	if check.portions == nil {
		check.isUnread = true
		check.portions = slices.Repeat([]batches.Portion{{Guessed: true}}, len(check.ids))
	}
	check.sortElements(ctx, rule)

	// A response that is stored whole would keep a false null as long as its results.
	isStoredWhole := c.part == nil || !check.isExact
	if isStoredWhole && !check.isUnread && rule.HasGaps(check.portions, o.body) {
		c.limitToNotFound(o.resp.Header)
	}

	// A result is true even if the database has failed since.
	check.store(ctx, check.found)
	if len(check.found) > 0 {
		c.transport.sender.monitor.GotResults()
	}

	for _, n := range check.witnesses {
		agrees, err := check.askWitness(ctx, n)
		if err != nil {
			return err
		}

		// Nothing shows a failure of the database, so the client gets the response. But no later client does.
		if !agrees {
			o.resp.Header.Set("Cache-Control", "no-store")
			return nil
		}
	}

	isWitness := func(n int) bool { return slices.Contains(check.witnesses, n) }
	check.store(ctx, slices.DeleteFunc(check.absent, isWitness))
	return nil
}

// sortElements fills found, absent and witnesses.
func (a *absenceCheck) sortElements(ctx context.Context, rule *batches.Rule) {
	var absentIDs []string

	for n, portion := range a.portions {
		if len(portion.Body) > 0 {
			a.found = append(a.found, n)
			continue
		}

		hasStoredAnswer := a.call.part != nil && a.call.part.hasAnswer(ctx, n)
		if !hasStoredAnswer {
			a.absent = append(a.absent, n)
			absentIDs = append(absentIDs, a.ids[n])
			continue
		}

		if a.mayEndAnswers() {
			a.witnesses = append(a.witnesses, n)
		}
	}

	// One GET stands for all absent elements, because each GET counts against the server's rate limit.
	if len(absentIDs) > 0 {
		a.witnesses = append(a.witnesses, slices.Index(a.ids, rule.Witness(absentIDs)))
	}
}

// mayEndAnswers reports whether the own GET of an absent element decides about its stored answer. Otherwise that stays.
func (a *absenceCheck) mayEndAnswers() bool {
	// The answer has been purged.
	if a.call.NoFallback {
		return true
	}

	// A lab may delete a gene. But an origin whose own upstream has failed does not know what exists.
	return a.response.isFromOrigin && !gather.IsProvisional(a.response.resp.Header)
}

// askWitness reports whether the GET of an element agrees with the batch. It returns an error if the batch is wrong or
// the database fails, and false if the GET proves nothing, as for an unknown species.
func (a *absenceCheck) askWitness(ctx context.Context, n int) (agrees bool, err error) {
	// The GET then need only show that the database still works, and a result would be downloaded in vain.
	id := a.ids[n]
	if a.hasUnreadResults() {
		id = noSuchID
	}

	alone, err := a.call.fetchElement(ctx, id)
	if err != nil {
		return false, err
	}

	status := alone.resp.StatusCode
	isRejected := status == http.StatusBadRequest || status == http.StatusNotFound

	if alone.verdict == verdict.Answer {
		if isRejected || string(alone.body) == "[]" {
			a.storeAbsence(ctx, n)
			return true, nil
		}
		if status == http.StatusOK {
			return a.judgeExisting(n)
		}
	}

	// The server is failing now, and may have been during the batch.
	if status > http.StatusInternalServerError {
		return false, errUnprovenAbsence
	}

	// Neither the batch nor the GET shows that the database works.
	if len(a.found) == 0 && !isRejected {
		return false, errUnprovenAbsence
	}
	return false, nil
}

// judgeExisting is askWitness for an element whose GET has a result.
func (a *absenceCheck) judgeExisting(n int) (agrees bool, err error) {
	// The batch may have that result under another name, or in a format that is not read.
	if a.portions[n].Guessed && a.response.resp.StatusCode == http.StatusOK {
		return true, nil
	}

	// A failing database gives a batch without any result.
	if len(a.found) == 0 {
		return false, errFalseAbsence
	}

	// A part has the same options as the GET, so it should have had the same result.
	if a.call.part != nil {
		return false, errFalseAbsence
	}

	// The body of a whole batch may have options that the GET lacks, and these may rule the element out.
	return false, nil
}

// hasUnreadResults reports whether the response to a whole batch was not read, but is too long to have no results.
func (a *absenceCheck) hasUnreadResults() bool {
	if !a.isUnread || a.call.part != nil {
		return false
	}

	isTooLongToHold := a.response.body == nil
	return isTooLongToHold || len(a.response.body) > hasResultsFrom*(len(a.ids)+1)
}

// storeAbsence stores that an element does not exist, as its own GET has proved.
func (a *absenceCheck) storeAbsence(ctx context.Context, n int) {
	a.portions[n].Guessed = false

	// The old answer must not come back in an outage.
	if a.call.part != nil && a.mayEndAnswers() {
		a.call.part.forget(ctx, n)
	}
	a.store(ctx, []int{n})
}

// store stores some elements of a part. A whole batch is stored as one response instead.
func (a *absenceCheck) store(ctx context.Context, chosen []int) {
	if a.call.part != nil && a.isExact {
		a.call.part.keep(ctx, chosen, a.portions, a.response.resp.Header, a.began)
	}
}

// fetchElement sends the GET for one element of c's batch, past the cache. It goes ahead of the queue, because the
// batch has had its turn.
func (c *call) fetchElement(ctx context.Context, element string) (outcome, error) {
	// Such an element would lead the GET to another endpoint.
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
