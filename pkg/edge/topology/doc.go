// Package topology tracks this node's view of the network: members, health, load, addresses and round-trip times.
// A [Tracker] has one [View] for each dataset, and gives each an immutable [Snapshot] per change.
//
// newSnapshot (snapshot.go) builds a snapshot in these steps:
//   - origins.go judges this node's origins by their probes (origin_probes.go).
//   - votes.go combines all nodes' probes of each node.
//   - witnesses.go combines their findings on each entrance (findings.go, doubtful_ipv6.go).
//   - regions.go derives each region's status from its nodes, its load (load.go, shed.go) and its entrances
//     (entrances.go). Redirects and DNS follow that status. drained.go keeps a drained node as a last resort.
//   - unfit.go tells DNS which addresses cannot serve a hostname (hostnames.go), and stranded.go whether this node's
//     name server should give way to the others.
//   - source_contexts.go ends the requests to unusable origins, and origin_order.go ranks the origins for misses.
//
// # Words
//
//   - A target of probes is Unreachable after three failures in a row. After four successes in a row it is Back (see
//     [health.TargetStatus]), and this node uses it again. It is Serving, and gets clients, only after its hold time:
//     normally one to eight minutes of further successes.
//   - A vote is one node's view of another node, and a verdict is the result of all votes on that node.
//   - An entrance is where clients connect to a region. A finding is one node's view of an entrance, and the combined
//     finding is the result of all of them. A witness is a node whose finding says whether the entrance is open.
//   - The checker of an address is the one node that requests the network's other hostnames there. Its report lists
//     those that fail. The address is unfit for them.
//   - "Serving" is said of several things. A probed target serves if it passes this node's probes. A node serves if its
//     verdict says so and it is not drained. A region's status is serving if it has such a node, even while it is
//     closed. An address serves if its node does and its entrance is not closed. [region.Serving] is no observation,
//     but the normal state in a region's file.
//   - A site is an origin without a catalogue, such as a plain web server. It is no location.
//   - A test request ([apispec.Canary]) probes one endpoint class of an origin. A class is lost if that fails while
//     others work. A canary region ([region.Canary]) is unrelated: it gets only some clients, on trial.
//   - Above its soft limit, a region sheds a fraction of its clients. Statuses and gossip call that percentage Spill.
//     Above its hard limit, it is overloaded.
//   - An origin is busy if it fails its probes, but shows signs of life.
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
// A region's first serving node by name decides how many clients it sheds and whether it is overloaded. It publishes
// both, so that all nodes route alike.
//
// Shedding integrates the excess load over time. Clients that were sent away no longer appear in the load, so
// following the momentary excess would oscillate. TestSheddingSettles simulates this, also for clients that follow
// 30 s late.
package topology
