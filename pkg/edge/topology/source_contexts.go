package topology

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
)

// sourceContexts holds a context for each usable source, and cancels it when the source becomes unusable. The requests
// that wait for that source then move on to the next one, and do not wait for their timeout. A View has one
// sourceContexts for its origins, and one for the other nodes (node_up.go).
//
//	the source is  and has a context  track then
//	usable         yes                returns it
//	usable         no                 creates one
//	unusable       yes                forgets it, and leaves its cancellation to cancelUnusable
//	unusable       no                 does nothing
type sourceContexts struct {
	mu       sync.Mutex             // guards the fields below
	up       map[string]cancellable // by the source's name
	toCancel []context.CancelFunc   // the next cancelUnusable calls these
}

// anyOrigin names the context that ends when no usable origin is left.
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

	whileAnyIsUsable := c.track(anyOrigin, slices.ContainsFunc(snap.origins, snap.keepsRequests))
	for i, s := range snap.origins {
		whileItIsUsable := c.track(s.source.Name, snap.keepsRequests(s))

		// An unusable origin has no context of its own, but a miss may still try it as a last resort. That try ends
		// when no usable origin is left, because other regions are then the better choice. If none is left already, Up
		// is nil, and only the try's timeout ends it.
		snap.origins[i].source.Up = cmp.Or(whileItIsUsable, whileAnyIsUsable)
	}
}

// keepsRequests reports whether an origin is usable, so that the requests that wait for it go on waiting.
func (snap *Snapshot) keepsRequests(s originState) bool {
	if s.isReachable() {
		return true
	}

	// The site may be working on the request, and the next source would often repeat that work at the same site.
	if s.mayWork {
		return true
	}

	// A busy origin may still respond. Its clients wait for that, unless another origin can take them.
	return s.busy && !snap.hasAlternativeOrigin()
}

// hasAlternativeOrigin reports whether this node or another region has a reachable origin. A sibling's does not count.
func (snap *Snapshot) hasAlternativeOrigin() bool {
	return slices.ContainsFunc(snap.origins, originState.isReachable) || snap.OtherRegionHasOrigin("")
}

// track returns the context of a usable source, and nil for an unusable one. The caller holds c.mu.
func (c *sourceContexts) track(name string, usable bool) context.Context {
	up, hasContext := c.up[name]

	if !usable {
		if hasContext {
			c.toCancel = append(c.toCancel, up.end)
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

// cancelUnusable cancels the requests to unusable sources. They consult the new snapshot next, so that must already be
// in place.
func (c *sourceContexts) cancelUnusable() {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, end := range c.toCancel {
		end()
	}
	c.toCancel = nil
}
