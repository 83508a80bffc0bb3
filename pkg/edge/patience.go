package edge

import "time"

// mirrorMargin lets a mirror's own 504 arrive before the edge gives up.
const mirrorMargin = 5 * time.Second

// headerTimeoutFor returns the response header timeout for an origin that may take limit. It is zero if limit is.
func (e *Edge) headerTimeoutFor(limit time.Duration, repeatable bool) time.Duration {
	if limit == 0 {
		return 0
	}

	s := e.settings.Load()
	answer := s.Timeout
	if s.unset.answer {
		answer = max(answer, limit+mirrorMargin)
	}

	switch {
	case repeatable:
		return answer
	case s.unset.unsafe:
		return max(s.UnsafeTimeout, answer)
	}
	return s.UnsafeTimeout
}

// longestTimeout returns the longest response header timeout of any dataset.
func (e *Edge) longestTimeout() time.Duration {
	longest := e.settings.Load().Timeout
	for _, ds := range e.datasets.all() {
		limit, _ := ds.keeper.View().Upstream()
		longest = max(longest, e.headerTimeoutFor(limit, true))
	}
	return longest
}
