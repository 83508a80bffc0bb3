package disk

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/cache/store"
)

var errBodyGone = errors.New("store: the file of a long body was evicted or replaced")

// bodyFile is the complete body of a record. It is an [store.Opener].
type bodyFile struct {
	reference
	disk   *Store
	record fileName
}

// attachBody gives r its long body, and marks that as used. It reports false if the body is not there.
func (d *Store) attachBody(ctx context.Context, r *store.Response, body *bodyFile) bool {
	version := d.queue.version(body.record)

	err := d.calls.do(ctx, func() error {
		file, usage, err := body.open()
		if err != nil {
			return err
		}

		if !d.config.ReadOnly && !d.uses.recent(usage.used) {
			d.folder.touch(body.record.body())
		}
		return file.Close()
	})

	switch {
	case err == nil:
		r.Body = body.layout.BodyIn(body, body.length)
	case errors.Is(err, errCanceled):
	case errors.Is(err, errDiskHangs):
		d.fail(&d.timeouts, "the disk cache is too slow, so requests bypass it", err)
	case !errors.Is(err, errBodyGone):
		d.fail(&d.errs, "cannot read from the disk cache", err)
	case !d.config.ReadOnly:
		d.queue.removeUnchanged(body.record, version)
	}
	return err == nil
}

// open checks that the file has the right ID and size.
func (b *bodyFile) open() (*os.File, fileUsage, error) {
	file, err := openFile(b.disk.folder.recordPath(b.record.body()), os.O_RDONLY)
	if isAbsent(err) {
		err = errBodyGone
	}
	if err != nil {
		return nil, fileUsage{}, err
	}

	var info unix.Stat_t
	header := make([]byte, bodyHeader)
	_, _ = file.ReadAt(header, 0) // a short read does not match

	intact := unix.Fstat(int(file.Fd()), &info) == nil && info.Size == bodyFileBytes(b.length)
	if !intact || !bytes.Equal(header, b.id.header()) {
		file.Close()
		return nil, fileUsage{}, errBodyGone
	}
	return file, usageFrom(&info), nil
}

// Open returns a reader that outlasts the eviction or replacement of the body.
func (b *bodyFile) Open() (store.Blocks, error) {
	file, _, err := b.open()
	if err != nil {
		return nil, err
	}
	return &bodyReader{body: b, file: file, memory: newReaderMemory()}, nil
}

// drop removes the record of an unreadable body, so that the next request fetches it again.
func (b *bodyFile) drop(why error) {
	b.disk.fail(&b.disk.damaged, "a file of the disk cache is damaged", why)
	b.disk.queue.remove(b.record)
}

// bodyReader is the [store.Blocks] of a bodyFile.
type bodyReader struct {
	body   *bodyFile
	file   *os.File
	memory readerMemory
}

func (r *bodyReader) From(offset int64) ([]byte, error) {
	content, err := r.memory.fill(func(block *blockBuffer) ([]byte, error) {
		return readBlock(r.file, r.body.id, r.body.length, offset, block)
	})
	if err != nil && err != io.EOF {
		r.body.drop(err)
	}
	return content, err
}

func (r *bodyReader) Close() error {
	r.memory.release()
	return r.file.Close()
}
