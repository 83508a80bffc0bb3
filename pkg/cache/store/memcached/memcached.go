package memcached

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/rendezvous"
)

const (
	// chunkBytes is the maximum size of an item's value. Memcached's limit of 1 MiB includes the item's name and
	// header.
	chunkBytes = 1_000_000
	maxPrefix  = 64
	// maxRelative is the longest expiry that memcached treats as relative.
	maxRelative = 30 * 24 * time.Hour
	keepBlob    = 365 * 24 * time.Hour
)

// Config configures a [Store]. Servers is required.
type Config struct {
	Servers []string // host:port, or the path of a unix socket
	// Timeout limits one round trip. The default is 40 ms. A Get takes at most 2.5 times as long. Queued writes of
	// short records have at least a second, because no client waits for them.
	Timeout time.Duration
	// Concurrency limits the concurrent requests and the idle connections per server. The default is 64.
	Concurrency int
	// Prefix is prepended to every item name. It has at most 64 letters, digits and "-_.:".
	Prefix string
	// Secret, if not nil, returns the random key that hides the items' names and seals their values. It is called for
	// each use of the tier. Items of another secret, or of none, are never found.
	Secret func() []byte
	Logger *slog.Logger     // nil: no log
	Now    func() time.Time // nil: time.Now
}

// Store is the memcached tier. Put and Delete are queued while Run is running, and synchronous otherwise.
type Store struct {
	servers map[string]*server
	names   []string
	timeout time.Duration
	prefix  string
	now     func() time.Time

	secret   func() []byte // nil if the records are plain
	seal     atomic.Pointer[seal]
	resealed chan struct{} // capacity 1

	blobsMu sync.Mutex
	blobs   map[string]*store.Response // the latest of each name that PutBlob got

	queued  atomic.Int64 // weight of the servers' queues
	written keyVersions

	suspended atomic.Bool // see SuspendReads
	counters
}

// New returns a memcached tier, or an error that names the invalid field. It does not connect. An unreachable
// server causes misses.
func New(c Config) (*Store, error) {
	if len(c.Servers) == 0 {
		return nil, errors.New("store: memcached.Config.Servers is empty; give host:port or a socket path")
	}

	if c.Timeout <= 0 {
		c.Timeout = 40 * time.Millisecond
	}
	if c.Concurrency <= 0 {
		c.Concurrency = 64
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Now == nil {
		c.Now = time.Now
	}

	if len(c.Prefix) > maxPrefix || strings.Trim(c.Prefix, nameChars) != "" {
		return nil, fmt.Errorf("store: memcached.Config.Prefix %q; use at most %d letters, digits and \"-_.:\"", c.Prefix,
			maxPrefix)
	}

	m := &Store{
		servers: map[string]*server{}, timeout: c.Timeout, prefix: c.Prefix, now: c.Now,
		secret: c.Secret, resealed: make(chan struct{}, 1), blobs: map[string]*store.Response{},
	}
	if c.Secret != nil {
		m.seal.Store(newSeal(c.Secret()))
	}

	for _, name := range c.Servers {
		if _, _, err := net.SplitHostPort(name); err != nil && !strings.Contains(name, "/") {
			return nil, fmt.Errorf("store: memcached.Config.Servers has %q; write host:port or a socket path", name)
		}
		if m.servers[name] == nil {
			m.names = append(m.names, name)
			m.servers[name] = newServer(name, c.Timeout, c.Concurrency, c.Logger)
		}
	}

	for _, s := range m.servers {
		s.queue.init(&m.queued, len(m.servers))
	}
	return m, nil
}

const nameChars = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.:"

// Run performs queued writes until ctx is done. It then flushes the queue for about a second and closes idle
// connections.
func (m *Store) Run(ctx context.Context) error {
	for _, s := range m.servers {
		s.queue.start()
	}

	var workers sync.WaitGroup
	workers.Go(func() { m.keepBlobs(ctx) })
	for _, s := range m.servers {
		workers.Go(func() {
			w := newPipeline(m, s)
			s.queue.run(ctx, time.Second, w.apply)

			w.disconnect()
			s.closeIdle()
		})
	}

	workers.Wait()
	return nil
}

// Get implements [store.Store]. It returns within 2.5 times the Timeout.
func (m *Store) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	r, _, from, ok := m.get(ctx, nil, key)
	return r, from, ok
}

// GetWithTTL implements [store.TTLStore].
func (m *Store) GetWithTTL(ctx context.Context, key string) (*store.Response, time.Duration, store.Tier, bool) {
	return m.get(ctx, nil, key)
}

// get looks in the queue, and then asks the server. ahead is nil unless the caller has announced its keys.
func (m *Store) get(
	ctx context.Context, ahead *readAhead, key string,
) (*store.Response, time.Duration, store.Tier, bool) {
	now := m.now()
	at := m.place(key)

	// A write that waits in the queue is in this process's memory. The server may be dead, and gets no credit for it.
	if op := at.server.queue.find(key); op != nil {
		if left := op.until.Sub(now); op.response != nil && left > 0 {
			return op.response, left, store.TierMemory, true
		}
		m.misses.Add(1)
		return nil, 0, "", false
	}

	if m.suspended.Load() && !strings.HasPrefix(key, store.BlobKey("")) {
		m.misses.Add(1)
		return nil, 0, "", false
	}

	r, until, err := m.read(ctx, ahead, at, key)
	if err != nil {
		m.count(err)
		m.misses.Add(1)
		return nil, 0, "", false
	}

	left := until.Sub(now)
	if r == nil || left <= 0 {
		m.misses.Add(1)
		return nil, 0, "", false
	}
	m.hits.Add(1)
	return r, left, store.TierMemcached, true
}

// Put implements [store.Store]. It never waits for memcached while Run runs.
func (m *Store) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	if r.Key == "" || keep <= 0 {
		return
	}
	if !r.Body.FitsRecord() {
		m.tooLarge.Add(1)
		m.Delete(ctx, r.Key) // the previous version is outdated
		return
	}
	m.do(ctx, &operation{key: r.Key, response: r, until: m.now().Add(keep)})
}

// Delete implements [store.Store].
func (m *Store) Delete(ctx context.Context, key string) {
	m.do(ctx, &operation{key: key})
}

func (m *Store) do(ctx context.Context, op *operation) {
	op.slot = m.place(op.key)

	switch op.server.queue.add(op) {
	case queueFull:
		m.dropped.Add(1)
	case queueIdle:
		m.finish(op, m.write(ctx, op))
	}
}

// GetBlob returns the data that [Store.PutBlob] stored under name. Blobs and responses have separate namespaces.
// The caller must not modify the data.
func (m *Store) GetBlob(ctx context.Context, name string) ([]byte, bool) {
	// A node reads its blobs once, when it starts. No client waits then, but the server's name is not resolved yet.
	patient, cancel := context.WithTimeout(ctx, max(pipelineTimeout, m.timeout))
	defer cancel()

	m.place(store.BlobKey(name)).server.dialer.targets(patient) // if this fails, so does Get

	r, _, ok := m.Get(ctx, store.BlobKey(name))
	if !ok {
		return nil, false
	}
	data, err := r.Body.Identity()
	return data, err == nil
}

// PutBlob stores up to store.MaxBody bytes for up to a year. The caller must not modify data afterwards.
func (m *Store) PutBlob(ctx context.Context, name string, data []byte) {
	m.blobsMu.Lock()
	defer m.blobsMu.Unlock()

	m.blobs[name] = store.BlobRecord(name, data)
	m.Put(ctx, m.blobs[name], keepBlob)
}

// finish records the result of a write or a delete.
func (m *Store) finish(op *operation, err error) {
	m.written.of(op.key).Add(1)

	switch {
	case err != nil:
		m.count(err)
	case op.response != nil:
		m.stores.Add(1)
	}
}

// place returns the slot of a key under the secret that is in use now.
func (m *Store) place(key string) (at slot) {
	var k store.Key
	if s := m.currentSeal(); s != nil {
		k = s.digestOf(key)
		at.cipher = s.ciphers[k[0]]
	} else {
		k = store.KeyOf(key)
	}

	b := hex.AppendEncode(append(make([]byte, 0, maxPrefix+2*len(k)), m.prefix...), k[:])
	at.name = string(b)

	server := m.names[0]
	if len(m.names) > 1 {
		server, _ = rendezvous.Pick(at.name[len(m.prefix):], m.names)
	}
	at.server = m.servers[server]
	return at
}
