package variation

import (
	"context"

	"mirrornet/pkg/genome/reader/variantstore"
)

// AnyName returns the name of one variant, or "". The same data gives the same name.
func (r *Reader) AnyName(ctx context.Context) (name string, err error) {
	if r.fromFile() {
		return r.file().AnyName(ctx)
	}

	store, err := variantstore.Of(ctx, r.DB)
	if err != nil {
		return "", err
	}
	if store.Features != nil {
		first, err := store.Features.First(ctx)
		return first.Name, err
	}

	const query = "SELECT COALESCE(variation_name, '') FROM {variation_feature} ORDER BY variation_feature_id LIMIT 1"
	err = r.DB.Each(ctx, query, nil, func(scan func(...any) error) error { return scan(&name) })
	return name, err
}
