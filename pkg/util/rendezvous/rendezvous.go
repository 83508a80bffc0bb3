// Package rendezvous assigns keys to nodes by highest random weight hashing. Each node gets a score from its name and
// the key, and the highest score wins. The order of the nodes does not matter. Adding or removing a node moves only
// that node's keys.
//
// # Decisions
//
// The node's and the key's hashes are mixed instead of hashing their concatenation. A key is then hashed once for all
// nodes, without allocation.
//
// [Score] must not change, because nodes of different versions must agree on placement.
package rendezvous

import (
	"github.com/cespare/xxhash/v2"
)

// Pick returns the node that owns key. ok is false if nodes is empty. Pick does not allocate.
func Pick[T ~string](key string, nodes []T) (best T, ok bool) {
	if len(nodes) == 0 {
		return best, false
	}
	k := xxhash.Sum64String(key)
	best = nodes[0]
	top := mix(k, best)
	for _, n := range nodes[1:] {
		if s := mix(k, n); s > top || (s == top && n < best) {
			best, top = n, s
		}
	}
	return best, true
}

// Score returns the weight of node for key.
func Score[T ~string](key string, node T) uint64 { return mix(xxhash.Sum64String(key), node) }

// mix combines both hashes with the splitmix64 finalizer. The multiplication prevents a zero score when the node name
// equals the key.
func mix[T ~string](key uint64, node T) uint64 {
	x := key ^ xxhash.Sum64String(string(node))*0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
