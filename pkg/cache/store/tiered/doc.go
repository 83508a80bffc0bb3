// Package tiered makes one store of memory, memcached and a disk.
//
// A hit is copied to the tiers above it, but to memory only at its second hit. A long body stays on the disk alone. A
// record that the disk has failed to write is written after its next hit in an upper tier.
package tiered
