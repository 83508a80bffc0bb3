package origin

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/internal/limit/wake"
)

// Ensembl often fails for a few seconds. A script repeats its request after an error, but not after a partial answer,
// in which a known variant looks novel. So under origin run, the origin repeats such a request itself. It still gives
// the local answer in the end, because that is right for a species without known variants.
//
// The mirror's retries cannot do this. They end within about three seconds, or at once if a ping fails, and the mirror
// does not know which requests would get a partial answer.

const (
	// longestBurst is how long after a whole answer the server's errors count as a burst, and not yet as an outage.
	// An outage thus delays only the requests of its first moments, and none if it began before the run.
	longestBurst = 30 * time.Second
	// burstPause is the time between a failure and the next attempt.
	burstPause = time.Second
	// restAfterVainWait is how long no request waits for the end of a burst, after one has waited in vain. A server may
	// fail certain inputs every time, or a script may give up sooner, and each such request would otherwise pay for that.
	restAfterVainWait = 5 * time.Minute
)

// staysPartial reports whether the request's local answer would lack data, even after all downloads of origin run.
func (a *attempt) staysPartial() bool {
	// The request was declined before its parameters were read.
	if a.call.Endpoint == nil {
		return false
	}

	// A VEP cache may have the known variants, which shows only once its species is loaded.
	if a.call.VEPCache != nil {
		return false
	}

	isDownloadable := func(kind string) bool { return advice.Need{Kinds: []string{kind}}.IsDownloadable() }
	lacked := slices.DeleteFunc(a.coverage.LackedKinds(a.endpoint, a.call), isDownloadable)

	// There is no local answer at all, so the script gets the server's error and can repeat the request itself.
	if slices.Contains(lacked, a.endpoint.Needs) && !a.mayStandIn() {
		return false
	}
	return len(lacked) > 0
}

// askThroughBurst is askAcrossRelease, but asks again while the server's errors may be a short burst.
func (c *combined) askThroughBurst(w http.ResponseWriter, r *http.Request, ask http.HandlerFunc) (failure *recording) {
	h, began := c.handler, time.Now()
	failure = c.askAcrossRelease(w, r, ask)

	// Later answers to others do not move the end, or a request that always fails would wait as long as the script runs.
	end := h.fallback.whole.time().Add(longestBurst)

	// With a short --upstream-timeout, the user has asked for an early local answer.
	if timeout := h.cfg.UpstreamTimeout; timeout > 0 && began.Add(timeout).Before(end) {
		end = began.Add(timeout)
	}

	mayWait := time.Since(h.fallback.vainWait.time()) >= restAfterVainWait
	hasWaited := false

	for mayWait && failure != nil && isOutage(failure.status) && time.Until(end) >= burstPause {
		hasWaited = true
		stillWaits := wake.After(r.Context(), burstPause)
		if !stillWaits {
			break
		}
		failure = c.askAcrossRelease(w, r, ask)
	}

	switch {
	case failure == nil:
		h.fallback.whole.noteAnswer(w.Header())
	case hasWaited:
		h.fallback.vainWait.note(time.Now())
	}
	return failure
}

// lastTime is the latest time at which something has happened. It is safe for concurrent use.
type lastTime struct {
	mutex sync.Mutex
	at    time.Time
}

// noteAnswer notes when the upstream server gave a response that a client has got.
func (l *lastTime) noteAnswer(header http.Header) {
	// The local answer has turned out to be complete.
	if !strings.Contains(header.Get(SourceField), fromUpstream) {
		return
	}

	// Kept answers also come in an outage. If they counted as new, each of them would start another wait.
	age, _ := strconv.Atoi(header.Get("Age")) // zero without the field
	l.note(time.Now().Add(-time.Duration(age) * time.Second))
}

func (l *lastTime) note(at time.Time) {
	l.mutex.Lock()
	defer l.mutex.Unlock()

	if at.After(l.at) {
		l.at = at
	}
}

func (l *lastTime) time() time.Time {
	l.mutex.Lock()
	defer l.mutex.Unlock()

	return l.at
}
