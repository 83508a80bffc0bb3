package fetch

import (
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/header"
)

// This file tells which origins have answered a request with a 5xx, on whatever way it has reached them.
//
// An origin is known by the random name in its responses, its instance. Equal URLs may lead to different servers, and
// different URLs to the same one. A proxy's own 5xx has no such name, so it counts for no origin.

const (
	// maxFailures and maxInstance limit what a header can make this node hold and pass on.
	maxFailures = 32
	maxInstance = 64
)

// Failures has an origin's instance once for each 5xx with which that origin has answered a request.
type Failures []string

// ParseFailures reads [header.Failed]. It skips what cannot be an instance.
func ParseFailures(h http.Header) (list Failures) {
	for _, value := range h[header.Failed] {
		for item := range strings.SplitSeq(value, ",") {
			instance := strings.TrimSpace(item)
			if isInstance(instance) && len(list) < maxFailures {
				list = append(list, instance)
			}
		}
	}
	return list
}

func isInstance(s string) bool {
	isOther := func(r rune) bool { return r <= ' ' || r > '~' || r == ',' }
	return s != "" && len(s) <= maxInstance && !strings.ContainsFunc(s, isOther)
}

// Set makes the list the value of [header.Failed] in h. An empty list removes that header.
func (list Failures) Set(h http.Header) {
	if len(list) == 0 {
		delete(h, header.Failed)
		return
	}
	h[header.Failed] = []string{strings.Join(list, ", ")}
}

func (list Failures) count(instance string) (n int) {
	for _, failed := range list {
		if failed == instance {
			n++
		}
	}
	return n
}

func (list Failures) hasRepeat() bool {
	return slices.ContainsFunc(list, func(instance string) bool { return list.count(instance) > 1 })
}

// TimesFailed returns how often a source is in the list. That is zero for an edge, and for an origin that has not told
// this node who it is. Each poll of its catalogue does so.
func (c *Client) TimesFailed(s Source, list Failures) int {
	if s.Kind.Edge() {
		return 0
	}
	return list.count(c.origins.instance(s.Name))
}

// takeFailures returns the failures behind a response, and learns who an origin is. It removes both headers, because
// they describe one exchange, and must not be stored.
func (c *call) takeFailures(resp *http.Response) Failures {
	source, h := c.try.source, resp.Header
	hasFailed := resp.StatusCode >= http.StatusInternalServerError
	instance := h.Get(header.Origin)

	var failures Failures
	if source.Kind.Edge() && hasFailed {
		failures = ParseFailures(h)
	}

	// An edge of an older release passes on the name of its origin, perhaps from its store.
	if !source.Kind.Edge() && isInstance(instance) {
		c.origins.noteInstance(source.Name, instance)
		if hasFailed {
			failures = Failures{instance}
		}
	}

	delete(h, header.Origin)
	delete(h, header.Failed)
	return failures
}

func (t *originTracker) noteInstance(name, instance string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.origin(name).instance = instance
}

// instance returns the name that an origin has last given itself, or "".
func (t *originTracker) instance(name string) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.origin(name).instance
}
