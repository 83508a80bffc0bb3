package leader

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/wake"
)

// This file polls the origins for their catalogues. A round starts one poll of each origin. Rounds are numbered, so
// that a request can wait for a poll that began after its response arrived.

// The time from one round to the next.
const (
	pollInterval  = 5 * time.Second
	awayInterval  = time.Second            // while the leading origin is away and another has other data
	retryInterval = 500 * time.Millisecond // while there is no catalogue, or a rollback is pending
	minInterval   = 100 * time.Millisecond // after PollNow
)

// archiveInterval is the time between the routine polls of an archive's origin. If the name is given to other data, a
// probe or a response shows that sooner.
const archiveInterval = 5 * time.Minute

const (
	// overdueAfter is how long a poll may run before it counts as failed.
	overdueAfter = 2 * time.Second
	// pollTimeout ends a poll. An overdue poll goes on until then, because the origin may only be slow.
	pollTimeout = 10 * time.Second
)

// origin holds the results of polling one origin.
//
// Three things set [observation.pollFailed]:
//
//	cause                                   it ends when
//	gotError                                a poll succeeds
//	keptRequestWaiting                      any poll ends
//	the running poll is older than 2 s      that poll ends
type origin struct {
	observation
	source  fetch.Source
	etag    string
	backoff backoff
	// pollsLong makes the next poll use the connection for long requests, such as exports.
	pollsLong bool

	pollBegan          time.Time // of the running poll; zero if none runs
	round              int64     // in which its last finished poll began
	gotError           bool      // that poll has ended with an error
	keptRequestWaiting bool      // a request has given up waiting for a poll, and none has ended since
	owedRound          int64     // the round whose poll that request needed

	replica *replica                // nil unless it serves a published folder
	pull    *apispec.Pull           // nil unless it pulls one
	mirror  *apispec.UpstreamStatus // what a mirror has said beside its catalogue, or in place of it
	// upstream is the last limit that a mirror has stated in that way. It outlasts a failed poll.
	upstream *apispec.Upstream
	// unpublishedSince is zero unless its folder has changes that await a publication.
	unpublishedSince time.Time
}

// tag returns the value by which the origin names its catalogue to health probes.
func (o *origin) tag() string { return cmp.Or(strings.Trim(o.etag, `"`), o.version.Hash) }

func (o *origin) isBeingPolled() bool { return !o.pollBegan.IsZero() }

// owesPoll reports whether the poll for which a request has waited in vain is still missing.
func (o *origin) owesPoll() bool { return o.round < o.owedRound }

// isBackingOff reports whether the server is known to have no catalogue, and its next poll is not due (nocatalogue.go).
func (o *origin) isBackingOff() bool { return time.Now().Before(o.backoff.nextPoll) }

// allowForDistance lengthens a wait by twice the origin's latency, so that a distant origin does not count as failed.
func (o *origin) allowForDistance(wait time.Duration) time.Duration { return wait + 2*o.source.Latency }

// hasFailedPoll returns the value of [observation.pollFailed].
func (o *origin) hasFailedPoll(now time.Time) bool {
	if o.gotError || o.keptRequestWaiting {
		return true
	}

	// The origin may hang. A standby should not have to wait for pollTimeout.
	return o.isBeingPolled() && now.Sub(o.pollBegan) >= o.allowForDistance(overdueAfter)
}

// observe updates the list of origins from the settings and the health checks, and returns it as an event.
func (k *Keeper) observe(reachable []fetch.Source) event {
	e := event{now: k.Now(), takeover: k.Settings().Takeover}

	known := k.origins
	k.origins = nil
	for _, source := range k.Origins() {
		o := &origin{}
		if i := slices.IndexFunc(known, func(o *origin) bool { return o.name == source.Name }); i >= 0 {
			o = known[i]
		}

		o.name, o.source = source.Name, source
		o.regional = k.InReplicas != nil && k.InReplicas(source.Name)
		o.source.Up = nil // a poll must also reach an origin that fails its health checks

		probed := slices.IndexFunc(reachable, func(s fetch.Source) bool { return s.Name == source.Name })
		o.reachable = probed >= 0
		if o.reachable {
			o.source.Latency = reachable[probed].Latency
		}
		o.pollFailed = o.hasFailedPoll(e.now)

		k.origins = append(k.origins, o)
		e.origins = append(e.origins, o.observation)
	}
	return e
}

// startRound polls each origin, unless its last poll is still running or it is known to have no catalogue.
func (p *poller) startRound(isRoutine bool) {
	now := p.observe(p.Reachable()).now
	round := p.round.Add(1)

	for _, o := range p.origins {
		if o.isBeingPolled() || o.isBackingOff() {
			continue
		}
		if isRoutine && p.mayRest(o, now) {
			continue
		}

		o.pollBegan = now
		snapshot := *o
		p.running.Go(func() { p.poll(o, snapshot, round) })
	}

	p.startAgreeing()
	p.adviceDue = true
}

// mayRest reports whether a routine round may skip an origin. A network may have dozens of archives that nobody uses.
func (k *Keeper) mayRest(o *origin, now time.Time) bool {
	isArchive := k.IsArchive != nil && k.IsArchive()
	isWell := o.version != nil && o.reachable && !o.pollFailed
	return isArchive && isWell && now.Sub(o.polled) < archiveInterval
}

// poll downloads an origin's catalogue, and sends Run the result. Only Run may touch o, so poll reads a snapshot.
func (p *poller) poll(o *origin, snapshot origin, round int64) {
	got, err := p.download(p.ctx, snapshot, snapshot.allowForDistance(pollTimeout), nil)
	p.send(message{beforeStep: func() { p.recordPoll(o, round, got, err) }})

	if snapshot.version == nil && err == nil {
		p.openOtherConnection(snapshot)
	}
}

// openOtherConnection repeats an origin's first download on the connection that the next poll will take. The download
// widens TCP's window, which saves the first export a round trip.
func (p *poller) openOtherConnection(o origin) {
	o.pollsLong = !o.pollsLong
	_, _ = p.download(p.ctx, o, o.allowForDistance(pollTimeout), nil) // the next poll would report a failure
}

// recordPoll stores the result of a poll that began in a round.
func (p *poller) recordPoll(o *origin, round int64, got downloaded, err error) {
	o.pollBegan = time.Time{}
	o.polled = p.Now()
	o.round = round
	o.gotError = err != nil
	o.keptRequestWaiting = false

	// The two connections take turns, so that an export finds an open one as a lookup does.
	o.pollsLong = round%2 == 1

	// A replica and a mirror describe their progress even while they have no catalogue.
	o.pull, o.mirror = nil, nil
	if pull, ok := apispec.ParsePull(got.header.Get(header.Pull)); ok {
		pull.Error = apispec.ParsePullError(got.header.Get(header.PullError))
		o.pull = &pull
	}
	if mirror, ok := apispec.ParseUpstreamStatus(got.header.Get(header.Upstream)); ok {
		o.mirror = &mirror
		o.upstream = &apispec.Upstream{TimeoutSeconds: mirror.TimeoutSeconds}
	}

	if err == nil {
		o.etag = got.etag
		o.unpublishedSince = apispec.ParseDateField(got.header.Get(header.Unpublished))
		if got.version != o.version {
			p.recordCatalogue(o, got.version)
		}
	}
	p.recordBackoff(o, err)
}

// recordCatalogue stores a catalogue that differs from the origin's last one.
func (p *poller) recordCatalogue(o *origin, version *Version) {
	// A catalogue takes half a megabyte, and another origin's poll may have parsed the same text meanwhile.
	o.version = cmp.Or(p.View().known(version.Text), version)
	o.replica = newReplica(o.version)

	if key := o.version.key(); !slices.Contains(o.keys, key) {
		o.keys = append(slices.Clip(o.keys), key) // earlier views share the old list
	}

	// The origin confirms the saved catalogue. It is saved again, because memcached may have lost its copy.
	if o.version.Hash == p.savedHash {
		p.savedHash = ""
	}
}

// awaitPoll waits for a poll of an origin that begins after a round. It reports whether the origin has sent its
// catalogue. A poll that misses the deadline counts as failed.
func (p *poller) awaitPoll(name string, round int64, deadline time.Time) bool {
	overdue := time.NewTimer(time.Until(deadline))
	defer overdue.Stop()

	for {
		view := p.View()
		o := view.originStatus(name)

		if o.round > round {
			return !o.gotError
		}

		// No poll will come, so the client would wait in vain.
		if o == &unlisted || o.isBackingOff() {
			return false
		}

		// A round skips an origin whose earlier poll still runs. So ask for a round only after that poll has ended.
		if !o.isBeingPolled() {
			p.PollNow()
		}

		select {
		case <-view.outdated:
		case <-p.ctx.Done():
			return false
		case <-overdue.C:
			p.send(message{beforeStep: func() { p.recordMissedDeadline(name, round) }})
			return false
		}
	}
}

// recordMissedDeadline notes that a request has waited in vain for a poll that begins after a round.
func (p *poller) recordMissedDeadline(name string, round int64) {
	for _, o := range p.origins {
		// The poll may have ended while this message was on its way.
		if o.name == name && o.round <= round {
			o.keptRequestWaiting = true
			o.owedRound = max(o.owedRound, round+1)
		}
	}
}

// PollNow makes Run poll without waiting for the interval.
func (k *Keeper) PollNow() {
	wake.Signal(k.wake)
}

// Notice takes the tag of the catalogue that the first responding origin has named to a health probe. Probes are more
// frequent than polls, so they reveal new data sooner. Notice then starts a poll.
func (k *Keeper) Notice(tag string) {
	// An empty node polls often anyway.
	view := k.View()
	if view.Current == nil || tag == "" {
		return
	}

	previous := k.noticed.Swap(&tag)
	isInUse, isKnown := view.tags[tag]

	// The tag names the catalogue in use, by its hash or by an origin's ETag.
	if tag == view.Current.Hash || isInUse {
		return
	}

	// A standby's tag comes with each probe while the leading origin is away. Only the first time is news.
	isRepeated := previous != nil && *previous == tag
	if isKnown && isRepeated {
		return
	}
	k.PollNow()
}
