package leader

import (
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// stepCase says which origin leads with which data after one step.
type stepCase struct {
	name   string
	before state
	event  event
	leader string
	data   *Version // nil if the node is empty
}

func checkSteps(t *testing.T, cases []stepCase) {
	t.Helper()

	for _, c := range cases {
		s, _ := step(c.before, c.event)
		if got, want := choice(s.Leader, s.current), choice(c.leader, c.data); got != want {
			t.Errorf("%s: the node serves %s, want %s", c.name, got, want)
		}
	}
}

func TestFirstCatalogue(t *testing.T) {
	onlyReplica := func() event { return seeing(down(nil), regional(up(serial2))) }

	checkSteps(t, []stepCase{
		{"both respond", state{}, seeing(up(r115), up(r116)), "a", r115},
		{"the first is down", state{}, seeing(down(nil), up(r116)), "b", r116},
		{"the first poll is running", state{}, seeing(up(nil), up(r116)), "", nil},
		{"only a replica responds", state{}, onlyReplica(), "", nil},
		{"the replica is promoted", state{}, onlyReplica().promoting(nil, serial2), "b", serial2},
		{"the promotion is for other nodes", state{}, onlyReplica().promoting(r115, serial2), "", nil},
	})
}

func TestLeadingOriginIsRemoved(t *testing.T) {
	for _, c := range []struct {
		name      string
		data      *Version
		byStandby bool
		want      phase
	}{
		{"the first origin", serial2, false, goingBack},
		{"a standby with a publication", serial2, true, away},
		{"a standby without one", r116, true, goingBack},
	} {
		s := serving("removed", c.data)
		s.ByStandby = c.byStandby

		s, _ = step(s, seeing(up(serial1)))
		if s.Leader != "a" || s.phase() != c.want {
			t.Errorf("%s: %s leads in phase %d, want a in phase %d", c.name, s.Leader, s.phase(), c.want)
		}
	}
}

func TestLeadingOriginChangesItsData(t *testing.T) {
	unnamed, onlyFingerprints := release("", noFingerprints), release("")

	checkSteps(t, []stepCase{
		{"later", serving("a", r115), seeing(up(r116)), "a", r116},
		{"later, after a rollback", serving("a", r115).afterLeaving(r116), seeing(up(r116)), "a", r116},
		{"a correction", serving("a", r115), seeing(up(r115corrected)), "a", r115corrected},
		{"a correction undone", serving("a", r115corrected).afterLeaving(r115), seeing(up(r115)), "a", r115corrected},
		{"earlier", serving("a", r115).goingBackFor(rollbackDelay - 1), seeing(up(r114)), "a", r115},
		{"earlier, confirmed", serving("a", r115).goingBackFor(rollbackDelay), seeing(up(r114)), "a", r114},
		{"its poll has failed since", serving("a", r115), seeing(down(r116)), "a", r115},
		{"it lags", serving("a", serial2).withBorrowedData().goingBackFor(time.Hour),
			seeing(up(serial1)), "a", serial2},
		{"it overtakes borrowed data", serving("a", serial2).withBorrowedData(), seeing(up(serial3)), "a", serial3},
		{"it forgets its release", serving("a", r115).goingBackFor(time.Hour), seeing(up(unnamed)), "a", r115},
		{"it never had a release", serving("a", onlyFingerprints), seeing(up(unnamed)), "a", unnamed},
	})
}

func TestWhetherAPromotionApplies(t *testing.T) {
	promotion := func(leader observation) event { return seeing(leader, up(r114)).promoting(r115, r114) }

	checkSteps(t, []stepCase{
		{"beside the leading origin", serving("a", r115), promotion(up(r115)), "b", r114},
		{"a second time", serving("a", r115).afterPromotion(), promotion(up(r115)), "a", r115},
		{"to other data", serving("a", r116), promotion(up(r116)), "a", r116},
		{"a stand-in during an outage", serving("a", r115), promotion(down(r115)).asStandIn(), "b", r114},
		{"a stand-in without an outage", serving("a", r115), promotion(up(r115)).asStandIn(), "a", r115},
		{"it replaces nothing", serving("a", r115), seeing(down(r115), up(r115)).promoting(r115, r115), "a", r115},
		{"published again since", serving("a", serial1again),
			seeing(up(serial1again), up(r114)).promoting(serial1, r114), "a", serial1again},
	})
}

func TestPromotionThatComesTooLateIsSpent(t *testing.T) {
	s, _ := step(serving("a", r116).afterLeaving(r115), seeing(up(r116), up(r114)).promoting(r115, r114))
	if s.LastPromotion != "p" {
		t.Error("the promotion would apply if release 115 came back")
	}
}

func TestSampleIsChosenOnlyInPlaceOfRealData(t *testing.T) {
	for _, c := range []struct {
		name   string
		before state
		event  event
		want   bool
	}{
		{"promoted", serving("a", r115), seeing(up(r115), up(sample110)).promoting(r115, sample110), true},
		{"among samples", serving("a", sample120),
			seeing(up(sample120), up(sample110)).promoting(sample120, sample110), false},
		{"real data is back", serving("a", sample110).withChosenSample(), seeing(up(r115)), false},
	} {
		if s, _ := step(c.before, c.event); s.SampleChosen != c.want {
			t.Errorf("%s: chosen is %t", c.name, s.SampleChosen)
		}
	}
}

func TestOriginReclaimsTheLead(t *testing.T) {
	standIn := serving("b", r114).awaiting(r115)
	chosen := serving("b", sample120).withChosenSample()

	checkSteps(t, []stepCase{
		{"awaited data", standIn, seeing(up(r115), up(r114)), "a", r115},
		{"awaited data, unhealthy", standIn, seeing(unhealthy(r115), up(r114)), "b", r114},
		{"new data", serving("b", r115), seeing(up(r116), up(r115)), "a", r116},
		{"new data, unhealthy", serving("b", r115), seeing(unhealthy(r116), up(r115)), "b", r115},
		{"new data for a miss", serving("b", r115), seeing(unhealthy(r116), up(r115)).missAt("a"), "a", r116},
		{"not preferred", serving("a", r115), seeing(up(r115), up(r116)), "a", r115},
		{"another key", serving("b", serial1), seeing(regional(up(foreignSerial2)), up(serial1)), "b", serial1},
		{"data that was left", serving("b", r115).afterLeaving(r116), seeing(up(r116), up(r115)), "b", r115},
		{"earlier data", serving("b", r115), seeing(up(r114), up(r115)), "b", r115},
		{"real data after a sample", chosen, seeing(up(r115), up(sample120)), "a", r115},
		{"another sample", chosen, seeing(up(sample110), up(sample120)), "b", sample120},
	})
}

func TestStandbyWithLaterData(t *testing.T) {
	waited := serving("a", r115).awayFor(upgradeDelay)
	published := serving("a", serial1).awayFor(upgradeDelay)
	partialSerial2 := release("116", withoutMouse, serial(2))

	checkSteps(t, []stepCase{
		{"after the delay", waited, seeing(down(r115), up(r116)), "b", r116},
		{"before it", serving("a", r115).awayFor(upgradeDelay - 1), seeing(down(r115), up(r116)), "a", r115},
		{"the leading origin is unhealthy", waited, seeing(unhealthy(r115), up(r116)), "b", r116},
		{"the standby is unhealthy", waited, seeing(down(r115), unhealthy(r116)), "a", r115},
		{"a third has the data in use", waited, seeing(down(r115), up(r116), up(r115)), "a", r115},
		{"for a miss", serving("a", serial1), seeing(down(serial1), up(serial2)).missAt("b"), "b", serial2},
		{"for a miss, without an outage", published, seeing(up(serial1), up(serial2)).missAt("b"), "a", serial1},
		{"only the serial is new", serving("a", serial1), seeing(down(serial1), up(serial1again)), "b", serial1again},
		{"earlier data", waited, seeing(down(r115), up(r114)), "a", r115},
		{"barred", published.afterBarring(serial2), seeing(down(serial1), up(serial2)), "a", serial1},
		{"another key", published, seeing(down(serial1), up(foreignSerial2)), "a", serial1},
		{"fewer species", waited, seeing(down(r115), up(r116partial)), "a", r115},
		{"fewer species, published", published, seeing(down(serial1), up(partialSerial2)), "b", partialSerial2},
		{"a release that was rolled back", waited.afterLeaving(r116partial), seeing(down(r115), up(r116)), "a", r115},
	})
}

// The leading origin has gone back to serial 1, and the node has followed it from serial 3.
func TestNodeReturnsToTheOriginThatWentBack(t *testing.T) {
	wentBack := serving("a", serial1).afterLeaving(serial3).awayFor(time.Minute)
	after := func(s state, events ...event) state {
		for _, e := range events {
			s, _ = step(s, e)
		}
		return s
	}

	outage := seeing(down(serial1), up(serial3))
	otherRegion := serving("b", serial3).afterLeaving(serial1).as(regionPeer)
	serial4 := release("118", serial(4))
	unpublished := serving("a", r115).afterLeaving(r116).awayFor(time.Minute)

	checkSteps(t, []stepCase{
		{"during the outage", wentBack, outage, "b", serial3},
		{"a third origin has the data in use", wentBack,
			seeing(down(serial1), up(serial3), up(serial1)).missAt("b"), "a", serial1},
		{"after it", after(wentBack, outage), seeing(up(serial1), up(serial3)), "a", serial1},
		{"the standby had missed a publication", after(wentBack, seeing(down(serial1), up(serial2))),
			seeing(up(serial1), up(serial2)), "a", serial1},
		{"another region stood in", after(wentBack, seeing(down(serial1)).beside(otherRegion)),
			seeing(up(serial1)), "a", serial1},
		{"after a takeover", after(unpublished, seeing(down(r115), up(r116)).takeoverAfter(time.Minute)),
			seeing(up(r115), up(r116)), "a", r115},
		{"a new publication has come", after(wentBack, outage, seeing(down(serial1), up(serial4))),
			seeing(up(serial1), up(serial4)), "b", serial4},
		{"the origin has gone forward again", after(wentBack, outage, seeing(up(serial3), up(serial3))),
			seeing(up(serial3), up(serial1)), "a", serial3},
	})
}

func TestStandbyAfterTheTakeoverTime(t *testing.T) {
	outage := func(standbys ...observation) event {
		return seeing(append([]observation{down(serial2)}, standbys...)...).takeoverAfter(time.Minute)
	}
	overdue := serving("a", serial2).awayFor(time.Minute)

	checkSteps(t, []stepCase{
		{"after it", overdue, outage(up(r114), up(r115)), "c", r115},
		{"before it", serving("a", serial2).awayFor(time.Minute - 1), outage(up(r115)), "a", serial2},
		{"it is not set", overdue, outage(up(r115)).takeoverAfter(0), "a", serial2},
		{"a standby has the same data", overdue, outage(up(r115), up(serial2)), "a", serial2},
		{"that standby is unhealthy", overdue, outage(up(r115), unhealthy(serial2)), "b", r115},
		{"a replica without the key", overdue, outage(regional(up(r115))), "a", serial2},
	})

	if s := serving("a", r115); s.hasBeenAway(time.Minute, present) {
		t.Error("an origin that responds has been away for a minute")
	}
}

func TestSameDataNeedsNoSwitch(t *testing.T) {
	newProgram := release("115", func(c *apispec.Catalogue) { c.Endpoints[0].Path = "/pong" })

	s, do := step(serving("b", r115), seeing(up(newProgram), up(r115)))
	if s.Leader != "a" || s.current != newProgram {
		t.Errorf("%s leads; want the preferred origin, with its endpoints", s.Leader)
	}
	if s.Switches != 0 || do.hold {
		t.Errorf("%d switches, and the effects %+v; want none", s.Switches, do)
	}

	checkSteps(t, []stepCase{
		{"a later origin", serving("a", r115), seeing(down(r115), up(r115)), "a", r115},
		{"a replica without the key", serving("b", serial1), seeing(regional(up(r115)), up(serial1)), "b", r115},
	})
}

func TestDataIsBorrowedUntilTheLeadingOriginHasIt(t *testing.T) {
	for leader, want := range map[*Version]bool{serial1: true, serial2: false} {
		s, _ := step(serving("a", serial2).withBorrowedData(), seeing(up(leader), up(serial2)))
		if s.Borrowed != want {
			t.Errorf("the leading origin has %+v: borrowed is %t", leader.data, s.Borrowed)
		}
	}
}

func TestEffectsOfAStep(t *testing.T) {
	unnamed := release("", noFingerprints)

	for _, c := range []struct {
		name      string
		before    state
		event     event
		hold      bool
		pollAfter time.Duration
	}{
		{"empty", state{}, seeing(down(nil)), false, retryInterval},
		{"a first catalogue", state{}, seeing(up(unnamed)), true, pollInterval},
		{"a switch", serving("a", r115), seeing(up(r116)), true, pollInterval},
		{"following", serving("a", r115), seeing(up(r115), up(r114)), false, pollInterval},
		{"going back", serving("a", r115), seeing(up(r114)), false, retryInterval},
		{"away, with other data", serving("a", r115), seeing(down(r115), up(r114)), false, awayInterval},
		{"away, without", serving("a", r115), seeing(down(nil), up(r115)), false, pollInterval},
	} {
		if _, do := step(c.before, c.event); do.hold != c.hold || do.pollAfter != c.pollAfter {
			t.Errorf("%s: got %+v, want hold %t and polls after %s", c.name, do, c.hold, c.pollAfter)
		}
	}
}

func TestHistoryAfterASwitch(t *testing.T) {
	entries := func(rejected bool, versions ...*Version) (list []formerData) {
		for _, v := range versions {
			list = append(list, formerData{data: v.data, Rejected: rejected})
		}
		return list
	}

	for _, c := range []struct {
		name    string
		before  state
		event   event
		left    []formerData
		awaited data
	}{
		{"a promotion", serving("a", r116), seeing(up(r116), up(r115), down(nil), up(r114)).promoting(r116, r114),
			entries(true, r116, r115), data{}},
		{"a stand-in", serving("a", r116), seeing(down(r116), up(r114)).promoting(r116, r114).asStandIn(),
			nil, r116.data},
		{"a sample stands in", serving("a", r116),
			seeing(down(r116), up(sample120)).promoting(r116, sample120).asStandIn(), nil, r116.data},
		{"an upgrade among samples", serving("a", sample110),
			seeing(down(sample110), up(sample120)).promoting(sample110, sample120).asStandIn(),
			entries(false, sample110), data{}},
		{"an upgrade past other origins", serving("a", r115),
			seeing(up(r115), up(r114), up(r117), up(r116)).promoting(r115, r116), entries(false, r115, r114), data{}},
		{"a stand-in overtakes the awaited data", serving("b", r114).awaiting(r115), seeing(down(nil), up(r116)),
			entries(false, r115, r114), data{}},
		{"a stand-in stays behind it", serving("b", r114).awaiting(r116), seeing(down(nil), up(r115)),
			entries(false, r114), r116.data},
	} {
		s, _ := step(c.before, c.event)
		if !slices.Equal(s.Left, c.left) || s.Awaited != c.awaited {
			t.Errorf("%s: left %+v and awaits %+v, want %+v and %+v", c.name, s.Left, s.Awaited, c.left, c.awaited)
		}
	}
}
