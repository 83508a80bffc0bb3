package sources_test

import (
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// startMirrors starts the mirrors a and b, and nodes with real health checks.
func startMirrors(n *rig.Network, kind edgetest.MirrorKind, option rig.Option, nodes ...node) (a,
	b *edgetest.FakeMirror) {
	a, b = edgetest.NewFakeMirror(kind), edgetest.NewFakeMirror(kind)
	n.Publish(a.Catalogue)
	n.Server("a").Handle(a.ServeHTTP)
	n.Server("b").Handle(b.ServeHTTP)

	startProbing(n, option, nodes...)
	return a, b
}
