package database

import (
	"context"
	"unsafe"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/regulation"
)

func (s *shared) regulation() *genomedb.Database {
	if s.funcgen == nil {
		return nil
	}
	return s.funcgen.DB
}

// Regulatory implements [annotation.Source].
func (s *Source) Regulatory(ctx context.Context, sequence string, start, end int) ([]*annotation.Regulatory, error) {
	return readTouching(ctx, s, &s.recent.regulatory, sequence, start, end)
}

// loadRegulatory reads the features of the current build. VEP ignores epigenetically modified regions.
func (s *shared) loadRegulatory(ctx context.Context, at assembly.Slice) (*features[*annotation.Regulatory], int64,
	error) {
	f := &features[*annotation.Regulatory]{}
	err := s.eachFeature(ctx, at, "regulatory_feature", `COALESCE(t.so_term, '') FROM {regulatory_feature} x
		JOIN {regulatory_build} b ON b.regulatory_build_id = x.regulatory_build_id
		LEFT JOIN {feature_type} t ON t.feature_type_id = x.feature_type_id WHERE b.is_current <> 0 AND`,
		func(row *featureRow) {
			if row.kind == "epigenetically_modified_region" {
				return
			}

			r := &annotation.Regulatory{ID: row.id, Range: row.Range, Type: row.kind}
			f.add(r, placeOf(row.Start, row.End, row.key))
		})
	return f, int64(len(f.list)) * int64(unsafe.Sizeof(annotation.Regulatory{})+96), err
}

// Motifs implements [annotation.Source].
func (s *Source) Motifs(ctx context.Context, sequence string, start, end int) ([]*annotation.Motif, error) {
	rows, err := readTouching(ctx, s, &s.recent.motifs, sequence, start, end)
	if len(rows) == 0 || err != nil {
		return nil, err
	}

	// Most motifs of an interval touch no variant, so only these get their matrices and bases.
	list := make([]*annotation.Motif, len(rows))
	for i, row := range rows {
		list[i] = &annotation.Motif{ID: row.id, Range: row.Range, Strand: row.strand,
			Number: int(row.key), MatrixID: row.kind}
		if err := s.describeMotif(ctx, sequence, list[i]); err != nil {
			return nil, err
		}
	}
	return list, nil
}

func (s *shared) loadMotifs(ctx context.Context, at assembly.Slice) (*features[featureRow], int64, error) {
	f := &features[featureRow]{}
	err := s.eachFeature(ctx, at, "motif_feature", `m.stable_id FROM {motif_feature} x
		JOIN {binding_matrix} m ON m.binding_matrix_id = x.binding_matrix_id WHERE`,
		func(row *featureRow) { f.add(*row, placeOf(row.Start, row.End, row.key)) })
	return f, int64(cap(f.list)) * int64(unsafe.Sizeof(featureRow{})+56), err
}

// featureRow is a regulatory feature or a motif, mapped onto a sequence.
type featureRow struct {
	effect.Range
	strand int
	key    int64
	id     string
	kind   string // the Sequence Ontology term of a regulatory feature, or the matrix ID of a motif
}

// eachFeature calls use for each row of a table that overlaps an interval. The row is valid only during the call. rest
// is the query from the column of featureRow.kind up to the condition on the position.
func (s *shared) eachFeature(ctx context.Context, at assembly.Slice, table, rest string, use func(*featureRow)) error {
	places, err := s.assembly.Places(ctx, at, s.funcgen.DB, table)
	if err != nil {
		return err
	}

	var row featureRow
	var start, end, strand int64
	for _, p := range places {
		if p.Maps() {
			continue
		}

		query := "SELECT x." + table + "_id, x.seq_region_start, x.seq_region_end, x.seq_region_strand, " +
			"COALESCE(x.stable_id, ''), " + rest + p.Where()
		err := s.funcgen.DB.Each(ctx, query, p.Args(), func(scan func(...any) error) error {
			if err := scan(&row.key, &start, &end, &strand, &row.id, &row.kind); err != nil {
				return err
			}

			mapped, ok := p.Carry(start, end, int(strand))
			if ok {
				row.Range, row.strand = effect.Range{Start: int(mapped.Start), End: int(mapped.End)}, mapped.Strand
				use(&row)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// describeMotif adds a motif's matrix and bases.
func (s *Source) describeMotif(ctx context.Context, sequence string, m *annotation.Motif) error {
	matrix, err := s.matrix(ctx, m.MatrixID)
	if err != nil {
		return err
	}
	m.Matrix, m.Factors = matrix.Frequencies, matrix.Complexes

	m.Sequence, err = s.Bases(ctx, sequence, m.Start, m.End)
	if m.Strand < 0 {
		m.Sequence = string(bio.ReverseComplement([]byte(m.Sequence)))
	}
	return err
}

// matrix loads a binding matrix and converts its frequencies to weights.
func (s *shared) matrix(ctx context.Context, name string) (*regulation.Profile, error) {
	part, err := s.parts.Get(ctx, key{db: s.funcgen.DB, kind: matrices, text: name},
		func(ctx context.Context) (any, int64, error) {
			p, err := s.funcgen.Profile(ctx, name)
			if err != nil || p == nil {
				return &regulation.Profile{}, 0, err
			}
			p.Frequencies = p.Frequencies.Weights()
			return p, int64(len(p.Frequencies))*32 + 500, nil
		})
	if err != nil {
		return nil, err
	}
	return part.(*regulation.Profile), nil
}
