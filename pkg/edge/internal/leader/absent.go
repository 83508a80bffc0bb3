package leader

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"
)

// maxAbsentInterval is the longest time between two polls of a server that has no catalogue.
const maxAbsentInterval = time.Minute

// absentError reports a server that responds, but is not an origin of this project.
type absentError struct {
	cause   error
	metered bool // it counts requests against a rate limit
}

func (e *absentError) Error() string { return e.cause.Error() }

// classify returns an absentError if a response without a catalogue rules out an origin that is down or starting.
func classify(response *http.Response, cause error) error {
	ours := response.Header.Get("Mirror-Catalogue") != ""
	passing := response.StatusCode >= http.StatusInternalServerError || response.StatusCode == http.StatusRequestTimeout
	if ours || passing {
		return cause
	}

	return &absentError{cause: cause, metered: response.Header.Get("X-RateLimit-Limit") != ""}
}

// absence describes a server without a catalogue. The zero value stands for any other origin.
type absence struct {
	interval time.Duration // doubles with each poll
	nextPoll time.Time
	metered  bool
}

// after returns the state after a poll that has ended with err.
func (a absence) after(err error, now time.Time) absence {
	absent, isAbsent := errors.AsType[*absentError](err)
	network, isNetwork := errors.AsType[*net.OpError](err)

	switch {
	case err == nil:
		return absence{}
	case isAbsent:
		a.metered = a.metered || absent.metered
	case a.interval == 0:
		return a
	case isNetwork && network.Op == "dial": // an origin may be about to replace the server
		a.interval = 0
	}

	a.interval = min(max(2*a.interval, retryInterval), maxAbsentInterval)
	a.nextPoll = now.Add(a.interval)

	return a
}

// recordAbsence updates o.absence after a poll, and logs a new warning.
func (k *Keeper) recordAbsence(o *origin, err error) {
	if o.version != nil && err != nil { // it has had a catalogue, so the response comes from something in between
		return
	}

	before := o.absence
	o.absence = before.after(err, time.Now())

	warning := o.warning(k.Current())
	if before.interval == 0 && warning != "" {
		k.Settings().Logger.Warn(warning, "error", err)
	}
}

// warning returns advice about a server without a catalogue, or "".
func (o *origin) warning(current *Version) string {
	advice := fmt.Sprintf(`to mirror Ensembl's server, run "origin serve --upstream %s --cache-dir DIR" `+
		"and list that in origins", o.name)

	switch {
	case o.absence.interval == 0:
		return ""
	case current == nil:
		return fmt.Sprintf("origins: %s has no endpoint catalogue, so this edge caches nothing; %s; "+
			"for an API that sends Cache-Control, write catalogue: none", o.name, advice)
	case o.absence.metered:
		return fmt.Sprintf("origins: %s has no endpoint catalogue and limits its requests; %s", o.name, advice)
	default:
		return ""
	}
}

// Warnings returns advice about the origins that have no catalogue.
func (v *View) Warnings() (warnings []string) {
	for i := range v.origins {
		warning := v.origins[i].warning(v.Current)
		if warning != "" {
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// Metered reports whether an origin has no catalogue and a rate limit. Probes of its endpoints would use up the limit.
func (v *View) Metered(origin string) bool { return v.originStatus(origin).absence.metered }

// LacksCatalogue reports whether an origin has responded, but is not one of this project.
func (v *View) LacksCatalogue(origin string) bool { return v.originStatus(origin).absence.interval > 0 }
