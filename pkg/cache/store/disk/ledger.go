package disk

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"
)

// The ledger's file consists of magic, version, limit, overhead, six numbers for each shard, and a CRC-32C. Numbers
// have eight bytes.
const (
	ledgerMagic = "MNU\x01"
	ledgerBytes = int64(len(ledgerMagic) + 8*(2+6*diskShards) + crc32.Size)
)

// ledger records how much space the disk tier takes, so that neither a start nor another process must count the files.
// It can always be rebuilt from them.
type ledger struct {
	limit    int64
	overhead int64
	shards   [diskShards]shardUsage
}

// shardUsage describes the directory of a shard.
type shardUsage struct {
	entries   int64
	bytes     int64 // of the records
	directory int64 // bytes of the directory itself
	oldest    int64 // no record was last used before this time
	changed   int64 // of the directory, after the last write
	state     shardState
}

// shardState is 0 if the shard's figures are exact.
type shardState int64

const (
	// shardEstimated means that another program has changed or copied the directory. It is counted between writes.
	shardEstimated shardState = iota + 1
	// shardUnknown is saved during a write, and remains if the process is killed. It is counted before the next write.
	shardUnknown
)

func (l *ledger) bytes() int64 {
	sum := l.overhead
	for i := range l.shards {
		sum += l.shards[i].bytes + l.shards[i].directory
	}
	return sum
}

func (l *ledger) entries() (sum int64) {
	for i := range l.shards {
		sum += l.shards[i].entries
	}
	return sum
}

// inodes counts the records and their directories.
func (l *ledger) inodes() int64 {
	sum := l.entries()
	for i := range l.shards {
		if l.shards[i].changed != 0 {
			sum++
		}
	}
	return sum
}

// leastRecent returns the shard that may hold the least recently used record.
func (l *ledger) leastRecent() (shard int, ok bool) {
	for i := range l.shards {
		s := &l.shards[i]
		if s.entries > 0 && (!ok || s.oldest < l.shards[shard].oldest) {
			shard, ok = i, true
		}
	}
	return shard, ok
}

// first returns the first shard in the given state.
func (l *ledger) first(state shardState) (shard int, ok bool) {
	for i := range l.shards {
		if l.shards[i].state == state {
			return i, true
		}
	}
	return 0, false
}

// numbers visits the fields in the order of the file.
func (l *ledger) numbers(visit func(*int64)) {
	visit(&l.limit)
	visit(&l.overhead)

	for i := range l.shards {
		s := &l.shards[i]
		for _, n := range [...]*int64{&s.entries, &s.bytes, &s.directory, &s.oldest, &s.changed, (*int64)(&s.state)} {
			visit(n)
		}
	}
}

func (l *ledger) appendTo(b []byte) []byte {
	b = append(b, ledgerMagic...)
	l.numbers(func(n *int64) { b = binary.LittleEndian.AppendUint64(b, uint64(*n)) })
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// parse reports whether b is an intact ledger. If not, l is unchanged.
func (l *ledger) parse(b []byte) bool {
	if int64(len(b)) != ledgerBytes || string(b[:len(ledgerMagic)]) != ledgerMagic {
		return false
	}

	sum := len(b) - crc32.Size
	if crc32.Checksum(b[:sum], castagnoli) != binary.BigEndian.Uint32(b[sum:]) {
		return false
	}

	b = b[len(ledgerMagic):]
	l.numbers(func(n *int64) { *n, b = int64(binary.LittleEndian.Uint64(b)), b[8:] })
	return true
}

// read reports whether file holds an intact ledger. buffer has a capacity of ledgerBytes.
func (l *ledger) read(file io.ReaderAt, buffer []byte) bool {
	n, _ := file.ReadAt(buffer[:ledgerBytes], 0) // a short read fails to parse
	return l.parse(buffer[:n])
}

// peekLedger reads the ledger without its lock. It returns an empty one on failure.
func (f diskFolder) peekLedger() *ledger {
	l := new(ledger)

	file, err := openFile(f.path(ledgerFile), os.O_RDONLY)
	if err == nil {
		l.read(file, make([]byte, ledgerBytes))
		file.Close()
	}
	return l
}
