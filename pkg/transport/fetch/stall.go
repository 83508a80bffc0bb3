package fetch

import (
	"slices"
	"time"
)

// stallLasts is how long an origin is asked last for a target whose body it has stalled.
const stallLasts = 10 * time.Minute

// NoteStall records that the body has stopped arriving. For a while, its origin is then asked last for the same target.
// Neither hedging nor health checks would avoid that origin, because it sends its headers in time.
func (a *Answer) NoteStall() {
	a.listed.Note("body stalled")

	if b, ok := a.Response.Body.(*responseBody); ok && b.noteStall != nil {
		b.noteStall()
	}
}

func (c *call) noteStall() {
	c.stalled.Add(c.try.source.Name+" "+c.req.Target, stallLasts, time.Now())
}

// stalledLast moves the origins that have stalled a body of target to the end.
func (c *Client) stalledLast(sources []Source, target string, now time.Time) []Source {
	hasStalled := func(s Source) bool { return c.stalled.Has(s.Name+" "+target, now) }
	if len(sources) < 2 || !slices.ContainsFunc(sources, hasStalled) {
		return sources
	}

	var sound, stalled []Source
	for _, s := range sources {
		if hasStalled(s) {
			stalled = append(stalled, s)
		} else {
			sound = append(sound, s)
		}
	}
	return append(sound, stalled...)
}
