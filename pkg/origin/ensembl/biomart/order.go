package biomart

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/reader/genetable"
)

// idOrder sorts the rows by the values of an ID filter, as the index that Ensembl's database reads does. A run goes
// through the IDs one by one, and so holds no rows.
type idOrder struct {
	filter *filter
	table  int // an index of plan.tables, or noTable
	values int
	found  *genetable.Choice

	current string // the ID whose rows pass, in lower case; "" for all
}

// offerOrder is called for each ID filter. The longest list decides, because a script lines its result up with that.
func (p *plan) offerOrder(order *idOrder) {
	if p.order == nil || order.values > p.order.values {
		p.order = order
	}
}

// applyOrder adds the condition that a row has the current ID.
func (p *plan) applyOrder() {
	o := p.order

	var value []byte
	hasCurrentID := func(r *row) bool {
		if o.current == "" {
			return true
		}
		value = lower(o.filter.cell(value[:0], r))
		return string(value) == o.current
	}

	if o.table == noTable {
		p.conditions[o.filter.level] = append(p.conditions[o.filter.level], hasCurrentID)
	} else {
		p.tables[o.table].conditions = append(p.tables[o.table].conditions, hasCurrentID)
	}

	// The sequence of a gene or of an exon lists the values of several transcripts.
	p.reader.WholeGenes = p.hasSequence() && p.columns[0].level != transcriptLevel
}

// partsDiffer reports whether two parts of one gene never have the same line.
func (p *plan) partsDiffer() bool {
	if p.order == nil {
		return true
	}
	f := p.order.filter

	hasOneID := f.level == geneLevel && f.table == nil
	showsID := slices.ContainsFunc(p.columns, func(a *attribute) bool { return a.name == f.name && a.table == f.table })
	return hasOneID || showsID
}

// parts calls use for each page, with the parts of genes in the order of the result.
func (r *run) parts(ctx context.Context, use func([]genetable.Named) error) error {
	loadAndUse := func(genes []*genetable.Gene, parts []genetable.Named) error {
		if err := r.load(ctx, genes); err != nil {
			return err
		}
		return use(parts)
	}

	if r.order != nil {
		return r.reader.PagesByName(ctx, r.order.found, r.chosen, loadAndUse)
	}
	return r.reader.Pages(ctx, r.chosen, func(genes []*genetable.Gene) error {
		return loadAndUse(genes, wholeParts(genes))
	})
}

// wholeParts returns one part for each gene.
func wholeParts(genes []*genetable.Gene) []genetable.Named {
	parts := make([]genetable.Named, len(genes))
	for i, g := range genes {
		parts[i].Gene = g
	}
	return parts
}

// keepOnly lets only the rows with one ID pass, or all for "".
func (p *plan) keepOnly(id string) {
	if p.order != nil {
		p.order.current = id
	}
}

// begin prepares the run for the lines of a part.
func (r *run) begin(part genetable.Named) (err error) {
	switch {
	case r.sequence == nil:
		r.keepOnly(part.Name)
	case r.order == nil:
		r.due, err = r.features(part.Gene)
	default:
		err = r.findDue(part)
	}
	return err
}

// findDue finds the sequences whose first ID is that of a part. Each sequence comes once, with the values of all IDs.
func (r *run) findDue(part genetable.Named) error {
	source := part.Gene
	if r.reader.WholeGenes {
		source = part.Whole
	}
	if source != nil {
		if err := r.addWaiting(source); err != nil {
			return err
		}
	}

	r.due = nil
	r.keepOnly(part.Name)

	return r.eachRow(part.Gene, func() error {
		subject := r.subject()
		f := r.waiting[subject.key()]
		if f == nil {
			return nil
		}

		if f.row.gene == nil {
			f.row = subject
		}
		r.waiting[subject.key()] = nil
		r.due = append(r.due, f)
		return nil
	})
}

// addWaiting collects the values of a gene's sequences, unless an earlier part has done so.
func (r *run) addWaiting(g *genetable.Gene) error {
	r.keepOnly("")
	features, err := r.features(g)

	for _, f := range features {
		key := f.row.key()
		if _, known := r.waiting[key]; known {
			continue
		}

		// A row would keep its page in memory. Only a gene's is needed, because its flanks depend on all its transcripts.
		if f.row.transcript != nil {
			f.row = row{}
		}
		f.has = nil
		r.waiting[key] = f
	}
	return err
}
