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
//   - Of a record's copies, the one in the newest pack counts. Its own file counts instead, unless that copy has a
//     later response, which happens when somebody copies packs into a mirror's folder.
//   - A removal writes zeros over each copy, so it holds at once for all processes.
//   - A mirror looks for new packs before it misses. Otherwise they become visible within a second.
//   - A pack may be read while it is copied in. So it is mended only after an hour without a change, or by a removal.
//   - Dead records give their space back before any living one is evicted.
//   - Eviction takes a whole pack, and a hit on any of its records counts as its use.
package disk
