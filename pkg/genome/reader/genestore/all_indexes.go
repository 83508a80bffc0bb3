package genestore

import (
	"context"
	"database/sql"
	"unsafe"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// allIndexes holds the rows of IndexTable, by seq_region_id. The indexes have no interval yet.
type allIndexes struct {
	bySequence map[int64]*Index // nil for a row that is damaged or of another version
	lastRow    int64            // in GeneTable
}

// listedIndexSize estimates the bytes of an index with few genes in allIndexes.
const listedIndexSize = int64(unsafe.Sizeof(Index{})) + 64

// ListedIndex is like [Reader.StoredIndex], but needs no query for each sequence, and its result is not worth caching.
// It knows no index until many sequences were asked for. If known is false, call StoredIndex.
func (r *Reader) ListedIndex(ctx context.Context, on *assembly.Sequence) (_ *Index, known bool) {
	if !r.DB.HasTable(IndexTable) {
		return nil, false
	}

	table, _ := genomedb.Derived(ctx, r.DB, newIndexTable)
	all := table.Get(ctx)
	if all == nil {
		return nil, false
	}

	listed, hasRow := all.bySequence[on.ID]
	if !hasRow {
		return nil, true
	}
	// StoredIndex tells what is wrong with the row.
	if listed == nil {
		return nil, false
	}

	ix := *listed
	ix.At, ix.lastRow = wholeOf(on), all.lastRow
	return &ix, true
}

func newIndexTable(_ context.Context, db *genomedb.Database) (*genomedb.WholeTable[allIndexes], error) {
	return &genomedb.WholeTable[allIndexes]{DB: db, Count: `SELECT COUNT(*) FROM {gene_model_index}`,
		RowSize: listedIndexSize, Read: (&Reader{DB: db}).readAllIndexes}, nil
}

func (r *Reader) readAllIndexes(ctx context.Context) (all *allIndexes, size int64, err error) {
	all = &allIndexes{bySequence: map[int64]*Index{}}
	var id int64
	var record sql.RawBytes

	err = r.DB.Each(ctx, `SELECT id, record FROM {gene_model_index}`, nil, func(scan func(...any) error) error {
		if err := scan(&id, &record); err != nil {
			return err
		}

		ix, _ := r.parseIndex(id, record)
		all.bySequence[id] = ix
		if ix == nil {
			return nil
		}

		all.lastRow = max(all.lastRow, ix.ID(ix.Len()-1))
		size += listedIndexSize + int64(ix.Len())*int64(unsafe.Sizeof(extent{}))
		return nil
	})
	return all, size, err
}
