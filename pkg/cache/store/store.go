package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"iter"
	"net/http"
	"time"

	"mirrornet/pkg/util/nocopy"
)

// MaxBody is the maximum length of a body in a record, in bytes. For longer ones, see [LongBody].
const MaxBody = 16 << 20

// MaxKeep is the maximum lifetime of a record. It keeps Unix nanoseconds from overflowing.
const MaxKeep = 100 * 365 * 24 * time.Hour

// Key is the SHA-256 of a key text. It gives every key a name of fixed length. A memcached record also holds the text,
// which is compared on each read.
type Key [sha256.Size]byte

// KeyOf returns the Key of a key text.
func KeyOf(text string) Key { return sha256.Sum256(nocopy.Bytes(text)) }

// String returns the key as 64 hexadecimal digits.
func (k Key) String() string { return hex.EncodeToString(k[:]) }

// Response is a stored response or a variants record. A variants record has Status 0 and lists in Vary the request
// headers that select among the responses for a key.
//
// A Response that was passed to or returned by a store is shared. Callers must not modify it, its Header or its Body.
// Its strings point into the stored record, so clone any that are kept for long.
type Response struct {
	Key    string // full key text; "" is never stored
	Status int
	Header http.Header
	Body   Body
	// RequestTime and ResponseTime are defined in RFC 9111 §4.2.3.
	RequestTime  time.Time
	ResponseTime time.Time
	// ClockSet is the adjustment of this node's clock since ResponseTime. Only the memory tier tracks it.
	ClockSet time.Duration
	Tags     []string // invalidation tags
	Vary     []string // header names, in a variants record
}

// Variants reports whether r is a variants record.
func (r *Response) Variants() bool { return r.Status == 0 }

// Tier names the tier in which a response was found.
type Tier string

const (
	TierMemory    Tier = "memory"
	TierMemcached Tier = "memcached"
	TierDisk      Tier = "disk"
)

// Store caches responses by key text. It is safe for concurrent use. Its methods return no errors: a failure is a miss
// and is counted in the tier's Stats.
type Store interface {
	// Get returns the unexpired response for key. It may outlive ctx by the tier's own timeout.
	Get(ctx context.Context, key string) (r *Response, from Tier, ok bool)
	// Put stores r under r.Key for the duration keep, replacing any previous response. It does nothing if keep ≤ 0 or
	// the key is empty. The store may reject r.
	Put(ctx context.Context, r *Response, keep time.Duration)
	// Delete removes the response for key.
	Delete(ctx context.Context, key string)
}

// ReadAheader is a [Store] that reads many keys faster together than one by one.
type ReadAheader interface {
	// ReadAhead returns a Store for the Gets of about these keys, in about this order. Its first Get of a key may return
	// what the store had at an earlier Get, unless this process has written the key since. So it should serve one pass
	// over the keys. keys is used only during one of the Gets.
	ReadAhead(keys iter.Seq[string]) Store
}

// ReadAhead calls the method of s if that is a [ReadAheader]. Otherwise it returns s.
func ReadAhead(s Store, keys iter.Seq[string]) Store {
	if reader, ok := s.(ReadAheader); ok {
		return reader.ReadAhead(keys)
	}
	return s
}

// DiskSkipper is a [Store] that may have a disk below other tiers. A Store that wraps another must implement it too.
type DiskSkipper interface {
	// AboveDisk returns a Store whose Get and Put use only the tiers above the disk. That suits responses which cost
	// less to fetch again than a file does. An earlier record on the disk stays until Delete. A disk without a tier above
	// it is used as ever, and so is one for a long body.
	AboveDisk() Store
}

// AboveDisk calls the method of s if that is a [DiskSkipper]. Otherwise it returns s.
func AboveDisk(s Store) Store {
	if skipper, ok := s.(DiskSkipper); ok {
		return skipper.AboveDisk()
	}
	return s
}

// Grouper is a [Store] that keeps the records of a batch more cheaply together than one by one. A Store that
// wraps another must implement it too.
type Grouper interface {
	// Group returns a Store for the Puts of one batch. Each takes effect at once, but may reach the disk only with
	// finish. The caller must call that soon, after its last Put.
	Group() (s Store, finish func())
}

// Group calls the method of s if that is a [Grouper]. Otherwise it returns s.
func Group(s Store) (_ Store, finish func()) {
	if grouper, ok := s.(Grouper); ok {
		return grouper.Group()
	}
	return s, func() {}
}

// TTLStore is a Store that also returns a record's remaining lifetime, so that a copy in another tier expires with it.
type TTLStore interface {
	Store
	GetWithTTL(ctx context.Context, key string) (r *Response, left time.Duration, from Tier, ok bool)
}

// GetWithTTL calls the method of s if that is a [TTLStore]. The records of any other store have an hour left.
func GetWithTTL(ctx context.Context, s Store, key string) (r *Response, left time.Duration, from Tier, ok bool) {
	if tier, knows := s.(TTLStore); knows {
		return tier.GetWithTTL(ctx, key)
	}
	r, from, ok = s.Get(ctx, key)
	return r, time.Hour, from, ok
}
