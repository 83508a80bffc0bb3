package variation

import (
	"context"
	"fmt"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/lists"
)

// SetNames returns the short names of variant sets by ID. A missing short name is "".
func (r *Reader) SetNames(ctx context.Context) (map[int64]string, error) {
	names := map[int64]string{}
	return names, r.DB.Each(ctx, `SELECT s.variation_set_id, COALESCE(a.value, '') FROM {variation_set} s
		LEFT JOIN {attrib} a ON a.attrib_id = s.short_name_attrib_id`, nil, func(scan func(...any) error) error {
		var id int64
		var name string
		err := scan(&id, &name)
		names[id] = name
		return err
	})
}

// SetsOf returns the IDs of the sets that contain each variant, directly or through a subset.
func (r *Reader) SetsOf(ctx context.Context, kind SiteKind, variants []int64) (map[int64][]int64, error) {
	sets, parents := map[int64][]int64{}, map[int64][]int64{}
	if !r.DB.HasTable("variation_set_" + string(kind)) {
		return sets, nil
	}
	query := fmt.Sprintf("SELECT %[1]s_id, variation_set_id FROM {variation_set_%[1]s} WHERE %[1]s_id IN (%%s)", kind)
	if err := genomedb.EachOf(ctx, r.DB, query, nil, variants, groupPairs(sets)); err != nil || len(sets) == 0 {
		return sets, err
	}
	err := r.DB.Each(ctx, "SELECT variation_set_sub, variation_set_super FROM {variation_set_structure}", nil,
		groupPairs(parents))
	for variant, list := range sets {
		for i := 0; i < len(list); i++ { // the list grows during the loop
			for _, parent := range parents[list[i]] {
				list = lists.AppendNew(list, parent)
			}
		}
		sets[variant] = list
	}
	return sets, err
}

// groupPairs returns a row reader that groups the second column by the first.
func groupPairs(groups map[int64][]int64) func(scan func(...any) error) error {
	return func(scan func(...any) error) error {
		var key, value int64
		err := scan(&key, &value)
		groups[key] = append(groups[key], value)
		return err
	}
}
