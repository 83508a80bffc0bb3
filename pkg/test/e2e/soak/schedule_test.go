//go:build linux

package soak

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"
)

type action string

const (
	kill          action = "kill"
	freeze        action = "freeze"
	slowLink      action = "slow link"
	fullDisk      action = "full disk"
	handover      action = "handover"
	stopAndStart  action = "stop and start"
	purge         action = "purge"
	applyRevision action = "revision"
	switchRelease action = "release switch"
)

// A kind is an action on the hosts of one role.
type kind struct {
	action action
	role   role
}

func (k kind) String() string { return fmt.Sprintf("%s (%s)", k.action, k.role) }

// kinds is one round of the schedule.
var kinds = []kind{
	{kill, edge}, {kill, origin}, {kill, memcached},
	{freeze, edge}, {freeze, origin}, {freeze, memcached},
	{slowLink, edge}, {slowLink, origin},
	{fullDisk, edge}, {fullDisk, origin},
	{handover, edge}, {stopAndStart, edge}, {stopAndStart, origin},
	{purge, edge}, {purge, edge}, {purge, edge}, {purge, edge},
	{applyRevision, edge}, {switchRelease, origin},
}

const (
	// longFault outlasts all retries of a client, so only a failover saves its requests.
	longFault = giveUpAfter + time.Minute
	// poolsDrain is how long idle connections outlive the fault that has opened them.
	poolsDrain = 2 * time.Minute
	// rest lies between two faults of a host, and between those of a dataset's two origins.
	rest = 5 * time.Second
	// calmEnd is the end of a run in which no fault is left.
	calmEnd = 10 * time.Second
	// roundsPerRelease leaves the caches some minutes between two switches.
	roundsPerRelease = 3
	maxFaultyEdges   = 2
)

// A fault is one entry of the schedule.
type fault struct {
	kind
	target     host // of a purge or a revision, the node that is asked first
	at, length time.Duration
	number     int // counts the faults of its kind, from 1
}

func (f fault) String() string {
	return fmt.Sprintf("%s of %s for %s", f.action, f.target.name, f.length)
}

// disrupts reports whether the target may fail to serve.
func (a action) disrupts() bool { return a.restarts() || a == freeze || a == slowLink }

func (a action) restarts() bool { return a == kill || a == handover || a == stopAndStart }

// group names the hosts of which only some may be disrupted at a time, and returns that number.
func (h host) group() (name string, limit int) {
	switch {
	case h.role == edge:
		return "edges", maxFaultyEdges
	case h.role == origin && h.region == "":
		return string(h.dataset), 1
	default:
		return h.name, 1
	}
}

// schedule returns the faults of a run, in the order of their start. It shuffles all kinds for each round, and
// postpones a kind that has no possible target.
func schedule(seed uint64, length time.Duration) []fault {
	random := rand.New(rand.NewPCG(seed, 0))
	between := func(least, most int) time.Duration {
		return time.Duration(1000*least+random.IntN(1000*(most-least))) * time.Millisecond
	}

	var faults []fault
	var waiting []kind
	round, numbers := 0, map[kind]int{}

	for at := 8 * time.Second; at < length-calmEnd; at += between(2, 5) {
		if len(waiting) == 0 {
			round++
			waiting = shuffledRound(random, round)
		}

		mayBeLong := round > 1 && !shiftsFloor(at, length)

		f := fault{at: at, length: between(4, 15)}
		if mayBeLong && random.IntN(50) == 0 {
			f.length = longFault
		}

		i := slices.IndexFunc(waiting, func(k kind) bool { return len(targets(k, at, faults)) > 0 })
		if i < 0 {
			if round > 1 {
				waiting = nil // a long fault is in the way
			}
			continue
		}

		f.kind = waiting[i]
		waiting = slices.Delete(waiting, i, i+1)
		possible := targets(f.kind, at, faults)
		f.target = possible[random.IntN(len(possible))]

		if mayBeLong && killsLeader(f.kind, faults) {
			f.length = longFault
		}
		f.length = min(f.length, length-calmEnd-at)
		if f.action == handover || (!f.action.disrupts() && f.action != fullDisk) {
			f.length = 0
		}
		numbers[f.kind]++
		f.number = numbers[f.kind]
		faults = append(faults, f)
	}
	return faults
}

// shiftsFloor reports whether a long fault would reach into a compared period. It would fill most of that period with
// its connections, and so feign a leak or hide one.
func shiftsFloor(at, length time.Duration) bool {
	if length < judgedFrom {
		return false
	}

	reaches := func(p period) bool { return at < p.to && at+longFault+poolsDrain > p.from }
	first, last := comparedPeriods(length)
	return reaches(first) || reaches(last)
}

func shuffledRound(random *rand.Rand, round int) []kind {
	all := slices.DeleteFunc(slices.Clone(kinds), func(k kind) bool { return k.action == switchRelease })
	random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })

	if round%roundsPerRelease == 1 {
		all = slices.Insert(all, 2+random.IntN(8), kind{switchRelease, origin})
	}
	return all
}

// targets returns the hosts that a fault may hit after the earlier ones.
func targets(k kind, at time.Duration, earlier []fault) []host {
	var active []fault
	for _, f := range earlier {
		if f.at+f.length+rest > at {
			active = append(active, f)
		}
	}

	onlyLeader := k.action == switchRelease || killsLeader(k, earlier)

	return hostsWhere(func(h host) bool {
		switch {
		case h.role != k.role, onlyLeader && h.name != leader, h.survivor && k.action.restarts():
			return false
		case k.action == fullDisk:
			isFull := slices.ContainsFunc(active, func(f fault) bool { return f.action == fullDisk && f.target == h })
			return h.hasDisk && !isFull
		case k.action.disrupts():
			return mayDisrupt(h, active)
		default:
			return true
		}
	})
}

// killsLeader selects the first and each fifteenth kill of an origin, so that every run needs the standby.
func killsLeader(k kind, earlier []fault) bool {
	if k != (kind{kill, origin}) {
		return false
	}

	count := 0
	for _, f := range earlier {
		if f.kind == k {
			count++
		}
	}
	return count%15 == 0
}

func mayDisrupt(h host, active []fault) bool {
	group, room := h.group()

	for _, f := range active {
		if !f.action.disrupts() {
			continue
		}
		if f.target == h {
			return false
		}

		other, _ := f.target.group()
		if other == group {
			room--
		}
	}
	return room > 0
}

func TestShortScheduleHasEveryKind(t *testing.T) {
	for seed := range uint64(300) {
		faults := schedule(seed, 2*time.Minute)

		for _, k := range kinds {
			if !slices.ContainsFunc(faults, func(f fault) bool { return f.kind == k }) {
				t.Errorf("seed %d has no %s", seed, k)
			}
		}
	}
}

func TestLongSchedule(t *testing.T) {
	faults := schedule(1, time.Hour)
	if !reflect.DeepEqual(faults, schedule(1, time.Hour)) || reflect.DeepEqual(faults, schedule(2, time.Hour)) {
		t.Error("the seed does not determine the schedule")
	}

	var overlaps, long int
	for i, f := range faults {
		if f.target.survivor && f.action.restarts() {
			t.Errorf("%s restarts a survivor", f)
		}
		if f.length == longFault {
			long++
		}
		if f.length == longFault && f.at > 22*time.Minute && (f.at < 40*time.Minute || f.at > 42*time.Minute) {
			t.Errorf("%s at %s reaches into a compared period", f, f.at)
		}

		for _, earlier := range faults[:i] {
			if earlier.at+earlier.length <= f.at {
				continue
			}
			overlaps++

			bothDown := f.action.disrupts() && earlier.action.disrupts()
			bothCentral := f.role == origin && f.target.region == "" && earlier.target.region == ""
			if bothDown && bothCentral && f.target.dataset == earlier.target.dataset {
				t.Errorf("%s and %s leave a dataset without an origin", earlier, f)
			}
		}
	}

	if overlaps < len(faults) || long == 0 {
		t.Errorf("%d faults have %d overlaps, and %d are long", len(faults), overlaps, long)
	}
}
