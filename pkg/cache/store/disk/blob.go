package disk

import (
	"context"
	"errors"
	"net/url"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/wake"
	"mirrornet/pkg/util/writefile"
)

// maxBlobCalls limits the threads that wait for blobs.
const maxBlobCalls = 4

func (f diskFolder) blobPath(name string) string { return f.path(url.QueryEscape(name) + blobSuffix) }

// LoadBlob returns the data that [Store.SaveBlob] stored under name. It returns nil for a missing blob, an empty slice
// for a damaged one, and an error if the disk fails.
func (d *Store) LoadBlob(ctx context.Context, name string) ([]byte, error) {
	var record []byte
	err := d.blobCalls.do(ctx, func() (err error) {
		record, _, err = readWhole(d.folder.blobPath(name))
		return err
	})

	switch {
	case isAbsent(err):
		return nil, nil
	case errors.Is(err, store.ErrForeign):
		return []byte{}, nil
	case err != nil:
		return nil, err
	}

	r, _, err := store.Decode(record)
	if err != nil || r.Key != store.BlobKey(name) {
		return []byte{}, nil
	}
	return r.Body.Identity()
}

// SaveBlob stores up to store.MaxBody bytes under a short name, and waits until they would survive a power failure. Nil
// data removes the blob, which works on a full disk too. Blobs count towards the tier's size and are never evicted.
func (d *Store) SaveBlob(ctx context.Context, name string, data []byte) error {
	if d.config.ReadOnly {
		return syscall.EROFS
	}
	if len(data) > store.MaxBody {
		return errTooLarge
	}

	var record []byte
	if data != nil {
		record = store.Encode(store.BlobRecord(name, data), time.Unix(0, 0))
	}
	save := func() error { return d.replaceBlob(name, record) }

	err := d.blobCalls.do(ctx, save)
	if isFull(err) && !d.config.KeepWhenFull && d.freeSpace(ctx, int64(len(record))) {
		err = d.blobCalls.do(ctx, save)
	}

	d.blobsChanged.Store(true)
	wake.Signal(d.queue.wake)
	return err
}

func (d *Store) replaceBlob(name string, record []byte) error {
	d.blobMu.Lock()
	defer d.blobMu.Unlock()

	path := d.folder.blobPath(name)
	if record == nil {
		if err := unix.Unlink(path); err != nil && !isAbsent(err) {
			return &os.PathError{Op: "remove", Path: path, Err: err}
		}
		return nil
	}

	if err := d.folder.makeDirectories(d.folder.root); err != nil {
		return err
	}
	if err := writefile.Replace(path, record, 0o644); err != nil {
		return err
	}

	d.folder.giveToOwner(path)
	return nil
}

// freeSpace evicts records to make room on a full file system. It does so at most once a minute, because another
// program may take the space.
func (d *Store) freeSpace(ctx context.Context, bytes int64) bool {
	now, last := time.Now().Unix(), d.lastFreed.Load()
	if now-last < 60 || !d.lastFreed.CompareAndSwap(last, now) {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, d.config.Timeout)
	defer cancel()

	d.roomWanted.Store(wholeBlocks(bytes) + 16*diskBlock)
	_ = d.Flush(ctx) // a busy writer evicts without ever becoming idle
	return true
}
