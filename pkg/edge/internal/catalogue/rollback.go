package catalogue

import (
	"errors"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/apispec"
)

const (
	// rollbackDelay applies if the catalogue's own source returns to earlier data. It may be a load balancer whose
	// servers differ.
	rollbackDelay = 2 * time.Second
	// failoverDelay applies if another source has earlier data. The updated origin may only be restarting.
	failoverDelay = time.Minute
	maxEditions   = 16
)

var errEarlierData = errors.New("the catalogue describes data that was replaced")

// editions remembers the order in which data fingerprints appeared. While origins differ, it keeps the node on the
// later data. Earlier data is accepted after all polls have returned it for a while.
type editions struct {
	mu    sync.Mutex
	seen  []string  // oldest first
	since time.Time // when the polls began to return earlier data; zero if the last one did not
}

// accept reports whether next may replace current, which may be nil.
func (e *editions) accept(current, next *Version, now time.Time) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !slices.Contains(e.seen, next.fingerprint()) {
		e.seen = append(e.seen[max(0, len(e.seen)-maxEditions):], next.fingerprint())
	}
	if current != nil && current.Index.Catalogue().Release == next.Index.Catalogue().Release &&
		slices.Index(e.seen, next.fingerprint()) < slices.Index(e.seen, current.fingerprint()) {
		if e.since.IsZero() {
			e.since = now
		}
		if waited := now.Sub(e.since); waited < rollbackDelay || next.from != current.from && waited < failoverDelay {
			return false
		}
	}
	e.since = time.Time{}
	return true
}

// confirm records that a poll returned the current catalogue.
func (e *editions) confirm() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.since = time.Time{}
}

// waiting reports whether the last poll returned earlier data.
func (e *editions) waiting() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return !e.since.IsZero()
}

func (s *Version) fingerprint() string { return s.Index.Catalogue().Fingerprints[apispec.AllData] }
