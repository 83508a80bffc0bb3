package miss

import (
	"context"
	"slices"

	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/trail"
)

// Each node that gets a request walks through its own sources, and these often end at the same origin. This file keeps
// that from multiplying a request that the origin fails, perhaps because it is overloaded.
//
// Nodes tell each other which origins have answered the request with a 5xx. Each node compares that with its own
// origins, and leaves out those that have failed too often. One with no other origin can only send a stored copy.

const (
	// failuresForEdge is how often an origin may fail a request, before no node asks it for another edge. It allows one
	// repetition, so that a single failure reaches no client.
	failuresForEdge = 2
	// failuresForClient is the same for the client's own node. That node asks even after the others have failed, because
	// its client should get the origin's own error.
	failuresForClient = 4
)

// leaveOutFailed gives an attempt the failures so far, and marks the origins that it must not ask.
func (m *miss) leaveOutFailed(ctx context.Context, at *attempt) {
	// The trail also has the tries of the flights that the request has shared.
	at.failures = slices.Concat(m.Failures, fetch.Failures(trail.Of(ctx).FailedOrigins(m.Arrived)))
	if len(at.failures) == 0 {
		return
	}

	limit := failuresForClient
	if m.Hops > 0 {
		limit = failuresForEdge
	}

	for _, source := range at.sources {
		if m.Network.TimesFailed(source, at.failures) >= limit {
			at.leftOut = append(at.leftOut, source)
		}
	}
}

// apart returns the name under which an attempt shares its work. Another request must not get the result of an attempt
// that has left out one of its origins.
func (at *attempt) apart(name string) string {
	for _, source := range at.leftOut {
		name += " without " + source.Name
	}
	return name
}
