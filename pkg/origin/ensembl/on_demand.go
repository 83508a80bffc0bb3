package ensembl

import (
	"context"

	"mirrornet/pkg/genome/reader/feature"
)

// Loadable returns the production names of the species that an origin can load in a division.
type Loadable func(ctx context.Context, division string) ([]string, error)

// In calls l, unless it is nil. The caller must not change the names.
func (l Loadable) In(ctx context.Context, division string) ([]string, error) {
	if l == nil {
		return nil, nil
	}
	return l(ctx, division)
}

// OnDemand reports whether the origin loads data when a request needs it. Such an origin holds whatever earlier
// requests have needed, and its answers must not depend on that.
func (c Call) OnDemand() bool { return c.Loadable != nil }

// Finder returns the finder of stable IDs for the request.
func (c Call) Finder() *feature.Finder {
	return &feature.Finder{Genome: c.Genome, OnDemand: c.OnDemand()}
}
