package upstream

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/origin/upstream/monitor"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

const (
	releasePath = "/info/data"
	// The release is checked every activeInterval while requests arrive or it is unsettled, and otherwise every
	// idleInterval. The first is 1.3 % of Ensembl's hourly quota.
	activeInterval = 5 * time.Second
	idleInterval   = time.Minute
	// unknownInterval applies while the server has never answered.
	unknownInterval = time.Second
	// checkPatience is how long a response waits for a check.
	checkPatience = 2 * time.Second
)

// errNoReleases means that the server works, but is of an API without releases.
var errNoReleases = errors.New(releasePath + " lists no release")

// follower keeps a mirror's release in step with the server.
type follower struct {
	MirrorConfig
	transport    *Transport
	knownRelease atomic.Pointer[knownRelease]
	failed       atomic.Bool // the last check got no answer
	connected    atomic.Bool // the server has accepted the connection of a check
	heard        atomic.Bool // a check has got an answer
	// announcing is set while Changed runs. The check has its result then, and Changed may itself send requests.
	announcing  atomic.Bool
	unconfirmed unconfirmedStore // unused if the mirror is pinned

	voting sync.Mutex // held while the belief is replaced and Changed runs
	checks checker
}

func newFollower(c MirrorConfig, t *Transport) *follower {
	f := &follower{MirrorConfig: c, transport: t}

	start := knownRelease{Release: c.Release, known: c.Release.Name != "" || c.Offline}
	start.inherited = c.Inherited && start.known && c.Pinned == ""
	if c.Pinned != "" {
		start.known, start.pinned = true, true
	}
	if c.Pinned != "" && c.Release.Name != c.Pinned {
		start.Release = Release{Name: c.Pinned, Generation: c.Release.Generation}
	}

	f.knownRelease.Store(&start)
	return f
}

// close waits for the checks. The sender has stopped, so no further one starts.
func (f *follower) close() {
	if running := f.checks.last().running; running != nil {
		<-running
	}
}

// run checks the release and the server until ctx ends.
func (f *follower) run(ctx context.Context) {
	s, began := f.transport.sender, time.Now()
	tick := time.NewTicker(unknownInterval)
	defer tick.Stop()

	for {
		interval := idleInterval
		k := f.knownRelease.Load()
		if !k.known || k.inDoubt || f.failed.Load() {
			interval = f.interval()
		}
		f.check(interval)

		// The release comes from the server's memory, so only a ping shows an idle mirror that the database has failed.
		s.monitor.Refresh()
		idle := time.Since(began) >= idleInterval && time.Since(s.monitor.HeardData()) >= idleInterval
		switch {
		case f.Offline, k.away() != "":
		case s.monitor.State() != apispec.UpstreamUp:
			s.startCheck(f.URL, activeInterval)
		case idle:
			s.startCheck(f.URL, idleInterval)
		}

		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// interval returns the time between checks while requests arrive.
func (f *follower) interval() time.Duration {
	switch k := f.knownRelease.Load(); {
	case !k.known:
		return unknownInterval
	case k.Name == "":
		return idleInterval
	}
	return activeInterval
}

// check starts a check, unless one is running or has begun within maxAge. It returns a channel that is closed at the
// end of the running check, or nil if there is none.
func (f *follower) check(maxAge time.Duration) <-chan struct{} {
	now, mayAsk := f.transport.now(), !f.Offline && f.transport.sender.lifetime.Err() == nil

	isDue := func(last lastCheck) bool { return mayAsk && now.Sub(last.began).Abs() >= maxAge }
	return f.checks.start(now, isDue, f.poll)
}

// await is check, and waits for the result for at most patience.
func (f *follower) await(ctx context.Context, maxAge, patience time.Duration) {
	done := f.check(maxAge)
	if !f.announcing.Load() {
		_ = await(ctx, done, patience) // the caller notices the end of ctx itself
	}
}

// isFailingOrLate reports whether the last check has failed, or the running one is overdue.
func (f *follower) isFailingOrLate() bool {
	last := f.checks.last()
	overdue := last.running != nil && f.transport.now().Sub(last.began) >= checkPatience

	return f.failed.Load() || (overdue && !f.announcing.Load())
}

// isAbsent is [Transport.Absent].
func (f *follower) isAbsent() bool {
	if f.heard.Load() {
		return false
	}
	return !f.connected.Load() || f.transport.Down()
}

// state describes the server for [httpcache.Decide]. Even a server that is up may take minutes for a request.
func (f *follower) state() httpcache.State {
	switch state := f.transport.sender.monitor.State(); {
	case state == apispec.UpstreamSlow:
		return httpcache.Slow
	case state != apispec.UpstreamUp, f.Offline, f.isFailingOrLate():
		return httpcache.Down
	}
	return httpcache.MayBeSlow
}

// sendsNothing reports whether a request would fail without being sent.
func (f *follower) sendsNothing() bool {
	return f.Offline || f.knownRelease.Load().away() != "" || f.transport.sender.monitor.Unreachable()
}

// poll asks for the release once, or several times if it is in doubt.
func (f *follower) poll() {
	for range quickVotes {
		sent := time.Now()
		answer, err := f.ask()
		switch {
		case f.transport.sender.lifetime.Err() != nil:
			return
		case errors.Is(err, errNoReleases) && f.Pinned != "":
			answer, err = Release{Name: apispec.NoRelease}, nil
		case errors.Is(err, errNoReleases) && f.knownRelease.Load().Name == "":
			err = nil
		}

		failedBefore := f.failed.Swap(err != nil)
		if err != nil && !failedBefore {
			f.transport.logger.Warn("cannot check the release of the upstream server", "error", err)
		}
		if err != nil {
			return
		}

		f.heard.Store(true)
		if answer.sameData(f.knownRelease.Load().Release) {
			f.unconfirmed.confirm(sent)
		}

		inDoubt := f.vote(answer)
		if !inDoubt || (f.Pinned != "" && answer.Name != f.Pinned) {
			return
		}
	}
}

// vote counts one answer, and reports whether the release is in doubt.
func (f *follower) vote(answer Release) (inDoubt bool) {
	f.voting.Lock()
	defer f.voting.Unlock()

	old := f.knownRelease.Load()
	next := old.after(answer, f.transport.now())

	var doubtful []put
	if old.known && !next.sameData(old.Release) {
		doubtful = f.unconfirmed.take()
	}
	f.knownRelease.Store(&next)

	if next.away() != old.away() {
		f.transport.sender.monitor.Exclude(monitor.OtherRelease, next.away())
	}
	if next.disputed && !old.disputed && !next.pinned {
		f.transport.logger.Warn("the upstream server's machines disagree about the release; only stored responses are "+
			"served until they agree", "release", next.Name, "answer", answer.Name)
	}

	changed := !old.known || old.Generation != next.Generation || !slices.Equal(old.Others, next.Others)
	if changed && f.Changed != nil {
		f.announcing.Store(true)
		defer f.announcing.Store(false)
		f.Changed(next.Release)
	}

	for _, p := range doubtful {
		f.unconfirmed.Delete(context.Background(), p.key)
	}
	return next.inDoubt
}

// ask gets the release from the server, past the cache.
func (f *follower) ask() (Release, error) {
	s := f.transport.sender

	// A busy server may be slow in the handshake too.
	connected := &httptrace.ClientTrace{TLSHandshakeStart: func() { f.connected.Store(true) },
		GotConn: func(httptrace.GotConnInfo) { f.connected.Store(true) }}

	o, err := s.probe(httptrace.WithClientTrace(s.lifetime, connected), func() *job {
		j := ownJob(f.URL, http.MethodGet, &url.URL{Path: releasePath})
		j.kind = monitor.Info
		j.urgent = true
		j.attempts = maxAttempts
		j.endpoint, j.format = releasePath, apispec.JSON
		return j
	})
	o.discard()

	err = cmp.Or(err, o.error())
	if err != nil {
		return Release{}, err
	}
	return ParseRelease(o.resp.StatusCode, o.resp.Header, o.body)
}

// ParseRelease reads a response to releasePath.
func ParseRelease(status int, h http.Header, text []byte) (Release, error) {
	var body struct {
		Releases []json.Number
		Error    string
	}

	switch {
	case status == http.StatusNotFound:
		return Release{}, errNoReleases
	case status != http.StatusOK:
		return Release{}, fmt.Errorf("%s returned status %d", releasePath, status)
	}

	if err := json.Unmarshal(text, &body); err != nil || body.Error != "" {
		return Release{}, errors.New(releasePath + " returned no list of releases")
	}

	var numbers []int
	for _, listed := range body.Releases {
		number, err := strconv.Atoi(listed.String())
		if err == nil && number > 0 {
			numbers = append(numbers, number)
		}
	}

	release := Release{Name: h.Get(header.Release), Data: h.Get(header.Data)}
	switch {
	case release.Name == "" && len(numbers) == 0:
		return Release{}, errNoReleases
	case release.Name == "": // Ensembl's own server
		release.Name = strconv.Itoa(slices.Max(numbers))
		return release, nil
	}

	others := []string{apispec.NoRelease} // the list may omit it
	for _, number := range numbers {
		others = append(others, strconv.Itoa(number))
	}
	release.Others = slices.DeleteFunc(others, func(other string) bool { return other == release.Name })
	return release, nil
}
