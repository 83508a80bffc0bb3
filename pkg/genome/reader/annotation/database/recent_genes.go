package database

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// recentGenes holds the genes that a Source has read last, in two generations. The zero value is empty.
type recentGenes struct {
	readInOrder atomic.Int64 // genes that were read right after their neighbours

	mu           sync.Mutex // guards the fields below
	newer, older map[key]*gene
	newerBytes   int64
}

// generationBytes is the size of a generation for each core. Each worker of a stream needs its own batch of genes.
const generationBytes = 1 << 20

// withoutDetails makes the keys of all forms of a gene equal.
func withoutDetails(k key) key {
	k.details = Details{}
	return k
}

// has reports whether a gene is held in any form.
func (r *recentGenes) has(k key) bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	k = withoutDetails(k)
	return r.newer[k] != nil || r.older[k] != nil
}

// get returns a gene that has at least the details of its key, or nil.
func (r *recentGenes) get(k key) *gene {
	r.mu.Lock()
	defer r.mu.Unlock()

	plain := withoutDetails(k)
	g := r.newer[plain]
	if g == nil && r.older[plain] != nil { // it is still in use, as a long gene is
		g = r.older[plain]
		r.newer[plain] = g
		r.newerBytes += g.size
	}

	if g == nil || !g.details.include(k.details) {
		return nil
	}
	return g
}

// add adds a batch. If the newer generation is full, it drops the older one.
func (r *recentGenes) add(keys []key, genes []*gene) {
	limit := generationBytes * int64(runtime.GOMAXPROCS(0))

	r.mu.Lock()
	defer r.mu.Unlock()

	if r.newer == nil || r.newerBytes > limit {
		r.older = r.newer
		r.newer = make(map[key]*gene, len(r.newer))
		r.newerBytes = 0
	}
	for i, g := range genes {
		r.newer[withoutDetails(keys[i])] = g
		r.newerBytes += g.size
	}
}
