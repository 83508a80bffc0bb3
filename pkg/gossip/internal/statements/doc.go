// Package statements is the table that gossip replicates on every node. It has no lock, clock or network: the caller
// passes in the time and carries the encoded messages.
//
// A [Table] has one last-writer-wins register for each topic and subject. Changes travel from [Table.Broadcasts] to
// [Table.Receive]. A periodic exchange of [Table.State] and [Table.MergeState] repairs lost messages.
//
// table.go has the node's own reads and writes, and merge.go applies the records of other nodes. entry.go says when an
// entry is in force and when it is deleted. usage.go enforces the limits, and queue.go sends the changes.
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
