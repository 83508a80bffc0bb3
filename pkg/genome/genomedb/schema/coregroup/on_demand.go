package coregroup

import "context"

// A Lister returns the production names of the species that can be loaded in a division.
type Lister = func(ctx context.Context, division string) ([]string, error)

type onDemandKey struct{}

// OnDemand returns the context of a request to an origin that loads data when a request needs it. Such an origin holds
// whatever earlier requests have needed, and its answers must not depend on that.
func OnDemand(ctx context.Context, loadable Lister) context.Context {
	return context.WithValue(ctx, onDemandKey{}, loadable)
}

// Loadable returns the production names that the origin offers in a division. The caller must not change them.
func Loadable(ctx context.Context, division string) ([]string, error) {
	list, offers := ctx.Value(onDemandKey{}).(Lister)
	if !offers {
		return nil, nil
	}
	return list(ctx, division)
}

// IsOnDemand reports whether a context derives from [OnDemand].
func IsOnDemand(ctx context.Context) bool { return ctx.Value(onDemandKey{}) != nil }

// UnsearchedExons, followed by a production name, is what a request's trace wants if an unknown ID might be among the
// deferred exons of that species.
const UnsearchedExons = "unsearched-exons:"
