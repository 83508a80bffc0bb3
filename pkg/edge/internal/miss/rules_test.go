package miss

import (
	"testing"

	"mirrornet/pkg/edge/internal/leader"
	"mirrornet/pkg/internal/cache/httpcache"
)

func TestRules(t *testing.T) {
	const (
		failed, provisional = httpcache.Failed, httpcache.Provisional
		answer, other       = httpcache.StaleAnswer, httpcache.StaleOther
	)

	for _, c := range []struct {
		name   string
		facts  facts
		action action
		reason error
	}{
		{"an ordinary answer", facts{step: origins}, deliver, nil},

		{"a replica's 421", facts{step: origins, declined: true, unsafe: true}, nextStep, ErrNotHeld},
		{"an invalid error", facts{step: origins, invalid: true, outcome: failed, staleCopy: answer}, nextSource, errInvalid},
		{"a node that has missed a purge", facts{step: regions, passed: true, missedPurge: true}, nextStep, errPurged},

		{"an error beside a stale 404", facts{step: origins, outcome: failed, staleCopy: other}, useStaleCopy, errFailing},
		{"a timeout and a copy", facts{step: origins, outcome: failed, timedOut: true, staleCopy: answer},
			useStaleCopy, errFailing},
		{"a part beside a stale 200", facts{step: parent, outcome: provisional, staleCopy: answer}, useStaleCopy, errFailing},
		{"a part beside a stale 404", facts{step: origins, outcome: provisional, staleCopy: other}, deliver, nil},

		{"a mirror's timeout", facts{step: parent, outcome: failed, timedOut: true}, deliver, nil},
		{"an origin's error", facts{step: origins, outcome: failed}, holdBack, nil},
		{"a parent's error", facts{step: parent, outcome: failed, passed: true}, nextStep, errFailing},
		{"a region's error", facts{step: regions, outcome: failed}, nextStep, errFailing},
		{"a region's passed error", facts{step: regions, outcome: failed, passed: true}, holdBack, nil},

		{"refused data", facts{step: origins, data: leader.Refused}, nextSource, ErrOtherData},
		{"the result of a change", facts{step: origins, data: leader.Refused, unsafe: true, passed: true}, deliver, nil},
		{"a sample's result", facts{step: origins, madeUp: true, unsafe: true}, nextSource, ErrOtherData},
		{"the leader's new data", facts{step: origins, data: leader.Changed, staleCopy: answer}, deliver, nil},
		{"a sibling's other data", facts{step: sibling, data: leader.Changed, fromCache: true}, nextSource, ErrOtherData},
		{"a standby's data", facts{step: origins, data: leader.Standby, guarded: true}, deliver, nil},
		{"a standby's data beside a copy", facts{step: origins, data: leader.Standby, staleCopy: other},
			useStaleCopy, ErrOtherData},
		{"a standby's stored elements", facts{step: staleElements, data: leader.Standby, staleCopy: answer}, deliver, nil},

		{"another client's copy", facts{step: parent, private: true}, nextStep, errTooStale},
		{"a copy that must not be stale", facts{step: parent, expired: true}, nextStep, errTooStale},
		{"a second stale copy", facts{step: parent, expired: true, mayBeStale: true, stored: true}, nextStep, errTooStale},
		{"a stale copy", facts{step: parent, expired: true, mayBeStale: true}, holdBack, nil},
		{"a stale copy, slow origins", facts{step: parent, expired: true, mayBeStale: true, originsLag: true}, deliver, nil},
		{"a purged copy, slow origins", facts{step: parent, softPurged: true, originsLag: true}, holdBack, nil},
		{"a purged copy, no origin", facts{step: parent, softPurged: true, originsDown: true}, deliver, nil},
		{"a region's purged copy", facts{step: regions, softPurged: true, originsDown: true}, holdBack, nil},
		{"purged elements", facts{step: staleElements, softPurged: true}, deliver, nil},

		{"an origin's denial", facts{step: origins, guarded: true, denial: true}, confirm, nil},
		{"a parent's denial", facts{step: parent, guarded: true, denial: true}, nextStep, errUnconfirmed},
		{"a parent's renewal", facts{step: parent, guarded: true}, confirm, nil},
		{"a region's denial", facts{step: regions, guarded: true, denial: true}, deliver, nil},
		{"a passed denial", facts{step: origins, guarded: true, denial: true, passed: true}, deliver, nil},
	} {
		if got := decide(c.facts); got != (verdict{c.action, c.reason}) {
			t.Errorf("%s: got action %d (%v), want %d (%v)", c.name, got.action, got.reason, c.action, c.reason)
		}
	}
}
