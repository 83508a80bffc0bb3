package database

import (
	"context"
	"strings"
	"unsafe"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genome"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/regulation"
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

func (s *shared) loadRegulatory(ctx context.Context, at assembly.Slice) (*features[*annotation.Regulatory], int64,
	error) {
	all, err := s.funcgen.Features(ctx, at)

	f := &features[*annotation.Regulatory]{}
	for i, r := range all {
		if r.Type.Term == "epigenetically_modified_region" { // VEP ignores these
			continue
		}

		made := &annotation.Regulatory{
			Regulatory: effect.Regulatory{ID: r.StableID, Range: effect.Range{Start: int(r.Start), End: int(r.End)}},
			Type:       r.Type.Term,
		}
		f.add(made, placeOf(made.Start, made.End, int64(i)))
	}
	return f, int64(len(f.list)) * int64(unsafe.Sizeof(annotation.Regulatory{})+96), err
}

// Motifs implements [annotation.Source].
func (s *Source) Motifs(ctx context.Context, sequence string, start, end int) ([]*annotation.Motif, error) {
	return readTouching(ctx, s, &s.recent.motifs, sequence, start, end)
}

func (s *Source) loadMotifs(ctx context.Context, at assembly.Slice) (*features[*annotation.Motif], int64, error) {
	f := &features[*annotation.Motif]{}
	places, err := s.assembly.Places(ctx, at, s.funcgen.DB, "motif_feature")
	if err != nil {
		return nil, 0, err
	}

	for _, p := range places {
		if p.Maps() {
			continue
		}
		err := s.funcgen.DB.Each(ctx,
			`SELECT x.motif_feature_id, x.seq_region_start, x.seq_region_end, x.seq_region_strand,
				COALESCE(x.stable_id, ''), m.stable_id
			FROM {motif_feature} x JOIN {binding_matrix} m ON m.binding_matrix_id = x.binding_matrix_id WHERE`+p.Where(),
			p.Args(),
			func(scan func(...any) error) error {
				m := &annotation.Motif{}
				var id, start, end int64
				var strand int
				if err := scan(&id, &start, &end, &strand, &m.ID, &m.MatrixID); err != nil {
					return err
				}
				where, ok := p.Carry(start, end, strand)
				if !ok {
					return nil
				}
				m.Number = int(id)
				m.Range, m.Strand = effect.Range{Start: int(where.Start), End: int(where.End)}, where.Strand
				f.add(m, placeOf(m.Start, m.End, id))
				return nil
			})
		if err != nil {
			return nil, 0, err
		}
	}

	for _, m := range f.list {
		if err := s.describeMotif(ctx, at.On, m); err != nil {
			return nil, 0, err
		}
	}
	return f, int64(len(f.list)) * int64(unsafe.Sizeof(annotation.Motif{})+128), nil
}

// describeMotif adds a motif's matrix and bases.
func (s *Source) describeMotif(ctx context.Context, on *assembly.Sequence, m *annotation.Motif) error {
	matrix, err := s.matrix(ctx, m.MatrixID)
	if err != nil {
		return err
	}
	m.Matrix, m.Factors = matrix.Frequencies, matrix.Complexes

	text, err := s.bases(ctx, on, int64(m.Start), int64(m.End))
	if m.Strand < 0 {
		m.Sequence = string(genome.ReverseComplement([]byte(text)))
	} else {
		m.Sequence = strings.Clone(text) // the text is part of a longer one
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
