package ratelimit

import (
	"context"
	"net/netip"
	"time"
)

// Account counts the requests of one connection's client, and can take the latest one back. It shares the client's
// counts with [Limiter.Take] and with other Accounts. It is not safe for concurrent use.
type Account struct {
	limiter *Limiter
	client  netip.Addr
	id      string // the client's hashed identifier; empty until the first request

	// These describe the latest request.
	at      time.Time
	counted []Window
}

// Account returns an account for a client. The Limiter must have neither a shared counter nor a secret.
func (l *Limiter) Account(client netip.Addr) Account { return Account{limiter: l, client: client} }

// Take is like [Limiter.Take].
func (a *Account) Take() (v Verdict) {
	if a.id == "" {
		a.id = a.limiter.name(a.client)
	}

	a.at = a.limiter.Now()
	v, a.counted = a.limiter.take(context.Background(), a.id, a.at)
	return v
}

// TakeBack undoes the latest Take, in the periods in which that has counted. A second call does nothing.
func (a *Account) TakeBack() {
	for _, w := range a.counted {
		a.limiter.Local.subtract(w.localName(w.counterOf(a.id, a.at)))
	}
	a.counted = nil
}
