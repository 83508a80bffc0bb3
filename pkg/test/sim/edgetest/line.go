package edgetest

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/geo"
)

// LinePositions places the regions on a line. Distances are round-trip times in milliseconds.
var LinePositions = map[region.Name]int{"europe": 0, "useast": 80, "asia": 200, "oceania": 280}

// LineDistance returns the round-trip time between a server and a position, in milliseconds.
func LineDistance(server string, position int) int {
	d := LinePositions[rig.RegionOf(server)] - position
	return max(d, -d, 1)
}

// MapLine puts those regions on the map. The parent of oceania is asia, and misses may take a shield.
func MapLine(n *rig.Network) {
	for name, position := range LinePositions {
		n.ChangeRegion(name, func(r *region.Region) { r.Location, _ = geo.At(10, float64(position)/2) })
	}

	n.ChangeRegion("oceania", func(r *region.Region) { r.Parent = "asia" })
	n.Configure(func(c *rig.Config) { c.ShieldDetour = 50 * time.Millisecond })
}

// StartLine starts nodes that believe in those distances, although their links take no time.
func StartLine(t *testing.T, n *rig.Network, option rig.Option, names ...string) {
	MapLine(n)
	n.Origin("origin", rig.After(PathLatency, ServePath))
	n.Configure(func(c *rig.Config) { c.WarmStart = edge.WarmStart{Time: 10 * time.Second, Bytes: 8 << 20} }, option)

	for _, name := range names {
		addToLine(n, name).WarmUp(t.Context(), nil)
	}
}

func addToLine(n *rig.Network, name string, options ...rig.Option) *rig.Edge {
	e := n.Edge(name, options...)

	for _, other := range n.Nodes() {
		way := Measured(health.Serving, LineDistance(name, LinePositions[other.Region]))
		e.SeeStatus(other.Name, way)
		other.SeeStatus(name, way)
	}
	return e
}

func Measured(state health.State, milliseconds int) health.TargetStatus {
	return health.TargetStatus{State: state, RTT: time.Duration(milliseconds) * time.Millisecond}
}

const PathLatency = time.Millisecond

// ServePath begins each body with its path.
func ServePath(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "max-age=60")
	if strings.HasPrefix(r.URL.Path, "/vary") {
		w.Header().Set("Vary", "Accept-Language")
	}

	io.WriteString(w, r.URL.Path+r.Header.Get("Accept-Language"))
	if strings.HasPrefix(r.URL.Path, "/large") {
		w.Write(Noise[:20<<10])
	}
}

// JoinLater starts a node after the others have published their state. It returns how long the warm start took.
func JoinLater(t *testing.T, n *rig.Network, name string, options ...rig.Option) time.Duration {
	time.Sleep(time.Second)
	began := time.Now()
	addToLine(n, name, options...).WarmUp(t.Context(), nil)
	return time.Since(began)
}
