package assembly

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb/sqltext"
)

// allSequences holds the table seq_region. A nil one finds nothing.
type allSequences struct {
	byID   []*Sequence          // sorted
	byName map[string]*Sequence // by the folded name; nil if several sequences have it
}

// listedSize estimates the bytes of a sequence in allSequences, with a short name.
const listedSize = 128

func (ix *sequenceIndex) readAll(ctx context.Context) (*allSequences, int64, error) {
	all := &allSequences{}
	var names, system int64
	var row Sequence

	err := ix.db.Each(ctx, `SELECT seq_region_id, name, length, coord_system_id FROM {seq_region} WHERE name IS NOT NULL
		ORDER BY seq_region_id`, nil, func(scan func(...any) error) error {
		if err := scan(&row.ID, &row.Name, &row.Length, &system); err != nil {
			return err
		}

		row.System, row.circular = ix.systems.byID[system], ix.circular[row.ID]
		if row.System != nil {
			all.byID = append(all.byID, new(row))
			names += int64(len(row.Name))
		}
		return nil
	})

	all.byName = make(map[string]*Sequence, len(all.byID))
	for _, s := range all.byID {
		name := sqltext.FoldASCII(s.Name)
		if _, taken := all.byName[name]; taken {
			s = nil
		}
		all.byName[name] = s
	}
	return all, listedSize*int64(len(all.byID)) + names, err
}

func (all *allSequences) withID(id int64) *Sequence {
	if all == nil {
		return nil
	}

	i, found := slices.BinarySearchFunc(all.byID, id, func(s *Sequence, id int64) int { return cmp.Compare(s.ID, id) })
	if !found {
		return nil
	}
	return all.byID[i]
}

// named returns the sequence that has exactly this name, if no other has it in any case. All choices between sequences
// are left to [sequenceIndex.find].
func (all *allSequences) named(name string, system *CoordSystem) *Sequence {
	if all == nil {
		return nil
	}

	s := all.byName[sqltext.FoldASCII(name)]
	if s == nil || s.Name != name {
		return nil
	}
	if system != nil && s.System != system {
		return nil
	}
	return s
}
