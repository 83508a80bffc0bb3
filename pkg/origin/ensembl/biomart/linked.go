package biomart

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/reader/compara/homology"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/util/lists"
)

// linkedResult returns the table of two datasets, as biomaRt's getLDS asks for it. Each pair of orthologues joins each
// row of its first gene with each row of its second. A gene without an orthologue has no row.
//
// The rows are sorted by an ID filter of the first dataset, or else by one of the second.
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

	isSwapped := first.order == nil && second.order != nil
	if isSwapped {
		first, second = second, first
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
		run := &linkedRun{orthologues: orthologues, isSwapped: isSwapped}

		run.first, err = first.start(ctx)
		if err != nil {
			return err
		}
		defer run.first.close()

		run.second, err = second.start(ctx)
		if err != nil {
			return err
		}
		defer run.second.close()

		return use(run)
	}

	if err := withRun(ctx, func(run *linkedRun) error { return run.checkSize(ctx) }); err != nil {
		return nil, err
	}

	lines := func(ctx context.Context, add addLine, endOfPage func() error) error {
		return withRun(ctx, func(run *linkedRun) error { return run.lines(ctx, add, endOfPage) })
	}
	if first.order != nil && q.UniqueRows {
		return &result{columns: columns, lines: distinctInOrder(lines), distinct: true}, nil
	}
	return &result{columns: columns, lines: lines}, nil
}

// linkedRun is one pass over two datasets. It holds a page of genes with their orthologues, and no rows.
type linkedRun struct {
	first, second *run
	orthologues   homology.Reader
	line          []byte

	isSwapped bool // first is the query's second dataset, so its columns come last
}

// checkSize refuses a query whose pairs multiply to more than maxRows.
func (run *linkedRun) checkSize(ctx context.Context) error {
	return run.first.checkSamples(ctx, func(genes []*genetable.Gene, count func(rows int64)) error {
		return run.eachPair(ctx, wholeParts(genes), func(first, second *genetable.Gene) error {
			count(min(run.first.size(first)*run.second.size(second), maxRows+1))
			return nil
		})
	})
}

func (run *linkedRun) lines(ctx context.Context, add addLine, endOfPage func() error) error {
	join := func(first, second *genetable.Gene) error { return run.joinGenes(ctx, first, second, add) }

	return run.first.parts(ctx, func(parts []genetable.Named) error {
		if err := run.eachPair(ctx, parts, join); err != nil {
			return err
		}
		return endOfPage()
	})
}

// eachPair calls visit for each part of a page of the first dataset, in order, with each of its orthologues.
func (run *linkedRun) eachPair(
	ctx context.Context, parts []genetable.Named, visit func(first, second *genetable.Gene) error,
) error {
	var ids []string
	parts = slices.DeleteFunc(parts, func(part genetable.Named) bool {
		run.first.keepOnly(part.Name)
		return !run.first.hasRows(part.Gene)
	})
	for _, part := range parts {
		ids = append(ids, part.Gene.ID)
	}

	found, err := run.orthologues.Of(ctx, lists.SortedSet(ids))
	if err != nil || len(found) == 0 {
		return err
	}

	var linkedIDs []string
	for _, homologues := range found {
		for _, h := range homologues {
			linkedIDs = append(linkedIDs, h.Gene)
		}
	}
	linked, err := run.second.genesByID(ctx, linkedIDs)
	if err != nil {
		return err
	}

	for _, part := range parts {
		run.first.keepOnly(part.Name)

		for _, h := range found[part.Gene.ID] {
			for _, orthologue := range linked[h.Gene] {
				if err := visit(part.Gene, orthologue); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// genesByID makes the genes that have some IDs, and that the plan selects, the run's current page.
func (r *run) genesByID(ctx context.Context, ids []string) (map[string][]*genetable.Gene, error) {
	chosen, err := genetable.Choose(ctx, r.species.Core(), genetable.ByGeneID, "", ids)
	if err != nil {
		return nil, err
	}

	var all []*genetable.Gene
	err = r.reader.Pages(ctx, chosen.And(r.chosen), func(genes []*genetable.Gene) error {
		all = append(all, genes...)
		return nil
	})
	if err != nil {
		return nil, err
	}

	byID := map[string][]*genetable.Gene{}
	for _, g := range all {
		byID[g.ID] = append(byID[g.ID], g)
	}
	return byID, r.load(ctx, all)
}

// joinGenes adds the lines of two genes. The second run makes one row for each, so its limit of rows is the query's.
func (run *linkedRun) joinGenes(ctx context.Context, first, second *genetable.Gene, add addLine) error {
	if !run.second.hasRows(second) {
		return nil
	}
	bothHaveColumns := len(run.first.columns) > 0 && len(run.second.columns) > 0

	return run.first.allLines(ctx, first, func(own []byte) error {
		return run.second.allLines(ctx, second, func(other []byte) error {
			left, right := own, other
			if run.isSwapped {
				left, right = other, own
			}

			run.line = append(run.line[:0], left...)
			if bothHaveColumns {
				run.line = append(run.line, separatorOf(run.first.format))
			}
			run.line = append(run.line, right...)

			if len(run.line) == 0 { // the only column is empty
				return nil
			}
			return add(run.line)
		})
	})
}
