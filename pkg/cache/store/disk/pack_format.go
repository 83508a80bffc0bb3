package disk

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/cache/store"
)

// A pack is a file with the short records of a batch. Its name has the form of a record's, so the ledger counts it and
// eviction removes it like a record, also in versions that cannot read it. The name consists of a prefix that ends
// with the version, six bytes of Unix milliseconds, and four random bytes: the salt.
//
// The file consists of a table and a frame for each record. Each is padded to packAlign.
//
//	table   magic, version, the number of frames, a mark and a length for each, and a CRC-32C
//	frame   the salt, the record's length, and the record as a file of its own would hold it
//
// Marks have eight bytes, and other numbers two. A removed record has zeros in place of its frame and its mark.
//
// If the table is damaged, the salt leads to the frames. No client knows it, so none can plant a frame in a body.
const (
	packPrefix           = "\x9a\xc4\xed\x5e\x7a\x01"
	unfinishedPackPrefix = "\x9a\xc4\xed\x5e\x7a\x00"
	packShard            = 0x9a
	packMagic            = "MNP\x01"

	packAlign  = 8
	saltBytes  = 4
	frameHead  = saltBytes + 2
	tableHead  = len(packMagic) + 2
	tableEntry = 8 + 2

	maxFrameBytes = 16 << 10
	maxPackBytes  = 1 << 20
	maxPackFrames = 1 << 10
)

var errFrame = errors.New("store: a record in a pack is damaged")

// mark is the first half of a record's name.
type mark uint64

// noMark stands in the table for a removed record.
const noMark mark = 0

func (n fileName) mark() mark { return mark(binary.BigEndian.Uint64(n[:])) }

// nameStart returns a name whose first half is right. That suffices for its shard and for a nameFilter.
func (m mark) nameStart() (name fileName) {
	binary.BigEndian.PutUint64(name[:], uint64(m))
	return name
}

func newPackName(unixMilli int64) (name fileName) {
	binary.BigEndian.PutUint64(name[len(packPrefix)-2:], uint64(unixMilli))
	copy(name[:], packPrefix)
	rand.Read(name[len(name)-saltBytes:])
	return name
}

// newUnfinishedPackName returns a name for one write. Hosts without a common lock must not write to the same file.
func newUnfinishedPackName() (name fileName) {
	rand.Read(name[:])
	copy(name[:], unfinishedPackPrefix)
	return name
}

func (n fileName) isPack() bool { return string(n[:len(packPrefix)]) == packPrefix }

func (n fileName) isUnfinishedPack() bool {
	return string(n[:len(unfinishedPackPrefix)]) == unfinishedPackPrefix
}

// packedAt returns the Unix milliseconds in the name of a pack.
func (n fileName) packedAt() int64 {
	return int64(binary.BigEndian.Uint64(n[len(packPrefix)-2:]) & (1<<48 - 1))
}

func (n fileName) salt() []byte { return n[len(n)-saltBytes:] }

// comparePacks puts the older pack first.
func comparePacks(a, b fileName) int { return bytes.Compare(a[:], b[:]) }

// packEntry locates a frame, with its padding.
type packEntry struct {
	mark           mark
	offset, length int
}

// in returns as much of the frame as a pack's content has.
func (e packEntry) in(content []byte) []byte {
	return content[min(e.offset, len(content)):min(e.offset+e.length, len(content))]
}

func padded(length int) int { return (length + packAlign - 1) / packAlign * packAlign }

func tableBytes(frames int) int { return padded(tableHead + frames*tableEntry + crc32.Size) }

func frameBytes(record []byte) int { return padded(frameHead + len(record)) }

// packedRecord is an encoded record with its mark.
type packedRecord struct {
	mark   mark
	record []byte
}

// encodePack returns the content of a pack. The caller keeps it within the limits.
func encodePack(name fileName, records []packedRecord) (content []byte, entries []packEntry) {
	size := tableBytes(len(records))
	for _, r := range records {
		entries = append(entries, packEntry{r.mark, size, frameBytes(r.record)})
		size += frameBytes(r.record)
	}

	content = make([]byte, size)
	copy(content, encodeTable(entries))

	for i, r := range records {
		frame := entries[i].in(content)
		copy(frame, name.salt())
		binary.BigEndian.PutUint16(frame[saltBytes:], uint16(len(r.record)))
		copy(frame[frameHead:], r.record)
	}
	return content, entries
}

func encodeTable(entries []packEntry) []byte {
	b := append(make([]byte, 0, tableBytes(len(entries))), packMagic...)
	b = binary.BigEndian.AppendUint16(b, uint16(len(entries)))

	for _, e := range entries {
		b = binary.BigEndian.AppendUint64(b, uint64(e.mark))
		b = binary.BigEndian.AppendUint16(b, uint16(e.length))
	}
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// parseTable reports false unless the start of a pack has an intact table.
func parseTable(start []byte) (entries []packEntry, ok bool) {
	if len(start) < tableHead || string(start[:len(packMagic)]) != packMagic {
		return nil, false
	}

	frames := int(binary.BigEndian.Uint16(start[len(packMagic):]))
	sum := tableHead + frames*tableEntry
	if frames > maxPackFrames || sum+crc32.Size > len(start) {
		return nil, false
	}
	if crc32.Checksum(start[:sum], castagnoli) != binary.BigEndian.Uint32(start[sum:]) {
		return nil, false
	}

	entries = make([]packEntry, 0, frames)
	offset := tableBytes(frames)
	for text := range slices.Chunk(start[tableHead:sum], tableEntry) {
		length := int(binary.BigEndian.Uint16(text[8:]))
		if length == 0 || length%packAlign != 0 || length > maxFrameBytes || offset+length > maxPackBytes {
			return nil, false
		}

		entries = append(entries, packEntry{mark(binary.BigEndian.Uint64(text)), offset, length})
		offset += length
	}
	return entries, true
}

// recordIn returns the unchecked record of the frame with which b begins, or nil.
func recordIn(pack fileName, b []byte) []byte {
	if len(b) < frameHead || !bytes.Equal(b[:saltBytes], pack.salt()) {
		return nil
	}

	end := frameHead + int(binary.BigEndian.Uint16(b[saltBytes:]))
	if end > min(len(b), maxFrameBytes) {
		return nil
	}
	return b[frameHead:end:end]
}

// decodeFrame checks and parses the frame with which b begins. The result shares memory with b.
func decodeFrame(pack fileName, b []byte) (r *store.Response, until time.Time, ok bool) {
	r, until, err := store.Decode(recordIn(pack, b))
	return r, until, err == nil
}

// findFrames locates the intact frames of a pack without its table.
func findFrames(pack fileName, content []byte) (entries []packEntry) {
	for offset := 0; offset < len(content) && len(entries) < maxPackFrames; {
		r, _, ok := decodeFrame(pack, content[offset:])
		if !ok {
			offset += packAlign
			continue
		}

		length := frameBytes(recordIn(pack, content[offset:]))
		entries = append(entries, packEntry{fileNameOf(r.Key).mark(), offset, length})
		offset += length
	}
	return entries
}

func isZeros(b []byte) bool { return bytes.Count(b, []byte{0}) == len(b) }

// packFile is an open pack.
type packFile struct {
	*os.File
	name fileName
	info unix.Stat_t

	// readTable sets these.
	entries   []packEntry
	isDamaged bool // the table is, so entries has only the intact frames
}

// openPack takes anything but a regular file for an absent pack, because the tier has not written it.
func (f diskFolder) openPack(name fileName) (*packFile, error) {
	file, err := openFile(f.recordPath(name), os.O_RDONLY)
	if errors.Is(err, unix.ELOOP) {
		return nil, os.ErrNotExist
	}
	if err != nil {
		return nil, err
	}

	p := &packFile{File: file, name: name}
	err = unix.Fstat(int(file.Fd()), &p.info)
	if err == nil && !usageFrom(&p.info).regular {
		err = os.ErrNotExist
	}
	if err != nil {
		file.Close()
		return nil, err
	}
	return p, nil
}

// openTable opens a pack and reads its table.
func (f diskFolder) openTable(name fileName) (*packFile, error) {
	p, err := f.openPack(name)
	if err != nil {
		return nil, err
	}

	if err := p.readTable(); err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

// readPack returns a closed pack with its table, and its content.
func (f diskFolder) readPack(name fileName) (*packFile, []byte, error) {
	p, err := f.openTable(name)
	if err != nil {
		return nil, nil, err
	}
	defer p.Close()

	content, err := p.readPart(0, maxPackBytes)
	return p, content, err
}

// isComplete reports whether the file has its table, and all the bytes that this names.
func (p *packFile) isComplete() bool {
	size := tableBytes(len(p.entries))
	for _, e := range p.entries {
		size += e.length
	}
	return !p.isDamaged && p.info.Size >= int64(size)
}

// readPart returns fewer bytes if the file ends before.
func (p *packFile) readPart(offset, length int) ([]byte, error) {
	b := make([]byte, max(0, min(int64(length), p.info.Size-int64(offset))))

	n, err := p.ReadAt(b, int64(offset))
	if err != nil && err != io.EOF {
		return nil, err
	}
	return b[:n], nil
}

func (p *packFile) readTable() error {
	start, err := p.readPart(0, tableBytes(maxPackFrames))
	if err != nil {
		return err
	}

	entries, isIntact := parseTable(start)
	if isIntact {
		p.entries = entries
		return nil
	}

	content, err := p.readPart(0, maxPackBytes)
	p.entries, p.isDamaged = findFrames(p.name, content), true
	return err
}
