// Package catalogue keeps an edge's last valid endpoint catalogue, and decides whose data the edge follows.
//
// Every origin is polled for its catalogue (poll.go). One origin leads, and its catalogue is in use (lead.go). The
// others are standbys, whose responses are checked against that catalogue (view.go). If the origins are down at
// start-up, the catalogue comes from the state folder, from memcached (saved.go) or from another node.
//
// Cache keys contain the catalogue's release, so a node switches to a new release in one step, within a second of its
// leading origin.
//
// # Decisions
//
// An origin keeps the lead while it is away. Otherwise a rollback with a restart would look like a standby's old data.
//
// Fingerprints have no order. Of two editions of one release, only the leading origin can say which is right.
package catalogue
