// Package route decides which region serves a client. Its inputs are the client's location, the region map,
// health and load. It does no I/O and reads no clock. docs/network.md#routing has the main rules.
//
// This folder holds the choice of a region, its inputs (location, health, drains and round trips) and the name server
// that publishes it. It may import transport, protocol and util.
//
// A [Router] is a compiled [World]. It makes a [Decision] in three steps:
//   - order.go sorts the regions for the client's location, by rules and then by expected round trip.
//   - exclude.go leaves out those that cannot take the client, and choose.go picks one of the rest. It considers the
//     client's preferences, load and measured round trips.
//   - decide.go chooses to serve, redirect or proxy, by hostname and kind of request.
//
// reason.go builds the texts of [Decision.Reason] and [Router.Explain] on demand.
//
// Round trips measured from the client's network replace the winner only if the other region is equal by all other
// rules, and at least 10 ms and a third nearer. If all regions shed a client, the first in its order serves. An
// overloaded region stays eligible, because a slow response is better than an error.
//
// A region serves its own hostname even if it avoids the client or lacks the endpoint's class, because the response may
// be cached. A canary region is eligible for the clients in its share, and for those that prefer it. A dataset's
// hostname is redirected only if the visitor asks.
//
// # Words
//
//   - [Decision.Nearest] is the chosen region: the winner by rules, preference, load and round trips. It need not be
//     the nearest on the globe.
//   - A region above its soft limit sheds a share of its clients to their next region. [Status.Spill] is that share.
//   - A client's block is its /24 or /48. A network is a prefix in a region's rule.
//   - An entrance is a public address or URL at which clients connect to a region. Other nodes probe it. An address
//     serves if its node does and those probes have not closed it.
//   - A round trip is expected (estimated from the client's location), the client's (measured between its block and a
//     region), or the node's (measured between this node and a region).
//
// # Decisions
//
// The order depends only on the map and the location. It is cached in a fixed, four-way associative array
// without a lock. A change of health leaves the cache valid.
//
// Shares use a hash of the client's block and the region's name. All nodes therefore agree without
// coordination, and clients in one block get the same region.
package route
