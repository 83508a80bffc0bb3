// Package purge invalidates cached responses on all nodes of a network.
//
// A purge is appended to a [Log], and the cache checks each stored response against the purges that came after the
// start of its fetch. So a purge takes effect before anything is deleted; an edge clears its disk afterwards. A [Network]
// replicates the log, and an [Archive] keeps it across restarts.
//
// A node that starts, reconnects or was frozen holds its requests until it has compared purges with the others, for at
// most 2 s. Nodes also compare them every second, so a purge survives the death of its issuer. A node that cannot tell
// whether its last purges were saved drops its stored responses at the next start. Without a gossip key, a node accepts
// purges from any program on its machine.
//
// # Decisions
//
// Each process numbers its own purges under a random name. A version vector therefore describes a node's set of
// purges, and no two clocks are ever compared.
//
// A stored response carries a stamp, which is a hash of that vector. A stamp is short and means the same on all nodes.
// A stamp that a node does not know counts as older than all purges. That can cost a fetch, but never correctness.
//
// The log holds about 45,000 purges of one item. A response from before a forgotten purge counts as purged.
//
// A node that is cut off keeps serving, because it cannot tell a partition from the death of the others.
//
// Messages are signed without a time. A replayed purge has no effect, and a nonce ties each reply to its request.
//
// The disk tier, memcached and the state folder each keep a copy of the log across restarts.
package purge
