package genestore

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
)

// withGenes lists the sequences that have rows in the gene table, by ascending seq_region_id.
type withGenes []int64

func (r *Reader) sequencesWithGenes(ctx context.Context) (ids withGenes, err error) {
	if !r.DB.HasColumn("gene", "seq_region_id") {
		return nil, nil
	}

	var id int64
	err = r.DB.Each(ctx, `SELECT DISTINCT seq_region_id FROM {gene} ORDER BY seq_region_id`, nil,
		func(scan func(...any) error) error {
			err := scan(&id)
			ids = append(ids, id)
			return err
		})
	return ids, err
}

// knownToLackGenes reports whether a query for a sequence's genes can be spared. Most scaffolds of a draft genome have
// none, and so no stored index either.
func (r *Reader) knownToLackGenes(ctx context.Context, sequence int64) bool {
	table, _ := genomedb.Derived(ctx, r.DB, newWithGenesTable)
	ids := table.Get(ctx)
	if ids == nil {
		return false
	}

	_, hasGenes := slices.BinarySearch(*ids, sequence)
	return !hasGenes
}

func newWithGenesTable(_ context.Context, db *genomedb.Database) (*genomedb.WholeTable[withGenes], error) {
	const idSize = 8

	read := func(ctx context.Context) (*withGenes, int64, error) {
		ids, err := (&Reader{DB: db}).sequencesWithGenes(ctx)
		return &ids, idSize * int64(cap(ids)), err
	}
	return &genomedb.WholeTable[withGenes]{DB: db, Count: `SELECT COUNT(*) FROM {gene}`, RowSize: idSize, Read: read}, nil
}
