package health

import (
	"context"
	"time"
)

const (
	// maxHead is the timeout of a HEAD probe while the target's response time is unknown.
	maxHead = 3 * time.Second
	// heldFor is how long measureProfile waits for a response while it holds an idle connection.
	heldFor = time.Second
	// profileEvery is the time between attempts to measure a profile.
	profileEvery = 30 * time.Second
)

// profile describes how a healthy ConnectOnly target responds, so that a hang is detected within seconds.
type profile struct {
	measured time.Time     // last attempt, if any
	took     time.Duration // slowest HEAD response; 0 if unknown
	oneByOne bool
}

// headLimit returns the timeout of a HEAD probe.
func (h *Health) headLimit(t *target) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	if t.profile.took == 0 {
		return maxHead
	}
	return min(maxHead, max(time.Second, 600*time.Millisecond+2*t.profile.took))
}

// profileDue reports whether t's profile should be measured now. If so, it records the attempt.
func (h *Health) profileDue(t *target, now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	recent := !t.profile.measured.IsZero() && now.Sub(t.profile.measured) < profileEvery
	if t.profile.took > 0 || t.suspect || recent || t.OnDemand {
		return false
	}
	t.profile.measured = now
	return true
}

// measureProfile times a HEAD request while another connection is open and idle. A server that handles one
// connection at a time responds only after that connection closes.
func (h *Health) measureProfile(ctx context.Context, c client, t *target, spec Target) {
	addr, err := authority(spec.URL)
	if err != nil {
		return
	}
	held, err := h.dial(ctx, "tcp", addr)
	if err != nil {
		return
	}
	defer held.Close()
	head := func(limit time.Duration) (time.Duration, error) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		_, err := h.head(ctx, c, spec)
		return time.Since(began), err
	}
	took, err := head(heldFor)
	oneByOne := err != nil
	if oneByOne {
		held.Close()
		if took, err = head(maxHead); err != nil {
			return
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	t.profile.took, t.profile.oneByOne = max(took, 1), oneByOne
	h.publish(false)
}
