// Package memcached is the store's tier in memcached. It survives a restart of the process, and processes can share it.
// The package also keeps shared [Counters] there.
//
// # Decisions
//
// Each memcached server has its own client, circuit breaker and concurrency limit. Package rendezvous places a record
// and all its chunks on one server. A stopped server therefore does not affect the keys of the others.
//
// Memcached has no users or permissions, so a network seals its records there; see seal.go.
//
// Writes to memcached are queued while [Store.Run] runs, and reads see queued writes. At other times the caller
// writes synchronously, so omitting Run only costs latency. A server gets all its waiting writes in one round trip. So
// the writes of a batch need no call of their own. Its reads do, because their caller waits: see [Store.ReadAhead].
package memcached
