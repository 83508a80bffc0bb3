package topology

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
)

// sourceContexts holds a context for each usable source, and cancels it when the source is lost. The requests that wait
// for that source then move on to the next one, and do not wait for their timeout. A View has one sourceContexts for
// its origins, and one for the other nodes (node_up.go).
//
//	the source is  and has a context  track then
//	usable         yes                returns it
//	usable         no                 creates one
//	lost           yes                forgets it, and leaves its cancellation to endLost
//	lost           no                 does nothing
type sourceContexts struct {
	mu   sync.Mutex             // guards the fields below
	up   map[string]cancellable // by the source's name
	lost []context.CancelFunc   // wait for endLost
}

// anyOrigin names the context that ends when the last usable origin is lost.
const anyOrigin = ""

type cancellable struct {
	context.Context
	end context.CancelFunc
}

// markOrigins sets Source.Up for the origins of a new snapshot.
func (c *sourceContexts) markOrigins(snap *Snapshot) {
	c.mu.Lock()
	defer c.mu.Unlock()

	// An origin that was removed from the settings finishes its requests, so its context is dropped and not cancelled.
	maps.DeleteFunc(c.up, func(name string, _ cancellable) bool {
		hasName := func(s originState) bool { return s.source.Name == name }
		return name != anyOrigin && !slices.ContainsFunc(snap.origins, hasName)
	})

	untilAllAreLost := c.track(anyOrigin, slices.ContainsFunc(snap.origins, snap.keepsRequests))
	for i, s := range snap.origins {
		untilItIsLost := c.track(s.source.Name, snap.keepsRequests(s))

		// An origin that is already lost has no context of its own, but a miss may still try it as a last resort. That
		// attempt ends when all origins are lost, because other regions are then the better choice. If all are lost
		// already, Up is nil, and only the attempt's timeout ends it.
		snap.origins[i].source.Up = cmp.Or(untilItIsLost, untilAllAreLost)
	}
}

// keepsRequests reports whether the requests that wait for an origin go on waiting.
func (snap *Snapshot) keepsRequests(s originState) bool {
	if s.isReachable() {
		return true
	}

	// The site may be working on the request, and the next source would often repeat that work at the same site.
	if s.mayWork {
		return true
	}

	// A busy origin may still respond. Its clients wait for that only if they would get an error instead.
	return s.busy && !snap.hasReachableOriginAnywhere()
}

// hasReachableOriginAnywhere reports whether this node or another region has an origin that is not unreachable.
func (snap *Snapshot) hasReachableOriginAnywhere() bool {
	return slices.ContainsFunc(snap.origins, originState.isReachable) || snap.OtherRegionHasOrigin("")
}

// track returns the context of a usable source, and nil for a lost one. The caller holds c.mu.
func (c *sourceContexts) track(name string, usable bool) context.Context {
	up, hasContext := c.up[name]

	if !usable {
		if hasContext {
			c.lost = append(c.lost, up.end)
			delete(c.up, name)
		}
		return nil
	}

	if !hasContext {
		if c.up == nil {
			c.up = map[string]cancellable{}
		}
		up.Context, up.end = context.WithCancel(context.Background())
		c.up[name] = up
	}
	return up.Context
}

// endLost cancels the requests to lost sources. The new snapshot must be in place, because they consult it next.
func (c *sourceContexts) endLost() {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, end := range c.lost {
		end()
	}
	c.lost = nil
}
