package genomedb

import (
	"maps"
	"slices"

	"mirrornet/pkg/genome/genomedb/idindex"
)

// idSearch holds what a search by stable ID needs to choose its databases.
type idSearch struct {
	index     *idindex.Index      // nil unless the source is a folder with an index
	indexed   []ranked            // by place in the index; zero if the database belongs to no species
	unindexed map[string][]ranked // by kind, in search order
}

// ranked is a database and the place of its species in the search order.
type ranked struct {
	db   *Database
	rank int
}

// openIDSearch opens a folder's index. A database that the index does not cover is asked for every ID.
func (r *Registry) openIDSearch() (err error) {
	s := &r.ids
	s.unindexed = map[string][]ranked{}

	if r.snapshot != nil && r.snapshot.Manifest.Index != nil && r.part == nil {
		s.index, err = idindex.Open(r.snapshot.Path(*r.snapshot.Manifest.Index))
		if err != nil {
			return err
		}
		s.indexed = make([]ranked, s.index.Len())
	}

	for rank, species := range r.searchOrder {
		for kind, db := range species.databases {
			place, covered := s.place(db)
			if covered {
				s.indexed[place] = ranked{db, rank}
			} else {
				s.unindexed[kind] = append(s.unindexed[kind], ranked{db, rank})
			}
		}
	}
	return nil
}

func (s *idSearch) place(db *Database) (int, bool) {
	if s.index == nil || db.Defers("exon") { // the index would deny its exons
		return 0, false
	}
	return s.index.Place(db.inFolder.summary.File.Path)
}

func (s *idSearch) close() error {
	if s.index == nil {
		return nil
	}
	return s.index.Close()
}

// SearchIDs calls search for each species' database of a kind that may hold some of the stable IDs, in the order of
// [Registry.SearchOrder]. search receives those IDs and must not modify them. It is sure to receive each ID that the
// database has in any case, version or alias. In a folder, an index rules out the other databases without opening
// them.
func (r *Registry) SearchIDs(kind string, ids []string, search func(db *Database, ids []string) error) error {
	kind = fold(kind)

	candidates, err := r.ids.candidates(kind, ids)
	if err != nil {
		return err
	}

	order := r.ids.unindexed[kind]
	if len(candidates) > 0 {
		order = slices.AppendSeq(slices.Clone(order), maps.Keys(candidates))
		slices.SortFunc(order, func(a, b ranked) int { return a.rank - b.rank })
	}

	for _, d := range order {
		asked, indexed := candidates[d]
		if !indexed {
			asked = ids
		}

		if err := search(d.db, asked); err != nil {
			return err
		}
	}
	return nil
}

// candidates groups IDs by the indexed databases of a kind that may hold them.
func (s *idSearch) candidates(kind string, ids []string) (map[ranked][]string, error) {
	if s.index == nil {
		return nil, nil
	}

	places, err := s.index.Lookup(ids)
	if err != nil {
		return nil, err
	}

	candidates := map[ranked][]string{}
	for i, id := range ids {
		for _, place := range places[i] {
			d := s.indexed[place]
			if d.db != nil && fold(d.db.Kind) == kind {
				candidates[d] = append(candidates[d], id)
			}
		}
	}
	return candidates, nil
}
