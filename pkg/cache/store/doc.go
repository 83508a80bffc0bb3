// Package store defines a cache of responses, and the records in which it keeps them. Its tiers are the packages
// memory, memcached and disk, and package tiered joins them.
//
// A store is best effort: every failure is counted and treated as a miss. It keeps a record for the duration that the
// caller gives. The caller decides by RFC 9111 whether the response is still fresh.
//
// # Decisions
//
// A body is stored as gzip, because nearly every client accepts those bytes as they are. It is compressed once, on
// first use. The lower tiers may hold zstd that earlier versions wrote, and it stays there.
package store
