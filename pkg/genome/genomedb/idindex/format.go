package idindex

import (
	"encoding/binary"
	"hash/crc32"
)

const (
	magic   = "mirrornet ids\n\x00\x00"
	version = 1

	headerSize = 32
	entrySize  = 8
	slotSize   = 20

	databaseBits = 20
	maxDatabases = 1 << databaseBits
	maxBits      = 32
	// bucketEntries is the most entries that the buckets hold on average.
	bucketEntries = 64
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(parts ...[]byte) uint32 {
	var sum uint32
	for _, part := range parts {
		sum = crc32.Update(sum, castagnoli, part)
	}
	return sum
}

// entry states that a database holds an ID of a family.
type entry uint64

func (e entry) database() int { return int(e % maxDatabases) }

func (e entry) withDatabase(place int) entry { return e&^(maxDatabases-1) | entry(place) }

func (e entry) bucket(bits uint32) uint64 { return uint64(e) >> (64 - bits) }

// listed is a database in the index's list.
type listed struct {
	key     string
	entries uint64
}

// slot locates the entries of one bucket.
type slot struct {
	first    uint64
	count    uint32
	checksum uint32 // of the entries
}

func (s slot) append(to []byte, bucket uint64) []byte {
	start := len(to)
	to = binary.LittleEndian.AppendUint64(to, s.first)
	to = binary.LittleEndian.AppendUint32(to, s.count)
	to = binary.LittleEndian.AppendUint32(to, s.checksum)
	return binary.LittleEndian.AppendUint32(to, slotChecksum(bucket, to[start:]))
}

// parseSlot reads a slot and reports whether it is intact.
func parseSlot(data []byte, bucket uint64) (slot, bool) {
	s := slot{
		first:    binary.LittleEndian.Uint64(data),
		count:    binary.LittleEndian.Uint32(data[8:]),
		checksum: binary.LittleEndian.Uint32(data[12:]),
	}
	return s, binary.LittleEndian.Uint32(data[16:]) == slotChecksum(bucket, data[:16])
}

func slotChecksum(bucket uint64, fields []byte) uint32 {
	return checksum(binary.LittleEndian.AppendUint64(nil, bucket), fields)
}

// encodeHead returns the header and the list.
func encodeHead(bits uint32, databases []listed) []byte {
	var list []byte
	for _, d := range databases {
		list = binary.LittleEndian.AppendUint64(list, d.entries)
		list = binary.LittleEndian.AppendUint16(list, uint16(len(d.key)))
		list = append(list, d.key...)
	}

	head := []byte(magic)
	head = binary.LittleEndian.AppendUint32(head, version)
	head = binary.LittleEndian.AppendUint32(head, bits)
	head = binary.LittleEndian.AppendUint32(head, uint32(len(list)))
	head = binary.LittleEndian.AppendUint32(head, checksum(head, list))
	return append(head, list...)
}

// parseList reads the list of databases and reports whether it is well formed.
func parseList(data []byte) ([]listed, bool) {
	const fixedSize = 10

	var databases []listed
	for len(data) > 0 {
		if len(data) < fixedSize {
			return nil, false
		}

		end := fixedSize + int(binary.LittleEndian.Uint16(data[8:]))
		if len(data) < end {
			return nil, false
		}

		d := listed{key: string(data[fixedSize:end]), entries: binary.LittleEndian.Uint64(data)}
		if len(databases) > 0 && d.key <= databases[len(databases)-1].key {
			return nil, false
		}
		databases, data = append(databases, d), data[end:]
	}
	return databases, len(databases) <= maxDatabases
}
