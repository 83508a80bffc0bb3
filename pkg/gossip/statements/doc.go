// Package statements is the table that gossip replicates on every node. It has no lock, clock or network: the caller
// passes in the time and carries the encoded messages.
//
// A [Table] has one last-writer-wins register for each topic and subject. Changes travel from [Table.Broadcasts] to
// [Table.Receive]. A periodic exchange of [Table.State] and [Table.MergeState] repairs lost messages.
//
// table.go has the node's own reads and writes, and merge.go applies the records of other nodes. entry.go says when an
// entry is in force and when it is deleted. usage.go enforces the limits, and queue.go sends the changes.
// restore.go takes back what an earlier process has saved.
//
// # Words
//
//   - A record is a statement or a tombstone as nodes send it. An entry is a record as the table stores it.
//   - A tombstone suppresses the older records of its key. [Table.Withdraw] writes one. An entry that is no longer in
//     force also becomes one, if older records may still exist.
//   - Newer and older compare records by version (record.after), never by the time of writing.
//   - An entry's end is the time at which its lifetime runs out. A statement without a lifetime has no end.
//   - An entry is sent if State includes it. It is broadcast only for a short while after it has been queued.
//   - A node keeps its name over a restart, so a record of this node may come from its previous process.
//   - In a handover, a new process replaces the previous one without a gap; see [Table.Inherit].
//
// # Decisions
//
// Versions are Lamport clocks shared by all writers, so any node can withdraw a drain that another node started.
//
// Records carry their remaining lifetime, never a time of day, so clock skew has no effect.
//
// The table has its own queue, which stores keys and encodes them when they are sent. memberlist's
// TransmitLimitedQueue stores bytes, whose remaining lifetime would go stale. It can also lose messages of equal
// length (see package gossip), which are common here.
package statements
