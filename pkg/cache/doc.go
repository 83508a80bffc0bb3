// Package cache holds the HTTP cache that edges and an origin's mirror share: the stores, the keys, the decision
// between a stored response and a fetch, purges and warm starts. Which source gets a miss is each program's own matter.
//
// Its packages may import transport, protocol and util.
package cache
