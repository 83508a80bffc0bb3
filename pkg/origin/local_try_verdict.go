package origin

import (
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/header"
)

// verdict returns err if the local response may be sent despite t.gap. Otherwise it returns errDeclined, or the
// refusal of a request that cannot be forwarded.
func (t *localTry) verdict(err error) error {
	// A genome from files may lack any of Ensembl's IDs, which is why the server was asked.
	if t.failure != 0 && t.gap.FromFiles && !t.gap.Whole() {
		t.gap.Certain = false
	}

	own, doubt := t.errorOf(err), t.whyMisleading()
	unloaded := t.gap.Unloaded.Refusal(t.call, own)
	lack := shortfall{exists: !t.gap.Whole(), isAskedFor: unloaded != nil, misleads: doubt != "",
		namesOwn: t.namesOwn(), isError: t.refused}

	// A request is judged before and after its handler, and the last verdict's headers count.
	if t.gap.Final {
		t.header.Del(header.Missing)
	} else if lack.exists && t.isLast() {
		unmarkPartial(t.header)
	}

	switch decide(lack, t.server()) {
	case leaveToServer:
		return t.decline()
	case refuseAsUnknown:
		return t.refusal(doubt)
	case refuseWithLoad:
		t.ruling = unloaded
		return unloaded
	case sendWhole:
		t.markUnloaded(own)
	case sendInPart:
		t.markPartial(false)
	case sendProvisional:
		t.markPartial(true)
	}
	return err
}

// server returns the state of the upstream server, as this request sees it.
func (t *localTry) server() serverState {
	switch {
	case t.gap.Final:
		return serverAddsNothing
	case t.failure != 0:
		return serverHasFailed
	case t.forbidden:
		return serverIsForbidden
	case !t.mayForward():
		return serverIsClosed
	}
	return serverIsOpen
}

// markUnloaded tells what a load could add to a response that no server can add to. own is the handler's error, or nil.
func (t *localTry) markUnloaded(own *ensembl.Error) {
	isAnswer := own == nil || own.Status == http.StatusNotFound // that is the status of a batch without any sequence
	if t.gap.Final && isAnswer {
		addMissing(t.header, t.gap.Unloaded.Missing())
	}
}

// markPartial tells what the response omits. No cache keeps a provisional one.
func (t *localTry) markPartial(isProvisional bool) {
	missing := strings.Join(t.gap.Missing(), ", ")

	switch {
	case missing == "":
	case isProvisional:
		markProvisional(t.header, missing)
	default:
		t.header.Set(header.Missing, missing)
	}
}

// errorOf returns the handler's error if that has an error status, or else nil.
func (t *localTry) errorOf(err error) *ensembl.Error {
	if !t.refused {
		return nil
	}

	own, _ := errors.AsType[*ensembl.Error](err)
	return own
}

func (t *localTry) decline() error {
	t.declined = true
	return errDeclined
}

var rsID = regexp.MustCompile(`^rs\d+$`)

// whyMisleading says why the local response could be wrong, and not only incomplete. Otherwise it returns "".
func (t *localTry) whyMisleading() string {
	// The request stays here only for the lab's own data. The response would drop an rsID that the server has.
	if t.mayForward() && t.gap.MayLackIDs() {
		if dropped := slices.IndexFunc(t.gap.Unknown, rsID.MatchString); dropped >= 0 {
			return "only the upstream server may have '" + t.gap.Unknown[dropped] + "', so ask for it separately"
		}
	}

	if t.gap.Unusable != "" {
		return t.gap.Unusable
	}

	// An error or an empty result reads as "this does not exist".
	if t.refused || t.gap.FindsNothing(t.call) {
		return t.whyDoubtful(t.gap)
	}

	// So does a null in a batch. A client of a server that has failed can ask again, and gets the truth then.
	if t.failure != 0 && t.coverage.MayDenyElement(t.call, t.gap) {
		return t.whyDoubtful(t.gap)
	}
	return ""
}

// whyDoubtful says why the complete data might have a result where the local data has none. Otherwise it returns "".
func (t *localTry) whyDoubtful(gap coverage.Gap) string {
	anySpecies := slices.Contains(gap.Lacking, coverage.OtherSpecies)

	switch {
	case gap.Unusable != "":
		return gap.Unusable
	case slices.Contains(gap.Lacking, t.endpoint.Essential()):
		return lacks([]string{t.endpoint.Essential()})
	case gap.MayLackIDs():
		return "'" + gap.Unknown[0] + "' has no result in the local data, which is incomplete"
	case gap.Failed && anySpecies:
		return "the request may need species that are not loaded"
	}
	return ""
}

func lacks(what []string) string { return "the local data lacks " + strings.Join(what, ", ") }

// refusal returns the error for a request that needs the upstream server and may not go there.
func (t *localTry) refusal(reason string) *ensembl.Error {
	cause := "This server cannot answer: " + reason + ". "

	switch {
	case t.forbidden:
		return unavailable(cause + "The request has Ensembl-Forward: never.")
	case t.kept:
		return unavailable(cause + keptAdvice)
	case t.call.Streams():
		return unavailable(cause + "Streams are not forwarded to the upstream server; send a JSON batch instead.")
	case t.wouldBeMisread():
		return ignoredParam(t.call.Query, t.call.Body).After("%s", strings.TrimSpace(cause))
	}

	// The client can mend this by splitting its request.
	return ensembl.BadRequest("%sA request that names the server's own scores or variants is not forwarded to the "+
		"upstream server.", cause)
}

func unavailable(message string) *ensembl.Error {
	return &ensembl.Error{Status: http.StatusServiceUnavailable, Message: message}
}
