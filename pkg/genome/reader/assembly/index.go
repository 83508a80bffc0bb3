package assembly

import (
	"context"
	"fmt"
	"strings"
	"unsafe"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
)

// sequenceIndex finds sequences by ID or name, and caches them.
type sequenceIndex struct {
	db       *genomedb.Database
	systems  *coordSystems
	circular map[int64]bool // by seq_region_id

	byID   *memory.LRU[sequenceKey] // of *Sequence
	byName *memory.LRU[nameKey]     // of *Sequence, which is nil for an unknown name
	table  *genomedb.WholeTable[allSequences]
}

// sequenceKey is the cache key of a sequence. A sequence points to a coordinate system of one Assembly, and [New] can
// make several for a database.
type sequenceKey struct {
	index *sequenceIndex
	id    int64
}

func newSequenceIndex(db *genomedb.Database, systems *coordSystems, circular map[int64]bool) *sequenceIndex {
	ix := &sequenceIndex{db: db, systems: systems, circular: circular,
		byID: genomedb.CacheOf[sequenceKey](db), byName: genomedb.CacheOf[nameKey](db)}

	ix.table = &genomedb.WholeTable[allSequences]{DB: db, Count: `SELECT COUNT(*) FROM {seq_region}`,
		RowSize: listedSize, Read: ix.readAll}
	return ix
}

func (ix *sequenceIndex) withID(ctx context.Context, id int64) (*Sequence, error) {
	cached, ok := ix.byID.Lookup(sequenceKey{ix, id})
	if ok {
		return cached.(*Sequence), nil
	}

	listed := ix.table.Get(ctx).withID(id)
	if listed != nil {
		return listed, nil
	}

	s := &Sequence{ID: id}
	err := ix.db.Each(ctx, `SELECT name, length, coord_system_id FROM {seq_region} WHERE seq_region_id = ?`, []any{id},
		func(scan func(...any) error) error {
			var system int64
			if err := scan(&s.Name, &s.Length, &system); err != nil {
				return err
			}
			s.System = ix.systems.byID[system]
			return nil
		})
	if err != nil {
		return nil, err
	}
	if s.System == nil {
		return nil, fmt.Errorf("assembly of %s: seq_region_id %d: %w", ix.db.Name, id, ErrNoSequence)
	}
	return ix.remember(s), nil
}

// remember caches s. If the sequence is already cached, it returns the cached one.
func (ix *sequenceIndex) remember(s *Sequence) *Sequence {
	key := sequenceKey{ix, s.ID}
	cached, ok := ix.byID.Lookup(key)
	if ok {
		return cached.(*Sequence)
	}

	s.circular = ix.circular[s.ID]
	ix.byID.Add(key, s, s.size())
	return s
}

// size returns the bytes that s takes in memory.
func (s *Sequence) size() int64 {
	if s == nil {
		return 0
	}
	return int64(unsafe.Sizeof(*s)) + int64(len(s.Name))
}

// toplevel reports whether s is a top-level sequence.
func (ix *sequenceIndex) toplevel(ctx context.Context, s *Sequence) (bool, error) {
	m, err := ix.marksOf(ctx, s)
	return m.toplevel, err
}

// marks are sequence attributes that are read on demand, because large assemblies have very many of them.
type marks struct{ toplevel, karyotype bool }

func (ix *sequenceIndex) marksOf(ctx context.Context, s *Sequence) (marks, error) {
	if !ix.db.HasTable("seq_region_attrib") {
		return marks{}, nil
	}

	type marksKey int64
	return genomedb.Cached(ctx, ix.db, marksKey(s.ID), func(ctx context.Context) (marks, int64, error) {
		var m marks
		err := ix.db.Each(ctx, `SELECT t.code FROM {seq_region_attrib} s
			JOIN {attrib_type} t ON t.attrib_type_id = s.attrib_type_id
			WHERE s.seq_region_id = ? AND t.code IN ('toplevel', 'karyotype_rank')`, []any{s.ID},
			func(scan func(...any) error) error {
				var code string
				err := scan(&code)
				m.toplevel = m.toplevel || strings.EqualFold(code, "toplevel")
				m.karyotype = m.karyotype || strings.EqualFold(code, "karyotype_rank")
				return err
			})
		return m, 0, err
	})
}
