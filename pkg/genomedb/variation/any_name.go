package variation

import "context"

// AnyName returns the name of one variant, or "". The same data gives the same name.
func (r *Reader) AnyName(ctx context.Context) (name string, err error) {
	if r.fromFile() {
		return r.file().AnyName(ctx)
	}

	const query = "SELECT variation_name FROM {variation_feature} ORDER BY variation_feature_id LIMIT 1"
	err = r.DB.Each(ctx, query, nil, func(scan func(...any) error) error { return scan(&name) })
	return name, err
}
