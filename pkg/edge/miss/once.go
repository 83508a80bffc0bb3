package miss

import (
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/transport/fetch"
)

// This file has the steps of a request that is not [Request.Resendable], such as a form or an upload. Its walk ends
// with the first step that sends a byte of it.

// sourcesOnce lists the origins' step, and one for the other nodes that have an origin.
func (m *miss) sourcesOnce() []step {
	origins := m.originsStep()
	origins.putFirst(m.nearReplicas())

	nodes := m.nodesWithOrigin()
	if len(nodes) == 0 {
		return []step{origins}
	}
	others := step{kind: otherNodes, sources: nodes}

	// The request has only one try, which must not go to origins that are known to fail it.
	if m.Snapshot.Down || m.classIsLost() || m.replicasLackData() {
		return []step{others, origins}
	}

	// Slow or busy origins keep the request. Other nodes get it if no origin accepts a connection.
	return []step{origins, others}
}

// replicasLackData reports whether all reachable origins are partial replicas that are unlikely to have the data.
func (m *miss) replicasLackData() bool {
	if !m.Snapshot.OnlyPartial {
		return false
	}

	view := m.Catalogue.View()
	return !slices.ContainsFunc(m.Snapshot.ReachableOrigins(m.class), func(replica fetch.Source) bool {
		return view.Prospect(replica.Name, m.Method, m.Target, m.Header) != leader.Unlikely
	})
}

// nodesWithOrigin returns the nodes that can carry out the request in place of this one: a sibling, and then one node
// of each other region.
func (m *miss) nodesWithOrigin() (nodes []fetch.Source) {
	// Only the client's own edge asks other nodes. Nodes without an origin could otherwise pass the request in a circle.
	if m.Hops > 0 {
		return nil
	}

	deputy, hasDeputy := m.Snapshot.Deputy(m.class, m.OwnerKey())
	if hasDeputy {
		nodes = append(nodes, deputy)
	}

	for _, node := range m.Snapshot.RegionSources(m.class, m.OwnerKey()) {
		// No cache can answer the request, so a node without an origin is of no use.
		if !m.Snapshot.LacksOrigin(node) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// sendOnce sends the request to the first node that accepts a connection.
func (m *miss) sendOnce(ctx context.Context, at attempt, out fetch.Request) (*fetch.Answer, error) {
	// Package fetch would send even a read-only upload again after a failure, or to several regions at once.
	out.Repeatable = false

	// The client would not get the response of a node with another assembly, and the body would be used up.
	if m.Safe {
		at.sources = m.Catalogue.SkipOtherAssemblies(at.sources, m.Method, m.Target)
	}
	if len(at.sources) == 0 {
		return nil, &fetch.Error{Unsent: true}
	}

	// A node gives its first sign of life only when it has the whole of a short body. That can take long on a slow path,
	// and no other node could take over.
	nodes := slices.Clone(m.withPatience(at.sources, out))
	for i := range nodes {
		nodes[i].Life = 0
	}

	answer, err := m.Network.Do(ctx, nodes, out)

	// A read-only request has changed nothing, so its client may be told to send it again.
	if failed, ok := errors.AsType[*fetch.Error](err); ok && m.Safe {
		failed.Unsafe = false
	}
	return answer, err
}

// WasNeverSent reports whether err proves that no source has received a byte of the request.
func WasNeverSent(err error) bool {
	failed, ok := errors.AsType[*fetch.Error](err)
	return ok && failed.Unsent
}
