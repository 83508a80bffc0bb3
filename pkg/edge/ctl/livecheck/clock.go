package livecheck

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/words"
)

// maxDrift is the difference of clocks that the graphs and the ages of responses tolerate.
const maxDrift = 5 * time.Second

// A Reading compares another clock with this machine's.
type Reading struct {
	ahead       time.Duration
	uncertainty time.Duration
}

// Read compares the time in a response with the period of its request.
func Read(stated, sent, received time.Time) Reading {
	half := received.Sub(sent) / 2
	return Reading{ahead: stated.Sub(sent.Add(half)), uncertainty: half}
}

// A referenceClock is a machine whose clock the node's is compared with.
type referenceClock struct {
	name   string
	clock  Reading
	signed bool // it verifies the node's signatures, which hold the time
}

// checkClock compares the node's clock with those of other nodes and the origins.
func (c *checker) checkClock(ctx context.Context) []Result {
	witnesses := slices.Concat(each(c.setup.Origins, func(o adminapi.Origin) []referenceClock {
		return c.readOrigin(ctx, o)
	})...)

	for _, p := range c.peers() {
		if p.err == nil {
			witnesses = append(witnesses, referenceClock{name: p.Name, clock: p.clock, signed: true})
		}
	}
	return []Result{judgeClock(c.Clock, witnesses).of("clock", "")}
}

// readOrigin returns the origin as a witness if it sends a Date header. The status does not matter.
func (c *checker) readOrigin(ctx context.Context, o adminapi.Origin) []referenceClock {
	u, err := url.Parse(o.URL)
	if err != nil || !c.reaches(u.Hostname()) {
		return nil
	}

	r, err := c.get(ctx, request{url: o.URL + cmp.Or(o.HealthPath, edge.HealthPath), host: o.Host})
	if err != nil {
		return nil
	}

	date, err := http.ParseTime(r.Header.Get("Date"))
	if err != nil {
		return nil
	}

	age, _ := strconv.ParseUint(r.Header.Get("Age"), 10, 31) // a cache in between keeps the first Date
	clock := Read(date.Add(time.Duration(age)*time.Second), r.sent, r.received)
	clock.uncertainty += time.Second // Date has whole seconds
	return []referenceClock{{name: "origin " + u.Host, clock: clock, signed: c.setup.OriginKey}}
}

func judgeClock(node Reading, witnesses []referenceClock) Result {
	if len(witnesses) == 0 {
		return skipped("no other node and no origin told its time")
	}

	var names, differences []string
	state := OK
	for _, w := range witnesses {
		names = append(names, w.name)

		ahead := node.ahead - w.clock.ahead
		certain := ahead.Abs() - node.uncertainty - w.clock.uncertainty
		if certain <= maxDrift {
			continue
		}

		direction := "ahead of"
		if ahead < 0 {
			direction = "behind"
		}
		differences = append(differences,
			fmt.Sprintf("%s %s %s", words.Duration(ahead.Abs().Round(time.Second)), direction, w.name))

		if w.signed && certain > fetch.HopWindow {
			state = Failed
		}
	}

	switch {
	case len(differences) == 0:
		return ok("agrees with %s", list(names))
	case state == Failed:
		return failed("the node is %s, so signed requests between them are not trusted", list(differences)).advise(ntpAdvice)
	}
	return warning("the node is %s", list(differences)).advise(ntpAdvice)
}

const ntpAdvice = "Run NTP on each of these machines: timedatectl set-ntp true. Signatures tolerate one minute."
