package origin

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/internal/datakind"
	"mirrornet/pkg/internal/lists"
	"mirrornet/pkg/origin/internal/coverage"
)

// An attempt is one request's try at the local data. The dispatcher consults it before it sends anything. A nil
// attempt accepts every response.
type attempt struct {
	coverage *coverage.Coverage
	endpoint *ensembl.Endpoint
	trace    *genomedb.Trace
	header   http.Header // of the response

	kept      bool // there is no upstream server, Config.NoForward names the endpoint, or forbidden is set
	forbidden bool // the client has sent Ensembl-Forward: never
	preferred bool // the upstream server's response is empty
	// failure, if not 0, is the status with which the upstream server has failed the request. The attempt stands in.
	failure int
	// lacked is what an earlier attempt has lacked. Some of that shows only while the handler runs.
	lacked []string
	// located holds the species of IDs that only the upstream server has.
	located map[string]string

	call     ensembl.Call
	gap      coverage.Gap
	refused  bool  // the handler has responded with an error status
	ruling   error // its own refusal of unloaded data, which is not judged again
	declined bool  // nothing was sent, and the request needs the complete data
}

// errDeclined ends an attempt without a response.
var errDeclined = errors.New("the local data cannot answer the request")

type attemptKey struct{}

// withAttempt returns a context whose request is judged by a.
func withAttempt(ctx context.Context, a *attempt) context.Context {
	ctx, a.trace = genomedb.WithTrace(ctx)
	for id, species := range a.located {
		a.trace.Find(id, species)
	}

	return context.WithValue(ctx, attemptKey{}, a)
}

func attemptOf(ctx context.Context) *attempt {
	a, _ := ctx.Value(attemptKey{}).(*attempt)
	return a
}

// read notes the parsed request.
func (a *attempt) read(call ensembl.Call) {
	if a != nil {
		a.call = call
	}
}

// before returns an error if the handler need not run. Otherwise it tells the call what its response will lack.
func (a *attempt) before(ctx context.Context, call *ensembl.Call) (err error) {
	if a == nil {
		return nil
	}

	a.gap, err = a.coverage.Before(ctx, a.endpoint, a.call)
	if err != nil {
		return err
	}
	if a.gap.Final {
		if refusal := a.coverage.RefuseEarly(ctx, a.endpoint, a.call); refusal != nil {
			a.ruling = refusal
		}
		return a.ruling
	}

	// strict=1 refuses a result with a warning. That helps only if a later request may get a better one.
	if a.failure != 0 || !coverage.IsStrict(a.call) {
		call.Missing = lists.SortedSet(slices.Concat(a.gap.Lacking, a.lacked))
	}

	mayNameOwn := len(a.gap.Own.Read) > 0 && !a.isLast() // only the handler can tell
	if mayNameOwn || a.gap.Whole() {
		return nil
	}
	return a.verdict(nil)
}

// after returns the error to respond with, given the handler's. It is nil if the local response may be sent.
func (a *attempt) after(ctx context.Context, err error) error {
	absent, isAbsent := errors.AsType[*genomedb.AbsentError](err)
	if a != nil && isAbsent {
		return a.afterAbsence(absent)
	}
	if a != nil {
		err = coverage.WithAllGroups(a.endpoint, a.call, err)
	}

	var refusal *ensembl.Error
	failed := errors.As(err, &refusal)

	dataMatters := err == nil || (failed && refusal != errTooLong && refusal.Status < http.StatusInternalServerError)
	if a == nil || !dataMatters || (failed && err == a.ruling) {
		return err
	}

	gap, failure := a.coverage.After(ctx, a.endpoint, a.call, a.trace, failed)
	if failure != nil {
		return a.afterFailedCheck(failure, err)
	}

	a.gap = gap
	a.refused = failed && refusal.Status >= http.StatusBadRequest
	return a.verdict(err)
}

// afterFailedCheck returns the error of a request whose data could not be examined. err is the handler's.
func (a *attempt) afterFailedCheck(failure, err error) error {
	if absent, isAbsent := errors.AsType[*genomedb.AbsentError](failure); isAbsent {
		return a.afterAbsence(absent)
	}
	return cmp.Or(err, failure)
}

// afterAbsence is like after, for a request that needs a database which a replica lacks. If the request cannot be
// forwarded, its client must ask another origin.
func (a *attempt) afterAbsence(absent *genomedb.AbsentError) error {
	if a.kept || a.call.Streams() || a.coverage.MayNeedOnlyLocal(a.call) {
		return absent
	}

	a.gap = coverage.Gap{Unusable: absent.Error()}
	return a.decline()
}

// beforeElements returns what each separate result of a batch lacks.
func (a *attempt) beforeElements(ctx context.Context) ([]string, error) {
	if a == nil || !a.gap.Final {
		return nil, nil
	}

	gap, err := a.coverage.After(ctx, a.endpoint, a.call, nil, false)
	return gap.Unloaded.Missing(), err
}

// missingFor lists what may explain that an ID of a batch has no result.
func (a *attempt) missingFor(id string) []string {
	if a == nil {
		return nil
	}
	return a.coverage.MissingFor(a.call, id)
}

// afterElements is like after, for the separate results of a batch. told is what their headers say that they lack. If
// there is more to say, the response must be that of the whole batch.
func (a *attempt) afterElements(ctx context.Context, told []string) (err error) {
	if a == nil {
		return nil
	}

	a.gap, err = a.coverage.After(ctx, a.endpoint, a.call, a.trace, false)
	if err != nil {
		return err
	}

	unloaded := a.gap.Unloaded
	isUntold := func(l datakind.Lack) bool { return !slices.Contains(told, l.Label()) }
	saysMore := unloaded.Refusal(a.call, nil) != nil || slices.Contains(unloaded.Missing(), coverage.OtherSpecies) ||
		slices.ContainsFunc(slices.Concat(unloaded.Named, unloaded.Optional, unloaded.Added), isUntold)

	switch {
	case a.gap.Final && saysMore:
		return errWhole
	case a.gap.Whole():
		return nil
	case a.isLast():
		return errWhole
	}
	return a.decline()
}

// isLast reports whether the upstream server will not be asked after this attempt.
func (a *attempt) isLast() bool { return !a.mayForward() || a.namesOwn() }

func (a *attempt) mayForward() bool {
	return !a.kept && !a.call.Streams() && a.failure == 0 && !a.preferred
}

// namesOwn reports whether the request stays here because it names a lab's own score, variant or cross-reference. A
// batch that also needs the upstream server for other IDs is split, if it can be.
func (a *attempt) namesOwn() bool {
	return a.gap.Own.Table || (len(a.gap.Own.Names) > 0 && !a.findsSome())
}

// mayStandIn reports whether the local data might answer a declined request, should the upstream server fail.
func (a *attempt) mayStandIn() bool {
	hopeless := a.gap.Unusable != "" || (a.refused && a.gap.Failed)
	return a.endpoint != nil && !hopeless
}

// findsSome reports whether the request is a batch whose results can be joined, and the local data has only some IDs.
func (a *attempt) findsSome() bool {
	if a.endpoint == nil || !canSplit(a.call) || a.call.Endpoint.Body.Elements == nil {
		return false
	}

	ids := coverage.Elements(a.call)
	return slices.ContainsFunc(ids, a.gap.IsUnknown) && slices.ContainsFunc(ids, a.gap.IsKnown)
}

// verdict returns err if the local response may be sent despite a.gap. Otherwise it returns errDeclined, or the
// refusal of a request that cannot be forwarded.
func (a *attempt) verdict(err error) error {
	if a.gap.Final {
		return a.finalVerdict(err)
	}
	if a.gap.Whole() {
		return err
	}
	if !a.isLast() {
		return a.decline()
	}

	unmarkPartial(a.header)
	if a.failure != 0 && a.gap.FromFiles { // the server was to be asked, because files may lack any ID
		a.gap.Certain = false
	}
	reason, unloaded := a.whyMisleading(), a.gap.Unloaded.Refusal(a.call, a.errorOf(err))

	// The upstream server's failure is truer than a local error. But in an outage, strict=1 refuses the partial result.
	refusesPartial := !a.gap.Failed && isOutage(a.failure)
	yields := reason != "" || unloaded != nil || (a.refused && !refusesPartial)

	switch {
	case a.failure != 0 && yields:
		return a.decline()
	case reason != "":
		return a.refusal(reason)
	case unloaded != nil:
		a.ruling = unloaded
		return unloaded
	}

	a.markPartial()
	return err
}

// finalVerdict is verdict for a response to which no upstream server can add. Caches may keep it.
func (a *attempt) finalVerdict(err error) error {
	a.header.Del(MissingField)

	own := a.errorOf(err)
	if refusal := a.gap.Unloaded.Refusal(a.call, own); refusal != nil {
		a.ruling = refusal
		return refusal
	}

	if own == nil || own.Status == http.StatusNotFound { // that is the status of a batch without any sequence
		addMissing(a.header, a.gap.Unloaded.Missing())
	}
	return err
}

// errorOf returns the handler's error if that has an error status, or else nil.
func (a *attempt) errorOf(err error) *ensembl.Error {
	if !a.refused {
		return nil
	}

	own, _ := errors.AsType[*ensembl.Error](err)
	return own
}

// markPartial tells what the response omits. Caches may keep it, unless the same request can get a better one.
func (a *attempt) markPartial() {
	missing := strings.Join(a.gap.Missing(), ", ")
	if missing == "" {
		return
	}

	if a.failure == 0 && !a.forbidden {
		a.header.Set(MissingField, missing)
	} else {
		markProvisional(a.header, missing)
	}
}

func (a *attempt) decline() error {
	a.declined = true
	return errDeclined
}

var rsID = regexp.MustCompile(`^rs\d+$`)

// whyMisleading says why the local response could be wrong, and not only incomplete. Otherwise it returns "".
func (a *attempt) whyMisleading() string {
	dropped := slices.IndexFunc(a.gap.Unknown, rsID.MatchString)
	if a.mayForward() && dropped >= 0 && a.gap.MayLackIDs() {
		return "only the upstream server may have '" + a.gap.Unknown[dropped] + "', so ask for it separately"
	}

	answered := !a.refused && a.gap.Unusable == "" && !a.gap.FindsNothing(a.call)
	if answered {
		return ""
	}
	return a.whyDoubtful(a.gap)
}

// whyDoubtful says why the complete data might have a result where the local data has none. Otherwise it returns "".
func (a *attempt) whyDoubtful(gap coverage.Gap) string {
	anySpecies := slices.Contains(gap.Lacking, coverage.OtherSpecies)

	switch {
	case gap.Unusable != "":
		return gap.Unusable
	case slices.Contains(gap.Lacking, coverage.Essential(a.endpoint)):
		return lacks([]string{coverage.Essential(a.endpoint)})
	case gap.MayLackIDs():
		return "'" + gap.Unknown[0] + "' has no result in the local data, which is incomplete"
	case gap.Failed && anySpecies:
		return "the request may need species that are not loaded"
	}
	return ""
}

func lacks(what []string) string { return "the local data lacks " + strings.Join(what, ", ") }

// refusal returns the error for a request that needs the upstream server and may not go there.
func (a *attempt) refusal(reason string) *ensembl.Error {
	advice := "Streams are not forwarded to the upstream server; send a JSON batch instead."
	switch {
	case a.forbidden:
		advice = "The request has Ensembl-Forward: never."
	case a.kept:
		advice = keptAdvice
	case !a.call.Streams():
		return ensembl.BadRequest("This server cannot answer: %s. A request that names the server's own scores or "+
			"variants is not forwarded to the upstream server.", reason)
	}
	return unavailable("This server cannot answer: " + reason + ". " + advice)
}

func unavailable(message string) *ensembl.Error {
	return &ensembl.Error{Status: http.StatusServiceUnavailable, Message: message}
}

// explainFailedLines makes a failed line of a stream blame the local data, if the complete data might answer it.
func (a *attempt) explainFailedLines(lines ensembl.Lines) ensembl.Lines {
	if a == nil || a.gap.Final {
		return lines
	}

	prepare, told := lines.Prepare, a.gap.Lacking
	lines.Prepare = func(ctx context.Context, group []ensembl.Line) (ensembl.AppendLine, error) {
		ctx, groupTrace := genomedb.WithTrace(ctx)
		appendLine, err := prepare(ctx, group)
		if err != nil {
			return nil, a.lineGapError(ctx, groupTrace, told, err)
		}

		return func(ctx context.Context, dst []byte, i int) ([]byte, error) {
			ctx, trace := genomedb.WithTrace(ctx)
			out, err := appendLine(ctx, dst, i)
			return out, a.lineGapError(ctx, trace, told, err)
		}, nil
	}
	return lines
}

// lineGapError returns the error of a line with this trace, given the handler's.
func (a *attempt) lineGapError(ctx context.Context, trace *genomedb.Trace, told []string, err error) error {
	_, missed, wanted := trace.Recorded()
	dataMatters := len(missed) > 0 || len(wanted) > 0
	if !dataMatters || !errors.As(err, new(*ensembl.Error)) {
		return err
	}

	gap, failure := a.coverage.After(ctx, a.endpoint, a.call, trace, false)
	if failure != nil {
		return failure
	}
	if len(gap.Lacking) > len(told) {
		return a.refusal(lacks(gap.Lacking))
	}

	reason := a.whyDoubtful(gap)
	if reason != "" {
		return a.refusal(reason)
	}
	return err
}
