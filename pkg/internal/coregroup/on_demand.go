package coregroup

import "context"

type onDemandKey struct{}

// OnDemand returns the context of a request to an origin that loads data when a request needs it. Such an origin holds
// whatever earlier requests have needed, and its answers must not depend on that.
func OnDemand(ctx context.Context) context.Context {
	return context.WithValue(ctx, onDemandKey{}, true)
}

// IsOnDemand reports whether a context derives from [OnDemand].
func IsOnDemand(ctx context.Context) bool { return ctx.Value(onDemandKey{}) != nil }

// UnsearchedExons, followed by a production name, is what a request's trace wants if an unknown ID might be among the
// deferred exons of that species.
const UnsearchedExons = "unsearched-exons:"
