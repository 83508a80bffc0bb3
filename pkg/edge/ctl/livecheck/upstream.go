package livecheck

import (
	"fmt"
	"slices"
	"time"

	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

// judgeUpstream reports the server that an origin mirrors, with the figures of the network page.
func judgeUpstream(group originGroup, u *status.Upstream) Result {
	const moment = time.DateTime + " UTC"

	figures := fmt.Sprintf("stored answers: %d", u.StoredAnswers)
	if u.State == apispec.UpstreamOffline {
		if u.StoredAnswers == 0 && !u.LocalData {
			return warning("the mirror is offline and has no stored answer").advise("%s", advice.Prefetch())
		}
		return ok("the mirror is offline; %s", figures)
	}

	figures += fmt.Sprintf("; queue: %d waiting, %d running", u.Waiting, u.Running)
	if u.Quota != nil {
		figures += fmt.Sprintf("; quota: %d of %d left", u.Quota.Left, u.Quota.Limit)
	}
	if o := u.Outage; o != nil {
		which := "this outage"
		if !o.Ended.IsZero() {
			which = "the last outage"
		}
		figures += fmt.Sprintf("; in %s: %d answered, %d failed", which, u.EdgeHits+o.Answered, o.Failed)
	}

	state := fmt.Sprintf("%s since %s", u.State, u.Since.UTC().Format(moment))
	if u.Reason != "" {
		state += ": " + u.Reason
	}

	r := ok("%s; %s", state, figures)
	switch {
	case u.State == apispec.UpstreamDown:
		r.State = Failed
		if u.LocalData || group.mirrorState() != apispec.UpstreamDown {
			r.State = Warning
		}

		served := "Stored answers are still served."
		if u.LocalData {
			served = "Local data and stored answers are still served, and a partial answer has the header Ensembl-Missing."
		}
		return r.advise("%s The mirror keeps trying the server, and its log tells more.", served)

	case u.State == apispec.UpstreamSlow:
		r.State = Warning
		return r.advise("Stored answers do not wait. Give clients longer timeouts for other requests.")

	case u.Quota.Low():
		r.State = Warning
		return r.advise("The quota is renewed at %s. Limit heavy clients with the origin's --limit-per-hour.",
			u.Quota.Reset.UTC().Format(moment))
	}
	return r
}

// mirrorState returns the best state among the servers behind the serving origins. An origin with data of its own
// counts as up, and so does a group in which no origin serves.
func (g originGroup) mirrorState() apispec.UpstreamState {
	var states []apispec.UpstreamState
	for _, o := range g.states {
		// A new catalogue brings new probes, so a mirror that has just reported has no result for a moment.
		awaitsProbe := o.State == string(health.Unknown) && o.Upstream != nil
		if o.State != string(health.Serving) && !awaitsProbe {
			continue
		}

		if o.Upstream == nil || o.Upstream.LocalData {
			return apispec.UpstreamUp
		}
		states = append(states, o.Upstream.State)
	}

	for _, state := range []apispec.UpstreamState{apispec.UpstreamUp, apispec.UpstreamSlow, apispec.UpstreamDown,
		apispec.UpstreamOffline} {
		if slices.Contains(states, state) {
			return state
		}
	}
	return apispec.UpstreamUp
}
