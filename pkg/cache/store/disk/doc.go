// Package disk is the store's tier on disk. It survives a reboot, and processes can share it.
//
// Long bodies use any free space, but displace short ones only until they hold half of the tier. A power
// failure undoes the writes that the kernel had not finished, but no purge.
//
// # Decisions
//
// The tier uses plain files. Two processes share its folder in a handover, which bbolt, Pebble and Badger forbid.
// Damage to a file costs one record, and the folder can be copied while it is in use. A long body has a file of its
// own, with a checksum for each block. Clients read it while it grows, and no upper tier gets a copy. It is gzip if it
// arrived so.
//
// The short records of a batch share a file, a pack, because a file each costs an inode, a block and most of the time.
// Each process finds them with an index in memory. Hard links as an index would make rsync copy a pack once for each
// record, and the log of SQLite does not work across hosts. The files pack_*.go describe the rest:
//
//   - A record's own file is its newest version. Without one, the copy in the newest pack is.
//   - A removal writes zeros over each copy, so it holds at once for all processes.
//   - A new pack becomes visible to other writing processes within a second.
//   - Eviction takes a whole pack, and a hit on any of its records counts as its use.
package disk
