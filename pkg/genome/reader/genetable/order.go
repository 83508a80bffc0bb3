package genetable

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/holdings"
)

// position is the sort key of a gene.
type position struct{ sequence, start, key int64 }

const selectPositions = "SELECT x.seq_region_id, x.seq_region_start, x.gene_id FROM {gene} x"

// geneKeys lists the genes that may have rows, in the order of their positions. The caller must not modify the list.
func (ex *Export) geneKeys(ctx context.Context) ([]int64, error) {
	if len(ex.Intervals) > 0 {
		return ex.genesInIntervals(ctx)
	}

	type allGenes struct{}
	return genomedb.Cached(ctx, ex.DB, allGenes{}, func(ctx context.Context) ([]int64, int64, error) {
		var all []position
		err := ex.DB.Each(ctx, selectPositions, nil, scanPosition(func(p position) { all = append(all, p) }))
		if err != nil {
			return nil, 0, err
		}

		const keySize = 8
		keys, err := ex.sortedKeys(ctx, all)
		return keys, keySize * int64(len(keys)), err
	})
}

// findPlaces follows the intervals to the sequences that hold their genes, as from a contig to its chromosome.
func (ex *Export) findPlaces(ctx context.Context) error {
	ex.places = nil
	for _, interval := range ex.Intervals {
		places, err := ex.Assembly.Places(ctx, interval, ex.DB, "gene")
		if err != nil {
			return err
		}
		ex.places = append(ex.places, places...)
	}
	return nil
}

func (ex *Export) genesInIntervals(ctx context.Context) ([]int64, error) {
	found := map[position]bool{}
	add := scanPosition(func(p position) { found[p] = true })

	for _, place := range ex.places {
		if err := ex.DB.Each(ctx, selectPositions+" WHERE"+place.Where(), place.Args(), add); err != nil {
			return nil, err
		}
	}
	return ex.sortedKeys(ctx, slices.Collect(maps.Keys(found)))
}

func scanPosition(use func(position)) func(scanFunc) error {
	var p position
	return func(scan scanFunc) error {
		err := scan(&p.sequence, &p.start, &p.key)
		use(p)
		return err
	}
}

// sortedKeys orders genes by sequence and start. The chromosomes come first, in the order of the karyotype.
func (ex *Export) sortedKeys(ctx context.Context, genes []position) ([]int64, error) {
	ranks, err := ex.karyotypeRanks(ctx)
	if err != nil {
		return nil, err
	}

	slices.SortFunc(genes, func(a, b position) int {
		if a.sequence != b.sequence {
			return cmp.Or(cmp.Compare(ranks[a.sequence], ranks[b.sequence]), cmp.Compare(a.sequence, b.sequence))
		}
		return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.key, b.key))
	})

	keys := make([]int64, len(genes))
	for i, g := range genes {
		keys[i] = g.key
	}
	return keys, nil
}

// karyotypeRanks gives the chromosomes negative ranks, so that they precede the sequences that the map lacks.
func (ex *Export) karyotypeRanks(ctx context.Context) (map[int64]int, error) {
	if !ex.DB.HasTable("seq_region_attrib") {
		return nil, nil
	}
	chromosomes, err := holdings.Karyotype(ctx, ex.DB)

	ranks := map[int64]int{}
	for i, c := range chromosomes {
		ranks[c.ID] = i - len(chromosomes)
	}
	return ranks, err
}
