package biomart

import (
	"context"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/protocol/martquery"
)

// run is one pass of a plan over genes. Its loop over the rows reuses all memory.
type run struct {
	*plan
	readers  []sideReader // of plan.tables
	sequence sequenceReader

	row     row
	records [][]any // of each table, those of the row; one nil if it has none
	current []int   // of each table, the index of the record in the current line
	line    []byte
	letters []byte

	produced int64 // rows so far
	seen     lineSet

	due     []*feature              // the sequences of the current part
	waiting map[subjectKey]*feature // in a sorted result, those of the genes so far; nil once they were due
}

// start begins a run. The caller closes it.
func (p *plan) start(ctx context.Context) (_ *run, err error) {
	r := &run{plan: p, records: make([][]any, len(p.tables)), current: make([]int, len(p.tables))}
	r.waiting = map[subjectKey]*feature{}
	p.keepOnly("")

	for _, t := range p.tables {
		reader, err := t.open(ctx, p.dataset)
		if err != nil {
			return nil, err
		}
		r.readers = append(r.readers, reader)
	}

	if p.hasSequence() {
		r.sequence, err = p.columns[0].sequence(ctx, p.dataset, p.settings)
	}
	return r, err
}

func (r *run) close() { r.seen.release() }

// load reads the side tables of a page of genes.
func (r *run) load(ctx context.Context, genes []*genetable.Gene) error {
	for _, reader := range r.readers {
		if err := reader.load(ctx, genes); err != nil {
			return err
		}
	}
	return nil
}

// eachRow sets r.row and r.records to each of a gene's rows that pass the filters, and calls visit.
func (r *run) eachRow(g *genetable.Gene, visit func() error) error {
	r.row = row{gene: g}
	if !r.enter(geneLevel) {
		return nil
	}
	if r.level == geneLevel {
		return visit()
	}

	for _, t := range g.Transcripts() {
		r.row.transcript, r.row.exon = t, nil
		if !r.enter(transcriptLevel) {
			continue
		}
		if err := r.eachOfTranscript(t, visit); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) eachOfTranscript(t *genetable.Transcript, visit func() error) error {
	if r.level == transcriptLevel {
		return visit()
	}

	for i := range t.Exons {
		r.row.exon = &t.Exons[i]
		if !r.enter(exonLevel) {
			continue
		}
		if err := visit(); err != nil {
			return err
		}
	}
	return nil
}

// enter collects the records of the row's feature at a level, and reports whether it passes that level's filters.
func (r *run) enter(l level) bool {
	if !r.row.passes(r.conditions[l]) {
		return false
	}

	for i, t := range r.tables {
		if t.level != l {
			continue
		}

		all := r.readers[i].appendRecords(r.records[i][:0], &r.row)
		hasAny := len(all) > 0
		if (t.required && !hasAny) || (t.forbidden && hasAny) {
			return false
		}

		kept := all[:0]
		for _, record := range all {
			r.row.record = record
			if r.row.passes(t.conditions) {
				kept = append(kept, record)
			}
		}

		switch {
		case len(kept) == 0 && len(t.conditions) > 0:
			return false
		case len(kept) == 0:
			kept = append(kept, nil)
		case !t.multiplies:
			kept = kept[:1]
		}
		r.records[i] = kept
	}
	return true
}

func (r *row) passes(conditions []condition) bool {
	for _, keeps := range conditions {
		if !keeps(r) {
			return false
		}
	}
	return true
}

// combinations returns the number of lines to which the side tables multiply the row. It stops above maxRows.
func (r *run) combinations() int64 {
	product := int64(1)
	for _, records := range r.records {
		product = min(product*int64(len(records)), maxRows+1)
	}
	return product
}

// lines passes the lines of the current part of a gene to add. With uniqueRows, it leaves out those that the part
// repeats, if the plan expects no others.
func (r *run) lines(ctx context.Context, g *genetable.Gene, add addLine) error {
	if !r.distinctInGene {
		return r.allLines(ctx, g, add)
	}

	before := r.produced
	return r.seen.distinct(func(add addLine) error {
		r.produced = before
		return r.allLines(ctx, g, add)
	}, add)
}

func (r *run) allLines(ctx context.Context, g *genetable.Gene, add addLine) error {
	if r.sequence != nil {
		return r.sequenceLines(ctx, add)
	}

	return r.eachRow(g, func() error {
		r.produced += r.combinations()
		if r.produced > maxRows {
			return tooManyRows()
		}

		clear(r.current)
		for more := true; more; more = r.nextCombination() {
			r.line = r.appendLine(r.line[:0])
			if len(r.line) == 0 && len(r.columns) == 1 && !r.isLinked {
				continue
			}
			if err := add(r.line); err != nil {
				return err
			}
		}
		return nil
	})
}

// nextCombination advances r.current, and reports whether there was another combination of records.
func (r *run) nextCombination() bool {
	for i := len(r.current) - 1; i >= 0; i-- {
		r.current[i]++
		if r.current[i] < len(r.records[i]) {
			return true
		}
		r.current[i] = 0
	}
	return false
}

func (r *run) appendLine(b []byte) []byte {
	separator := separatorOf(r.format)

	for i, a := range r.columns {
		if i > 0 {
			b = append(b, separator)
		}

		table := r.tableOfColumn[i]
		if table != noTable {
			r.row.record = r.records[table][r.current[table]]
			if r.row.record == nil {
				continue
			}
		}
		b = finishCell(a.cell(b, &r.row), len(b), r.format)
	}
	return b
}

// feature is the subject of a sequence, with the distinct values of the query's other columns.
type feature struct {
	row   row
	cells [][]byte
	has   map[columnValue]bool
}

type columnValue struct {
	column int
	value  string
}

// subjectKey identifies the subject of a sequence. An exon is one subject in all the transcripts of its gene.
type subjectKey struct{ gene, part int64 }

// subject returns the current row without what lies below the subject of the sequence.
func (r *run) subject() row {
	switch r.columns[0].level {
	case transcriptLevel:
		return row{gene: r.row.gene, transcript: r.row.transcript}
	case exonLevel:
		return r.row
	}
	return row{gene: r.row.gene}
}

// key identifies the deepest feature of a row.
func (r *row) key() subjectKey {
	switch {
	case r.exon != nil:
		return subjectKey{r.gene.Key(), r.exon.Key()}
	case r.transcript != nil:
		return subjectKey{r.gene.Key(), r.transcript.Key()}
	}
	return subjectKey{gene: r.gene.Key()}
}

// features groups a gene's rows by the subject of the sequence.
func (r *run) features(g *genetable.Gene) (list []*feature, err error) {
	byKey := map[subjectKey]*feature{}

	err = r.eachRow(g, func() error {
		subject := r.subject()
		key := subject.key()

		f := byKey[key]
		if f == nil {
			f = &feature{row: subject, cells: make([][]byte, len(r.columns)), has: map[columnValue]bool{}}
			byKey[key], list = f, append(list, f)
		}
		r.addValues(f)
		return nil
	})
	return list, err
}

// addValues adds the values of the current row to a feature.
func (r *run) addValues(f *feature) {
	add := func(column int) {
		r.line = r.columns[column].cell(r.line[:0], &r.row)
		if len(r.line) == 0 || f.has[columnValue{column, string(r.line)}] {
			return
		}

		f.has[columnValue{column, string(r.line)}] = true
		if len(f.cells[column]) > 0 {
			f.cells[column] = append(f.cells[column], ';')
		}
		f.cells[column] = append(f.cells[column], r.line...)
	}

	for column := 1; column < len(r.columns); column++ {
		table := r.tableOfColumn[column]
		if table == noTable {
			add(column)
			continue
		}

		for _, record := range r.records[table] {
			r.row.record = record
			if record != nil {
				add(column)
			}
		}
	}
}

// sequenceLines passes a line or a FASTA record for each of the current part's sequences to add.
func (r *run) sequenceLines(ctx context.Context, add addLine) (err error) {
	for _, f := range r.due {
		r.letters, err = r.sequence.appendSequence(ctx, r.letters[:0], &f.row)
		if err != nil {
			return err
		}
		if len(r.letters) == 0 {
			r.letters = append(r.letters, noSequence...)
		}

		r.line = r.appendRecord(r.line[:0], f.cells[1:])
		if err := add(r.line); err != nil {
			return err
		}
	}
	return nil
}

// appendRecord appends r.letters with the cells that describe them.
func (r *run) appendRecord(b []byte, cells [][]byte) []byte {
	isFASTA := r.format == martquery.FASTA
	if isFASTA {
		b = append(b, '>')
	} else {
		b = append(b, r.letters...)
	}

	for i, cell := range cells {
		if i > 0 || !isFASTA {
			b = append(b, separatorOf(r.format))
		}
		b = finishCell(append(b, cell...), len(b), r.format)
	}

	if isFASTA {
		return appendWrapped(b, r.letters)
	}
	return b
}
