package replica

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// A compressed copy is a Zstandard file (RFC 8878). Each frame holds one block of the plain file. A skippable frame
// comes first, and lists the sizes of the others. All its numbers have 4 bytes, the least significant first.
const (
	blockSize    = 1 << 20
	maxFrameSize = blockSize + 4<<10 // incompressible data grows a little

	tableMagic = 0x184D2A5D
	tableHead  = 8 // the magic number, and the length of the rest
)

// errDamaged is wrapped by the error for a file whose bytes are wrong.
var errDamaged = errors.New("the file is damaged or forged")

// The options are constant, so the constructors cannot fail.
var (
	encoder = sync.OnceValue(func() *zstd.Encoder {
		e, _ := zstd.NewWriter(nil, zstd.WithWindowSize(blockSize), zstd.WithEncoderConcurrency(codecWorkers()))
		return e
	})

	decoder = sync.OnceValue(func() *zstd.Decoder {
		d, _ := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(blockSize), zstd.WithDecoderConcurrency(codecWorkers()))
		return d
	})
)

func codecWorkers() int { return min(runtime.GOMAXPROCS(0), 8) }

// blockCount returns the number of blocks in a plain file of some size.
func blockCount(size int64) int64 { return size/blockSize + min(size%blockSize, 1) }

func blockLength(size, index int64) int { return int(min(blockSize, size-index*blockSize)) }

// frameTable holds the size of each frame.
type frameTable []uint32

// tableSize returns the bytes of the table for a plain file of some size.
func tableSize(size int64) int64 { return tableHead + 4*blockCount(size) }

func (t frameTable) encode() []byte {
	text := binary.LittleEndian.AppendUint32(nil, tableMagic)
	text = binary.LittleEndian.AppendUint32(text, uint32(4*len(t)))
	for _, size := range t {
		text = binary.LittleEndian.AppendUint32(text, size)
	}
	return text
}

// readFrameTable reads the start of the compressed copy of a plain file of some size.
func readFrameTable(r io.Reader, size int64) (frameTable, error) {
	head, err := readBlock(r, nil, tableHead)
	if err != nil {
		return nil, err
	}

	magic, length := binary.LittleEndian.Uint32(head), binary.LittleEndian.Uint32(head[4:])
	if magic != tableMagic || int64(length) != 4*blockCount(size) {
		return nil, fmt.Errorf("%w: it does not start with its table of frames", errDamaged)
	}

	text, err := readBlock(r, nil, int(length))
	if err != nil {
		return nil, err
	}

	table := make(frameTable, 0, blockCount(size))
	for entry := range slices.Chunk(text, 4) {
		frameSize := binary.LittleEndian.Uint32(entry)
		if frameSize > maxFrameSize {
			return nil, fmt.Errorf("%w: its table lists a frame of %d bytes", errDamaged, frameSize)
		}
		table = append(table, frameSize)
	}
	return table, nil
}

// offset returns where a frame starts.
func (t frameTable) offset(index int64) int64 {
	offset := tableHead + 4*int64(len(t))
	for _, size := range t[:index] {
		offset += int64(size)
	}
	return offset
}

var errShort = errors.New("the file ends too early")

// readBlock reads exactly length bytes. It uses buffer if that is large enough.
func readBlock(r io.Reader, buffer []byte, length int) ([]byte, error) {
	buffer = slices.Grow(buffer[:0], length)[:length]

	_, err := io.ReadFull(r, buffer)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = errShort
	}
	return buffer, err
}

// compress writes the compressed copy of the first size bytes of r.
func compress(ctx context.Context, w io.WriterAt, r io.Reader, size int64) error {
	var table frameTable
	frames := io.NewOffsetWriter(w, tableSize(size))

	err := pipeline{
		read: func(index int64, buffer []byte) ([]byte, error) {
			return readBlock(r, buffer, blockLength(size, index))
		},
		convert: func(_ int64, plain, buffer []byte) ([]byte, error) {
			return encoder().EncodeAll(plain, buffer), nil
		},
		write: func(frame []byte) error {
			table = append(table, uint32(len(frame)))
			_, err := frames.Write(frame)
			return err
		},
	}.run(ctx, 0, blockCount(size))
	if err != nil {
		return err
	}

	_, err = w.WriteAt(table.encode(), 0)
	return err
}

// decompressing returns a pipeline that reads frames from r, and writes the blocks of a plain file of some size.
func decompressing(r io.Reader, table frameTable, size int64, write func([]byte) error) pipeline {
	return pipeline{
		read: func(index int64, buffer []byte) ([]byte, error) {
			return readBlock(r, buffer, int(table[index]))
		},
		convert: func(index int64, frame, buffer []byte) ([]byte, error) {
			plain, err := decoder().DecodeAll(frame, buffer)
			if err != nil {
				return nil, fmt.Errorf("%w: frame %d: %v", errDamaged, index+1, err)
			}
			if len(plain) != blockLength(size, index) {
				return nil, fmt.Errorf("%w: frame %d has the wrong length", errDamaged, index+1)
			}
			return plain, nil
		},
		write: write,
	}
}

// copying is like decompressing for a reader of the plain file.
func copying(r io.Reader, size int64, write func([]byte) error) pipeline {
	return pipeline{
		read: func(index int64, buffer []byte) ([]byte, error) {
			return readBlock(r, buffer, blockLength(size, index))
		},
		convert: func(_ int64, plain, buffer []byte) ([]byte, error) { return append(buffer, plain...), nil },
		write:   write,
	}
}
