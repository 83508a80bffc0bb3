package biomart

import (
	"context"
	"errors"
	"math"
	"strconv"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/martquery"
)

// maxRows limits the rows of a query, before uniqueRows drops any.
const maxRows = 50_000_000

func tooManyRows() error {
	return ensembl.BadRequest("The query multiplies to more than %d rows. Each kind of external ID, term, domain or "+
		"homologue repeats the rows of the others. Ask for them in separate queries, or add a filter", maxRows)
}

// result returns the table of a query of one dataset.
func (p *plan) result(ctx context.Context) (*result, error) {
	switch {
	case len(p.columns) == 0:
		return nil, ensembl.BadRequest("No attributes selected, please select at least one")
	case p.format == martquery.FASTA && !p.hasSequence():
		return nil, ensembl.BadRequest("The formatter FASTA needs a sequence among the attributes, such as peptide")
	}
	if err := p.checkSize(ctx); err != nil {
		return nil, err
	}

	lines := func(ctx context.Context, add addLine, endOfPage func() error) error {
		return p.eachGene(ctx, endOfPage, func(r *run, g *genetable.Gene) error { return r.lines(ctx, g, add) })
	}
	if p.order != nil && p.uniqueRows && !p.distinctInGene {
		return &result{columns: p.columns, lines: distinctInOrder(lines), distinct: true}, nil
	}
	return &result{columns: p.columns, lines: lines, distinct: p.distinctInGene}, nil
}

// eachGene runs the plan, and calls visit for each gene that it reads. With an ID filter, it calls visit for the part
// of a gene that has each ID.
func (p *plan) eachGene(ctx context.Context, endOfPage func() error, visit func(*run, *genetable.Gene) error) error {
	r, err := p.start(ctx)
	if err != nil {
		return err
	}
	defer r.close()

	return r.parts(ctx, func(parts []genetable.Named) error {
		for _, part := range parts {
			if err := r.begin(part); err != nil {
				return err
			}
			if err := visit(r, part.Gene); err != nil {
				return err
			}
		}
		return endOfPage()
	})
}

// count returns the result whose only line is the number of genes that pass the filters.
func (p *plan) count() *result {
	lines := func(ctx context.Context, add addLine, endOfPage func() error) error {
		var genes int64

		err := p.eachGene(ctx, endOfPage, func(r *run, g *genetable.Gene) error {
			if r.hasRows(g) {
				genes++
			}
			return nil
		})
		if err != nil {
			return err
		}
		return add(strconv.AppendInt(nil, genes, 10))
	}
	return &result{lines: lines, distinct: true}
}

// errEnough ends a loop that has found what it looks for.
var errEnough = errors.New("no further rows are needed")

// hasRows reports whether any row of a gene passes the filters.
func (r *run) hasRows(g *genetable.Gene) bool {
	return r.eachRow(g, func() error { return errEnough }) != nil
}

// size returns the number of rows to which a gene multiplies. It stops above maxRows.
func (r *run) size(g *genetable.Gene) (rows int64) {
	_ = r.eachRow(g, func() error {
		rows = min(rows+r.combinations(), maxRows+1)
		return nil
	})
	return rows
}

// checkSize refuses a query that multiplies to more than maxRows, before the response begins.
func (p *plan) checkSize(ctx context.Context) error {
	r, err := p.start(ctx) // also checks the settings of a sequence
	if err != nil {
		return err
	}
	defer r.close()

	if p.factors() < 2 || p.hasSequence() {
		return nil
	}

	return r.checkSamples(ctx, func(genes []*genetable.Gene, count func(rows int64)) error {
		for _, g := range genes {
			count(r.size(g))
		}
		return nil
	})
}

// measure passes the number of rows of each gene, or each pair of linked genes, to count.
type measure func(genes []*genetable.Gene, count func(rows int64)) error

// checkSamples returns an error if the rows of all the run's genes are estimated at more than maxRows.
//
// Counting costs as much as answering, so it counts the rows of a growing sample of the genes. It stops when the
// estimate is far from the limit. The required distance shrinks to nothing as the sample grows to the whole. If the
// estimate was too low, the run fails when it reaches the limit.
func (r *run) checkSamples(ctx context.Context, measure measure) error {
	var counted, largest int64
	count := func(rows int64) { counted, largest = counted+rows, max(largest, rows) }

	err := r.reader.Samples(ctx, r.chosen, func(genes []*genetable.Gene, share float64) error {
		if err := r.load(ctx, genes); err != nil {
			return err
		}
		if err := measure(genes, count); err != nil {
			return err
		}

		// One huge gene does not stand for others.
		atLeast := float64(largest) + float64(counted-largest)/math.Sqrt(share)
		atMost := float64(max(counted, 1)) / share / math.Sqrt(share)

		switch {
		case atLeast > maxRows:
			return tooManyRows()
		case atMost <= maxRows:
			return errEnough
		}
		return nil
	})

	if errors.Is(err, errEnough) {
		return nil
	}
	return err
}

// factors counts the lists that multiply each other. With fewer than two, the rows are about as many as stored records.
func (p *plan) factors() (count int) {
	if p.level == exonLevel {
		count++
	}

	for _, t := range p.tables {
		if t.multiplies {
			count++
		}
	}
	return count
}
