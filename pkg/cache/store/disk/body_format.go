package disk

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
)

// A long body has a file of its own, so that its record can be renewed without it.
//
// The file consists of magic, version, a random ID and the blocks. A block is blockBytes of content, or fewer at the
// end, and a CRC-32C. That also covers the ID and the block's number, so a block is valid only in its own place.
//
// The record is preceded by a reference: magic, version, the ID, the body's length in eight bytes, and a CRC-32C. The
// record itself has an empty body. Versions without long bodies take the file for a foreign one, which is a miss.
//
// A reference of version 2 names a file whose blocks hold gzip, and then an index of package gzipbody. The lengths of
// the gzip and of its content follow that of the file. Versions that cannot read such a record remove it, so the caller
// stores it under a key that they never use.
const (
	bodyMagic      = "MNB\x01"
	referenceMagic = "MNL\x01"
	gzipMagic      = "MNL\x02"

	blockBytes     = 64 << 10
	bodyHeader     = len(bodyMagic) + len(bodyID{})
	referenceBytes = len(referenceMagic) + len(bodyID{}) + 8 + crc32.Size
	layoutBytes    = 8 + 8
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var errBlock = errors.New("store: a block of a long body is damaged or missing")

// bodyID tells a body from earlier ones of the same key.
type bodyID [12]byte

func (id bodyID) header() []byte { return append([]byte(bodyMagic), id[:]...) }

func (id bodyID) checksum(number int64, content []byte) uint32 {
	seed := binary.BigEndian.Uint32(id[:]) ^ uint32(number)
	return crc32.Update(seed, castagnoli, content)
}

// bodyFileBytes returns the size of the file for a body of the given length.
func bodyFileBytes(length int64) int64 {
	blocks := (length + blockBytes - 1) / blockBytes
	return int64(bodyHeader) + length + blocks*crc32.Size
}

// blockBuffer holds a block with its checksum.
type blockBuffer [blockBytes + crc32.Size]byte

var blockBuffers = sync.Pool{New: func() any { return new(blockBuffer) }}

const (
	// maxBlockHolders is the number of readers that may keep a whole block while their clients are slow.
	maxBlockHolders = 128
	// pieceBytes is what each further reader keeps. It reads a block again for each piece.
	pieceBytes = 8 << 10
)

var blockHolders atomic.Int32

// readerMemory is the memory of one reader: a block or a piece.
type readerMemory struct {
	block *blockBuffer
	piece []byte
}

func newReaderMemory() readerMemory {
	if blockHolders.Add(1) <= maxBlockHolders {
		return readerMemory{block: blockBuffers.Get().(*blockBuffer)}
	}

	blockHolders.Add(-1)
	return readerMemory{piece: make([]byte, pieceBytes)}
}

// fill returns the result of read, or its start.
func (m *readerMemory) fill(read func(*blockBuffer) ([]byte, error)) ([]byte, error) {
	if m.block != nil {
		return read(m.block)
	}

	block := blockBuffers.Get().(*blockBuffer)
	defer blockBuffers.Put(block)

	content, err := read(block)
	return m.piece[:copy(m.piece, content)], err
}

func (m *readerMemory) release() {
	if m.block != nil {
		blockBuffers.Put(m.block)
		blockHolders.Add(-1)
		m.block = nil
	}
}

// readBlock returns the checked content from offset to the end of its block. length is the content in the file.
func readBlock(file io.ReaderAt, id bodyID, length, offset int64, buffer *blockBuffer) ([]byte, error) {
	if offset < 0 || offset >= length {
		return nil, io.EOF
	}

	number := offset / blockBytes
	start := number * blockBytes
	size := min(blockBytes, length-start)

	n, err := file.ReadAt(buffer[:size+crc32.Size], bodyFileBytes(start))
	if err != nil && err != io.EOF {
		return nil, err
	}

	content := buffer[:size]
	if int64(n) < size+crc32.Size || id.checksum(number, content) != binary.BigEndian.Uint32(buffer[size:]) {
		return nil, errBlock
	}
	return content[offset-start:], nil
}

// reference names the body of a record.
type reference struct {
	id     bodyID
	length int64 // of the blocks' content
	layout store.GzipLayout
}

// encodeWithReference returns the file of a record whose body is elsewhere.
func encodeWithReference(r *store.Response, until time.Time, to reference) []byte {
	magic, lengths := referenceMagic, []int64{to.length}
	if to.layout.Coded > 0 {
		magic, lengths = gzipMagic, append(lengths, to.layout.Coded, to.layout.Content)
	}

	b := append([]byte(magic), to.id[:]...)
	for _, length := range lengths {
		b = binary.BigEndian.AppendUint64(b, uint64(length))
	}
	b = binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))

	head := *r
	head.Body = store.Body{}
	return append(b, store.Encode(&head, until)...)
}

// cutReference splits a record's file. If that has no intact reference, record is all of it.
func cutReference(file []byte) (to reference, record []byte, found bool) {
	size := referenceBytes
	if bytes.HasPrefix(file, []byte(gzipMagic)) {
		size += layoutBytes
	} else if !bytes.HasPrefix(file, []byte(referenceMagic)) {
		return reference{}, file, false
	}

	sum := size - crc32.Size
	if len(file) < size || crc32.Checksum(file[:sum], castagnoli) != binary.BigEndian.Uint32(file[sum:]) {
		return reference{}, file, false
	}

	to.id = bodyID(file[len(referenceMagic):])
	fields := file[len(referenceMagic)+len(to.id) : sum]

	lengths := []*int64{&to.length, &to.layout.Coded, &to.layout.Content}
	for i := range len(fields) / 8 {
		length := binary.BigEndian.Uint64(fields[8*i:])
		if length > math.MaxInt64/2 {
			return reference{}, file, false
		}
		*lengths[i] = int64(length)
	}
	return to, file[size:], true
}
