package variation

import (
	"context"
	"maps"
	"slices"

	"mirrornet/pkg/genome/genomedb"
)

// chipSets names the parent set of all genotyping chips.
const chipSets = "Genotyping chip variants"

// Chips lists the genotyping chips that have variants, by variant ID.
func (r *Reader) Chips(ctx context.Context, variants []int64) (map[int64][]string, error) {
	out := map[int64][]string{}
	err := genomedb.EachOf(ctx, r.DB, `SELECT m.variation_id, s.name FROM {variation_set_variation} m
		JOIN {variation_set} s ON s.variation_set_id = m.variation_set_id
		JOIN {variation_set_structure} t ON t.variation_set_sub = s.variation_set_id
		JOIN {variation_set} o ON o.variation_set_id = t.variation_set_super
		WHERE o.name = ? AND m.variation_id IN (%s) ORDER BY s.name, s.variation_set_id`, []any{chipSets}, variants,
		func(scan func(...any) error) error {
			var variant int64
			var name *string
			if err := scan(&variant, &name); err != nil || name == nil {
				return err
			}
			out[variant] = append(out[variant], *name)
			return nil
		})
	return out, err
}

// keys are the keys of a map, in order.
func keys[T any](m map[int64]T) []int64 { return slices.Sorted(maps.Keys(m)) }
