package purge

import (
	"time"
)

// IssuedWithin reports whether an operator's purge that matches s is at most age old.
func (l *Log) IssuedWithin(age time.Duration, s Subject) bool { return l.CheckAge(age, s) != Valid }
