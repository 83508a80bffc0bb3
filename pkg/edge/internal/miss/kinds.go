package miss

import (
	"context"

	"mirrornet/pkg/fetch"
)

// kind holds the times and the rules that a step has because of what its sources are.
type kind struct {
	name string

	// A step gets what is left of the timeout, but at least this share of it.
	least float64
	// leastAfterWait replaces least if an earlier step has waited for the origins all the time.
	leastAfterWait float64
	// waitsForOrigins means that the sources ask the origins in turn. Unless those may need all the time, the step leaves
	// half of it to the next one.
	waitsForOrigins bool
	// lastResort gives the step only lastResortTimeout, counted from the failure of the origins.
	lastResort bool

	// mayHelp, if not nil, checks the step against what has happened since the list was made.
	mayHelp func(*miss, attempt) bool
	// send returns the first response of the sources.
	send func(*miss, context.Context, attempt, fetch.Request) (*fetch.Answer, error)

	validates      bool // the request is conditional on this node's copy, and a denial of that copy needs confirming
	caches         bool // the sources repeat what an origin has said, so their copies may be too old
	asksNeighbours bool // the source queries the neighbours' stores itself
	decides        bool // its failure is the one that the client gets
	remote         bool // the sources get no credentials over a plain link, and have their own origins
	fromStore      bool // it has no sources
	servesCopy     bool // it ends the walk if a stale copy is at hand
}

var (
	// sibling is the key's owner in this region.
	sibling = kind{name: "sibling", send: (*miss).sendInOrder, validates: true, caches: true, asksNeighbours: true}

	// parent has the near replicas, and then the parent's nodes or the shield.
	parent = kind{name: "parent", least: 0.5, waitsForOrigins: true, mayHelp: (*miss).parentMayHelp,
		send: (*miss).sendInOrder, validates: true, caches: true}

	// origins includes the near replicas if there is no parent step.
	origins = kind{name: "origins", least: 0.5, leastAfterWait: 0.1, send: (*miss).sendInOrder, validates: true,
		decides: true}

	// retry is one origin that may have the data although the origins' step has failed.
	retry = kind{name: "retry", lastResort: true, mayHelp: (*miss).retryMayHelp, send: (*miss).sendUnchecked,
		validates: true}

	// staleElements joins a batch from this node's store.
	staleElements = kind{name: "stale elements", least: 1, send: (*miss).sendInOrder, fromStore: true}

	// staleCopy is from this node's store, or from an earlier step.
	staleCopy = kind{name: "stale copy", fromStore: true, servesCopy: true}

	// regions has one node of each other region.
	regions = kind{name: "regions", mayHelp: (*miss).regionsMayHelp, send: (*miss).sendToRegions, remote: true}
)
