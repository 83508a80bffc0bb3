package disk

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"
	"sync"
	"syscall"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/limit/fairqueue"
)

// BodyWriter writes a long body to the disk tier, while any number of readers follow it. One goroutine calls Write
// and Finish. The other methods are safe for concurrent use.
type BodyWriter struct {
	disk     *Store
	client   fairqueue.Client
	id       bodyID
	file     *os.File // locked, which tells other processes that it is no leftover
	expected int64    // the length, or -1
	limit    int64    // of the length
	reserved int64    // the size of the file, which the ledger counts
	layout   store.GzipLayout

	mu      sync.Mutex // guards the fields below
	flushed int64      // content in the file
	tail    []byte     // content after that, at most one block
	err     error      // ends the writing
	damaged bool       // a reader has found a bad block
	stored  *bodyFile  // set by [Store.Put]
}

// CreateBody begins a body of the given length, which is -1 if unknown. It fails if the tier has no room for it, and
// so does Write once the body exceeds limit. To store the body, pass the result of [BodyWriter.Finish] to Put. In any
// case, call Close.
//
// Long bodies displace other records only until they take half of the tier together, and then displace each other. No
// body may be longer than that half. One of unknown length stops displacing once it has freed about an eighth of the
// tier.
func (d *Store) CreateBody(length, limit int64) (*BodyWriter, error) {
	return d.CreateBodyFor(context.Background(), length, limit)
}

// CreateBodyFor is like [Store.CreateBody] for the client of a request's context. The unfinished bodies of one client
// leave room for those of others. All contexts without a client count as one.
func (d *Store) CreateBodyFor(ctx context.Context, length, limit int64) (*BodyWriter, error) {
	if d.config.ReadOnly {
		return nil, syscall.EROFS
	}

	b := &BodyWriter{disk: d, expected: length, limit: limit, tail: make([]byte, 0, blockBytes+crc32.Size)}
	b.client = fairqueue.ClientFrom(ctx)
	rand.Read(b.id[:])

	err := d.inWriter(func(w *diskWriter) error { return w.createBody(b) })
	if err != nil {
		d.countFailedWrite(err)
		return nil, err
	}
	return b, nil
}

// Write appends to the body. After an error, the bytes that it has taken remain readable.
func (b *BodyWriter) Write(p []byte) (n int, err error) {
	for n < len(p) {
		if len(b.tail) == blockBytes {
			b.flush()
		}

		b.mu.Lock()
		err = b.err
		if err == nil {
			more := min(len(p)-n, blockBytes-len(b.tail))
			b.tail = append(b.tail, p[n:n+more]...)
			n += more
		}
		b.mu.Unlock()

		if err != nil {
			break
		}
	}
	return n, err
}

// flush moves the tail to the file, or sets b.err.
func (b *BodyWriter) flush() {
	if b.failure() != nil {
		return
	}

	var err error
	length := b.flushed + int64(len(b.tail))
	switch {
	case length > b.limit:
		err = errTooLarge
	case bodyFileBytes(length) > b.reserved:
		err = b.disk.inWriter(func(w *diskWriter) error { return w.growBody(b, bodyFileBytes(length)) })
	}
	if err == nil {
		block := binary.BigEndian.AppendUint32(b.tail, b.id.checksum(b.flushed/blockBytes, b.tail))
		_, err = b.file.WriteAt(block, bodyFileBytes(b.flushed))
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	if err != nil {
		b.disk.countFailedWrite(err)
		b.err = err
		return
	}
	b.flushed += int64(len(b.tail))
	b.tail = b.tail[:0]
}

func (b *BodyWriter) failure() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.err
}

// Finish ends the writing, and returns the body for [Store.Put]. It is readable until Close.
func (b *BodyWriter) Finish() (store.Body, error) {
	if len(b.tail) > 0 {
		b.flush()
	}
	if err := b.failure(); err != nil {
		return store.Body{}, err
	}
	return b.layout.BodyIn(b, b.flushed), nil
}

// FinishGzip is like Finish if the written bytes are intact gzip, whose content has the given length. index holds the
// restart points that let a range begin near its offset; it may be empty.
//
// Versions up to 0.4.0 remove the record of such a body if they read it.
func (b *BodyWriter) FinishGzip(length int64, index io.Reader) (store.Body, error) {
	b.layout = store.GzipLayout{Coded: b.flushed + int64(len(b.tail)), Content: length}

	if _, err := io.Copy(b, index); err != nil {
		return store.Body{}, err
	}
	return b.Finish()
}

// keep makes the file the body of a record.
func (b *BodyWriter) keep(record fileName) (*bodyFile, error) {
	if err := b.disk.inWriter(func(w *diskWriter) error { return w.keepBody(b, record) }); err != nil {
		return nil, err
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	b.stored = &bodyFile{reference{b.id, b.flushed, b.layout}, b.disk, record}
	return b.stored, b.err
}

// Close ends all readers, and removes the file unless it has been stored.
func (b *BodyWriter) Close() error {
	b.disk.queue.remove(b.id.unfinished())
	return b.file.Close()
}

// Damaged reports whether a reader has failed, so that further ones would fail too.
func (b *BodyWriter) Damaged() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.damaged
}

// Open returns a reader of the bytes that have been written. It does not wait for more. It never fails.
func (b *BodyWriter) Open() (store.Blocks, error) {
	return &follower{b, newReaderMemory()}, nil
}

// follower is the [store.Blocks] of a BodyWriter.
type follower struct {
	body   *BodyWriter
	memory readerMemory
}

func (f *follower) From(offset int64) ([]byte, error) {
	return f.memory.fill(func(block *blockBuffer) ([]byte, error) { return f.body.read(offset, block) })
}

func (f *follower) Close() error {
	f.memory.release()
	return nil
}

// read returns the content from offset to the end of its block.
func (b *BodyWriter) read(offset int64, block *blockBuffer) ([]byte, error) {
	b.mu.Lock()
	flushed, n := b.flushed, 0
	if offset >= flushed && offset < flushed+int64(len(b.tail)) {
		n = copy(block[:], b.tail[offset-flushed:])
	}
	b.mu.Unlock()
	if n > 0 {
		return block[:n], nil
	}

	content, err := readBlock(b.file, b.id, flushed, offset, block)
	if err == nil || err == io.EOF {
		return content, err
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	b.err, b.damaged = err, true
	if b.stored != nil {
		b.stored.drop(err)
	} else {
		b.disk.fail(&b.disk.damaged, "a file of the disk cache is damaged", err)
	}
	return nil, err
}

// ownBody returns the file in which a record's long body is, or an error if this tier has none.
func (d *Store) ownBody(record fileName, body store.Body) (*bodyFile, error) {
	if coded, isGzip := body.LongGzip(); isGzip {
		body = coded
	}

	switch source := body.Source().(type) {
	case *BodyWriter:
		if source.disk == d {
			return source.keep(record)
		}
	case *bodyFile:
		if source.disk == d && source.record == record {
			return source, nil
		}
	}
	return nil, errTooLarge
}
