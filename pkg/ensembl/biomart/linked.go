package biomart

import (
	"context"
	"maps"
	"slices"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb/compara/homology"
	"mirrornet/pkg/genomedb/genetable"
	"mirrornet/pkg/internal/martquery"
)

// linkedResult returns the table of two datasets, as biomaRt's getLDS asks for it. Each pair of orthologues joins each
// row of its first gene with each row of its second. A gene without an orthologue has no row.
func linkedResult(ctx context.Context, q *martquery.Query, first, second *plan) (*result, error) {
	columns := slices.Concat(first.columns, second.columns)

	switch {
	case q.Count:
		return nil, ensembl.BadRequest("A count needs one Dataset. The filter with_%s_homolog keeps the genes that have "+
			"an orthologue", second.prefix)
	case first.species == second.species:
		return nil, ensembl.BadRequest("Two Datasets are joined by orthology, so they must be of two species. For "+
			"paralogues, ask one Dataset for %s_paralog_ensembl_gene", first.prefix)
	case first.hasSequence() || second.hasSequence() || q.Format == martquery.FASTA:
		return nil, ensembl.BadRequest("Sequences need one Dataset. Ask for the orthologues' IDs first")
	case len(columns) == 0:
		return nil, ensembl.BadRequest("No attributes selected, please select at least one")
	}

	// The way back checks that the second genome has the genes that the homologies name.
	if _, err := homology.Open(ctx, second.genome, second.species, first.species.Name, 0); err != nil {
		return nil, err
	}
	orthologues, err := homology.Open(ctx, first.genome, first.species, second.species.Name, 0)
	if err != nil {
		return nil, err
	}

	withRun := func(ctx context.Context, use func(*linkedRun) error) (err error) {
		j := &linkedRun{orthologues: orthologues}

		j.first, err = first.start(ctx)
		if err != nil {
			return err
		}
		defer j.first.close()

		j.second, err = second.start(ctx)
		if err != nil {
			return err
		}
		defer j.second.close()

		return use(j)
	}

	if err := withRun(ctx, func(j *linkedRun) error { return j.checkSize(ctx) }); err != nil {
		return nil, err
	}

	lines := func(ctx context.Context, add addLine, endOfPage func() error) error {
		return withRun(ctx, func(j *linkedRun) error { return j.lines(ctx, add, endOfPage) })
	}
	return &result{columns: columns, lines: lines}, nil
}

// linkedRun is one pass over two datasets. It holds a page of genes of each, and no rows.
type linkedRun struct {
	first, second *run
	orthologues   homology.Reader
	line          []byte
}

// checkSize refuses a query whose pairs multiply to more than maxRows.
func (j *linkedRun) checkSize(ctx context.Context) error {
	return j.first.checkSamples(ctx, func(genes []*genetable.Gene, count func(rows int64)) error {
		return j.eachPair(ctx, genes, func(first, second *genetable.Gene) error {
			count(min(j.first.size(first)*j.second.size(second), maxRows+1))
			return nil
		})
	})
}

func (j *linkedRun) lines(ctx context.Context, add addLine, endOfPage func() error) error {
	join := func(first, second *genetable.Gene) error { return j.joinGenes(ctx, first, second, add) }

	return j.first.pages(ctx, nil, func(genes []*genetable.Gene) error {
		if err := j.eachPair(ctx, genes, join); err != nil {
			return err
		}
		return endOfPage()
	})
}

// eachPair calls visit for each of a page of the first dataset's genes with each of its orthologues.
func (j *linkedRun) eachPair(
	ctx context.Context, genes []*genetable.Gene, visit func(first, second *genetable.Gene) error,
) error {
	genes = slices.DeleteFunc(slices.Clone(genes), func(g *genetable.Gene) bool { return !j.first.hasRows(g) })

	found, err := j.orthologues.Of(ctx, geneIDs(genes))
	if err != nil || len(found) == 0 {
		return err
	}

	linked := map[string][]*genetable.Gene{} // the first dataset's genes, by the ID of an orthologue
	for _, g := range genes {
		for _, h := range found[g.ID] {
			linked[h.Gene] = append(linked[h.Gene], g)
		}
	}

	chosen, err := genetable.Choose(ctx, j.second.species.Core(), genetable.ByGeneID, "", slices.Sorted(maps.Keys(linked)))
	if err != nil {
		return err
	}

	return j.second.pages(ctx, chosen, func(orthologues []*genetable.Gene) error {
		for _, orthologue := range orthologues {
			for _, g := range linked[orthologue.ID] {
				if err := visit(g, orthologue); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// joinGenes adds the lines of two genes. The second run makes one row for each, so its limit of rows is the query's.
func (j *linkedRun) joinGenes(ctx context.Context, first, second *genetable.Gene, add addLine) error {
	if !j.second.hasRows(second) {
		return nil
	}
	bothHaveColumns := len(j.first.columns) > 0 && len(j.second.columns) > 0

	return j.first.allLines(ctx, first, func(left []byte) error {
		return j.second.allLines(ctx, second, func(right []byte) error {
			j.line = append(j.line[:0], left...)
			if bothHaveColumns {
				j.line = append(j.line, separatorOf(j.first.format))
			}
			j.line = append(j.line, right...)

			if len(j.line) == 0 { // the only column is empty
				return nil
			}
			return add(j.line)
		})
	})
}
