// Package pace decides when the next request may go to a server with rate limits.
//
// # Decisions
//
// Ensembl's headers describe only the hour. Its limit of 15 requests a second is in its manual. That limit therefore
// applies to each server that has sent such headers or a 429, unless its quota allows a higher average.
//
// Requests are evenly spaced. A burst would leave a long gap, in which requests that could be combined only wait.
//
// The quota is spent, not spread over the hour. A script then gets as far as it would at the server itself.
package pace

import (
	"math"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// published is the number of requests that Ensembl allows in a second.
const published = 15

// Pacer follows one server's limits. It is safe for concurrent use.
type Pacer struct {
	configured int // requests a second; 0 follows the server

	mu        sync.Mutex // guards the fields below
	started   bool       // a request has ended
	limited   bool       // the server has shown that it has limits
	unlimited bool       // it has responded without showing any
	throttled bool       // it has responded with 429
	average   float64    // requests a second that its quota allows; 0 if unknown
	last      time.Time  // of the latest permit
	recent    []*Permit  // those that may count in the server's current second
	running   int
	quota     quota
	pause     pause
}

// Permit allows one request. Its holder must call [Pacer.Finish].
type Permit struct {
	// Trial is true for the request that decides whether a pause ends.
	Trial bool

	sent    time.Time
	counted time.Time // when the server counted the request, as far as is known
}

// New returns a Pacer. If perSecond is 0, the rate follows the server.
func New(perSecond int) *Pacer { return &Pacer{configured: perSecond} }

// Take returns a permit, or else the time after which to ask again.
func (p *Pacer) Take(now time.Time) (*Permit, time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()

	interval := p.interval()
	if !p.started { // the quota may have been used up before a restart
		interval = time.Second
	}

	wait := max(p.hold(now), p.last.Add(interval).Sub(now), p.waitAfterBurst(now))
	switch {
	case wait > 0:
		return nil, wait
	case p.pause.trying && now.Sub(p.last) < trialWait:
		return nil, time.Second
	}

	permit := &Permit{Trial: !p.pause.until.IsZero(), sent: now, counted: now}
	p.pause.trying = permit.Trial
	p.last = now
	p.running++
	p.quota.remaining--
	if p.interval() > 0 {
		p.recent = append(p.recent, permit)
	}

	return permit, 0
}

// Outlook returns how long no request may be sent, and the time between requests after that.
func (p *Pacer) Outlook(now time.Time) (hold, interval time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if !p.started && p.configured == 0 { // the server may have no limit
		return 0, 0
	}

	return p.hold(now), p.interval()
}

// Quota returns what is left of the server's quota, or nil if it states none.
func (p *Pacer) Quota(now time.Time) *apispec.UpstreamQuota {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.quota.hold(now) // starts the next window, if that is due
	if p.quota.end.IsZero() || p.quota.limit == 0 {
		return nil
	}

	return &apispec.UpstreamQuota{Left: max(0, p.quota.remaining), Limit: p.quota.limit, Reset: p.quota.end}
}

func (p *Pacer) hold(now time.Time) time.Duration {
	return max(0, p.pause.until.Sub(now), p.quota.hold(now))
}

// perSecond returns the rate, or 0 if there is no limit.
func (p *Pacer) perSecond() int {
	switch {
	case p.configured > 0:
		return p.configured
	case p.unlimited && !p.limited:
		return 0
	case p.quota.period == time.Second && p.average >= 1: // the headers describe the second itself
		return int(p.average)
	case p.throttled:
		return published
	}

	return max(published, int(p.average))
}

func (p *Pacer) interval() time.Duration {
	rate := p.perSecond()
	if rate == 0 {
		return 0
	}

	return time.Second/time.Duration(rate) + 1
}

// waitAfterBurst returns the wait after delays on the way have pushed too many requests into one of the server's
// seconds.
func (p *Pacer) waitAfterBurst(now time.Time) time.Duration {
	p.recent = slices.DeleteFunc(p.recent, func(r *Permit) bool { return now.Sub(r.counted) >= time.Second })

	rate := p.perSecond()
	if rate == 0 || len(p.recent) <= rate { // Ensembl lets one more pass
		return 0
	}

	oldest := slices.MinFunc(p.recent, func(a, b *Permit) int { return a.counted.Compare(b.counted) })
	return oldest.counted.Add(time.Second).Sub(now)
}

// Finish ends a permit's request and learns from the response, which is nil if there was none. refused tells that the
// server rejects all requests. Finish reports whether a pause began or ended.
func (p *Pacer) Finish(permit *Permit, resp *http.Response, refused bool, now time.Time) (changed bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.running--
	p.started = true
	if permit.Trial {
		p.pause.trying = false
	}
	if resp == nil {
		return false
	}

	p.observe(permit, resp, now)
	if refused {
		p.throttled = p.throttled || resp.StatusCode == http.StatusTooManyRequests
		p.limited = p.limited || p.throttled
		return p.pause.refused(resp, now, permit.Trial)
	}

	p.pause.unavailable = 0
	if permit.Trial {
		p.pause = pause{}
	}
	return permit.Trial
}

// observe reads X-Runtime, and X-RateLimit-Limit, -Remaining, -Reset and -Period. Times are in seconds.
func (p *Pacer) observe(permit *Permit, resp *http.Response, now time.Time) {
	runtime, timed := number(resp.Header, "X-Runtime")
	if timed && seconds(runtime) < now.Sub(permit.sent) {
		permit.counted = now.Add(-seconds(runtime))
		if p.interval() > 0 && !slices.Contains(p.recent, permit) {
			p.recent = append(p.recent, permit)
		}
	}

	remaining, hasRemaining := number(resp.Header, "X-RateLimit-Remaining")
	reset, hasReset := number(resp.Header, "X-RateLimit-Reset")
	if !hasRemaining || !hasReset {
		p.unlimited = p.unlimited || resp.StatusCode == http.StatusOK
		return
	}
	p.limited = true

	limit, _ := number(resp.Header, "X-RateLimit-Limit")
	period, _ := number(resp.Header, "X-RateLimit-Period")
	if limit >= 1 && period >= 1 {
		p.average = limit / period
		p.quota.limit, p.quota.period = int(limit), min(seconds(period), longestWait)
	}

	if p.quota.period != time.Second && seconds(reset) <= longestWait {
		p.quota.observe(int(remaining)-p.running, seconds(reset), permit.sent, now)
	}
}

// number returns a header's value if it is a plausible count or number of seconds.
func number(h http.Header, name string) (float64, bool) {
	f, err := strconv.ParseFloat(h.Get(name), 64)
	if err != nil || math.IsNaN(f) || f < 0 || f > math.MaxInt32 {
		return 0, false
	}

	return f, true
}

func seconds(f float64) time.Duration { return time.Duration(f * float64(time.Second)) }

// quota counts the requests that are left in the server's window.
type quota struct {
	limit  int
	period time.Duration

	remaining  int
	began, end time.Time // end is zero if no window is known
}

// hold returns the time until the quota allows a request.
func (q *quota) hold(now time.Time) time.Duration {
	if !q.end.IsZero() && !now.Before(q.end) {
		q.renew(now)
	}
	if q.end.IsZero() || q.remaining > 0 {
		return 0
	}

	return q.end.Sub(now)
}

// renew assumes a whole new window, until a response tells more.
func (q *quota) renew(now time.Time) {
	q.began = now
	q.end = time.Time{}
	q.remaining = q.limit

	if q.limit > 0 {
		q.end = now.Add(q.period)
	}
}

// observe records what a response says. Responses may arrive out of order, and reset may be rounded either way.
func (q *quota) observe(remaining int, reset time.Duration, sent, now time.Time) {
	earliest, latest := sent.Add(reset-time.Second), now.Add(reset+time.Second)

	switch {
	case sent.Before(q.began): // it may belong to the previous window
		return
	case earliest.After(q.end):
		q.began = sent
		q.end = latest
		q.remaining = remaining
	default:
		q.remaining = min(q.remaining, remaining)
		if latest.Before(q.end) {
			q.end = latest
		}
	}
}
