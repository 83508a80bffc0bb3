package purge

import (
	"sort"
	"time"
)

// Purges are frequent if busyPurges of them arrive within busyPeriod.
const (
	busyPurges = 8
	busyPeriod = 10 * time.Second
)

// Group is equal for positions whose requests should share fetches. It changes with each purge, unless purges are
// frequent. A response that was fetched at another position of the group must pass [Log.Check].
func (p *Position) Group() string {
	if p == nil {
		return ""
	}
	return string(p.group)
}

// Expiring reports whether stamp is in the older half of a log that is filling up. A valid response then needs a
// newer stamp, or it will be dropped together with the oldest purges.
func (l *Log) Expiring(stamp Stamp) bool {
	if p := l.Position(); p == nil || !p.halfFull || p.stamp == stamp {
		return false
	}
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.steps[stamp] <= l.floor+(l.step-l.floor)/2
}

// StampAgo returns the stamp that l had a given time ago, or an earlier one. A restored purge dates from the restart.
func (l *Log) StampAgo(age time.Duration) Stamp {
	l.mu.RLock()
	defer l.mu.RUnlock()
	then := time.Now().Add(-age)
	if p := l.Position(); p.at.Before(then) {
		return p.stamp
	}
	if i := sort.Search(len(l.records), func(i int) bool { return !l.records[i].at.Before(then) }); i > 0 {
		return l.records[i-1].stamp
	}
	return ""
}

// IssuedWithin reports whether an operator's purge that matches s is at most age old. Unlike [Log.StampAgo], it
// tells the age of a restored purge, but it depends on the issuer's clock.
func (l *Log) IssuedWithin(age time.Duration, s Subject) bool {
	selectors := s.selectors(nil)

	l.mu.RLock()
	defer l.mu.RUnlock()

	issued := l.index.match(s.Dataset, selectors).issued
	return issued != 0 && time.Since(time.UnixMilli(issued)) <= age
}

// operatorTime returns when an operator issued the purge, in Unix milliseconds. It returns zero for the purge with
// which a node drops its own responses.
func (a applied) operatorTime() int64 {
	switch {
	case a.Only != "":
		return 0
	case a.Time == 0:
		return a.at.UnixMilli()
	}
	return a.Time
}
