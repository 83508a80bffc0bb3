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

	last := l.index.match(s.Dataset, selectors)
	return l.stepWithin(last.hard, age) || l.stepWithin(last.soft, age)
}

// stepWithin reports whether a step is an operator's purge that is at most age old. The caller holds l.mu.
func (l *Log) stepWithin(step uint64, age time.Duration) bool {
	i := sort.Search(len(l.records), func(i int) bool { return l.records[i].step >= step })
	if i == len(l.records) || l.records[i].step != step || l.records[i].Only != "" {
		return false
	}

	issued := l.records[i].at
	if l.records[i].Time != 0 {
		issued = time.UnixMilli(l.records[i].Time)
	}
	return time.Since(issued) <= age
}
