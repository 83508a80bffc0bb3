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
//   - Eight or more short records that arrive together share a pack, while the index has room. A record that has a file
//     keeps it.
//   - A record's own file counts, or else its copy in the newest pack. Only a read-only tier compares the two, and
//     serves the later response. It cannot renew the file, and somebody may have copied newer packs into its folder.
//   - A removal writes zeros over each copy, so it holds at once for all processes. It rewrites only a pack that is
//     damaged, has a hard link or refuses the zeros. If that fails too, an edge evicts the pack, and a mirror waits.
//   - A record's older copies go before its newer ones, and its file goes last. A damaged copy hides the older ones.
//   - A mirror looks for new packs before it misses. Otherwise they become visible within a second.
//   - A pack may be read while it is copied in. So it is mended only after an hour without a change, or by a removal.
//   - A pack is rewritten for its space only if a quarter of its records are dead, that is, removed or replaced. Such
//     packs shrink before any living record is evicted.
//   - Until space is needed, a replaced copy stays: for six hours after a newer pack, and for good behind a file.
//   - A pack keeps its living records for as long as it keeps its name. The next copy of the folder would else take
//     them from a cluster or a backup.
//   - Eviction takes a whole pack, and a hit on any of its records counts as its use.
package disk
