package alignment

import (
	"context"
	"math"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara"
)

// Method is an alignment method with its results.
type Method struct {
	Type  string // EPO, LASTZ_NET
	Class string // GenomicAlignTree.ancestral_alignment
	sets  []*Set
}

// Pairwise reports whether the method aligns two sequences.
func (m *Method) Pairwise() bool { return m.Class == "GenomicAlignBlock.pairwise_alignment" }

// InfersAncestors reports whether the inner nodes of the method's trees are ancestral sequences.
func (m *Method) InfersAncestors() bool { return strings.HasSuffix(m.Class, "ancestral_alignment") }

func (m *Method) storesTrees() bool { return strings.HasPrefix(m.Class, "GenomicAlignTree") }

// Set is the alignment of some genomes by one method: a row of method_link_species_set.
type Set struct {
	*Method
	id      int64
	group   string
	genomes []int64 // sorted
	longest int64   // upper bound of the bases in a fragment
}

// FindMethod returns the alignment method with a name, ignoring case.
func FindMethod(ctx context.Context, db *compara.DB, name string) (*Method, error) {
	type key string
	return compara.Cached(ctx, db, key(strings.Clone(name)), func(ctx context.Context) (*Method, int64, error) {
		return readMethod(ctx, db, name)
	})
}

func readMethod(ctx context.Context, db *compara.DB, name string) (m *Method, size int64, err error) {
	if err := db.Require("method_link", "method_link_species_set", "method_link_species_set_tag", "species_set",
		"species_set_header", "dnafrag", "genomic_align", "genomic_align_block"); err != nil {
		return nil, 0, err
	}

	m = new(Method)
	var id int64
	err = db.Each(ctx, "SELECT method_link_id, type, class FROM {method_link} WHERE type = ?", []any{name},
		func(scan func(...any) error) error { return scan(&id, &m.Type, &m.Class) })
	switch {
	case err != nil:
		return nil, 0, err
	case !strings.EqualFold(m.Type, name):
		return nil, 0, genomedb.Refuse("The method '%s' is not understood by this service", name)
	case !strings.HasPrefix(m.Class, "GenomicAlign"):
		return nil, 0, genomedb.Refuse("The method '%s' is not used for genome alignments", name)
	case strings.HasPrefix(m.Type, "CACTUS_HAL"):
		return nil, 0, genomedb.Refuse("The alignments of method '%s' are in HAL files, which this server cannot read. "+
			"Use another method, such as CACTUS_DB, EPO or LASTZ_NET", name)
	case m.storesTrees() && !db.HasTable("genomic_align_tree"):
		return nil, 0, db.Require("genomic_align_tree")
	}

	err = db.Each(ctx, `SELECT m.method_link_species_set_id, h.name, s.genome_db_id, COALESCE(t.value, '')
		FROM {method_link_species_set} m
		JOIN {species_set_header} h ON h.species_set_id = m.species_set_id
		JOIN {species_set} s ON s.species_set_id = m.species_set_id
		LEFT JOIN {method_link_species_set_tag} t
			ON t.method_link_species_set_id = m.method_link_species_set_id AND t.tag = 'max_align'
		WHERE m.method_link_id = ? ORDER BY m.method_link_species_set_id DESC, s.genome_db_id`, []any{id},
		func(scan func(...any) error) error {
			var genome int64
			var longest string
			s := &Set{Method: m}
			if err := scan(&s.id, &s.group, &genome, &longest); err != nil {
				return err
			}
			s.longest, _ = strconv.ParseInt(longest, 10, 64)
			if s.longest <= 0 {
				s.longest = math.MaxUint32
			}

			if len(m.sets) == 0 || m.sets[len(m.sets)-1].id != s.id {
				m.sets = append(m.sets, s)
			}
			s = m.sets[len(m.sets)-1]
			s.genomes, size = append(s.genomes, genome), size+64
			return nil
		})

	return m, size, err
}

// SetNamed returns the newest alignment of a species set group such as "mammals", or nil.
func (m *Method) SetNamed(group string) *Set {
	for _, s := range m.sets {
		if strings.EqualFold(strings.TrimPrefix(s.group, "collection-"), group) {
			return s
		}
	}
	return nil
}

// SetOf returns the alignment of exactly the genomes with these IDs, or nil.
func (m *Method) SetOf(genomes []int64) *Set {
	genomes = slices.Compact(slices.Sorted(slices.Values(genomes)))
	for _, s := range m.sets {
		if slices.Equal(s.genomes, genomes) {
			return s
		}
	}
	return nil
}
