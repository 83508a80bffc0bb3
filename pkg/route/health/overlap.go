package health

import (
	"net/url"
	"time"
)

// noOverlapFor is how long an origin's probes do not overlap after a late response.
const noOverlapFor = time.Second

// server identifies the server behind a target. An origin has a target for each endpoint class.
type server struct {
	address string // host and port of the URL
	host    string // Target.Host
}

func serverOf(t Target) server {
	u, err := url.Parse(t.URL)
	if err != nil {
		return server{address: t.URL, host: t.Host}
	}

	return server{address: u.Host, host: t.Host}
}

// noteLateResponse keeps an origin's probes from overlapping if got is a late response. Such an origin does not hang,
// so overlapping probes would only add to its load. The caller holds h.mu.
func (h *Health) noteLateResponse(t *target, got result, now time.Time) {
	usual := pace{maxTimeout: h.conf.Timeout, assumedRTT: t.rtt}
	respondedLate := got.outcome == succeeded && got.took > usual.lateAfter()
	if t.Kind != Origin || !respondedLate {
		return
	}

	for _, other := range h.targets {
		if other.server == t.server {
			other.noOverlapUntil = now.Add(noOverlapFor)
		}
	}
}

// noteTrouble ends the idle pace at t's server, whose classes are judged beside each other. The caller holds h.mu.
func (h *Health) noteTrouble(t *target, now time.Time) {
	for _, other := range h.targets {
		isBeside := other.server == t.server && !other.Apart && !t.Apart
		if other.Idle > 0 && (other == t || isBeside) {
			other.troubled = now
			other.wakeWatcher()
		}
	}
}
