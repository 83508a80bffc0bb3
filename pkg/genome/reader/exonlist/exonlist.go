// Package exonlist reads the exons of transcripts. The transcripts of a gene share most of their exons. It reads each
// exon once, where a join would read it for each transcript.
package exonlist

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/lists"
)

// row is a row of exon_transcript.
type row struct{ transcript, rank, exon int64 }

// Each calls use for each transcript that has exons, with its exons by rank. read scans the columns of one exon, and
// returns its ID and value. Transcripts that share an exon receive the same value.
func Each[T any](ctx context.Context, db *genomedb.Database, transcripts []int64, columns string,
	read func(scan func(...any) error) (int64, T, error), use func(transcript int64, exons []T)) error {
	rows, ids, err := readRows(ctx, db, transcripts)
	if err != nil {
		return err
	}

	byID := make(map[int64]T, len(ids))
	err = genomedb.EachOf(ctx, db, "SELECT "+columns+" FROM {exon} WHERE exon_id IN (%s)", nil, ids,
		func(scan func(...any) error) error {
			id, exon, err := read(scan)
			byID[id] = exon
			return err
		})
	if err != nil {
		return err
	}

	var exons []T
	for i, r := range rows {
		exon, exists := byID[r.exon]
		if exists {
			exons = append(exons, exon)
		}

		isLast := i == len(rows)-1 || rows[i+1].transcript != r.transcript
		if isLast && len(exons) > 0 {
			use(r.transcript, exons)
			exons = nil
		}
	}
	return nil
}

// readRows returns the rows by transcript and rank, and the distinct IDs of their exons.
func readRows(ctx context.Context, db *genomedb.Database, transcripts []int64) (rows []row, exons []int64,
	err error) {
	const query = "SELECT j.transcript_id, j.rank, j.exon_id FROM {exon_transcript} j WHERE j.transcript_id IN (%s)"

	var r row
	err = genomedb.EachOf(ctx, db, query, nil, transcripts, func(scan func(...any) error) error {
		err := scan(&r.transcript, &r.rank, &r.exon)
		rows, exons = append(rows, r), append(exons, r.exon)
		return err
	})

	slices.SortStableFunc(rows, func(a, b row) int {
		return cmp.Or(cmp.Compare(a.transcript, b.transcript), cmp.Compare(a.rank, b.rank))
	})
	return rows, lists.SortedSet(exons), err
}
