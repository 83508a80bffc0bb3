package topology

import "time"

const (
	steadyWindow = 30 * time.Second     // a round-trip time must stay higher for this long before it counts
	steadyStep   = 4 * time.Millisecond // smaller changes are ignored, as are changes below a tenth
)

// steadyRTT is a round-trip time with hysteresis. It follows the lowest recent sample, because load only adds delay.
type steadyRTT struct {
	value             time.Duration // 0 before the first sample
	current, previous time.Duration // the lowest samples of two consecutive windows
	since             time.Time     // start of the current window
}

// next returns the state after a positive sample.
func (s steadyRTT) next(sample time.Duration, now time.Time) steadyRTT {
	if s.value == 0 {
		return steadyRTT{sample, sample, sample, now}
	}
	if now.Sub(s.since) >= steadyWindow {
		s.previous = s.current
		s.current = sample
		s.since = now
	}
	s.current = min(s.current, sample)
	if lowest := min(s.current, s.previous); (lowest - s.value).Abs() > max(steadyStep, s.value/10) {
		s.value = lowest
	}
	return s
}
