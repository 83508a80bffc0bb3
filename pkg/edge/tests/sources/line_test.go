package sources_test

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// placeOrigins lets each node measure its nearest origin, and waits until the results have spread.
func placeOrigins(n *rig.Network, positions ...int) {
	for _, e := range n.Nodes() {
		nearest := math.MaxInt
		for _, p := range positions {
			nearest = min(nearest, edgetest.LineDistance(e.Name, p))
		}
		e.SeeStatus("origin", edgetest.Measured(health.Serving, nearest))
	}
	time.Sleep(1100 * time.Millisecond)
}

// getPath checks that a client gets the response of servePath.
func getPath(t *testing.T, e *rig.Edge, target string, fields ...string) *rig.Response {
	t.Helper()

	w := e.From(edgetest.Outsider).Get(target, fields...)
	if w.Status != 200 || !strings.HasPrefix(w.Body, target) {
		t.Errorf("%s at %s: got %v, want its path", target, e.Name, w)
	}
	return w
}

// fetchers returns the region of each request to the origin since the last call.
func fetchers(n *rig.Network) string {
	var regions []string
	for _, r := range n.Server("origin").Requests() {
		regions = append(regions, string(rig.RegionOf(r.From)))
	}

	slices.Sort(regions)
	return strings.Join(regions, " ")
}
