package variation

import (
	"context"
	"strconv"

	"mirrornet/pkg/util/lists"
)

// CitedByPMID returns the IDs of the variants that a PubMed publication cites, for use with [Reader.WithIDs]. If
// the publication is unknown, ok is false.
func (r *Reader) CitedByPMID(ctx context.Context, pmid string) (variants []int64, ok bool, err error) {
	number, err := strconv.ParseInt(pmid, 10, 32)
	if err != nil {
		return nil, false, nil // every PubMed ID fits in 32 bits
	}
	return r.citedBy(ctx, "pmid", number)
}

// CitedByPMCID is CitedByPMID for a name in PubMed Central, such as PMC5002951.
func (r *Reader) CitedByPMCID(ctx context.Context, pmcid string) (variants []int64, ok bool, err error) {
	return r.citedBy(ctx, "pmcid", fold(pmcid))
}

func (r *Reader) citedBy(ctx context.Context, column string, value any) (variants []int64, ok bool, err error) {
	var id int64
	err = r.DB.Each(ctx, "SELECT publication_id FROM {publication} WHERE "+column+" = ? ORDER BY publication_id DESC",
		[]any{value},
		func(scan func(...any) error) error {
			ok = true
			return scan(&id)
		})
	if err != nil || !ok {
		return nil, false, err
	}
	err = r.DB.Each(ctx, "SELECT variation_id FROM {variation_citation} WHERE publication_id = ?", []any{id},
		func(scan func(...any) error) error {
			var variant int64
			err := scan(&variant)
			variants = append(variants, variant)
			return err
		})
	return lists.SortedSet(variants), true, err
}
