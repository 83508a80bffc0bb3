package purge

import (
	"slices"
	"sort"
	"time"
)

// Purges are frequent if frequentPurges of them arrive within frequentPeriod.
const (
	frequentPurges = 8
	frequentPeriod = 10 * time.Second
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

// StampAgo returns the stamp that l had a given time ago, or an earlier one.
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

// timesOf returns when l has applied each of some records, in Unix milliseconds. It is zero for a forgotten one.
func (l *Log) timesOf(records []*record) []int64 {
	positions := make(map[*record]int, len(records))
	for i, r := range records {
		positions[r] = i
	}

	l.mu.RLock()
	defer l.mu.RUnlock()

	times := make([]int64, len(records))
	for _, a := range slices.Backward(l.records) {
		if len(positions) == 0 {
			break
		}
		if i, wanted := positions[a.record]; wanted {
			times[i] = a.at.UnixMilli()
			delete(positions, a.record)
		}
	}
	return times
}

// restoredTime returns the time for the next record, from entry i of a saved [Log.timesOf]. Without that entry, the
// purge counts as new, so that a mirror must fetch all that it matches again. The caller holds l.mu.
func (l *Log) restoredTime(times []int64, i int) time.Time {
	now := time.Now()
	if i >= len(times) || times[i] == 0 {
		return now
	}

	// StampAgo needs the records in the order of their times, even if the clock has been set back.
	age := max(0, now.Sub(time.UnixMilli(times[i])))
	if len(l.records) > 0 {
		age = min(age, now.Sub(l.records[len(l.records)-1].at))
	}
	return now.Add(-age)
}

// CheckAge returns the effect of operators' purges on a response that another cache has held for age. Unlike
// [Log.StampAgo], it depends on the issuers' clocks, and it ignores that a node has dropped its own responses.
func (l *Log) CheckAge(age time.Duration, s Subject) Verdict {
	selectors := s.selectors(nil)
	isRecent := func(issued int64) bool { return issued != 0 && time.Since(time.UnixMilli(issued)) <= age }

	l.mu.RLock()
	defer l.mu.RUnlock()

	last := l.index.match(&s, selectors)
	switch {
	case isRecent(last.issuedHard):
		return Hard
	case isRecent(last.issued):
		return Soft
	}
	return Valid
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
