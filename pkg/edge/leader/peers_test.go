package leader

import (
	"testing"
	"time"
)

func TestWhoDecidedLast(t *testing.T) {
	upgraded := serving("a", serial2).afterLeaving(serial1)
	rolledBack := serving("a", serial1).afterLeaving(serial2)

	for _, c := range []struct {
		name         string
		mine, theirs state
		kind         peerKind
		want         bool
	}{
		{"they have later data", serving("a", r115), serving("a", r116), siblingPeer, true},
		{"they have earlier data", serving("a", r116), serving("a", r115).afterSwitches(1), siblingPeer, false},
		{"they have rolled back", serving("a", r116), serving("a", r115).afterLeaving(r116), siblingPeer, true},
		{"this node has rolled back", serving("a", r115).afterLeaving(r116), serving("a", r116), siblingPeer, false},
		{"another region has rolled back", upgraded.afterSwitches(5), rolledBack, regionPeer, true},
		{"this region has rolled back", rolledBack, upgraded.afterSwitches(5), regionPeer, false},
		{"between regions without serials", serving("a", r116).afterLeaving(r115),
			serving("a", r115).afterLeaving(r116), regionPeer, false},
		{"the sibling has more switches", upgraded, rolledBack.afterSwitches(1), siblingPeer, true},
		{"it has fewer", rolledBack.afterSwitches(1), upgraded, siblingPeer, false},
		{"it has as many, and later data", rolledBack, upgraded, siblingPeer, true},
		{"it lists no serial, and went back", serving("a", serial2),
			serving("a", serial1).afterLeaving(r116), siblingPeer, false},
		{"it lists no serial, and went on", serving("a", serial1),
			serving("a", r115corrected).afterLeaving(r115), siblingPeer, true},
	} {
		if got := c.mine.peerDecidedLast(c.theirs.as(c.kind)); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestWhetherANodeIsBehindItsSibling(t *testing.T) {
	rolledBack := serving("a", serial1).afterLeaving(serial2)
	promoted := serving("b", serial1).afterBarring(serial2)

	for _, c := range []struct {
		name         string
		mine, theirs state
		leader       observation
		want         bool
	}{
		{"it has a later publication", serving("a", serial1), serving("a", serial2), up(serial1), true},
		{"it has an earlier one", serving("a", serial2), serving("a", serial1), down(nil), false},
		{"its leading origin went back", serving("a", serial2), rolledBack, down(nil), true},
		{"that origin is away now", serving("a", serial2), rolledBack.awayFor(time.Second), down(nil), false},
		{"it went back by a promotion", serving("a", serial2), promoted.awayFor(time.Second), down(nil), true},
		{"this node's leading origin went back", rolledBack, serving("a", serial2), up(serial1), false},
		{"that origin is down now", rolledBack, serving("a", serial2), down(serial1), true},
		{"this node went back by a promotion", promoted, serving("a", serial2), down(serial1), false},
		{"a rollback without serials", serving("a", r115).afterLeaving(r116), serving("a", r116), down(nil), false},
		{"one serial, and a correction", serving("a", serial1),
			serving("a", release("115", corrected, serial(1))).afterLeaving(serial1).awayFor(time.Second),
			down(nil), true},
	} {
		if got := c.mine.isBehind(c.theirs.as(siblingPeer), c.leader); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestFollowingAnotherNode(t *testing.T) {
	sibling := func(s state) *peer { return s.as(siblingPeer) }
	region := func(s state) *peer { return s.as(regionPeer) }
	keyless := func(v *Version) *peer { return &peer{Leader: 2, kind: siblingPeer, version: v} }

	plain, published := serving("a", r115), serving("a", serial1)
	standIn := serving("b", r114).awaiting(r115)
	chosenSample := serving("b", sample110).afterBarring(serial1).withChosenSample()

	for _, c := range []struct {
		name   string
		before state
		event  event
		other  *peer
		leader string
		data   *Version
	}{
		{"an empty node", state{Leader: "a"}, seeing(down(nil), down(nil)),
			sibling(serving("b", r116)), "b", r116},
		{"a sibling", plain, seeing(up(r115), up(r116)), sibling(serving("b", r116)), "b", r116},
		{"it lists more origins", plain, seeing(down(r115)), sibling(serving("b", r116)), "a", r116},
		{"a sibling that is behind", plain, seeing(down(r115), up(r114)), sibling(serving("b", r114)), "a", r115},
		{"a sibling's stand-in", plain, seeing(up(r115), up(r114)), sibling(standIn), "a", r115},
		{"that stand-in in an outage", plain, seeing(down(r115), up(r114)), sibling(standIn), "b", r114},
		{"another region", plain, seeing(up(r115), up(r116)), region(serving("b", r116)), "a", r115},
		{"that region in an outage", plain, seeing(down(r115), up(r116)), region(serving("a", r116)), "b", r116},
		{"no origin has its data", plain, seeing(down(r115), down(nil)), region(serving("b", r116)), "a", r116},
		{"an unhealthy origin contradicts it", plain, seeing(unhealthy(r115)), region(serving("a", r116)), "a", r115},
		{"its publication comes later", published, seeing(unhealthy(serial1)),
			region(serving("a", serial2)), "a", serial2},
		{"its publication is earlier", serving("a", serial2), seeing(unhealthy(serial2)),
			region(published.afterLeaving(serial2)), "a", serial2},

		{"the sibling's origin is down", plain, seeing(up(r115), down(r115)), sibling(serving("b", r116)), "b", r116},
		{"it has earlier data", plain, seeing(up(r115), up(r114)), sibling(serving("b", r116)), "a", r115},
		{"a third has the data", plain, seeing(up(r115), up(r115), up(r116)), sibling(serving("b", r116)), "c", r116},
		{"a correction was undone", plain, seeing(up(r115)),
			sibling(serving("a", r115corrected).afterLeaving(r115)), "a", r115},
		{"a release was rolled back", plain, seeing(up(r115), up(r116)),
			sibling(serving("a", r116).awayFor(time.Second)), "a", r115},
		{"a publication was rolled back", published, seeing(up(serial1)), sibling(serving("a", serial2)), "a", serial1},
		{"the leading origin lags", published, seeing(up(serial1)),
			sibling(serving("a", serial2).awayFor(time.Second)), "a", serial2},

		{"it compares keys", published, seeing(down(serial1), down(nil)),
			sibling(serving("b", foreignSerial2)), "b", foreignSerial2},
		{"it compares none", published, seeing(down(serial1), down(nil)), keyless(foreignSerial2), "a", serial1},
		{"it compares none, same key", published, seeing(down(serial1), down(nil)), keyless(serial2), "b", serial2},
		{"it serves a promoted sample", published, seeing(up(serial1), regional(down(nil))),
			&peer{kind: siblingPeer, version: sample110,
				Leader: 2, switchHistory: chosenSample.switchHistory}, "b", sample110},
	} {
		s := c.before
		s.followPeer(c.event, c.other)
		if got, want := choice(s.Leader, s.current), choice(c.leader, c.data); got != want {
			t.Errorf("%s: the node serves %s, want %s", c.name, got, want)
		}
	}
}

func TestOnlyASiblingSharesItsHistory(t *testing.T) {
	for kind, shares := range map[peerKind]bool{siblingPeer: true, regionPeer: false} {
		same := serving("a", r115).afterSwitches(7).as(kind)
		s, _ := step(serving("a", r115), seeing(down(r115)).beside(same))
		if (s.Switches == 7) != shares {
			t.Errorf("kind %d with the same data: %d switches", kind, s.Switches)
		}

		later := serving("a", r116).afterBarring(r117).afterSwitches(7).as(kind)
		s, _ = step(serving("a", r115), seeing(down(r115)).beside(later))
		if (s.Switches == 7) != shares || s.isRejected(r117.data) != shares {
			t.Errorf("kind %d with later data: the history is %+v", kind, s.switchHistory)
		}
	}
}

func TestAdviceThatIsNotFollowed(t *testing.T) {
	advised := func(e event, v *Version) event { return e.beside(&peer{kind: adviserPeer, version: v}) }
	chosenSample := serving("a", sample120).withChosenSample().as(adviserPeer)

	checkSteps(t, []stepCase{
		{"after a promotion", serving("a", r115).afterPromotion(),
			advised(seeing(up(r115), up(r116)), r116), "a", r115},
		{"a sample", serving("b", r115), seeing(down(nil), up(r115)).beside(chosenSample), "b", r115},
		{"a replica with another key", serving("a", serial1),
			advised(seeing(up(serial1), regional(up(foreignSerial2))), foreignSerial2), "a", serial1},
		{"but among samples", serving("a", sample110),
			advised(seeing(up(sample110), up(sample120)), sample120), "b", sample120},
	})
}
