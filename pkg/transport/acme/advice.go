package acme

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/mholt/acmez/v3/acme"
)

const (
	// adviceEvery is the interval between reads of renewal information if the CA names none. The CA's interval is kept
	// between minAdviceEvery and maxAdviceEvery (RFC 9773, section 4.3).
	adviceEvery    = 6 * time.Hour
	minAdviceEvery = 10 * time.Second
	maxAdviceEvery = 24 * time.Hour

	adviceTimeout = time.Minute
	// adviceRetry is the wait after a failed read. It doubles up to adviceEvery.
	adviceRetry = time.Minute
	// renewalGap is how long advice cannot replace a renewed certificate. Without it, a CA whose windows all lie in the
	// past would cause an endless series of orders.
	renewalGap = time.Hour
)

// advice is the CA's renewal information (RFC 9773) for one certificate. A CA moves the window forward if it must
// revoke the certificate.
type advice struct {
	version   int64            // of the certificate's record
	info      acme.RenewalInfo // of the last successful read
	notBefore time.Time
	nextRead  time.Time
	failures  uint // since the last successful read
}

// renewalTime returns the earlier of the certificate's own renewal time and the advised one.
func (a advice) renewalTime(certificate record) time.Time {
	if a.version != certificate.Version || !a.info.HasWindow() {
		return certificate.Due
	}

	advised := later(a.info.SelectedTime, a.notBefore)
	if advised.Before(certificate.Due) {
		return advised
	}
	return certificate.Due
}

// succeeded adds a successful read.
func (a advice) succeeded(info acme.RenewalInfo, now time.Time) advice {
	if !info.SameWindow(a.info) { // each read selects a random time, and the earliest of many would win
		a.info = info
	}

	wait := adviceEvery
	if info.RetryAfter != nil {
		wait = min(max(info.RetryAfter.Sub(now), minAdviceEvery), maxAdviceEvery)
	}

	a.nextRead, a.failures = now.Add(wait), 0
	return a
}

// failed adds a failed read. The earlier window stays in force.
func (a advice) failed(err error, now time.Time) advice {
	wait := min(adviceRetry<<min(a.failures, 10), adviceEvery)

	if postponed, ok := errors.AsType[postponement](err); ok {
		wait = min(max(postponed.until.Sub(now), minAdviceEvery), maxAdviceEvery)
	}
	if errors.Is(err, acme.ErrUnsupported) {
		wait = adviceEvery
	}

	a.nextRead = now.Add(wait)
	a.failures++
	return a
}

// An adviser keeps the advice up to date. It runs beside the orderer, so that slow reads delay no order, and a series
// of failed orders hides no advice.
type adviser struct {
	*Manager

	mu     sync.Mutex
	advice map[string]advice // by hostname
}

// adviceFor returns the zero value if nothing was read for a hostname.
func (a *adviser) adviceFor(name string) advice {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.advice[name]
}

func (a *adviser) keep(name string, latest advice) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.advice[name] = latest
}

// step reads the renewal information of the first certificate that needs it.
func (a *adviser) step(ctx context.Context) {
	now := time.Now()
	if !a.isSettled() || a.unavailable(now) {
		return
	}

	for _, name := range a.config.Names() {
		certificate := a.records.get(kindCertificate, name)
		if certificate.pair == nil || now.After(certificate.pair.Leaf.NotAfter) {
			continue
		}

		current := a.adviceFor(name)
		if current.version != certificate.Version {
			isRenewed := current.version != 0
			current = advice{version: certificate.Version}
			if isRenewed {
				current.notBefore = now.Add(renewalGap)
			}
		}

		if !now.Before(current.nextRead) {
			a.keep(name, a.read(ctx, certificate, current))
			return
		}
	}
}

func (a *adviser) read(ctx context.Context, certificate record, current advice) advice {
	limited, cancel := context.WithTimeout(ctx, adviceTimeout)
	defer cancel()

	info, err := a.issuer.renewalInfo(limited, certificate.pair.Leaf)
	if err == nil {
		return current.succeeded(info, time.Now())
	}

	if current.failures == 0 && ctx.Err() == nil && !errors.Is(err, acme.ErrUnsupported) {
		a.config.Logger.Warn("acme: cannot read renewal information", "name", certificate.Name, "error", err)
	}
	return current.failed(err, time.Now())
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
