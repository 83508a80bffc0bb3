package regulation

import (
	"context"
	"strings"
)

// Profile is a binding matrix with its elements.
type Profile struct {
	StableID, Name string
	Source         string   // the method that found it
	Threshold      *float64 // minimum score of a motif
	Complexes      []string // the factors, or complexes of them, that bind
	Frequencies    Elements
}

// Profile returns the binding matrix with a stable ID, or nil.
func (r *Reader) Profile(ctx context.Context, stableID string) (*Profile, error) {
	var id int64
	var p *Profile
	err := r.DB.Each(ctx, "SELECT binding_matrix_id, stable_id, name, source, threshold FROM {binding_matrix} WHERE "+
		"stable_id = ?",
		[]any{strings.TrimRight(stableID, " ")}, func(scan func(...any) error) error {
			p = &Profile{Complexes: []string{}}
			return scan(&id, &p.StableID, &p.Name, &p.Source, &p.Threshold)
		})
	if err != nil || p == nil {
		return nil, err
	}

	err = r.DB.Each(ctx, "SELECT position, nucleotide, frequency FROM {binding_matrix_frequencies} WHERE "+
		"binding_matrix_id = ? ORDER BY position",
		[]any{id}, func(scan func(...any) error) error {
			var position int
			var base string
			var frequency float64
			if err := scan(&position, &base, &frequency); err != nil {
				return err
			}

			i := strings.Index(Bases, base)
			if position == len(p.Frequencies)+1 {
				p.Frequencies = append(p.Frequencies, [4]float64{})
			}
			if i >= 0 && position == len(p.Frequencies) {
				p.Frequencies[position-1][i] = frequency
			}
			return nil
		})
	if err != nil {
		return nil, err
	}

	return p, r.DB.Each(ctx, `SELECT c.display_name FROM {binding_matrix_transcription_factor_complex} l
		JOIN {transcription_factor_complex} c ON c.transcription_factor_complex_id = l.transcription_factor_complex_id
		WHERE l.binding_matrix_id = ? ORDER BY c.transcription_factor_complex_id`, []any{id},
		func(scan func(...any) error) error {
			var name string
			err := scan(&name)
			p.Complexes = append(p.Complexes, name)
			return err
		})
}
