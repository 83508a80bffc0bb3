package origin

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/lists"
)

// A localTry is one request's try at the local data. The dispatcher consults it before it sends anything. A nil
// localTry accepts every response. [decide] has the rules for a response that lacks something.
type localTry struct {
	coverage *coverage.Coverage
	endpoint *ensembl.Endpoint
	trace    *genomedb.Trace
	header   http.Header // of the response

	kept      bool // there is no upstream server, Config.NoForward names the endpoint, or forbidden is set
	forbidden bool // the client has sent Ensembl-Forward: never
	preferred bool // the upstream server's response is empty
	// failure, if not 0, is the status with which the upstream server has failed the request. The try stands in.
	failure int
	// lacked is what an earlier try has lacked. Some of that shows only while the handler runs.
	lacked []string
	// located holds the species of IDs that only the upstream server has.
	located map[string]string

	call     ensembl.Call
	gap      coverage.Gap
	refused  bool  // the handler has responded with an error status
	ruling   error // its own refusal of unloaded data, which is not judged again
	declined bool  // nothing was sent, and the request needs the complete data
}

// errDeclined ends a try without a response.
var errDeclined = errors.New("the local data cannot answer the request")

// traced returns a context whose lookups the try judges.
func (t *localTry) traced(ctx context.Context) context.Context {
	ctx, t.trace = genomedb.WithTrace(ctx)
	for id, species := range t.located {
		t.trace.Find(id, species)
	}
	return ctx
}

// read notes the parsed request.
func (t *localTry) read(call ensembl.Call) {
	if t != nil {
		t.call = call
	}
}

// before returns an error if the handler need not run. Otherwise it tells the call what its response will lack.
func (t *localTry) before(ctx context.Context, call *ensembl.Call) (err error) {
	if t == nil {
		return nil
	}

	t.gap, err = t.coverage.Before(ctx, t.endpoint, t.call)
	if err != nil {
		return err
	}

	// Nobody else will answer, so a request for data that is not loaded can be refused at once.
	if t.gap.Final {
		if refusal := t.coverage.RefuseEarly(ctx, t.endpoint, t.call); refusal != nil {
			t.ruling = refusal
		}
		return t.ruling
	}

	call.Missing = lists.SortedSet(slices.Concat(t.gap.Lacking, t.lacked))
	call.StandsIn = t.failure != 0 || t.wouldBeMisread()

	// The same request gets the whole response after the outage, so a strict client is told to try again.
	if t.failure != 0 && len(call.Missing) > 0 && coverage.IsStrict(t.call) {
		return t.decline()
	}

	// A request that names one of the lab's own variants must stay here, and only the handler can tell whether it does.
	if len(t.gap.Own.Read) > 0 && !t.isLast() {
		return nil
	}
	return t.verdict(nil)
}

// after returns the error to respond with, given the handler's. It is nil if the local response may be sent.
func (t *localTry) after(ctx context.Context, err error) error {
	if t == nil {
		return err
	}
	if absent, isAbsent := errors.AsType[*genomedb.AbsentError](err); isAbsent {
		return t.afterAbsence(absent)
	}

	err = coverage.WithAllGroups(t.endpoint, t.call, err)
	if err != nil && !t.mayBeDueToData(err) {
		return err
	}

	refusal, failed := errors.AsType[*ensembl.Error](err)
	gap, failure := t.coverage.After(ctx, t.endpoint, t.call, t.trace, failed)
	if failure != nil {
		return t.afterFailedCheck(failure, err)
	}

	t.gap = gap
	t.refused = failed && refusal.Status >= http.StatusBadRequest
	err = t.verdict(err)

	if t.gap.Final && t.call.OnDemand() {
		t.nameOptionalLoads()
	}
	return err
}

// nameOptionalLoads tells origin run what to download before it repeats the request. An error gets the header too,
// because a position that a substitute transcript lacks may exist in the right one.
func (t *localTry) nameOptionalLoads() {
	loads := t.gap.Unloaded.OptionalLoads(t.ruling != nil)
	if len(loads) > 0 {
		t.header.Set(header.Optional, advice.Refusal{Missing: loads}.Field())
	}
}

// mayBeDueToData reports whether an error is still to be judged, because missing data may have caused it.
func (t *localTry) mayBeDueToData(err error) bool {
	// The server itself has failed, as when its database is down.
	refusal, isForClient := errors.AsType[*ensembl.Error](err)
	if !isForClient || refusal.Status >= http.StatusInternalServerError {
		return false
	}

	// The body is too long for any data.
	if refusal == errTooLong {
		return false
	}

	// The dispatcher passes the try's own refusal back to it.
	return err != t.ruling
}

// afterFailedCheck returns the error of a request whose data could not be examined. err is the handler's.
func (t *localTry) afterFailedCheck(failure, err error) error {
	if absent, isAbsent := errors.AsType[*genomedb.AbsentError](failure); isAbsent {
		return t.afterAbsence(absent)
	}
	return cmp.Or(err, failure)
}

// afterAbsence is like after, for a request that needs a database which a replica lacks. If the request cannot be
// forwarded, its client must ask another origin.
func (t *localTry) afterAbsence(absent *genomedb.AbsentError) error {
	if t.mustStayHere() {
		return absent
	}

	// The upstream server would deny a species that only this network has.
	if t.coverage.MayNeedOnlyLocal(t.call) {
		return absent
	}

	t.gap = coverage.Gap{Unusable: absent.Error()}
	return t.decline()
}

// isLast reports whether the upstream server will not be asked after this try.
func (t *localTry) isLast() bool { return !t.mayForward() || t.namesOwn() }

// mayForward reports whether the upstream server can still be asked.
func (t *localTry) mayForward() bool {
	wasAsked := t.failure != 0 || t.preferred
	return !wasAsked && !t.mustStayHere()
}

// mustStayHere reports whether the request is of a kind that is never forwarded. The upstream server has no streams.
func (t *localTry) mustStayHere() bool { return t.kept || t.call.Streams() || t.wouldBeMisread() }

// wouldBeMisread reports whether only a parameter that the upstream server may ignore keeps the request from it.
func (t *localTry) wouldBeMisread() bool {
	return !t.call.Streams() && ignoredParam(t.call.Query, t.call.Body) != nil
}

// namesOwn reports whether the request stays here because it names a lab's own score, variant or cross-reference.
func (t *localTry) namesOwn() bool {
	// Each result needs the lab's score, so no part of a batch can be forwarded.
	if t.gap.Own.Table {
		return true
	}
	if len(t.gap.Own.Names) == 0 {
		return false
	}

	// A batch that needs the upstream server for its other IDs is split instead.
	return !t.findsSome()
}

// mayStandIn reports whether the local data might answer a declined request, should the upstream server fail.
func (t *localTry) mayStandIn() bool {
	// The endpoint or the species is not here.
	if t.endpoint == nil || t.gap.Unusable != "" {
		return false
	}

	// The handler would only repeat its error.
	if t.refused && t.gap.Failed {
		return false
	}
	return true
}

// findsSome reports whether the request is a batch whose results can be joined, and the local data has only some IDs.
func (t *localTry) findsSome() bool {
	if t.endpoint == nil || !canSplit(t.call) {
		return false
	}

	// The endpoint does not declare how its results are joined.
	if t.call.Endpoint.Body.Elements == nil {
		return false
	}

	ids := coverage.Elements(t.call)
	return slices.ContainsFunc(ids, t.gap.IsUnknown) && slices.ContainsFunc(ids, t.gap.IsKnown)
}
