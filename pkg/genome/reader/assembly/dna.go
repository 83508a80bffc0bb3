package assembly

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/format/packeddna"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
)

// letterCase is the case in which bases are read.
type letterCase uint8

const (
	storedCase letterCase = iota
	upperCase
)

// dnaFormat is the form of a database's dna table.
type dnaFormat uint8

const (
	wholeSequences dnaFormat = iota // Ensembl's table: on a database server, and in the sample
	textPieces                      // in a single file
	packedPieces                    // in a data folder
)

func dnaFormatOf(db *genomedb.Database) dnaFormat {
	switch {
	case !db.HasColumn("dna", genomedb.DNAPlace):
		return wholeSequences
	case db.HasColumn("dna", packeddna.Column):
		return packedPieces
	}
	return textPieces
}

// HasDNA reports whether the database has any bases. If not, reading some is an error.
func (a *Assembly) HasDNA() bool { return a.hasDNA }

func (a *Assembly) findDNA(ctx context.Context) error {
	a.hasDNA = a.db.Defers("dna") // a query for bases is then refused
	if a.hasDNA || !a.db.HasTable("dna") {
		return nil
	}
	return a.db.QueryRow(ctx, "SELECT EXISTS (SELECT 1 FROM {dna})").Scan(&a.hasDNA)
}

// readDNA fills to with the bases of a sequence-level slice of the same length, in reading direction. Bases beyond the
// end of the stored sequence are N.
func (a *Assembly) readDNA(ctx context.Context, to []byte, s Slice, letters letterCase) error {
	r := dnaRead{db: a.db, sequence: s.On.ID, offset: max(s.Start, 1) - 1, rest: to, letters: letters}

	var err error
	switch {
	case a.dna == wholeSequences:
		err = r.fromWholeSequence(ctx)
	case a.dna == textPieces:
		err = r.fromTextPieces(ctx)
	case max(s.On.Length, s.End) <= genomedb.DNAPiece:
		err = r.fromBlock(ctx)
	default:
		err = r.fromPackedPieces(ctx)
	}
	if err != nil {
		return err
	}
	fillWithN(r.rest)

	if !s.Forward() {
		copy(to, bio.ReverseComplement(to))
	}
	return nil
}

// dnaRead is a read of stored bases in progress.
type dnaRead struct {
	db       *genomedb.Database
	sequence int64
	offset   int64  // of the next base, from 0
	rest     []byte // the part of the buffer that is not filled yet
	letters  letterCase
}

func (r *dnaRead) advance(n int) { r.offset, r.rest = r.offset+int64(n), r.rest[n:] }

// places returns the rowids of the first and the last piece that the rest needs.
func (r *dnaRead) places() (first, last int64) {
	end := min(r.offset+int64(len(r.rest)), genomedb.MaxDNA)
	return genomedb.DNAPlaceOf(r.sequence, r.offset), genomedb.DNAPlaceOf(r.sequence, end-1)
}

func (r *dnaRead) copyText(text []byte) {
	n := copy(r.rest, text)

	if r.letters == upperCase {
		for i, letter := range r.rest[:n] {
			if 'a' <= letter && letter <= 'z' {
				r.rest[i] = letter - 'a' + 'A'
			}
		}
	}
	r.advance(n)
}

func (r *dnaRead) fromWholeSequence(ctx context.Context) error {
	bases := "sequence"
	if !r.db.OnServer() { // in text, SQLite would count all characters before the offset
		bases = "CAST(sequence AS BLOB)"
	}

	query := fmt.Sprintf(`SELECT substr(%s, ?, ?) FROM {dna} WHERE seq_region_id = ?`, bases)

	return r.db.Each(ctx, query, []any{r.offset + 1, len(r.rest), r.sequence}, func(scan func(...any) error) error {
		var text sql.RawBytes
		err := scan(&text)
		r.copyText(text)
		return err
	})
}

func (r *dnaRead) fromTextPieces(ctx context.Context) error {
	first, last := r.places()

	var text sql.RawBytes
	return r.db.Each(ctx, `SELECT sequence FROM {dna} WHERE place BETWEEN ? AND ? ORDER BY place`, []any{first, last},
		func(scan func(...any) error) error {
			err := scan(&text)
			r.copyText(text[min(int(r.offset%genomedb.DNAPiece), len(text)):])
			return err
		})
}

// pieceKey is the cache key of a packed piece, or of a [block] of them.
type pieceKey struct {
	db    *genomedb.Database
	place int64 // for a block, its first seq_region_id
	holds content
}

// content is the type of a value in recentPieces.
type content uint8

const (
	aPiece content = iota
	aBlock
	readsOfBlock
)

// recentPieces serves short reads near earlier ones, such as the exons of a gene. It is small because a piece is cheap
// to read again, and a pass over a genome must not evict other data.
var recentPieces = memory.New[pieceKey](16 << 20)

// piecesOf is one database's share of recentPieces. The database clears it when it is closed.
type piecesOf struct{ db *genomedb.Database }

func newPiecesOf(_ context.Context, db *genomedb.Database) (piecesOf, error) {
	return piecesOf{db}, nil
}

func (p piecesOf) add(place int64, piece *packeddna.Piece) {
	recentPieces.Add(pieceKey{p.db, place, aPiece}, piece, piece.Size())
}

func (p piecesOf) Clear() {
	recentPieces.DeleteFunc(func(key pieceKey) bool { return key.db == p.db })
}

// maxCachedRead is the length of the longest read whose pieces are cached.
const maxCachedRead = 2 * genomedb.DNAPiece

func (r *dnaRead) fromPackedPieces(ctx context.Context) error {
	place, last := r.places()
	for ; place <= last; place++ {
		cached, ok := recentPieces.Lookup(pieceKey{r.db, place, aPiece})
		if !ok {
			return r.queryPackedPieces(ctx, place, last)
		}
		r.copyPacked(cached.(*packeddna.Piece))
	}
	return nil
}

func (r *dnaRead) queryPackedPieces(ctx context.Context, next, last int64) error {
	keep := len(r.rest) <= maxCachedRead
	pieces, err := genomedb.Derived(ctx, r.db, newPiecesOf)
	if err != nil {
		return err
	}

	err = r.db.Each(ctx, `SELECT place, packed FROM {dna} WHERE place BETWEEN ? AND ? ORDER BY place`,
		[]any{next, last}, func(scan func(...any) error) error {
			var data sql.RawBytes
			var place int64
			if err := scan(&place, &data); err != nil {
				return err
			}
			if place != next {
				return r.failed(packeddna.ErrDamaged)
			}
			next++

			// A piece refers to its data, which the next row overwrites.
			if keep {
				data = slices.Clone(data)
			}
			piece, err := packeddna.Parse(place, data)
			if err != nil {
				return r.failed(err)
			}

			if keep {
				pieces.add(place, piece)
			}
			r.copyPacked(piece)
			return nil
		})
	if err != nil || next > last {
		return err
	}

	// The stored sequence has ended, unless later pieces show that some are missing.
	return r.db.Each(ctx, `SELECT place FROM {dna} WHERE place BETWEEN ? AND ? LIMIT 1`,
		[]any{next, genomedb.DNAPlaceOf(r.sequence, genomedb.MaxDNA-1)},
		func(func(...any) error) error { return r.failed(packeddna.ErrDamaged) })
}

func (r *dnaRead) failed(err error) error {
	return fmt.Errorf("%s: dna of seq_region_id %d: %w", r.db.Name, r.sequence, err)
}

func (r *dnaRead) copyPacked(piece *packeddna.Piece) {
	offset := int(r.offset % genomedb.DNAPiece)

	if r.letters == upperCase {
		r.advance(piece.CopyUpper(r.rest, offset))
		return
	}
	r.advance(piece.Copy(r.rest, offset))
}
