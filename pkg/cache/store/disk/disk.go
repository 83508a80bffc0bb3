package disk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
)

const (
	// DefaultBytes is the size of a new disk tier for which none is given.
	DefaultBytes = 10 << 30
	// MinBytes is the smallest size of a disk tier. Its directories alone take a quarter of that.
	MinBytes = 4 << 20

	// blobTimeout limits the waits for opening and for a blob, unless Config.Timeout is longer.
	blobTimeout = 2 * time.Second
)

// diskPatience limits the waits for flushing, closing and a synchronous write. Only tests change it.
var diskPatience = 5 * time.Second

// Config configures a [Store]. Dir is required.
type Config struct {
	// Dir is created if necessary. The tier keeps its files in one subfolder, and touches nothing else.
	Dir string
	// Bytes limits the space that the tier takes, as du counts it. It is at least MinBytes. Zero means the size with
	// which the folder was last used, or DefaultBytes. A record larger than a quarter of Bytes is rejected.
	// [Store.CreateBody] has its own rule.
	Bytes int64
	// Headroom is further space that the tier keeps free on its file system. It evicts records when others take that
	// space, so it gives way to a tier without Headroom.
	Headroom int64
	// Synchronous makes Put wait until the record is in its file, where it survives a kill of the process. Put then
	// drops a record only if the disk fails or hangs.
	Synchronous bool
	// ReadOnly leaves the folder unchanged. Put and Delete only hide the stored record from this process.
	ReadOnly bool
	// KeepOlder leaves a key's record in place if a newer one cannot be written. By default it is removed as outdated.
	KeepOlder bool
	// KeepWhenFull suits a tier that may hold the only copy of its records. It evicts only at its own limit: Bytes, or
	// nine tenths of its file system's space or inodes. If others have filled the file system, it rejects new records.
	// It evicts nothing before its first attempt to store a record.
	KeepWhenFull bool
	// NoEviction rejects a record for which others would have to go.
	NoEviction bool
	// BeforeWrite lets the owner keep its own files in Dir up to date. It gets the keys of the records that are about
	// to be written, and an error fails those writes. It is also called without keys, every second and for
	// [Store.Flush]. The calls come from one goroutine.
	BeforeWrite func(keys []string) error
	// BeforePack lets the owner note that the folder has packs, which older programs cannot read. It is called before
	// each is written, and at the start if there are some. After an error, the records get a file each. The calls come
	// from the goroutine of BeforeWrite.
	BeforePack func() error
	// Timeout limits a read, and the wait of Delete. The default is 500 ms, or 5 s if Synchronous or ReadOnly is set.
	Timeout time.Duration
	Logger  *slog.Logger     // nil: no log
	Now     func() time.Time // nil: time.Now
}

// Store is the disk tier. Each record is a file, or shares one with the others of its batch. Several processes may use
// one folder at the same time.
type Store struct {
	config  Config
	folder  diskFolder
	wasUsed bool

	queue     diskQueue
	packs     packIndex
	follower  packFollower
	uses      diskUses
	calls     diskCalls // reads of records
	suspended atomic.Bool
	oversized oversizedKeys
	diskCounters

	uppersMu sync.Mutex
	uppers   []store.Store // the tiers that have the records which missed the disk, topmost first

	blobCalls    diskCalls
	blobMu       sync.Mutex // makes a save wait for an earlier one that timed out
	blobsChanged atomic.Bool
	roomWanted   atomic.Int64 // bytes that the writer should free for a blob
	lastFreed    atomic.Int64 // Unix time

	closing sync.Once
	stop    chan struct{}
	stopped chan struct{}
}

// Open returns a disk tier, or an error if the folder cannot be used. A full disk is no error. The time that it
// takes does not depend on the number of records. The caller must call [Store.Close].
func Open(c Config) (*Store, error) {
	if c.Dir == "" {
		return nil, errors.New("store: disk.Config.Dir is empty; give a folder")
	}
	if c.Bytes != 0 && c.Bytes < MinBytes {
		return nil, fmt.Errorf("a disk cache of %d bytes is too small; give it at least 4 MiB", c.Bytes)
	}

	if c.Timeout <= 0 && (c.Synchronous || c.ReadOnly) {
		c.Timeout = diskPatience
	}
	if c.Timeout <= 0 {
		c.Timeout = 500 * time.Millisecond
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))

	d := &Store{config: c, stop: make(chan struct{}), stopped: make(chan struct{})}
	d.queue.init()
	d.calls.init(maxDiskReads, c.Timeout)
	d.blobCalls.init(maxBlobCalls, max(c.Timeout, blobTimeout))

	err := d.blobCalls.do(context.Background(), func() (err error) {
		d.folder, err = openDiskFolder(c.Dir, c.ReadOnly)
		if err == nil {
			d.wasUsed = d.folder.hasShards()
			d.publish(d.folder.peekLedger())
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("cannot use %s as a disk cache: %w", c.Dir, err)
	}

	d.room.Store(d.limit.Load())
	d.uses.forget(d.limit.Load())
	d.follower.openedAt, d.follower.loaded = time.Now(), make(chan struct{})
	d.follower.unread = map[fileName]fileStamp{}
	if c.ReadOnly {
		go d.loadIndex()
		close(d.stopped)
		return d, nil
	}
	go newDiskWriter(d).run()
	return d, nil
}

// Get implements [store.Store]. It returns within the Timeout, except that it waits for the index of the packs after a
// start.
func (d *Store) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	r, _, from, ok := d.GetWithTTL(ctx, key)
	return r, from, ok
}

// GetWithTTL implements [store.TTLStore].
func (d *Store) GetWithTTL(ctx context.Context, key string) (*store.Response, time.Duration, store.Tier, bool) {
	r, until, from := d.find(ctx, key)
	left := until.Sub(d.config.Now())
	if r == nil || left <= 0 {
		d.misses.Add(1)
		return nil, 0, "", false
	}

	if from == store.TierDisk {
		d.hits.Add(1)
	}
	return r, left, from, true
}

// find returns the latest record of key, or nil. It starts again if the key was written during the read, because the
// caller would copy the outdated record to the upper tiers.
func (d *Store) find(ctx context.Context, key string) (*store.Response, time.Time, store.Tier) {
	name := fileNameOf(key)

	for range 3 {
		version := d.queue.version(name)
		write, outdated := d.queue.find(name)

		// A write that waits in the queue is in this process's memory. The disk may hang, and gets no credit for it.
		if write != nil && write.response.Key == key {
			return write.response, write.until, store.TierMemory
		}
		if outdated || d.suspended.Load() {
			break
		}

		r, until := d.read(ctx, name, key)
		if r == nil || d.queue.version(name) == version {
			return r, until, store.TierDisk
		}
	}
	return nil, time.Time{}, ""
}

// Has reports whether key has a record. It does not read the record, so a later Get may still miss.
func (d *Store) Has(ctx context.Context, key string) bool {
	name := fileNameOf(key)

	write, outdated := d.queue.find(name)
	if outdated || d.suspended.Load() {
		return write != nil
	}

	err := d.calls.do(ctx, func() error {
		_, err := os.Lstat(d.folder.recordPath(name))
		return err
	})
	if isAbsent(err) && d.awaitIndex(ctx) {
		return len(d.packs.copies(name.mark())) > 0
	}
	return err == nil
}

// Put implements [store.Store]. It waits for the disk only if the tier is Synchronous, or r has a new long body.
func (d *Store) Put(_ context.Context, r *store.Response, keep time.Duration) {
	d.put(r, keep, d.config.Synchronous)
}

// PutAndWait is like Put in a Synchronous tier. It suits a caller that could else write faster than the disk.
func (d *Store) PutAndWait(r *store.Response, keep time.Duration) { d.put(r, keep, true) }

func (d *Store) put(r *store.Response, keep time.Duration, wait bool) {
	write := d.prepare(r, keep)
	if write == nil {
		return
	}

	write.isAwaited = d.config.Synchronous && write.body == nil
	write.mayShare = write.isAwaited

	accepted := d.queue.add(write)
	if !accepted && wait {
		accepted = d.awaitRoom(write)
	}
	if !accepted {
		d.drop(write)
		return
	}

	if wait {
		d.await(context.Background(), diskPatience, func() bool { return d.queue.settled(write.name, write) })
	}
}

// prepare returns the write for a Put, or nil if there is nothing to queue.
func (d *Store) prepare(r *store.Response, keep time.Duration) *diskWrite {
	if r.Key == "" || keep <= 0 {
		return nil
	}

	name := fileNameOf(r.Key)
	if d.config.ReadOnly {
		d.queue.remove(name)
		return nil
	}

	write, err := d.newWrite(name, r, keep)
	if err != nil {
		d.countFailedWrite(err)
		d.queue.delete(name, r.Key)
		return nil
	}
	return write
}

// awaitRoom queues a write as soon as the queue takes it. It reports false if the disk hangs.
func (d *Store) awaitRoom(write *diskWrite) bool {
	return d.await(context.Background(), diskPatience, func() bool { return d.queue.add(write) })
}

// drop gives up a write for which the queue has no room.
func (d *Store) drop(write *diskWrite) {
	d.countDroppedWrite()
	if !d.config.KeepOlder {
		d.queue.remove(write.name)
	}
	d.queue.noteMissed(write)
}

// newWrite prepares a record. A long body gets its final name first, so that no record refers to a missing one.
func (d *Store) newWrite(name fileName, r *store.Response, keep time.Duration) (*diskWrite, error) {
	write := &diskWrite{name: name, response: r, until: d.config.Now().Add(min(keep, store.MaxKeep))}
	if r.Body.FitsRecord() {
		return write, nil
	}

	body, err := d.ownBody(name, r.Body)
	if err != nil {
		return nil, err
	}

	stored := *r
	stored.Body = body.layout.BodyIn(body, body.length)
	write.response, write.body = &stored, body
	return write, nil
}

// Delete implements [store.Store]. It waits until the record is gone, unless the disk hangs.
func (d *Store) Delete(_ context.Context, key string) {
	name := fileNameOf(key)
	d.queue.delete(name, key)

	ctx, cancel := context.WithTimeout(context.Background(), d.config.Timeout)
	defer cancel()
	d.await(ctx, d.config.Timeout, func() bool { return d.queue.settled(name, nil) })
}

// Flush waits until the queue is empty and the folder has been counted. It returns an error if ctx ends or the disk
// hangs. Writes that failed are counted in [Store.Stats].
func (d *Store) Flush(ctx context.Context) error {
	if d.config.ReadOnly {
		return d.awaitLoad(ctx)
	}

	round := d.queue.requestRound()
	if d.await(ctx, diskPatience, func() bool { return d.queue.idleSince(round) }) {
		return nil
	}
	return cmp.Or(ctx.Err(), errDiskHangs)
}

// await waits until done returns true. It gives up if ctx ends, or the writer has made no progress for patience.
func (d *Store) await(ctx context.Context, patience time.Duration, done func() bool) bool {
	for {
		progress := d.queue.progress()
		if done() {
			return true
		}

		left := patience - d.queue.stuckFor()
		if left <= 0 {
			return false
		}

		select {
		case <-progress:
		case <-time.After(left):
		case <-d.stopped:
			return done()
		case <-ctx.Done():
			return false
		}
	}
}

// Close finishes the queued writes. It returns an error if the disk hangs. Later writes are dropped.
func (d *Store) Close() error {
	d.closing.Do(func() {
		d.queue.close()
		close(d.stop)
	})

	stopped := func() bool {
		select {
		case <-d.stopped:
			return true
		default:
			return false
		}
	}
	if !d.await(context.Background(), diskPatience, stopped) {
		return fmt.Errorf("%s: %w", d.config.Dir, errDiskHangs)
	}
	return nil
}

func (d *Store) isClosed() bool {
	select {
	case <-d.stop:
		return true
	default:
		return false
	}
}

// SuspendReads makes Get miss until resume is called. Blobs and queued writes can still be read.
func (d *Store) SuspendReads() (resume func()) {
	d.suspended.Store(true)
	return func() { d.suspended.Store(false) }
}

// WasUsed reports whether records had been written to the folder before it was opened.
func (d *Store) WasUsed() bool { return d.wasUsed }
