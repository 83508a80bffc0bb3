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
package disk
