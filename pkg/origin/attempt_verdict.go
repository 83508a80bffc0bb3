package origin

import (
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/origin/internal/coverage"
)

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
	if a.failure != 0 {
		return a.verdictAfterFailure(err)
	}

	// The client would take "not found" for the truth.
	if reason := a.whyMisleading(); reason != "" {
		return a.refusal(reason)
	}

	// The request names data that is not loaded, so the error says how to load it.
	if unloaded := a.gap.Unloaded.Refusal(a.call, a.errorOf(err)); unloaded != nil {
		a.ruling = unloaded
		return unloaded
	}

	a.markPartial()
	return err
}

// verdictAfterFailure is verdict for an attempt that stands in for the upstream server. If it declines, the client gets
// that server's failure.
func (a *attempt) verdictAfterFailure(err error) error {
	// A genome from files may lack any of Ensembl's IDs, which is why the server was asked.
	if a.gap.FromFiles {
		a.gap.Certain = false
	}

	// The client would take "not found" for the truth, and would not try again.
	if a.whyMisleading() != "" {
		return a.decline()
	}

	// Advice to load data would be wrong, because the server has that data.
	if a.gap.Unloaded.Refusal(a.call, a.errorOf(err)) != nil {
		return a.decline()
	}

	// The server's failure is truer than a local error. The exception is strict=1 in an outage: its error says what
	// the partial result lacks.
	isStrictInOutage := !a.gap.Failed && isOutage(a.failure)
	if a.refused && !isStrictInOutage {
		return a.decline()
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

	// After the outage, or for a client that allows forwarding, the upstream server gives the whole response.
	if a.failure != 0 || a.forbidden {
		markProvisional(a.header, missing)
		return
	}
	a.header.Set(MissingField, missing)
}

func (a *attempt) decline() error {
	a.declined = true
	return errDeclined
}

var rsID = regexp.MustCompile(`^rs\d+$`)

// whyMisleading says why the local response could be wrong, and not only incomplete. Otherwise it returns "".
func (a *attempt) whyMisleading() string {
	// The request stays here only for the lab's own data. The response would drop an rsID that the server has.
	if a.mayForward() && a.gap.MayLackIDs() {
		if dropped := slices.IndexFunc(a.gap.Unknown, rsID.MatchString); dropped >= 0 {
			return "only the upstream server may have '" + a.gap.Unknown[dropped] + "', so ask for it separately"
		}
	}

	if a.gap.Unusable != "" {
		return a.gap.Unusable
	}

	// An error or an empty result reads as "this does not exist".
	if a.refused || a.gap.FindsNothing(a.call) {
		return a.whyDoubtful(a.gap)
	}
	return ""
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
	cause := "This server cannot answer: " + reason + ". "

	switch {
	case a.forbidden:
		return unavailable(cause + "The request has Ensembl-Forward: never.")
	case a.kept:
		return unavailable(cause + keptAdvice)
	case a.call.Streams():
		return unavailable(cause + "Streams are not forwarded to the upstream server; send a JSON batch instead.")
	}

	// The client can mend this by splitting its request.
	return ensembl.BadRequest("%sA request that names the server's own scores or variants is not forwarded to the "+
		"upstream server.", cause)
}

func unavailable(message string) *ensembl.Error {
	return &ensembl.Error{Status: http.StatusServiceUnavailable, Message: message}
}
