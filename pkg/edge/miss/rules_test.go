package miss

import (
	"testing"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/leader"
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
		{"an ordinary answer", facts{step: ownOrigins}, deliver, nil},

		{"a replica's 421", facts{step: ownOrigins, lacksData: true, unsafe: true}, nextStep, ErrNotHeld},
		{"an invalid error", facts{step: ownOrigins, invalid: true, outcome: failed, staleCopy: answer},
			nextSource, errInvalid},
		{"a node that has missed a purge", facts{step: regions, bypassesCache: true, missedPurge: true}, nextStep, errPurged},

		{"an error beside a stale 404", facts{step: ownOrigins, outcome: failed, staleCopy: other}, useStaleCopy, errFailing},
		{"a timeout and a copy", facts{step: ownOrigins, outcome: failed, timedOut: true, staleCopy: answer},
			useStaleCopy, errFailing},
		{"a part beside a stale 200", facts{step: parentOrShield, outcome: provisional, staleCopy: answer},
			useStaleCopy, errFailing},
		{"a part beside a stale 404", facts{step: ownOrigins, outcome: provisional, staleCopy: other}, deliver, nil},

		{"a site's doubtful 404", facts{step: ownOrigins, outcome: provisional, doubtful: true}, deliver, nil},
		{"a doubtful 404 after the shield's 503", facts{step: ownOrigins, outcome: provisional, doubtful: true,
			afterFailure: true}, nextStep, errFailing},

		{"a mirror's timeout", facts{step: parentOrShield, outcome: failed, timedOut: true}, deliver, nil},
		{"an origin's error", facts{step: ownOrigins, outcome: failed}, keepInReserve, nil},
		{"a parent's error", facts{step: parentOrShield, outcome: failed, bypassesCache: true}, nextStep, errFailing},
		{"a region's error", facts{step: regions, outcome: failed}, nextStep, errFailing},
		{"a region's passed error", facts{step: regions, outcome: failed, bypassesCache: true}, keepInReserve, nil},

		{"no copy in a region", facts{step: regionStores, outcome: failed, bypassesCache: true}, nextStep, errFailing},

		{"refused data", facts{step: ownOrigins, data: leader.Refused}, nextSource, ErrOtherData},
		{"the result of a change", facts{step: ownOrigins, data: leader.Refused, unsafe: true, bypassesCache: true},
			deliver, nil},
		{"a sample's result", facts{step: ownOrigins, madeUp: true, unsafe: true}, nextStep, ErrSampleActed},
		{"the leader's new data", facts{step: ownOrigins, data: leader.Changed, staleCopy: answer}, deliver, nil},
		{"a sibling's other data", facts{step: sibling, data: leader.Changed, fromSiblingOrParent: true},
			nextSource, ErrOtherData},
		{"a standby's data", facts{step: ownOrigins, data: leader.Standby, guarded: true}, deliver, nil},
		{"a standby's data beside a copy", facts{step: ownOrigins, data: leader.Standby, staleCopy: other},
			useStaleCopy, ErrOtherData},
		{"a standby's stored elements", facts{step: staleElements, data: leader.Standby, staleCopy: answer}, deliver, nil},

		{"another client's copy", facts{step: parentOrShield, private: true}, nextStep, errTooStale},
		{"a copy that must not be stale", facts{step: parentOrShield, expired: true}, nextStep, errTooStale},
		{"a second stale copy", facts{step: parentOrShield, expired: true, mayBeStale: true, stored: true},
			nextStep, errTooStale},
		{"a stale copy", facts{step: parentOrShield, expired: true, mayBeStale: true}, keepInReserve, nil},
		{"a stale copy, slow origins", facts{step: parentOrShield, expired: true, mayBeStale: true, originsLag: true},
			deliver, nil},
		{"a purged copy, slow origins", facts{step: parentOrShield, softPurged: true, originsLag: true}, keepInReserve, nil},
		{"a purged copy, no origin", facts{step: parentOrShield, softPurged: true, originsDown: true}, deliver, nil},
		{"a region's purged copy", facts{step: regions, softPurged: true, originsDown: true}, keepInReserve, nil},
		{"a long purged file", facts{step: sibling, softPurged: true, isLongFile: true}, keepInReserve, nil},
		{"the same after a failure", facts{step: sibling, softPurged: true, isLongFile: true, standsIn: true}, deliver, nil},
		{"a stale copy of a store", facts{step: siblingStores, expired: true, mayBeStale: true}, deliver, nil},
		{"a purged copy of a store", facts{step: siblingStores, softPurged: true}, deliver, nil},
		{"purged elements", facts{step: staleElements, softPurged: true}, deliver, nil},

		{"an origin's denial", facts{step: ownOrigins, guarded: true, denial: true}, confirm, nil},
		{"a parent's denial", facts{step: parentOrShield, guarded: true, denial: true}, nextStep, errUnconfirmed},
		{"a parent's renewal", facts{step: parentOrShield, guarded: true}, confirm, nil},
		{"a region's denial", facts{step: regions, guarded: true, denial: true}, deliver, nil},
		{"a passed denial", facts{step: ownOrigins, guarded: true, denial: true, bypassesCache: true}, deliver, nil},
	} {
		if got := decide(c.facts); got != (verdict{c.action, c.reason}) {
			t.Errorf("%s: got action %d (%v), want %d (%v)", c.name, got.action, got.reason, c.action, c.reason)
		}
	}
}
