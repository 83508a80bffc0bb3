// Package revision signs, stores and replicates the region files of a network.
//
// A [Revision] holds all files and is signed with the operator's key. A join record holds the file of one invited
// region, and is signed with a one-time key that the operator's key vouches for ([Grant]). A [History] is a set of such
// records, and determines the files in force. A [Store] keeps a node's History on disk and equal to the others'.
//
// A node keeps its revision whatever happens to its operator.pub. If the file has other keys, the node trusts those. If
// it is empty or damaged, the node trusts the keys that it had. If it is deleted, the node accepts no new revision.
//
// # Decisions
//
// Records are immutable and nodes only add them, so nodes that have exchanged their records agree without a leader.
// The revision with the highest number wins, then the one with the highest hash. Clocks play no part.
//
// A join is a record of its own, and not a revision. The inviting node has no operator's key, and of two concurrent
// revisions one is lost.
//
// The issuer sends a record to each node directly, because gossip's broadcasts are too small and too slow. They carry
// only a digest of each node's records. A node that sees another digest asks for the records that it lacks.
//
// A handover changes the operator's keys. It holds all successions so far, in each of which a key signs the next. It
// names the retired keys, and lists their records by hash, so that these stay valid and no new ones do. A node keeps
// only the latest handover. A rotation takes two: one introduces the new key, and one retires the old key when all
// nodes have saved the first.
//
// A record that a node has accepted outlasts its key on that node. Only a handover that omits it ends it, so an
// accident with a key file costs no revision.
//
// A node passes over a revision that it cannot read, or with whose defaults it could not start. It keeps and forwards
// the record all the same, and routes by the best one that it can use.
//
// Revisions stay in the state folder. An installed node cannot write to its settings folder.
//
// A rotation needs the old key, and a thief could start one too. The operator's key can rotate itself. Alone, it cannot
// read gossip, join or purge. Of a node's settings, it changes only those that network.yaml may have as defaults.
package revision
