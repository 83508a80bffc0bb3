// Package ratelimit limits each client's requests in fixed time windows.
//
// # Decisions
//
// Windows are aligned to the clock, like Ensembl's. Origins therefore agree on them without coordination, and any
// response shows when the window ends.
//
// A client is an IPv4 address or an IPv6 /64, the usual allocation of one customer. Ensembl's Perl server also keys on
// User-Agent, which lets a client multiply its allowance. A client behind NAT64 counts by its IPv4 address.
//
// Counters store a keyed hash of the address instead of the address. A new origin key therefore resets them.
//
// If the shared counter is unavailable, each process counts locally until it recovers.
package ratelimit

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"time"

	"github.com/dustin/go-humanize"

	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/words"
)

// Window is one limit.
type Window struct {
	Period   time.Duration // whole seconds
	Requests int           // allowed per client and period
	// Penalty is added to Retry-After.
	Penalty time.Duration
	// Message is the response body for a rejected request.
	Message string
}

// Ensembl returns the hourly and per-second windows of rest.ensembl.org. A limit of zero omits its window.
func Ensembl(perHour, perSecond int) (windows []Window) {
	if perHour > 0 {
		windows = append(windows, Window{Period: time.Hour, Requests: perHour,
			Message: fmt.Sprintf("You have exceeded your limit which is %s requests per hour",
				humanize.Comma(int64(perHour)))})
	}
	if perSecond > 0 {
		windows = append(windows, Window{Period: time.Second, Requests: perSecond, Penalty: time.Second,
			Message: fmt.Sprintf("You have exceeded the limit of %s per second; please reduce your concurrent "+
				"connections", words.Count(perSecond, "request"))})
	}
	return windows
}

// Counter is a set of named, expiring counters. It is safe for concurrent use.
type Counter interface {
	// Add increments the named counter and returns its new value. The counter expires forget after its creation.
	Add(ctx context.Context, name string, forget time.Duration) (int, error)
}

// Config configures a [Limiter].
type Config struct {
	// Windows must not be empty. Responses report the state of the first window.
	Windows []Window
	// Shared counts across processes. If it is nil, each process counts separately.
	Shared Counter
	// Local counts in this process. Limiters that have the same one share the counts of their equal windows, so a
	// Limiter can replace another without resetting them. If it is nil, the Limiter gets its own.
	Local *Local
	// Secret, if not nil, returns the key for hashing addresses. Processes that share a counter need the same one. After
	// a change, all counts start again.
	Secret func() []byte
	Now    func() time.Time // nil: time.Now
}

// Limiter enforces rate limits. It is safe for concurrent use.
type Limiter struct {
	Config
	full *Local // clients over the limit, cached to avoid calls to Shared
}

// New returns a Limiter, or an error if the windows are invalid.
func New(c Config) (*Limiter, error) {
	if len(c.Windows) == 0 {
		return nil, errors.New("ratelimit: no window; give at least one")
	}
	for i, w := range c.Windows {
		if w.Requests < 1 || w.Period < time.Second || w.Period%time.Second != 0 {
			return nil, fmt.Errorf("ratelimit: window %d: %s in %s; want at least 1 request and a period in "+
				"whole seconds", i+1, words.Count(w.Requests, "request"), words.Duration(w.Period))
		}
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Local == nil {
		c.Local = NewLocal(c.Now)
	}
	return &Limiter{Config: c, full: NewLocal(c.Now)}, nil
}

// Verdict is the result of [Limiter.Take]. Limit, Remaining, Reset and Period describe the first window.
type Verdict struct {
	Allowed    bool
	Limit      int
	Remaining  int
	Reset      time.Duration // until the window ends
	Period     time.Duration
	RetryAfter time.Duration // whole seconds; set if the request is rejected
	Message    string        // set if the request is rejected
}

// Take counts a request from client and decides whether it is allowed.
func (l *Limiter) Take(ctx context.Context, client netip.Addr) Verdict {
	v, _ := l.take(ctx, l.name(client), l.Now())
	return v
}

// take is Take for the client with that hashed identifier. It also returns the windows in which the request has
// counted, which end with the one that rejects it.
func (l *Limiter) take(ctx context.Context, id string, now time.Time) (v Verdict, counted []Window) {
	v.Allowed = true
	for i, w := range l.Windows {
		ends := now.Truncate(w.Period).Add(w.Period).Sub(now)
		n := l.count(ctx, w.counterOf(id, now), w)
		if i == 0 {
			v.Limit = w.Requests
			v.Remaining = max(0, w.Requests-n)
			v.Reset = ends
			v.Period = w.Period
		}
		if n > w.Requests {
			v.Allowed, v.Message = false, w.Message
			v.RetryAfter = (ends + time.Second - 1).Truncate(time.Second) + w.Penalty
			return v, l.Windows[:i+1]
		}
	}
	return v, l.Windows
}

// counterOf names the counter of a client's requests in the period around now.
func (w Window) counterOf(id string, now time.Time) string {
	began := now.Truncate(w.Period)
	return id + ":" + strconv.Itoa(int(w.Period/time.Second)) + ":" + strconv.FormatInt(began.Unix(), 36)
}

// localName returns a counter's name in this process. Refused requests count too, so a new limit begins with a new
// count: otherwise a client that had kept trying would gain nothing from a higher one.
func (w Window) localName(counter string) string { return counter + ":" + strconv.Itoa(w.Requests) }

// count increments a counter and returns its value. It skips the shared counter for a client that is already over the
// limit.
func (l *Limiter) count(ctx context.Context, name string, w Window) int {
	if l.Shared == nil {
		return l.countLocally(ctx, name, w)
	}
	if l.full.Has(name) {
		return w.Requests + 1
	}
	n, err := l.Shared.Add(ctx, name, 2*w.Period)
	if err != nil {
		n = l.countLocally(ctx, name, w)
	}
	if n > w.Requests {
		l.full.Add(ctx, name, w.Period)
	}
	return n
}

// countLocally is count without the shared counter.
func (l *Limiter) countLocally(ctx context.Context, name string, w Window) int {
	n, _ := l.Local.Add(ctx, w.localName(name), w.Period) // never fails
	return n
}

// name returns the client's hashed identifier.
func (l *Limiter) name(client netip.Addr) string {
	var secret []byte
	if l.Secret != nil {
		secret = l.Secret()
	}

	m := hmac.New(sha256.New, secret)
	raw := fairqueue.ClientOf(client).Prefix().Addr().As16()
	m.Write(raw[:])
	return base64.RawURLEncoding.EncodeToString(m.Sum(nil)[:12])
}
