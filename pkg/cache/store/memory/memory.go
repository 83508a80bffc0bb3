package memory

import (
	"context"
	"encoding/binary"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/maypok86/otter/v2"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/nocopy"
)

// entryBytes is the overhead of an entry: otter's node and its share of the hash table. TestMemoryStatsMatchHeap checks
// the value.
const entryBytes = 112

// Config configures a [Store].
type Config struct {
	// Bytes limits the memory for records and their overhead. The default is 256 MiB. A record larger than a quarter of
	// Bytes is rejected, because it would evict too much.
	Bytes int64
	Now   func() time.Time // nil: time.Now
	// ClockSet returns the total adjustment of Now's clock since the process started. If it is nil, the adjustment is
	// derived from the monotonic clock.
	ClockSet func() time.Duration
}

// Store is the memory tier, a W-TinyLFU cache limited by bytes. It maps the digest of a key to an encoded record,
// which holds no pointers for the garbage collector to follow.
type Store struct {
	cache   recordCache
	limit   atomic.Int64 // maximum size of one record
	now     func() time.Time
	set     func() time.Duration // Config.ClockSet
	scratch sync.Pool            // *[]byte buffers for record headers
	backlog chan pending         // responses awaiting compression; capacity backlogEntries
	decoded decodedRecords

	mu           sync.Mutex // guards the fields below
	running      bool
	backlogCount int
	backlogBytes int64

	hits, misses, stores, refused, evictions atomic.Uint64
}

// recordCache is an [otter.Cache]. With that generic type in [Store], Go would compile all of otter again for each
// package that uses the tier.
type recordCache interface {
	GetIfPresent(store.Key) (string, bool)
	GetEntryQuietly(store.Key) (otter.Entry[store.Key, string], bool)
	Set(store.Key, string) (string, bool)
	ComputeIfPresent(store.Key, func(old string) (string, otter.ComputeOp)) (string, bool)
	Invalidate(store.Key) (string, bool)

	SetMaximum(uint64)
	GetMaximum() uint64
	EstimatedSize() int
	WeightedSize() uint64
}

// Stats holds the memory tier's cumulative counters and its current size.
type Stats struct {
	Hits      uint64
	Misses    uint64 // absent or expired
	Stores    uint64
	Refused   uint64 // records rejected as too large
	Evictions uint64 // records evicted to make room
	Entries   int
	Bytes     int64 // heap use, accurate to a few per cent
	Limit     int64 // upper limit of Bytes
}

// New returns a memory tier. It starts no goroutine, and calling [Store.Run] is optional.
func New(c Config) *Store {
	if c.Bytes <= 0 {
		c.Bytes = 256 << 20
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	m := &Store{now: c.Now, set: c.ClockSet, backlog: make(chan pending, backlogEntries)}
	m.scratch.New = func() any { return new([]byte) }
	m.cache = otter.Must(&otter.Options[store.Key, string]{
		MaximumWeight: uint64(c.Bytes),
		Weigher:       func(_ store.Key, record string) uint32 { return uint32(allocated(len(record)) + entryBytes) },
		// Maintenance is short, so it runs on the caller's goroutine.
		Executor: func(fn func()) { fn() },
		OnAtomicDeletion: func(e otter.DeletionEvent[store.Key, string]) {
			if e.WasEvicted() {
				m.evictions.Add(1)
			}
		},
	})
	m.Resize(c.Bytes)
	return m
}

// Resize replaces [Config.Bytes] with a positive value, and evicts the records that no longer fit.
func (m *Store) Resize(bytes int64) {
	m.limit.Store(min(bytes/4, math.MaxInt32))
	m.cache.SetMaximum(uint64(bytes))
}

// Get implements [store.Store].
func (m *Store) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	r, _, from, ok := m.GetWithTTL(ctx, key)
	return r, from, ok
}

// clock returns the Unix time in nanoseconds without clock adjustments, and the total adjustment since the process
// started.
func (m *Store) clock() (steady int64, set time.Duration) {
	now := m.now()
	if m.set != nil {
		set = m.set()
	} else {
		set = now.Sub(beganWall) - now.Sub(began) // the second difference is monotonic
	}
	set = set.Round(time.Second) // the two clocks are not read atomically
	return now.UnixNano() - int64(set), set
}

var (
	began     = time.Now()
	beganWall = began.Round(0) // without its monotonic reading
)

// GetWithTTL implements [store.TTLStore]. It checks expiry itself, because otter's expiry would need an unmanaged
// goroutine. Expired records are soon evicted anyway.
//
// A record in memory consists of the expiry by m.clock (8 bytes), the clock adjustment in seconds when the response
// arrived (a varint), and the content. The key is omitted, because its SHA-256 identifies it.
func (m *Store) GetWithTTL(_ context.Context, key string) (*store.Response, time.Duration, store.Tier, bool) {
	digest := store.KeyOf(key)
	record, ok := m.cache.GetIfPresent(digest)
	if !ok {
		m.misses.Add(1)
		return nil, 0, "", false
	}
	data := nocopy.Bytes(record)
	until := int64(binary.LittleEndian.Uint64(data))
	now, set := m.clock()
	left := time.Duration(until - now)
	if left <= 0 {
		m.misses.Add(1)
		return nil, 0, "", false
	}
	setBefore, n := binary.Varint(data[8:])
	r, err := m.decoded.response(digest, key, data[8+n:], set-time.Duration(setBefore)*time.Second)
	if err != nil { // should not happen: Put wrote the record
		m.misses.Add(1)
		return nil, 0, "", false
	}
	m.hits.Add(1)
	return r, left, store.TierMemory, true
}

// Has reports whether key has a record, which may have expired. That does not count as a use.
func (m *Store) Has(key string) bool {
	_, ok := m.cache.GetEntryQuietly(store.KeyOf(key))
	return ok
}

// Put implements [store.Store].
func (m *Store) Put(_ context.Context, r *store.Response, keep time.Duration) {
	if r.Key == "" || keep <= 0 {
		return
	}
	if r.Body.Coding() == "zstd" { // recode it once, and not for each client
		recoded := *r
		recoded.Body = r.Body.WithoutZstd()
		r = &recoded
	}

	now, set := m.clock()
	p := pending{r, now + int64(min(keep, store.MaxKeep)), int64((set - r.ClockSet) / time.Second), ""}
	if m.postpone(r) {
		p.record = m.record(p, r.Body)
		m.stores.Add(1)
		m.cache.Set(store.KeyOf(r.Key), p.record)
		m.backlog <- p
		return
	}
	record := m.record(p, r.Body.Packed(r.Header))
	if allocated(len(record))+entryBytes > int(m.limit.Load()) || !r.Body.FitsRecord() {
		m.refused.Add(1)
		m.cache.Invalidate(store.KeyOf(r.Key)) // the previous version is outdated
		return
	}
	m.stores.Add(1)
	m.cache.Set(store.KeyOf(r.Key), record)
}

// record encodes p for the memory tier, with its body in the given form.
func (m *Store) record(p pending, form store.Body) string {
	buf := m.scratch.Get().(*[]byte)
	defer m.scratch.Put(buf)
	head := binary.AppendVarint(binary.LittleEndian.AppendUint64((*buf)[:0], uint64(p.until)), p.set)
	head, body := store.AppendContentHead(head, p.response, form)
	*buf = head
	b := slices.Grow([]byte(nil), len(head)+len(body))
	return nocopy.String(append(append(b, head...), body...))
}

// Limits of background compression.
const (
	backlogFrom    = 32 << 10 // shorter bodies compress fast enough inline
	backlogEntries = 256
)

// pending is a response that is stored uncompressed until Run compresses it.
type pending struct {
	response *store.Response
	until    int64
	set      int64  // clock adjustment in seconds when the response arrived
	record   string // the uncompressed record
}

// postpone reports whether r should be compressed in the background. If so, it reserves room in the backlog.
func (m *Store) postpone(r *store.Response) bool {
	n := int64(r.Body.Len())
	if n < backlogFrom || n > store.MaxBody || n+64<<10 > m.limit.Load() || !r.Body.AwaitsCompression(r.Header) {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.running || m.backlogCount == backlogEntries || m.backlogBytes+n > store.CompressBytes {
		return false
	}
	m.backlogCount++
	m.backlogBytes += n
	return true
}

// Run compresses long bodies in the background until ctx is done. While Run is not running, Put compresses them.
func (m *Store) Run(ctx context.Context) error {
	set := func(running bool) {
		m.mu.Lock()
		m.running = running
		m.mu.Unlock()
	}
	set(true)
	defer set(false)
	for {
		select {
		case <-ctx.Done():
			return nil
		case p := <-m.backlog:
			m.compress(p)
		}
	}
}

// compress replaces p's uncompressed record with a compressed one, unless the record has been replaced, deleted or
// evicted.
func (m *Store) compress(p pending) {
	packed := p.response.Body.Packed(p.response.Header)
	if _, isPlain := packed.Plain(); !isPlain {
		record := m.record(p, packed)
		m.cache.ComputeIfPresent(store.KeyOf(p.response.Key), func(old string) (string, otter.ComputeOp) {
			if old != p.record {
				return old, otter.CancelOp
			}
			return record, otter.WriteOp
		})
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.backlogCount--
	m.backlogBytes -= int64(p.response.Body.Len())
}

// Delete implements [store.Store].
func (m *Store) Delete(_ context.Context, key string) { m.cache.Invalidate(store.KeyOf(key)) }

// Stats returns the current counters.
func (m *Store) Stats() Stats {
	return Stats{
		Hits: m.hits.Load(), Misses: m.misses.Load(), Stores: m.stores.Load(), Refused: m.refused.Load(),
		Evictions: m.evictions.Load(),
		Entries:   m.cache.EstimatedSize(), Bytes: int64(m.cache.WeightedSize()), Limit: int64(m.cache.GetMaximum()),
	}
}
