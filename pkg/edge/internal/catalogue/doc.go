// Package catalogue keeps an edge's last valid endpoint catalogue, and decides whose data the edge follows.
//
// Every origin is polled for its catalogue (poll.go). One origin leads, and its catalogue is in use (lead.go). The
// others are standbys, whose responses are checked against that catalogue (view.go). If the origins are down at
// start-up, the catalogue comes from the state folder, from memcached (saved.go) or from another node.
//
// # Switching data
//
// Cache keys contain the catalogue's release, and stored responses must match its fingerprints. A node therefore leaves
// its old data in one step: in memory, in memcached, on disk, on the fast path and as a stale copy.
//
// The invariant: once a node has delivered new data, no request that begins later at a node of its region gets the old
// data. Five rules keep it.
//
//   - A node that switches, or starts, holds its requests until each sibling serves the same data (siblings.go).
//   - The processes of a handover are siblings too, and agree before either speaks for the node (relatives.go).
//   - A node that recovers from a freeze asks its siblings before it answers (recover.go).
//   - A response with newer data than the catalogue's waits until the node has switched (screen.go).
//   - A replica's response with other data is refused if the node does not switch to it (screen.go).
//
// The invariant does not cover a rollback, a sibling or catalogue that is silent for two seconds, siblings whose
// leading origins differ, or a standby that serves no published folder.
//
// # Decisions
//
// An origin keeps the lead while it is away. Otherwise a rollback with a restart would look like a standby's old data.
//
// Fingerprints have no order. Of two editions of one release, only the leading origin can say which is right, unless
// both are published: serials have an order (order.go).
//
// Siblings tell each other over HTTP, because a switch must wait for their answers, and gossip gives none.
package catalogue
