// Package optional makes pointers for values that may be absent. JSON shows a nil pointer as null.
package optional

import "mirrornet/pkg/origin/ensembl"

// NonZero returns nil for the zero value.
func NonZero[T comparable](v T) *T {
	var zero T
	if v == zero {
		return nil
	}
	return &v
}

// Query returns a query parameter, or nil if the request lacks it.
func Query(c ensembl.Call, name string) *string {
	if !c.Query.Has(name) {
		return nil
	}
	return new(c.Query.Get(name))
}
