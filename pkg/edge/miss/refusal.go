package miss

import (
	"errors"

	"mirrornet/pkg/transport/fetch"
)

// Reasons for which a response is refused, in addition to the exported errors.
var (
	errInvalid     = &fetch.Error{Unusable: true}
	errFailing     = errors.New("miss: the source responded with an error")
	errPurged      = errors.New("miss: the other node has not applied a purge")
	errTooStale    = errors.New("miss: the other node's copy is too stale")
	errUnconfirmed = errors.New("miss: the source denies a stored response")
)

// refusalWords tell a client why a response was refused. A source's error needs none, because its status says it.
var refusalWords = map[error]string{
	errInvalid:     "invalid",
	errPurged:      "missed a purge",
	errTooStale:    "too stale",
	errUnconfirmed: "denies a stored response",
	ErrOtherData:   "other data",
	ErrSampleActed: "sample data",
	ErrNotHeld:     "no source for this request",
}

// noteRefusal adds the reason of a refusal to the request's trail.
func noteRefusal(a *fetch.Answer, reason error) { a.NoteRefusal(refusalWords[reason]) }

// refusal is the error for a refused response whose source the walk must know: to go on without it, or to tell the
// client why it gets a stale copy.
//
//	othersMayHelp  detail  what follows                                    made by
//	yes            no      the step's other sources are asked              refuse
//	no             yes     the step ends, and a stale copy will serve      preferCopy
//	yes            yes     another origin may confirm a denial; if none    preferCopy, and then [miss.confirm]
//	                       does, a stale copy will serve                   sets othersMayHelp
//
// A response that is refused with [nextStep] gives only its reason as the error. Like any other error, that ends the
// step.
type refusal struct {
	reason error  // what the client learns if no source does better
	source string // the name of the source that has responded
	status int    // of its response

	othersMayHelp bool   // the step goes on with its other sources
	detail        string // for Cache-Status, if the response was refused in favour of a stale copy
}

func (r *refusal) Error() string { return r.source + ": " + r.reason.Error() }
func (r *refusal) Unwrap() error { return r.reason }

// refuse returns the refusal after which the step's other sources are asked.
func refuse(a *fetch.Answer, reason error) *refusal {
	noteRefusal(a, reason)
	return &refusal{reason: reason, source: a.Source.Name, status: a.Response.StatusCode, othersMayHelp: true}
}

// preferCopy returns the refusal of a response that is worse than a stale copy.
func preferCopy(a *fetch.Answer, reason error, detail string) *refusal {
	noteRefusal(a, reason)
	return &refusal{reason: reason, source: a.Source.Name, status: a.Response.StatusCode, detail: detail}
}

// copyPreferred returns the refusal in err if [preferCopy] has made it, or else nil.
func copyPreferred(err error) *refusal {
	if refused, ok := errors.AsType[*refusal](err); ok && refused.detail != "" {
		return refused
	}
	return nil
}
