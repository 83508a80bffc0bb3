package genetable

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/util/lists"
)

// These mark the genes of Locus Reference Genomic (LRG) records.
const (
	lrgSource  = "LRG database"
	lrgBiotype = "LRG_gene"
)

// IsLRG reports whether a gene with a source and a biotype is an LRG. Ensembl's human database has such a copy of many
// clinical genes, each on a sequence of its own.
func IsLRG(source, biotype string) bool {
	return strings.EqualFold(source, lrgSource) || strings.EqualFold(biotype, lrgBiotype)
}

// listsGene reports whether a table without a list of IDs has a gene. It has an LRG only if a filter asks for one.
func (ex *Export) listsGene(g *Gene) bool {
	if !IsLRG(g.Source, g.Biotype) {
		return true
	}

	isOwnSequence := func(interval assembly.Slice) bool { return interval.On.ID == g.sequence }
	return lists.ContainsFold(ex.Biotypes, lrgBiotype) || slices.ContainsFunc(ex.Intervals, isOwnSequence)
}

// dropLRGs removes the hits in LRGs, which share their names and external IDs with the genes that they copy.
func (r *resolver) dropLRGs(ctx context.Context, hits map[string][]hit) error {
	if len(hits) == 0 {
		return nil
	}

	isLRG, err := lrgKeys(ctx, r.DB)
	for name, list := range hits {
		hits[name] = slices.DeleteFunc(list, func(h hit) bool { return isLRG[h.gene] })
	}
	return err
}

func lrgKeys(ctx context.Context, db *genomedb.Database) (map[int64]bool, error) {
	type allLRGs struct{}

	return genomedb.Cached(ctx, db, allLRGs{}, func(ctx context.Context) (map[int64]bool, int64, error) {
		const query = "SELECT gene_id FROM {gene} WHERE source = ? OR biotype = ?"
		const entrySize = 24

		keys := map[int64]bool{}
		err := db.Each(ctx, query, []any{lrgSource, lrgBiotype}, func(scan scanFunc) error {
			var key int64
			err := scan(&key)
			keys[key] = true
			return err
		})
		return keys, entrySize * int64(len(keys)), err
	})
}
