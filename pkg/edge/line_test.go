package edge_test

import (
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/testkit/rig"
	"mirrornet/pkg/region"
)

// linePositions places the regions on a line. Distances are round-trip times in milliseconds.
var linePositions = map[region.Name]int{"europe": 0, "useast": 80, "asia": 200, "oceania": 280}

// lineDistance returns the round-trip time between a server and a position, in milliseconds.
func lineDistance(server string, position int) int {
	d := linePositions[rig.RegionOf(server)] - position
	return max(d, -d, 1)
}

// mapLine puts those regions on the map. The parent of oceania is asia, and misses may take a shield.
func mapLine(n *rig.Network) {
	for name, position := range linePositions {
		n.ChangeRegion(name, func(r *region.Region) { r.Location, _ = geo.At(10, float64(position)/2) })
	}

	n.ChangeRegion("oceania", func(r *region.Region) { r.Parent = "asia" })
	n.Configure(func(c *edge.Config) { c.ShieldDetour = 50 * time.Millisecond })
}

// startLine starts nodes that believe in those distances, although their links take no time.
func startLine(t *testing.T, n *rig.Network, option rig.Option, names ...string) {
	mapLine(n)
	n.Origin("origin", rig.After(pathLatency, servePath))
	n.Configure(func(c *edge.Config) { c.WarmStart = edge.WarmStart{Time: 10 * time.Second, Bytes: 8 << 20} }, option)

	for _, name := range names {
		addToLine(n, name).WarmUp(t.Context(), nil)
	}
}

func addToLine(n *rig.Network, name string, options ...rig.Option) *rig.Edge {
	e := n.Edge(name, options...)

	for _, other := range n.Nodes() {
		way := measured(health.Serving, lineDistance(name, linePositions[other.Region]))
		e.SeeStatus(other.Name, way)
		other.SeeStatus(name, way)
	}
	return e
}

func measured(state health.State, milliseconds int) health.TargetStatus {
	return health.TargetStatus{State: state, RTT: time.Duration(milliseconds) * time.Millisecond}
}

// placeOrigins lets each node measure its nearest origin, and waits until the results have spread.
func placeOrigins(n *rig.Network, positions ...int) {
	for _, e := range n.Nodes() {
		nearest := math.MaxInt
		for _, p := range positions {
			nearest = min(nearest, lineDistance(e.Name, p))
		}
		e.SeeStatus("origin", measured(health.Serving, nearest))
	}
	time.Sleep(1100 * time.Millisecond)
}

const pathLatency = time.Millisecond

// servePath begins each body with its path.
func servePath(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "max-age=60")
	if strings.HasPrefix(r.URL.Path, "/vary") {
		w.Header().Set("Vary", "Accept-Language")
	}

	io.WriteString(w, r.URL.Path+r.Header.Get("Accept-Language"))
	if strings.HasPrefix(r.URL.Path, "/large") {
		w.Write(noise[:20<<10])
	}
}

// getPath checks that a client gets the response of servePath.
func getPath(t *testing.T, e *rig.Edge, target string, fields ...string) *rig.Response {
	t.Helper()

	w := e.From(outsider).Get(target, fields...)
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
