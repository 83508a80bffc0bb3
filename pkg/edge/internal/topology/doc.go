// Package topology tracks this node's view of the network: members, health, load, addresses and round-trip times.
// A [Tracker] has one [View] for each dataset, and gives each an immutable [Snapshot] per change.
//
// newSnapshot (snapshot.go) builds a snapshot in these steps:
//   - origins.go judges this node's origins by their probes (origin_probes.go).
//   - votes.go combines all nodes' probes of each node.
//   - witnesses.go combines their findings on each entrance (findings.go).
//   - regions.go derives each region's status from its nodes, its load (load.go, spill.go) and its entrances
//     (entrances.go). Redirects and DNS follow that status.
//   - source_contexts.go ends the requests to lost origins, and origin_order.go ranks the origins for misses.
//
// # Decisions
//
// Redirects and DNS use the votes of all nodes, because the client must be able to reach the target. Proxying and
// fetching use this node's own probes. An isolated node ignores votes and serves every request itself.
//
// Only an entrance that has once worked can close a region. To a probe, a mistyped URL looks like a campus firewall.
//
// Probes of nodes, votes and load describe a node, so all datasets share them. Everything that depends on an origin
// belongs to one View. A node whose origins are down still passes its probes, so the votes never spread an outage.
//
// A region's first serving node by name decides its spill and overload state and publishes them, so that all nodes
// route alike.
//
// Spill integrates the excess load over time. Clients that were sent away no longer appear in the load, so
// following the momentary excess would oscillate. TestSpillSettles simulates this, also for clients that follow
// 30 s late.
package topology
