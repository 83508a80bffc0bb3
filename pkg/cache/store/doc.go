// Package store caches responses in three tiers: memory, memcached and disk. The lower two survive a restart of the
// process and can be shared between processes. The disk tier also survives a reboot.
//
// A store is best effort: every failure is counted and treated as a miss. It keeps a record for the duration that the
// caller gives. The caller decides by RFC 9111 whether the response is still fresh.
//
// On disk, long bodies use any free space, but displace short ones only until they hold half of the tier. A power
// failure undoes the writes that the kernel had not finished, but no purge.
//
// # Decisions
//
// The memory tier holds encoded records and decodes one on each read. An http.Header per entry would cost a kilobyte
// and dozens of pointers for the garbage collector. Frequent hits skip the decoding through package fastpath.
//
// Each memcached server has its own client, circuit breaker and concurrency limit. Package rendezvous places a record
// and all its chunks on one server. A stopped server therefore does not affect the keys of the others.
//
// Memcached has no users or permissions, so a network seals its records there; see memcached_seal.go.
//
// Writes to memcached are queued while [Memcached.Run] runs, and reads see queued writes. At other times the caller
// writes synchronously, so omitting Run only costs latency. A server gets all its waiting writes in one round trip. So
// the writes of a batch need no call of their own. Its reads do, because their caller waits: see [ReadAheader].
//
// The disk tier uses plain files. Two processes share its folder in a handover, which bbolt, Pebble and Badger forbid.
// Damage to a file costs one record, and the folder can be copied while it is in use. A long body has a file of its
// own, with a checksum for each block. Clients read it while it grows, and no upper tier gets a copy. It is gzip if it
// arrived so.
//
// An entry weighs the allocator's size class of its record plus a measured constant, so that cache.memory limits real
// heap use.
//
// A body is stored as gzip, because nearly every client accepts those bytes as they are. It is compressed once, on
// first use. Long bodies are compressed in the background if the tier's Run is running. The lower tiers may hold zstd
// that earlier versions wrote. It stays there, and the memory tier recodes its own copy.
package store
