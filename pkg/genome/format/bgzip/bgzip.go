// Package bgzip provides random access to files compressed with bgzip. Such a file is a series of independent gzip
// blocks of at most 64 KB.
package bgzip

import (
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/biogo/hts/bgzf"
)

// Offset is a virtual offset: the file offset of a block and an offset in its uncompressed data.
type Offset = bgzf.Offset

// File is an open file. It is safe for concurrent use.
type File struct {
	name    string
	data    io.ReaderAt
	size    int64
	modTime time.Time // modification time at Open

	mu   sync.Mutex
	idle []*inflated // the blocks that were read last, oldest first
}

// Open opens a bgzip file.
func Open(name string) (*File, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err != nil {
		file.Close()
		return nil, err
	}
	f, err := newFile(name, file, info.Size())
	if err != nil {
		file.Close()
		return nil, err
	}
	f.modTime = info.ModTime()
	return f, nil
}

func newFile(name string, data io.ReaderAt, size int64) (*File, error) {
	f := &File{name: name, data: data, size: size}
	first, err := f.take(0)
	if err != nil {
		return nil, f.explain(err)
	}
	f.release(first)
	return f, nil
}

// Close closes the file.
func (f *File) Close() error { return f.data.(io.Closer).Close() }

// Name returns the file's path.
func (f *File) Name() string { return f.name }

// Size returns the compressed size.
func (f *File) Size() int64 { return f.size }

// explain adds the file name and a remedy to err.
func (f *File) explain(err error) error {
	switch {
	case errors.Is(err, os.ErrClosed):
		return fmt.Errorf("%s: %w", f.name, err)
	case errors.Is(err, errPlainGzip):
		return fmt.Errorf("%s is plain gzip: decompress it and compress it with bgzip", f.name)
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
		return fmt.Errorf("%s is truncated: copy or download it again", f.name)
	}
	return fmt.Errorf("%s is damaged, or not a bgzip file (%w): copy or download it again, or compress it with bgzip",
		f.name, err)
}

// unchanged returns an error if the file was modified in place, which invalidates all offsets. Replacing the file by a
// rename is harmless.
func (f *File) unchanged() error {
	if f.modTime.IsZero() {
		return nil
	}
	info, err := f.data.(*os.File).Stat()
	if err == nil && (info.Size() != f.size || !info.ModTime().Equal(f.modTime)) {
		err = fmt.Errorf("%s was changed while it was in use: restart the server, and next time write a new file and "+
			"move it over the old one", f.name)
	}
	return err
}

// Read calls each with the offset and data of every block between from and to, until each returns false. If to is nil,
// Read continues to the end of the file. data is valid only during the call.
func (f *File) Read(from Offset, to *Offset, each func(at Offset, data []byte) (more bool, err error)) error {
	if err := f.unchanged(); err != nil {
		return err
	}

	for at := from; ; {
		isPast := to != nil && (at.File > to.File || (at.File == to.File && at.Block >= to.Block))
		if isPast {
			return nil
		}

		b, err := f.take(at.File)
		if err != nil {
			return f.explain(err)
		}
		data := b.data
		if to != nil && at.File == to.File {
			data = data[:min(len(data), int(to.Block))]
		}

		more := true
		if int(at.Block) < len(data) {
			more, err = each(at, data[at.Block:])
		}
		at = Offset{File: b.next}
		f.release(b)

		if err != nil || !more || at.File == f.size {
			return err
		}
	}
}
