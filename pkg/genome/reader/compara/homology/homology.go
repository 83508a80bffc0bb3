// Package homology reads the orthologues and paralogues of a gene from a compara database.
//
// All homologies of a gene are read and cached together, so requests with different filters share them.
//
// A [Reader] gives those of many genes in one other species. It also reads the rows of Ensembl's homology files.
package homology

import (
	"cmp"
	"context"
	"encoding/binary"
	"maps"
	"slices"

	"mirrornet/pkg/genome/reader/compara"
)

// The methods that produce homologies, as in method_link.
const (
	Orthologues = "ENSEMBL_ORTHOLOGUES"
	Paralogues  = "ENSEMBL_PARALOGUES"
	Projections = "ENSEMBL_PROJECTIONS"
)

// Homology is a pair of related genes. Unknown values are nil. Callers must not modify it.
type Homology struct {
	ID             int64
	Type           string // ortholog_one2one, within_species_paralog …
	Method         string
	Ancestor       *compara.Clade // where the genes diverged
	Source, Target Side

	// DN and DS are nil if the synonymous rate is saturated.
	N, S, DN, DS, LogLikelihood   *float64
	GeneOrder, GenomeCoverage     *float64 // percentages
	TreeCompliant, HighConfidence *float64 // 0 or 1

	analysis int64
	genomes  []int64 // that the analysis compared
}

// Side is one row of a homology's pairwise alignment.
type Side struct {
	*compara.Member
	Cigar              string  // may be empty
	Identity, Positive float64 // percentages of the member's residues
}

// Filter selects homologies. The zero value selects all.
type Filter struct {
	Method  string
	Genomes map[int64]bool // IDs of the target genomes
}

func (f Filter) accepts(h *Homology) bool {
	source := h.Source.Genome.ID
	switch {
	case f.Method != "" && f.Method != h.Method:
		return false
	case f.Genomes == nil:
		return true
	case h.Method != Orthologues: // as on the Perl server, a target excludes paralogues between species
		return f.Genomes[source] && slices.Equal(h.genomes, []int64{source})
	}
	i := slices.Index(h.genomes, source)
	return len(h.genomes) == 2 && i >= 0 && f.Genomes[h.genomes[1-i]]
}

// Of returns a member's homologies. The member is the source of each.
//
// The order imitates the query plans of the Perl server's database. If the filter selects few genomes, the list is
// sorted by pair of species. Otherwise it is in storage order, which no key expresses.
func Of(ctx context.Context, db *compara.DB, member int64, f Filter) (list []*Homology, err error) {
	type key int64
	all, err := compara.Cached(ctx, db, key(member), func(ctx context.Context) ([]*Homology, int64, error) {
		return read(ctx, db, []int64{member}, 0)
	})
	for _, h := range all {
		if f.accepts(h) {
			list = append(list, h)
		}
	}
	if f.Genomes != nil && 10*len(f.Genomes) <= len(all) {
		slices.SortStableFunc(list, func(a, b *Homology) int { return cmp.Compare(a.analysis, b.analysis) })
	}
	return list, err
}

// Sequences returns the sequences of both sides of the homologies. If cds is set, proteins have their coding DNA.
func Sequences(ctx context.Context, db *compara.DB, list []*Homology, cds bool) (compara.Sequences, error) {
	type key struct {
		ids string
		cds bool
	}
	ids := make([]byte, 0, 8*len(list))
	for _, h := range list {
		ids = binary.AppendVarint(ids, h.ID)
	}
	return compara.Cached(ctx, db, key{string(ids), cds}, func(ctx context.Context) (compara.Sequences, int64, error) {
		members := map[*compara.Member]bool{}
		for _, h := range list {
			members[h.Source.Member], members[h.Target.Member] = true, true
		}
		return db.Sequences(ctx, slices.Collect(maps.Keys(members)), cds)
	})
}
