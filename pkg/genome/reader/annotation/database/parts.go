package database

import (
	"context"
	"runtime"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/reader/assembly"
)

// kind is a type of cached data.
type kind uint8

const (
	bases kind = iota
	regulatory
	motifs
	known
	knownChunks
	plainGenes
	mergedGenes
	storedIndexes
	queriedIndexes
	matrices
	predictions
	names
)

// bits holds the log2 of the length of a cached interval for each kind that is read by interval. Such an interval takes
// hardly longer to read than one position.
var bits = [...]int{bases: 11, regulatory: 14, motifs: 9, known: 12, knownChunks: 12}

// key identifies a cache entry, either by sequence and number or by text.
type key struct {
	db       *genomedb.Database
	sequence int64
	number   int64
	text     string
	kind     kind
	details  Details // of a gene
	stored   bool    // number is the row of a stored gene, and sequence is not set
}

// part is the data of an interval.
type part[T any] struct {
	at    assembly.Slice
	value T
}

// loadFunc reads the data of an interval. It also returns its size in bytes.
type loadFunc[T any] = func(ctx context.Context, at assembly.Slice) (T, int64, error)

// intervalAround returns the aligned interval of 1<<bits bases that contains a position.
func intervalAround(on *assembly.Sequence, position int64, bits int) assembly.Slice {
	before := (position - 1) >> bits << bits
	return assembly.Slice{On: on, Start: before + 1, End: min(before+1<<bits, on.Length), Strand: 1}
}

const (
	// A read is in order if it starts within 1<<orderBits cached intervals after a recent part.
	orderBits = 3
	// A reader reads ahead while its score is at least readAheadScore. A read in order adds 1 to the score, and any other
	// subtracts 2.
	readAheadScore, maxScore = 8, 64
	// The intervals that are read ahead grow until they have readAheadBytes of data, or 1<<maxReadAheadBits bases.
	readAheadBytes, maxReadAheadBits = 64 << 10, 20
)

// partReader reads one kind of data for a Source. Scattered positions get short intervals, which are cached. Positions
// in order get growing intervals, which only the reader keeps. It is safe for concurrent use. Concurrent reads may
// miscount the score or the growth, which affects only speed.
type partReader[T any] struct {
	cache *memory.LRU[key]
	db    *genomedb.Database // nil if the species lacks the data
	kind  kind
	load  loadFunc[T]

	returns *atomic.Bool // see [Source.ExpectReturns]; nil if that does not stop the reading ahead

	recent []atomic.Pointer[part[T]] // a ring
	reads  atomic.Uint32             // selects the next place in the ring
	score  atomic.Int32
	growth atomic.Int32 // an interval that is read ahead is 1<<growth cached intervals long
}

func (r *partReader[T]) init(s *shared, db *genomedb.Database, k kind, load loadFunc[T]) {
	r.cache = s.parts
	r.db = db
	r.kind = k
	r.load = load
	r.recent = make([]atomic.Pointer[part[T]], 2+2*runtime.GOMAXPROCS(0)) // each worker of a stream has its position
}

// partAt returns a part that contains a position.
func (r *partReader[T]) partAt(ctx context.Context, on *assembly.Sequence, position int64) (*part[T], error) {
	inOrder := false
	for i := range r.recent {
		p := r.recent[i].Load()
		if p == nil {
			continue
		}
		if p.at.On.ID != on.ID {
			inOrder = inOrder || r.isNextScaffold(p.at.On, on)
			continue
		}
		if position < p.at.Start {
			continue
		}
		if position <= p.at.End {
			return p, nil
		}
		inOrder = inOrder || position-p.at.End <= 1<<(bits[r.kind]+orderBits)
	}

	score := max(r.score.Load()-2, 0)
	if inOrder {
		score = min(r.score.Load()+1, maxScore)
	}
	r.score.Store(score)

	var p *part[T]
	var err error
	isNeededAgain := r.returns != nil && r.returns.Load()
	if score >= readAheadScore && !isNeededAgain {
		p, err = r.readAhead(ctx, on, position)
	} else {
		p, err = r.cached(ctx, on, position)
	}
	if err != nil {
		return nil, err
	}

	r.recent[r.reads.Add(1)%uint32(len(r.recent))].Store(p)
	return p, nil
}

// isNextScaffold reports whether a sequence fits in one cached interval, and comes soon after a recent sequence.
func (r *partReader[T]) isNextScaffold(recent, on *assembly.Sequence) bool {
	distance := on.ID - recent.ID
	return on.Length <= 1<<bits[r.kind] && distance > 0 && distance <= 1<<orderBits
}

// cached returns the short interval around a position from the cache. It loads the interval on a miss.
func (r *partReader[T]) cached(ctx context.Context, on *assembly.Sequence, position int64) (*part[T], error) {
	const overhead = 100 // of a part and the head of its value

	at := intervalAround(on, position, bits[r.kind])
	found, err := r.cache.Get(ctx, key{db: r.db, kind: r.kind, sequence: on.ID, number: at.Start},
		func(ctx context.Context) (any, int64, error) {
			value, size, err := r.load(ctx, at)
			return &part[T]{at, value}, size + overhead, err
		})
	if err != nil {
		return nil, err
	}
	return found.(*part[T]), nil
}

// readAhead reads a long interval around a position, and adapts the next one's length to the density of the data.
func (r *partReader[T]) readAhead(ctx context.Context, on *assembly.Sequence, position int64) (*part[T], error) {
	growth := r.growth.Load()
	length := bits[r.kind] + int(growth)

	at := intervalAround(on, position, length)
	value, size, err := r.load(ctx, at)
	if err != nil {
		return nil, err
	}

	switch {
	case at.Length() == on.Length: // a short sequence tells nothing about longer intervals
	case size < readAheadBytes && length < maxReadAheadBits:
		r.growth.Store(growth + 1)
	case size > 4*readAheadBytes && growth > 0:
		r.growth.Store(growth - 1)
	}
	return &part[T]{at, value}, nil
}
