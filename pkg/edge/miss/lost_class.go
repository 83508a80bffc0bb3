package miss

import (
	"context"
	"slices"

	"mirrornet/pkg/transport/fetch"
)

// A region reports an endpoint class as lost although a standby with a later main release serves it, because most of
// that standby's responses would be refused. But a species that counts its releases apart may be unchanged there. This
// file lets another region's client get such a response, once all else has failed.

// lastResort returns the step that leads to such standbys. It has no sources if there can be none.
func (m *miss) lastResort() step {
	view := m.Catalogue.View()
	if !view.HasSeveralReleases() {
		return step{}
	}

	// The client's own edge has already asked its own standbys.
	if m.Hops == 0 {
		return step{kind: lostRegions, sources: m.Snapshot.RegionsWithout(m.class, m.OwnerKey())}
	}

	// The origins' step has had its usual time. Or this node is only the sender's shield, and the sender asks the
	// origins next.
	if !m.classIsLost() || m.LastHop {
		return step{}
	}

	// The origins' step was brief, and has left a standby no time for its work.
	isUseless := func(s fetch.Source) bool { return !view.SharesRelease(s.Name) }
	return step{kind: laterStandbys, sources: slices.DeleteFunc(m.Snapshot.ServingOrigins(m.class), isUseless)}
}

// sendToLostRegions needs a free slot of searches.go, because those regions may all depend on one failing origin.
func (m *miss) sendToLostRegions(ctx context.Context, at attempt, out fetch.Request) (*fetch.Answer, error) {
	leave, ok := m.searches.enter(ctx, func() outlook { return onlyCaches })
	if !ok {
		return nil, &fetch.Error{Unsent: true}
	}
	defer leave()

	return m.Network.Do(ctx, m.withPatience(at.sources, out), out)
}
