package spill

import (
	"io"
	"os"
)

// blockSize is the unit in which a file grows and in which its space is reused.
const blockSize = 64 << 10

// Queue is a first-in, first-out queue of bytes in a file. It is not safe for concurrent use.
type Queue struct {
	disk *Disk
	file *os.File // nil until the first write
	size int64    // of the file, as reserved
	// stuck is set once a write has hung. It may still take effect, and would overwrite a later one.
	stuck bool

	blocks []int64 // offsets of the blocks with unread bytes, oldest first
	free   []int64 // offsets of the other blocks
	start  int64   // of the unread bytes in the first block
	length int64
}

// NewQueue returns an empty queue. The caller closes it.
func (d *Disk) NewQueue() *Queue { return &Queue{disk: d} }

// Len returns the number of unread bytes.
func (q *Queue) Len() int64 { return q.length }

// Write appends p. After an error, the queue holds the first n bytes and remains usable.
func (q *Queue) Write(p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		var written int
		written, err = q.writeBlock(p[n:])
		n += written
	}

	if err != nil && q.disk.Failed != nil && q.disk.Limit >= 0 {
		q.disk.Failed(err)
	}
	return n, err
}

// writeBlock appends as much of p as fits in one block.
func (q *Queue) writeBlock(p []byte) (int, error) {
	if q.stuck {
		return 0, errHangs
	}

	end := q.start + q.length
	if end == int64(len(q.blocks))*blockSize {
		if err := q.addBlock(); err != nil {
			return 0, err
		}
	}

	filled := end % blockSize
	p = p[:min(int64(len(p)), blockSize-filled)]

	n, err := q.disk.writeAt(q.file, p, q.blocks[end/blockSize]+filled)
	q.stuck = err == errHangs
	q.length += int64(n)
	return n, err
}

func (q *Queue) addBlock() error {
	if len(q.free) > 0 {
		q.blocks, q.free = append(q.blocks, q.free[0]), q.free[1:]
		return nil
	}
	if q.disk.Limit < 0 {
		return ErrFull
	}

	if q.file == nil {
		file, err := await(q.disk, q.disk.create, discard)
		if err != nil {
			return err
		}
		q.file = file
	}

	if err := q.disk.reserve(q.file, blockSize); err != nil {
		return err
	}
	q.blocks = append(q.blocks, q.size)
	q.size += blockSize

	Yield() // the client is in no hurry
	return nil
}

// Read removes the oldest bytes. It returns io.EOF if the queue is empty.
func (q *Queue) Read(p []byte) (int, error) {
	if q.length == 0 {
		return 0, io.EOF
	}

	p = p[:min(int64(len(p)), q.length, blockSize-q.start)]
	n, err := q.file.ReadAt(p, q.blocks[0]+q.start)
	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}

	q.start += int64(n)
	q.length -= int64(n)
	if q.start == blockSize {
		q.free = append(q.free, q.blocks[0])
		q.blocks = q.blocks[1:]
		q.start = 0
	}
	return n, err
}

// Close deletes the file and empties the queue.
func (q *Queue) Close() {
	if q.file != nil {
		discard(q.file)
	}
	q.disk.used.Add(-q.size)
	*q = Queue{disk: q.disk}
}
