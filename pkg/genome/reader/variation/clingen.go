package variation

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// Registered is a variant with an allele in the ClinGen Allele Registry.
type Registered struct {
	*Known
	HGVS string // genomic HGVS notation of the allele
}

// Registered finds variants by ClinGen allele ID, such as CA127784.
func (r *Reader) Registered(ctx context.Context, numbers []string) (map[string][]Registered, error) {
	out := map[string][]Registered{}
	if !r.DB.HasTable("allele_synonym") {
		return out, nil
	}

	type row struct {
		id           int64
		number, name string
	}

	var rows []row
	var ids []int64
	err := genomedb.EachOf(ctx, r.DB,
		"SELECT variation_id, name, hgvs_genomic FROM {allele_synonym} WHERE name IN (%s) ORDER BY allele_synonym_id",
		nil, numbers,
		func(scan func(...any) error) error {
			var x row
			err := scan(&x.id, &x.number, &x.name)
			rows, ids = append(rows, x), append(ids, x.id)
			return err
		})
	if err != nil {
		return nil, err
	}

	found, err := r.WithIDs(ctx, ids)
	byID := map[int64]*Known{}
	for _, k := range found {
		byID[k.ID] = k
	}

	for _, x := range rows {
		if k := byID[x.id]; k != nil {
			number := strings.ToUpper(x.number)
			out[number] = append(out[number], Registered{k, x.name})
		}
	}
	return out, err
}
