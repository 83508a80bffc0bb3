// Package exonlink reads the exons of transcripts. The transcripts of a gene share most of their exons. It reads each
// exon once, where a join would read it for each transcript.
package exonlink

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/lists"
)

// link is a row of exon_transcript.
type link struct{ transcript, rank, exon int64 }

// Each calls use for each transcript that has exons, with its exons by rank. read scans the columns of one exon, and
// returns its ID and value. Transcripts that share an exon receive the same value.
func Each[T any](ctx context.Context, db *genomedb.Database, transcripts []int64, columns string,
	read func(scan func(...any) error) (int64, T, error), use func(transcript int64, exons []T)) error {
	links, ids, err := readLinks(ctx, db, transcripts)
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
	for i, l := range links {
		exon, exists := byID[l.exon]
		if exists {
			exons = append(exons, exon)
		}

		isLast := i == len(links)-1 || links[i+1].transcript != l.transcript
		if isLast && len(exons) > 0 {
			use(l.transcript, exons)
			exons = nil
		}
	}
	return nil
}

// readLinks returns the links by transcript and rank, and the distinct IDs of their exons.
func readLinks(ctx context.Context, db *genomedb.Database, transcripts []int64) (links []link, exons []int64,
	err error) {
	const query = "SELECT j.transcript_id, j.rank, j.exon_id FROM {exon_transcript} j WHERE j.transcript_id IN (%s)"

	var l link
	err = genomedb.EachOf(ctx, db, query, nil, transcripts, func(scan func(...any) error) error {
		err := scan(&l.transcript, &l.rank, &l.exon)
		links, exons = append(links, l), append(exons, l.exon)
		return err
	})

	slices.SortStableFunc(links, func(a, b link) int {
		return cmp.Or(cmp.Compare(a.transcript, b.transcript), cmp.Compare(a.rank, b.rank))
	})
	return links, lists.SortedSet(exons), err
}
