package fastpath

import (
	"bytes"
	"hash/maphash"
	"math/bits"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// Alias maps a request key to a serialized response. It must not be modified once it is in a Table.
type Alias struct {
	Key        []byte // from AppendForwardedKey
	Class      uint32 // client class; see [Config]
	Generation uint64 // read before the handler began its decision
	// Version is the value of Current before the stored response was looked up. Current increases when that response is
	// replaced, which invalidates the alias. Current may be nil.
	Version uint64
	Current *atomic.Uint64
	// Head holds the status line, the headers and the final empty line. It is split around two numbers of seconds that
	// change over time: Head[0] Age Head[1] ttl Head[2]. It must have Content-Length framing and a Date, and must keep
	// the connection open.
	Head [3][]byte
	Body []byte // nil for HEAD and 304
	// Fetch, if not nil, supplies the body of each response instead of Body. It may block. If it returns false,
	// the handler gets the request. The body must have the length stated in Head. The fast path does not modify it.
	Fetch func() ([]byte, bool)
	// Age and TTL are the response's age and remaining freshness at the time At. A stale response has a negative TTL.
	Age, TTL time.Duration
	At       time.Time
	Until    time.Time // expiry of the alias
	// Alike, if not nil, makes this a redirect alias. It serves every target and Cookie value (nil if absent) for which
	// Alike returns true. Key must be [AppendForwardedAnyKey] of a GET. The response head is Head[0] target Head[1]
	// body-length Head[2]. The response body is Body, the target and a newline.
	Alike     func(target, cookie []byte) bool
	Status    int
	Data      any   // for use by Config.Hit
	DataBytes int64 // memory used by Data
	// Cookie reports whether the alias may serve a request with this Cookie value. If Cookie and Alike are nil, the
	// alias serves no request with a cookie.
	Cookie func(value []byte) bool
}

// appendHead appends the response head with the age and TTL at now.
func (a *Alias) appendHead(b []byte, now time.Time) []byte {
	passed := max(0, now.Sub(a.At))
	b = append(b, a.Head[0]...)
	b = appendSeconds(b, a.Age+passed)
	b = append(b, a.Head[1]...)
	if a.TTL < 0 {
		b = strconv.AppendInt(b, int64((a.TTL-passed)/time.Second), 10)
	} else {
		b = appendSeconds(b, a.TTL-passed)
	}
	return append(b, a.Head[2]...)
}

// appendRedirect appends the head and body of a redirect alias. It also returns the body length.
func (a *Alias) appendRedirect(b, target []byte) ([]byte, int) {
	length := len(a.Body) + len(target) + 1
	b = append(append(append(b, a.Head[0]...), target...), a.Head[1]...)
	b = append(strconv.AppendInt(b, int64(length), 10), a.Head[2]...)
	return append(append(append(b, a.Body...), target...), '\n'), length
}

// appendSeconds appends d in whole seconds. A negative d is written as 0, because the TTL can run out after Until was
// checked.
func appendSeconds(b []byte, d time.Duration) []byte {
	var digits [20]byte
	i := len(digits)
	for n := max(0, d/time.Second); n > 0 || i == len(digits); n /= 10 {
		i--
		digits[i] = '0' + byte(n%10)
	}
	return append(b, digits[i:]...)
}

// Table is a cache of aliases, limited by bytes, with lock-free reads and CLOCK eviction. It holds one generation:
// adding an alias of a newer generation removes all older aliases.
//
// It is safe for concurrent use.
type Table struct {
	seed  maphash.Seed
	index []atomic.Pointer[entry] // hash chains; the length is a power of two
	seen  []atomic.Uint32         // recent key hashes; see Again
	limit atomic.Int64

	bytes, evictions atomic.Int64
	count            atomic.Int64
	alike            atomic.Int64 // number of redirect aliases

	mu         sync.Mutex // guards the fields below and writes to the chains
	hand       *entry     // CLOCK hand; nil if the table is empty
	generation uint64     // generation of all entries
}

type entry struct {
	*Alias
	hash       uint64
	size       int64
	used       atomic.Bool
	next       atomic.Pointer[entry] // next entry in the hash chain
	left, ring *entry                // previous and next entry in the CLOCK ring; guarded by Table.mu
}

// overhead is the size of an entry and an Alias struct, including allocator rounding.
const overhead = 336

func (a *Alias) size() int64 {
	return int64(cap(a.Key)+cap(a.Head[0])+cap(a.Head[1])+cap(a.Head[2])+cap(a.Body)) + a.DataBytes + overhead
}

// NewTable returns a table that uses at most about limit bytes, including its index. With a limit below a few kilobytes
// it stores nothing.
func NewTable(limit int64) *Table {
	slots := 1 << bits.Len64(uint64(max(0, limit))>>11) // one slot per 1 to 2 kB
	t := &Table{seed: maphash.MakeSeed(), index: make([]atomic.Pointer[entry], slots),
		seen: make([]atomic.Uint32, 2*slots)}
	t.limit.Store(limit)
	t.bytes.Store(int64(16 * slots))
	return t
}

// Resize changes the limit, which the next Put enforces. The index keeps its size, so Resize caps the limit at four to
// eight times the original one. Lookups would otherwise become slow.
func (t *Table) Resize(limit int64) { t.limit.Store(min(limit, int64(len(t.index))<<13)) }

// Fits reports whether an alias of the given size is small enough to store.
func (t *Table) Fits(bytes int64) bool { return bytes <= t.limit.Load()/8 }

// Len returns the number of aliases.
func (t *Table) Len() int { return int(t.count.Load()) }

// Bytes returns the table's memory use.
func (t *Table) Bytes() int64 { return t.bytes.Load() }

// Evictions returns the number of aliases that were evicted to make room.
func (t *Table) Evictions() int64 { return t.evictions.Load() }

func (t *Table) hash(key []byte, class uint32) uint64 {
	return maphash.Bytes(t.seed, key) ^ uint64(class)*0x9e3779b97f4a7c15
}

// Again reports whether Again was recently called with the same key and class. It may forget a key. About one call in
// 2³² is a false positive.
func (t *Table) Again(key []byte, class uint32) bool {
	h := t.hash(key, class)
	slot := &t.seen[(h>>32)&uint64(len(t.seen)-1)]
	if slot.Load() == uint32(h) {
		return true
	}
	slot.Store(uint32(h))
	return false
}

// Get returns the alias for key and class if it is valid in generation at now. Otherwise it returns nil.
func (t *Table) Get(key []byte, class uint32, generation uint64, now time.Time) *Alias {
	h := t.hash(key, class)
	for e := t.index[h&uint64(len(t.index)-1)].Load(); e != nil; e = e.next.Load() {
		if e.hash != h || e.Class != class || !bytes.Equal(e.Key, key) {
			continue
		}
		overwritten := e.Current != nil && e.Current.Load() != e.Version
		if e.Generation != generation || !now.Before(e.Until) || overwritten {
			if t.mu.TryLock() { // never block a reader; eviction also removes the entry
				t.remove(e)
				t.mu.Unlock()
			}
			return nil
		}
		if !e.used.Load() {
			e.used.Store(true)
		}
		return e.Alias
	}
	return nil
}

// Put stores a, replacing any alias with the same key and class and evicting others as needed. It ignores an alias of
// an old generation, or one larger than an eighth of the table.
func (t *Table) Put(a *Alias) {
	e := &entry{Alias: a, hash: t.hash(a.Key, a.Class), size: a.size()}
	if !t.Fits(e.size) {
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	if a.Generation < t.generation {
		return
	}

	if a.Generation > t.generation {
		for t.hand != nil {
			t.remove(t.hand)
		}
		t.generation = a.Generation
	}

	slot := &t.index[e.hash&uint64(len(t.index)-1)]
	for old := slot.Load(); old != nil; old = old.next.Load() {
		if old.hash == e.hash && old.Class == a.Class && bytes.Equal(old.Key, a.Key) {
			t.remove(old)
			break
		}
	}

	for t.hand != nil && t.bytes.Load()+e.size > t.limit.Load() {
		if t.hand.used.Swap(false) {
			t.hand = t.hand.ring
			continue
		}
		t.evictions.Add(1)
		t.remove(t.hand)
	}

	e.next.Store(slot.Load())
	slot.Store(e)
	if t.hand == nil {
		e.left, e.ring = e, e
		t.hand = e
	} else { // insert behind the hand, so that e is visited last
		e.left, e.ring = t.hand.left, t.hand
		e.left.ring, t.hand.left = e, e
	}

	t.bytes.Add(e.size)
	t.count.Add(1)
	if a.Alike != nil {
		t.alike.Add(1)
	}
}

// remove unlinks e if it is still in the table. It leaves e.next intact for concurrent readers. The caller must hold
// t.mu.
func (t *Table) remove(e *entry) {
	if e.ring == nil {
		return
	}
	at := &t.index[e.hash&uint64(len(t.index)-1)]
	for at.Load() != e {
		at = &at.Load().next
	}
	at.Store(e.next.Load())
	if t.hand == e {
		t.hand = e.ring
		if e.ring == e {
			t.hand = nil
		}
	}
	e.left.ring, e.ring.left = e.ring, e.left
	e.left, e.ring = nil, nil
	t.bytes.Add(-e.size)
	t.count.Add(-1)
	if e.Alike != nil {
		t.alike.Add(-1)
	}
}
