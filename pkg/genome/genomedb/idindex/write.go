package idindex

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"math"
	"slices"
	"strings"
)

// Source is a database to index.
type Source struct {
	Name string // homo_sapiens_core_115_38
	Key  string // identifies the content, as the path in a folder's manifest does
	Path string // of the SQLite file
}

// Write writes the index of all sources. It opens only those whose keys the index at the path previous lacks. If that
// index is missing or damaged, or if previous is empty, it opens all. The same sources always give the same bytes.
func Write(ctx context.Context, w io.Writer, previous string, sources []Source) error {
	old, err := openIntact(ctx, previous)
	if err != nil {
		return err
	}
	if old != nil {
		defer old.Close()
	}

	m, err := newMerge(ctx, old, sources)
	if err != nil {
		return err
	}
	return m.write(ctx, w)
}

// openIntact returns nil if there is no intact index at path.
func openIntact(ctx context.Context, path string) (*Index, error) {
	if path == "" {
		return nil, nil
	}

	idx, err := Open(path)
	if err == nil {
		if err = idx.each(func(entry) error { return ctx.Err() }); err == nil {
			return idx, nil
		}
		idx.Close()
	}

	if errors.Is(err, ErrDamaged) || errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return nil, err
}

// merge is an index that consists of a part of an old one and new entries.
type merge struct {
	databases []listed
	old       *Index      // may be nil
	moved     map[int]int // the new place of each database that stays, by its old place
	added     []entry     // ascending
}

func newMerge(ctx context.Context, old *Index, sources []Source) (*merge, error) {
	if len(sources) > maxDatabases {
		return nil, fmt.Errorf("%d databases are too many for one folder: the limit is %d", len(sources), maxDatabases)
	}

	// Both lists are sorted, so the old entries keep their order when their databases move.
	sources = slices.Clone(sources)
	slices.SortFunc(sources, func(a, b Source) int { return strings.Compare(a.Key, b.Key) })

	m := &merge{old: old, moved: map[int]int{}}
	for place, s := range sources {
		repeated := place > 0 && s.Key == sources[place-1].Key
		if repeated || len(s.Key) > math.MaxUint16 {
			return nil, fmt.Errorf("cannot index %s: its key %.200q is repeated or too long", s.Name, s.Key)
		}

		if err := m.add(ctx, place, s); err != nil {
			return nil, err
		}
	}

	slices.Sort(m.added)
	return m, nil
}

// add puts a database in the next place.
func (m *merge) add(ctx context.Context, place int, s Source) error {
	if m.old != nil {
		oldPlace, stays := m.old.Place(s.Key)
		if stays {
			m.moved[oldPlace] = place
			m.databases = append(m.databases, m.old.databases[oldPlace])
			return nil
		}
	}

	hashes, err := collect(ctx, s)
	for _, hash := range hashes {
		m.added = append(m.added, hash.withDatabase(place))
	}
	m.databases = append(m.databases, listed{key: s.Key, entries: uint64(len(hashes))})
	return err
}

// each calls use for all entries in ascending order.
func (m *merge) each(ctx context.Context, use func(entry)) error {
	added := m.added
	if m.old != nil {
		err := m.old.each(func(e entry) error {
			place, stays := m.moved[e.database()]
			if !stays {
				return nil
			}

			e = e.withDatabase(place)
			for len(added) > 0 && added[0] < e {
				use(added[0])
				added = added[1:]
			}
			use(e)
			return ctx.Err()
		})
		if err != nil {
			return err
		}
	}

	for _, e := range added {
		use(e)
	}
	return nil
}

// bucketBits returns the binary logarithm of the number of buckets.
func (m *merge) bucketBits() uint32 {
	var entries uint64
	for _, d := range m.databases {
		entries += d.entries
	}

	var bits uint32
	for entries>>bits > bucketEntries && bits < maxBits {
		bits++
	}
	return bits
}

func (m *merge) write(ctx context.Context, w io.Writer) error {
	bits := m.bucketBits()
	out := bufio.NewWriter(w) // Flush returns the first error
	out.Write(encodeHead(bits, m.databases))

	slots := make([]slot, 1<<bits)
	var data []byte
	err := m.each(ctx, func(e entry) {
		data = binary.LittleEndian.AppendUint64(data[:0], uint64(e))
		out.Write(data)

		s := &slots[e.bucket(bits)]
		s.count++
		s.checksum = crc32.Update(s.checksum, castagnoli, data)
	})
	if err != nil {
		return err
	}

	var first uint64
	for number, s := range slots {
		s.first = first
		first += uint64(s.count)

		data = s.append(data[:0], uint64(number))
		out.Write(data)
	}
	return out.Flush()
}
