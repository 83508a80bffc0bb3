package leader

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/problem"
)

// maxBackoff is the longest time between two polls of a server that has no catalogue.
const maxBackoff = time.Minute

// noCatalogueError reports a server that responds, but is not an origin of this project.
type noCatalogueError struct {
	cause   error
	metered bool // it counts requests against a rate limit
}

func (e *noCatalogueError) Error() string { return e.cause.Error() }

// classify returns a noCatalogueError if a response without a catalogue rules out an origin that is down or starting.
func classify(response *http.Response, cause error) error {
	ours := response.Header.Get(header.Catalogue) != ""
	passing := response.StatusCode >= http.StatusInternalServerError || response.StatusCode == http.StatusRequestTimeout
	lacksArchive := response.StatusCode == http.StatusMisdirectedRequest // the operator may be about to make it
	if ours || passing || lacksArchive {
		return cause
	}

	return &noCatalogueError{cause: cause, metered: response.Header.Get("X-RateLimit-Limit") != ""}
}

// AwaitCatalogue returns the catalogue in use. An empty node waits for its first one, at most for pollTimeout. If it
// has none then, isLate tells an origin that is starting or down from an API without a catalogue.
func (k *Keeper) AwaitCatalogue(ctx context.Context) (current *Version, isLate bool) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()

	mayHaveOne := func(o originStatus) bool { return o.backoff.interval == 0 }
	for {
		view := k.Settled(func() {})
		if view.Current != nil {
			return view.Current, false
		}
		if len(view.origins) > 0 && !slices.ContainsFunc(view.origins, mayHaveOne) {
			return nil, false
		}

		select {
		case <-view.outdated:
		case <-ctx.Done():
			return nil, true
		}
	}
}

// backoff spaces out the polls of a server without a catalogue. The zero value stands for any other origin.
type backoff struct {
	interval time.Duration // doubles with each poll
	nextPoll time.Time
	metered  bool
}

// after returns the state after a poll that has ended with err.
func (b backoff) after(err error, now time.Time) backoff {
	noCatalogue, lacksCatalogue := errors.AsType[*noCatalogueError](err)
	network, isNetwork := errors.AsType[*net.OpError](err)

	switch {
	case err == nil:
		return backoff{}
	case lacksCatalogue:
		b.metered = b.metered || noCatalogue.metered
	case b.interval == 0:
		return b
	case isNetwork && network.Op == "dial": // an origin may be about to replace the server
		b.interval = 0
	}

	b.interval = min(max(2*b.interval, retryInterval), maxBackoff)
	b.nextPoll = now.Add(b.interval)

	return b
}

// recordBackoff updates o.backoff after a poll, and logs a new warning.
func (k *Keeper) recordBackoff(o *origin, err error) {
	if o.version != nil && err != nil { // it has had a catalogue, so the response comes from something in between
		return
	}

	before := o.backoff
	o.backoff = before.after(err, time.Now())

	p, found := o.problem(k.Current())
	if before.interval == 0 && o.backoff.interval > 0 && found {
		k.Logger.Warn(p.String(), "error", err)
	}
}

// problem describes a server without a catalogue. The subject is its URL. It returns false if all is well.
func (o *origin) problem(current *Version) (problem.Problem, bool) {
	advice := fmt.Sprintf(`to mirror Ensembl's server, run "origin serve --upstream %s --cache-dir DIR" `+
		"and list that in origins", o.name)
	says := func(code problem.Code, what string) problem.Problem {
		return problem.New(code, o.name, "origins: %s %s", o.name, what)
	}

	// A replica and a mirror tell why they have no catalogue yet.
	isUnexplained := o.gotError && o.pull == nil && o.mirror == nil

	switch {
	case o.backoff.interval == 0 && current == nil && isUnexplained:
		return says(problem.OriginWithoutData, "has not yet told which data and endpoints it serves").
			Advise("check that it runs, and that it has data from --db, --follow or --upstream"), true
	case o.backoff.interval == 0:
	case current == nil:
		return says(problem.OriginWithoutCatalogue, "has no endpoint catalogue, so this edge caches nothing").
			Advise("%s; for an API that sends Cache-Control, write catalogue: none", advice), true
	case o.backoff.metered:
		return says(problem.OriginWithoutCatalogue, "has no endpoint catalogue and limits its requests").
			Advise("%s", advice), true
	}
	return problem.Problem{}, false
}

// Problems describes the origins that have no catalogue.
func (v *View) Problems() (list []problem.Problem) {
	for i := range v.origins {
		if p, found := v.origins[i].problem(v.Current); found {
			list = append(list, p)
		}
	}
	return list
}

// Metered reports whether an origin has no catalogue and a rate limit. Probes of its endpoints would use up the limit.
func (v *View) Metered(origin string) bool { return v.originStatus(origin).backoff.metered }

// LacksCatalogue reports whether an origin has responded, but is not one of this project.
func (v *View) LacksCatalogue(origin string) bool { return v.originStatus(origin).backoff.interval > 0 }
