package idindex

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
)

// ErrDamaged is wrapped by the error for an index whose bytes have changed.
var ErrDamaged = errors.New("the index of stable IDs is damaged: load any species again to rebuild it")

// Index is an open index. It is safe for concurrent use until Close.
type Index struct {
	file      *os.File
	bits      uint32
	databases []listed
	entries   uint64
	entriesAt int64
	slotsAt   int64
}

// Open opens an index. It reads only the list of databases.
func Open(path string) (*Index, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}

	idx := &Index{file: file}
	if err := idx.readHead(); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), file.Close())
	}
	return idx, nil
}

// Close closes the file.
func (idx *Index) Close() error { return idx.file.Close() }

func (idx *Index) readHead() error {
	info, err := idx.file.Stat()
	if err != nil {
		return err
	}

	header, err := idx.read(0, headerSize)
	if err != nil {
		return err
	}

	listSize := int64(binary.LittleEndian.Uint32(header[24:]))
	if string(header[:len(magic)]) != magic || listSize > info.Size() {
		return ErrDamaged
	}

	list, err := idx.read(headerSize, listSize)
	if err != nil {
		return err
	}
	if binary.LittleEndian.Uint32(header[28:]) != checksum(header[:28], list) {
		return ErrDamaged
	}

	stored := binary.LittleEndian.Uint32(header[16:])
	if stored != version {
		return fmt.Errorf("the index of stable IDs has version %d, and this program reads version %d: upgrade it",
			stored, version)
	}

	idx.bits = binary.LittleEndian.Uint32(header[20:])
	return idx.layOut(list, info.Size())
}

// layOut finds the parts of the file, which must fill it exactly.
func (idx *Index) layOut(list []byte, size int64) error {
	databases, ok := parseList(list)
	if !ok || idx.bits > maxBits {
		return ErrDamaged
	}

	for _, d := range databases {
		if d.entries > uint64(size)/entrySize-idx.entries {
			return ErrDamaged
		}
		idx.entries += d.entries
	}

	idx.databases = databases
	idx.entriesAt = int64(headerSize + len(list))
	idx.slotsAt = idx.entriesAt + int64(idx.entries)*entrySize
	if idx.slotsAt+slotSize<<idx.bits != size {
		return ErrDamaged
	}
	return nil
}

func (idx *Index) read(offset, size int64) ([]byte, error) {
	data := make([]byte, size)
	_, err := idx.file.ReadAt(data, offset)
	if errors.Is(err, io.EOF) {
		return nil, ErrDamaged
	}
	return data, err
}

// Len returns the number of databases in the index.
func (idx *Index) Len() int { return len(idx.databases) }

// Place returns the place of the database with a [Source.Key], and reports whether the index covers it.
func (idx *Index) Place(key string) (int, bool) {
	return slices.BinarySearchFunc(idx.databases, key, func(d listed, key string) int {
		return strings.Compare(d.key, key)
	})
}

// Lookup returns, for each ID, the places of the databases that may hold it in any spelling. The lists may share
// memory.
func (idx *Index) Lookup(ids []string) ([][]int, error) {
	places := make([][]int, len(ids))
	byFamily := map[string][]int{}

	for i, id := range ids {
		name := family(id)
		known, ok := byFamily[name]
		if !ok {
			var err error
			if known, err = idx.holders(hashOf(name)); err != nil {
				return nil, fmt.Errorf("%s: %w", idx.file.Name(), err)
			}
			byFamily[name] = known
		}
		places[i] = known
	}
	return places, nil
}

// holders returns the places of the databases that have a hash.
func (idx *Index) holders(hash entry) ([]int, error) {
	entries, err := idx.bucket(hash.bucket(idx.bits))

	var places []int
	for _, e := range entries {
		if e.withDatabase(0) == hash {
			places = append(places, e.database())
		}
	}
	return places, err
}

// bucket reads and checks the entries of one bucket.
func (idx *Index) bucket(number uint64) ([]entry, error) {
	data, err := idx.read(idx.slotsAt+int64(number)*slotSize, slotSize)
	if err != nil {
		return nil, err
	}

	s, ok := parseSlot(data, number)
	if !ok || s.first > idx.entries || uint64(s.count) > idx.entries-s.first {
		return nil, ErrDamaged
	}

	data, err = idx.read(idx.entriesAt+int64(s.first)*entrySize, int64(s.count)*entrySize)
	if err != nil {
		return nil, err
	}
	if checksum(data) != s.checksum {
		return nil, ErrDamaged
	}

	entries := make([]entry, s.count)
	for i := range entries {
		entries[i] = entry(binary.LittleEndian.Uint64(data[i*entrySize:]))
		if entries[i].database() >= len(idx.databases) {
			return nil, ErrDamaged
		}
	}
	return entries, nil
}

// each calls use for all entries in ascending order.
func (idx *Index) each(use func(entry) error) error {
	for number := range uint64(1) << idx.bits {
		entries, err := idx.bucket(number)
		if err != nil {
			return err
		}

		for _, e := range entries {
			if err := use(e); err != nil {
				return err
			}
		}
	}
	return nil
}
