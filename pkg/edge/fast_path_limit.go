package edge

import (
	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/util/limit/ratelimit"
)

// hitLimit implements [fastpath.Limit]. It does for the hits of an alias what [admission.admitRequest] and
// [exchange.reportRate] do in the handler, with the same counts.
type hitLimit struct{ account ratelimit.Account }

const exposeRateLine = "Access-Control-Expose-Headers: " + ratelimit.HeaderNames + "\r\n"

func (l *hitLimit) Admit(lines []byte, a *fastpath.Alias) ([]byte, bool) {
	metrics := a.Data.(*aliasMetrics)

	// An API without a catalogue may have a page's path. The handler serves such a hit without counting it.
	if metrics.isPage {
		return lines, false
	}

	// The handler writes the refusal, and counts the request then.
	verdict := l.account.Take()
	if !verdict.Allowed {
		l.account.TakeBack()
		return lines, false
	}

	if metrics.hidesRate {
		lines = append(lines, exposeRateLine...)
	}
	return verdict.AppendLines(lines), true
}

func (l *hitLimit) TakeBack() { l.account.TakeBack() }
