package assembly

import (
	"context"
	"sync/atomic"
	"unsafe"

	"mirrornet/pkg/genome/format/packeddna"
	"mirrornet/pkg/genome/genomedb"
)

const (
	// blockSequences is the number of consecutive seq_region_ids in a block.
	blockSequences = 128
	// singleReads is the number of queries for one piece that cost about as much as one for a block.
	singleReads = 8
)

// block holds the first piece of each of its sequences, or nil. It serves the scaffolds of a draft genome, which would
// need a query each.
type block [blockSequences]*packeddna.Piece

// fromBlock is fromPackedPieces for a sequence of one piece. It uses the sequence's block once that has had several
// reads, so that scattered reads stay cheap.
func (r *dnaRead) fromBlock(ctx context.Context) error {
	first := r.sequence - r.sequence&(blockSequences-1)

	b := r.blockFrom(ctx, first)
	if b == nil || b[r.sequence-first] == nil {
		return r.fromPackedPieces(ctx)
	}

	r.copyPacked(b[r.sequence-first])
	return nil
}

// blockFrom returns the block that begins with a sequence, or nil if it is not worth reading yet.
func (r *dnaRead) blockFrom(ctx context.Context, first int64) *block {
	key := pieceKey{db: r.db, place: first, holds: aBlock}
	cached, ok := recentPieces.Lookup(key)
	if ok {
		return cached.(*block)
	}

	// A cached piece costs no query, so it does not count.
	_, hasPiece := recentPieces.Lookup(pieceKey{db: r.db, place: genomedb.DNAPlaceOf(r.sequence, 0), holds: aPiece})
	if hasPiece {
		return nil
	}

	pieces, _ := genomedb.Derived(ctx, r.db, newPiecesOf)
	if pieces.countRead(first)%singleReads != 0 {
		return nil
	}

	b, size, err := readBlock(ctx, r.db, first)
	if err != nil { // the query for the piece reports it
		return nil
	}
	recentPieces.Add(key, b, size)
	return b
}

// countRead counts a read in the block that begins with a sequence, and returns the number of them.
func (p piecesOf) countRead(first int64) int64 {
	key := pieceKey{db: p.db, place: first, holds: readsOfBlock}

	reads, ok := recentPieces.Lookup(key)
	if !ok {
		reads = new(atomic.Int64)
		recentPieces.Add(key, reads, 0)
	}
	return reads.(*atomic.Int64).Add(1)
}

// readBlock returns a block and its size in bytes. It leaves out damaged pieces, which concern only their own readers.
func readBlock(ctx context.Context, db *genomedb.Database, first int64) (b *block, size int64, err error) {
	places := make([]int64, blockSequences)
	for i := range places {
		places[i] = genomedb.DNAPlaceOf(first+int64(i), 0)
	}

	b, size = new(block), int64(unsafe.Sizeof(block{}))
	var place int64
	var data []byte

	err = genomedb.EachOf(ctx, db, `SELECT place, packed FROM {dna} WHERE place IN (%s)`, nil, places,
		func(scan func(...any) error) error {
			if err := scan(&place, &data); err != nil {
				return err
			}

			piece, err := packeddna.Parse(place, data)
			if err == nil {
				b[genomedb.DNAOwner(place)-first] = piece
				size += piece.Size()
			}
			return nil
		})
	return b, size, err
}
