package assembly

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"mirrornet/pkg/genomedb"
)

// sequenceIndex finds sequences by ID or name, and caches them.
type sequenceIndex struct {
	db       *genomedb.Database
	systems  *coordSystems
	circular map[int64]bool // by seq_region_id

	mu        sync.Mutex // guards the fields below
	sequences map[int64]*Sequence
	names     map[nameKey]*Sequence // nil for an unknown name
	marks     map[int64]marks       // by seq_region_id
}

// maxSequences limits the sequences and the names that an Assembly caches.
const maxSequences = 20_000

func (ix *sequenceIndex) withID(ctx context.Context, id int64) (*Sequence, error) {
	ix.mu.Lock()
	s := ix.sequences[id]
	ix.mu.Unlock()
	if s != nil {
		return s, nil
	}
	err := ix.db.Each(ctx, `SELECT name, length, coord_system_id FROM {seq_region} WHERE seq_region_id = ?`, []any{id},
		func(scan func(...any) error) error {
			var system int64
			s = &Sequence{ID: id}
			if err := scan(&s.Name, &s.Length, &system); err != nil {
				return err
			}
			s.System = ix.systems.byID[system]
			return nil
		})
	if err != nil {
		return nil, err
	}
	if s == nil || s.System == nil {
		return nil, fmt.Errorf("assembly of %s: seq_region_id %d: %w", ix.db.Name, id, ErrNoSequence)
	}
	return ix.remember(s), nil
}

// remember caches s. If the sequence is already cached, it returns the cached one.
func (ix *sequenceIndex) remember(s *Sequence) *Sequence {
	ix.mu.Lock()
	defer ix.mu.Unlock()
	if kept := ix.sequences[s.ID]; kept != nil {
		return kept
	}
	if len(ix.sequences) >= maxSequences {
		clear(ix.sequences)
	}
	s.circular = ix.circular[s.ID]
	ix.sequences[s.ID] = s
	return s
}

// toplevel reports whether s is a top-level sequence.
func (ix *sequenceIndex) toplevel(ctx context.Context, s *Sequence) (bool, error) {
	m, err := ix.marksOf(ctx, s)
	return m.toplevel, err
}

// marks are sequence attributes that are read on demand, because large assemblies have very many of them.
type marks struct{ toplevel, karyotype bool }

func (ix *sequenceIndex) marksOf(ctx context.Context, s *Sequence) (marks, error) {
	ix.mu.Lock()
	m, ok := ix.marks[s.ID]
	ix.mu.Unlock()
	if ok || !ix.db.HasTable("seq_region_attrib") {
		return m, nil
	}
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
	if err != nil {
		return m, err
	}
	ix.mu.Lock()
	if len(ix.marks) >= maxSequences {
		clear(ix.marks)
	}
	ix.marks[s.ID] = m
	ix.mu.Unlock()
	return m, nil
}
