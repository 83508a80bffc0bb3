package pace

import (
	"net/http"
	"time"

	"mirrornet/pkg/protocol/rfc9111"
)

const (
	// shortestBan is the first pause after a 403 without Retry-After. Each further pause doubles, up to longestBan.
	shortestBan = time.Minute
	longestBan  = 15 * time.Minute
	// longestWait caps Retry-After.
	longestWait = 24 * time.Hour
	// trialWait is how long a trial request goes alone. The server may take minutes for one that it accepts.
	trialWait = 5 * time.Second
)

// pause is the state after a refusal. No request is sent until it ends. One trial request then decides whether to
// resume.
type pause struct {
	until       time.Time // zero if not paused
	status      int       // of the refusal
	bans        int       // consecutive 403 responses
	unavailable int       // consecutive 503 responses with Retry-After
	trying      bool      // the trial request is running
}

// Refuses reports whether resp may mean that the server rejects all requests.
func Refuses(resp *http.Response) bool {
	switch resp.StatusCode {
	case http.StatusForbidden, http.StatusTooManyRequests:
		return true
	case http.StatusServiceUnavailable:
		return resp.Header.Get("Retry-After") != ""
	}

	return false
}

// Paused returns the end of the pause and the status of the refusal that caused it, or zeros.
func (p *Pacer) Paused() (until time.Time, status int) {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.pause.until, p.pause.status
}

// refused starts or extends the pause. A request that was already in flight extends it only by a later Retry-After.
func (p *pause) refused(resp *http.Response, now time.Time, trial bool) (begun bool) {
	p.unavailable++
	if resp.StatusCode == http.StatusServiceUnavailable && p.unavailable < 2 && !trial {
		return false // a single 503 may concern one slow request
	}

	begun = trial || p.until.IsZero()
	banned := resp.StatusCode == http.StatusForbidden

	wait, explicit := rfc9111.RetryAfter(resp.Header, now)
	wait = min(max(wait, time.Second), longestWait)
	if banned && !explicit {
		wait = min(shortestBan<<min(p.bans, 4), longestBan)
	}
	if banned && begun {
		p.bans++
	}

	end := now.Add(wait)
	if (begun || explicit) && end.After(p.until) {
		p.until, p.status = end, resp.StatusCode
	}

	return begun
}
