// Package gossip tracks the nodes of the network: their regions, addresses, map revisions and round-trip times.
// It uses memberlist (SWIM with Lifeguard). Nodes can also publish statements to all nodes ([Gossip.Share]) and
// request data from one node ([Gossip.Ask]).
//
// This folder holds membership: who belongs to the network, how a node joins, and the keys and region files that all
// share. It may import transport, protocol and util. Only it imports memberlist and Serf.
//
// A node joins through its seeds, the entries of Config.Join (seed.go). It keeps trying them and the dead members
// (join.go), and the nodes that it remembers (rejoin.go), so that a partition heals. A try to join is a push/pull:
// two nodes send each other all members and statements that they know, over TCP. Members also use it to catch up.
//
// A member is live while it is [Alive] or [Suspect]. A node's peers are the other live members, and it is alone if it
// has none. Its name is contested while a node at another address uses the same name. A node advertises two things:
// an HTTP URL (Config.Advertise) and a gossip address (Config.AdvertiseAddr).
//
// Gossip needs at least 10 s to confirm a death, so package health decides whether a node can serve clients.
//
// # Decisions
//
// The name of a live node cannot be taken. Both sides log the try as an error. The newcomer keeps retrying,
// because it may be the owner at a new address.
//
// memberlist reports suspicion only in its log, so logger.go parses that line. [Suspect] is therefore this node's own
// view. A test fails if memberlist rewords the line.
//
// Each update is announced twice, a second apart, because memberlist v0.7.0 can lose a queued message. When a message
// replaces the only queued one, the queue's IDs restart. A later message of equal length can then get the same ID and
// overwrite it. Nodes with names of equal length produce such messages when they load the same map.
//
// Plaintext gossip is allowed only on loopback, because anyone who reaches the port could add nodes. Turning on
// encryption needs a restart. After that, [Gossip.SetKeys] rotates keys at run time.
//
// Broadcasts carry at most 28 kB/s: a 1,400-byte packet to four nodes, five times a second. Callers must share
// periodic statements less often as the network grows.
//
// Members trust each other; see docs/security.md. Any member can announce a region within announced.urls, make nodes
// forget a member, and pass on or change the gossip key. None can bring back an older revision, add an origin, read a
// node's admin token, or change which operator's keys a node trusts.
package gossip
