package regulation

import (
	"context"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/scan"
	"mirrornet/pkg/util/lists"
)

// Motif is a transcription factor binding site.
type Motif struct {
	assembly.Located
	StableID string // may be empty
	Score    float64
	Matrix   *Matrix
	// Epigenomes lists the epigenomes in which the binding was observed.
	Epigenomes []string

	id, matrix int64
}

// Matrix is the binding matrix of a transcription factor.
type Matrix struct {
	StableID string
	// Complexes are the factors, or complexes of them, that bind.
	Complexes []string
	Term      string // Sequence Ontology term of the binding sites
}

// Motifs collects the results of EachMotif.
func (r *Reader) Motifs(ctx context.Context, s assembly.Slice) (list []*Motif, err error) {
	err = r.EachMotif(ctx, s, func(m *Motif) error {
		list = append(list, m)
		return nil
	})
	return list, err
}

// EachMotif calls each for every motif on a slice, in position order. No query is open during a call.
func (r *Reader) EachMotif(ctx context.Context, s assembly.Slice, each func(*Motif) error) error {
	places, err := r.Assembly.Places(ctx, s, r.DB, "motif_feature")
	if err != nil {
		return err
	}

	q := scan.Query{Select: `SELECT x.motif_feature_id, x.binding_matrix_id, x.seq_region_start, x.seq_region_end,
		x.seq_region_strand,
		x.score, COALESCE(x.stable_id, '') FROM {motif_feature} x WHERE `, Key: "motif_feature_id"}

	for _, p := range places {
		if p.Maps() {
			continue
		}
		err := scan.Rows(ctx, r.DB, p, q, func(scanRow func(...any) error) (m *Motif, at scan.Position, keep bool,
			err error) {
			m = &Motif{}
			var strand int
			var score *float64
			if err := scanRow(&m.id, &m.matrix, &at.Start, &at.End, &strand, &score, &m.StableID); err != nil {
				return nil, at, false, err
			}

			at.Key = m.id
			if score == nil {
				return nil, at, false, genomedb.Refuse("Must supply a -score parameter")
			}
			m.Score = *score
			m.Located, keep = p.Carry(at.Start, at.End, strand)
			return m, at, keep && m.Start <= s.End && m.End >= s.Start, nil
		}, func(batch []*Motif) error {
			if err := r.describe(ctx, batch); err != nil {
				return err
			}
			return lists.Each(batch, each)
		})
		if err != nil {
			return err
		}
	}

	return nil
}

// describe adds matrices and epigenomes to motifs.
func (r *Reader) describe(ctx context.Context, all []*Motif) error {
	matrices, err := r.matrices(ctx, all)
	if err != nil {
		return err
	}
	for _, m := range all {
		m.Matrix = matrices[m.matrix]
		if m.Matrix == nil {
			return genomedb.Refuse("Must supply a -binding_matrix parameter")
		}
	}
	return r.epigenomes(ctx, all)
}

// matrices loads the matrices of motifs.
func (r *Reader) matrices(ctx context.Context, all []*Motif) (map[int64]*Matrix, error) {
	out := map[int64]*Matrix{}
	var ids []int64
	for _, m := range all {
		if _, seen := out[m.matrix]; !seen {
			out[m.matrix] = nil
			ids = append(ids, m.matrix)
		}
	}

	err := genomedb.EachOf(ctx, r.DB,
		"SELECT binding_matrix_id, stable_id FROM {binding_matrix} WHERE binding_matrix_id IN (%s)", nil, ids,
		func(scan func(...any) error) error {
			var id int64
			m := &Matrix{Term: "TF_binding_site"}
			err := scan(&id, &m.StableID)
			out[id] = m
			return err
		})
	if err != nil {
		return nil, err
	}

	err = genomedb.EachOf(ctx, r.DB,
		`SELECT l.binding_matrix_id, c.display_name FROM {binding_matrix_transcription_factor_complex} l
		JOIN {transcription_factor_complex} c ON c.transcription_factor_complex_id = l.transcription_factor_complex_id
		WHERE l.binding_matrix_id IN (%s) ORDER BY l.binding_matrix_id, c.transcription_factor_complex_id`, nil, ids,
		func(scan func(...any) error) error {
			var id int64
			var name string
			if err := scan(&id, &name); err != nil {
				return err
			}
			if m := out[id]; m != nil {
				m.Complexes = append(m.Complexes, name)
			}
			return nil
		})
	if err != nil {
		return nil, err
	}

	return out, r.matrixTerms(ctx, ids, out)
}

// matrixTerms sets the term of each matrix whose transcription factors all have the same term.
func (r *Reader) matrixTerms(ctx context.Context, ids []int64, out map[int64]*Matrix) error {
	terms := map[int64]string{}
	err := genomedb.EachOf(ctx, r.DB,
		`SELECT DISTINCT l.binding_matrix_id, COALESCE(t.so_term, '') FROM {binding_matrix_transcription_factor_complex} l
		JOIN {transcription_factor_complex_composition} o
		ON o.transcription_factor_complex_id = l.transcription_factor_complex_id
		JOIN {transcription_factor} f ON f.transcription_factor_id = o.transcription_factor_id
		JOIN {feature_type} t ON t.feature_type_id = f.feature_type_id
		WHERE l.binding_matrix_id IN (%s)`, nil, ids,
		func(scan func(...any) error) error {
			var id int64
			var term string
			if err := scan(&id, &term); err != nil {
				return err
			}
			if was, seen := terms[id]; seen && was != term {
				term = "TF_binding_site"
			}
			terms[id] = term
			return nil
		})
	for id, term := range terms {
		if m := out[id]; m != nil && term != "" {
			m.Term = term
		}
	}
	return err
}

// epigenomes fills in Motif.Epigenomes.
func (r *Reader) epigenomes(ctx context.Context, all []*Motif) error {
	if !r.DB.HasTable("motif_feature_regulatory_feature") {
		return nil
	}
	byID, ids := map[int64][]*Motif{}, []int64{}
	for _, m := range all {
		if byID[m.id] == nil {
			ids = append(ids, m.id)
		}
		byID[m.id] = append(byID[m.id], m)
	}
	return genomedb.EachOf(ctx, r.DB,
		`SELECT DISTINCT l.motif_feature_id, e.epigenome_id, e.short_name FROM {motif_feature_regulatory_feature} l
		JOIN {epigenome} e ON e.epigenome_id = l.epigenome_id
		WHERE l.motif_feature_id IN (%s) AND l.has_matching_Peak = 1 ORDER BY l.motif_feature_id, e.epigenome_id`, nil, ids,
		func(scan func(...any) error) error {
			var id, epigenome int64
			var name string
			if err := scan(&id, &epigenome, &name); err != nil {
				return err
			}
			for _, m := range byID[id] {
				m.Epigenomes = append(m.Epigenomes, name)
			}
			return nil
		})
}
