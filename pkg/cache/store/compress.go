package store

import (
	"bytes"
	"fmt"
	"io"
	"runtime"
	"sync"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

const (
	// gzipLevel is two to three times as fast as the middle levels on long bodies, for about a tenth more bytes.
	gzipLevel = gzip.BestSpeed
	// longBody is the length from which a body waits for its turn to be compressed.
	longBody = 256 << 10
	// zstdWindow bounds the memory of an encoder, and of each reader of its frames.
	zstdWindow = 256 << 10
)

// savesEnough reports whether a compressed length saves at least a tenth.
func savesEnough(compressed, plain int) bool { return compressed <= plain-plain/10 }

// longTurns leaves one CPU for requests. It also bounds the memory of compressors, which short bodies hold only
// briefly.
var longTurns = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)-1))

// shortTurns limits the compressors in use for other bodies than long ones. In a burst of misses, each preempted
// goroutine would otherwise hold one.
var shortTurns = make(chan struct{}, 2*runtime.GOMAXPROCS(0))

// compressor is pooled, because a gzip writer holds several hundred kilobytes of tables.
type compressor struct {
	writer *gzip.Writer
	out    bytes.Buffer
}

var compressors = sync.Pool{New: func() any {
	writer, _ := gzip.NewWriterLevel(nil, gzipLevel) // fails only for an invalid level
	return &compressor{writer: writer}
}}

// compressGzip returns content as a gzip member without spare capacity, or nil if that is not worthwhile.
func compressGzip(content []byte) (member []byte) {
	if len(content) >= longBody {
		longTurns <- struct{}{}
		defer func() { <-longTurns }()
	} else {
		shortTurns <- struct{}{}
		defer func() { <-shortTurns }()
	}

	c := compressors.Get().(*compressor)
	defer compressors.Put(c)

	c.out.Reset()
	c.writer.Reset(&c.out)
	_, _ = c.writer.Write(content) // writes to a buffer cannot fail
	_ = c.writer.Close()

	if savesEnough(c.out.Len(), len(content)) {
		member = bytes.Clone(c.out.Bytes())
	}
	if c.out.Cap() > longBody {
		c.out = bytes.Buffer{}
	}
	return member
}

// compressZstd returns content as a zstd frame, or nil if that is not worthwhile.
func compressZstd(content []byte) []byte {
	frame := zstdEncoder.EncodeAll(content, make([]byte, 0, len(content)/3))
	if len(content) == 0 || !savesEnough(len(frame), len(content)) {
		return nil
	}
	return frame
}

// zstdEncoder is created at start-up. With lazy creation, its channel could belong to a test's synctest bubble.
var zstdEncoder = func() *zstd.Encoder {
	e, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderCRC(false),
		zstd.WithWindowSize(zstdWindow), zstd.WithEncoderConcurrency(runtime.GOMAXPROCS(0)))
	if err != nil {
		panic(err) // unreachable: the options are constant
	}
	e.EncodeAll([]byte{0}, nil)
	return e
}()

// frameReader decodes a frame on the calling goroutine. It is pooled, because its window costs more than a short body.
type frameReader struct {
	decoder
	in    bytes.Reader
	pool  *sync.Pool
	probe [1]byte
}

type decoder interface {
	io.Reader
	Reset(io.Reader) error
}

var frameReaders = [...]sync.Pool{
	bodyGzip: {New: func() any { return &frameReader{decoder: new(gzip.Reader)} }},
	bodyZstd: {New: func() any {
		// NewReader fails only for invalid options.
		z, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
			zstd.WithDecoderMaxMemory(MaxBody+1))
		return &frameReader{decoder: z}
	}},
}

// openFrame returns a reader of a frame's content. The caller releases it.
func openFrame(coding byte, frame []byte) (*frameReader, error) {
	pool := &frameReaders[coding]
	d := pool.Get().(*frameReader)
	d.pool = pool
	d.in.Reset(frame)

	if err := d.Reset(&d.in); err != nil {
		d.release()
		return nil, fmt.Errorf("%w: %w", errBody, err)
	}
	return d, nil
}

// atEnd reports whether the content has ended, and has the right checksum if the frame has one.
func (r *frameReader) atEnd() bool {
	_, err := io.ReadFull(r, r.probe[:])
	return err == io.EOF
}

func (r *frameReader) release() {
	r.in.Reset(nil)
	r.pool.Put(r)
}

// decompress fills content from frame. It returns an error unless the frame holds exactly that many bytes.
func decompress(content []byte, coding byte, frame []byte) error {
	d, err := openFrame(coding, frame)
	if err != nil {
		return err
	}
	defer d.release()

	if _, err := io.ReadFull(d, content); err != nil {
		return fmt.Errorf("%w: %w", errBody, err)
	}
	if !d.atEnd() {
		return errBody
	}
	return nil
}
