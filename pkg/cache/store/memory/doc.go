// Package memory is the store's tier in the memory of one process.
//
// # Decisions
//
// The memory tier holds encoded records and decodes one on each read. An http.Header per entry would cost a kilobyte
// and dozens of pointers for the garbage collector. Frequent hits skip the decoding through package fastpath.
//
// An entry weighs the allocator's size class of its record plus a measured constant, so that cache.memory limits real
// heap use.
//
// Long bodies are compressed in the background while [Store.Run] runs. A body that a lower tier holds as zstd is
// recoded for this tier.
package memory
