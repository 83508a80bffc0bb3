package genestore

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/util/workahead"
)

// Columns defines the columns of both tables.
const Columns = "(id INTEGER PRIMARY KEY, record BLOB NOT NULL)"

// Output receives what Prepare makes.
type Output struct {
	// Row stores a row of IndexTable or GeneTable. The IDs of each table ascend.
	Row func(table string, id int64, record []byte) error
	// Skipped is called if the genes of a sequence cannot be read. That sequence gets no index.
	Skipped func(error)
}

const (
	// prepareBatch is the number of genes that Prepare reads at once.
	prepareBatch = 128
	// Short sequences are prepared in groups, which share their queries. A longer one is a group by itself.
	groupSequences, groupBases = 2048, 16 << 20
)

// Prepare makes the records of a core database. The same tables always give the same records.
//
// It prepares the sequences that have rows in the gene table. It leaves out those that borrow most of their bases, as a
// patch borrows from its chromosome, because each would repeat that chromosome's genes.
func Prepare(ctx context.Context, core *genomedb.Database, out Output) error {
	p := &preparer{DB: core, out: out}

	// A load has its process to itself, so all cores but the caller's are idle.
	ctx = workahead.WithIdleCores(ctx, func() int { return runtime.GOMAXPROCS(0) - 1 })

	sequences, err := p.sequencesWithGenes(ctx)
	if err == nil && len(sequences) > 0 {
		p.Assembly, err = assembly.New(ctx, core)
	}
	if err != nil {
		return p.skip(ctx, err)
	}

	var group []assembly.Slice
	var bases int64
	for _, id := range sequences {
		whole, wanted, err := p.sequence(ctx, id)
		if err := p.skip(ctx, err); err != nil {
			return err
		}
		if !wanted {
			continue
		}

		if len(group) == groupSequences || bases+whole.Length() > groupBases {
			if err := p.writeOrSkip(ctx, group); err != nil {
				return err
			}
			group, bases = nil, 0
		}
		group, bases = append(group, whole), bases+whole.Length()
	}
	return p.writeOrSkip(ctx, group)
}

// preparer holds the state of one call of Prepare.
type preparer struct {
	Reader
	out      Output
	rows     int64 // in GeneTable
	writeErr error
}

// skip returns an error if the work must end. A database with faulty rows still loads, and the requests that need
// those rows report the fault.
func (p *preparer) skip(ctx context.Context, err error) error {
	switch {
	case p.writeErr != nil:
		return p.writeErr
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case err != nil && !errors.Is(err, genomedb.ErrNoTable):
		p.out.Skipped(err)
	}
	return nil
}

func (p *preparer) write(table string, id int64, body []byte) error {
	p.writeErr = p.out.Row(table, id, seal(id, body))
	return p.writeErr
}

// sequence returns all of a sequence, and whether it gets an index.
func (p *preparer) sequence(ctx context.Context, id int64) (whole assembly.Slice, wanted bool, _ error) {
	on, err := p.Assembly.Sequence(ctx, id)
	if errors.Is(err, assembly.ErrNoSequence) { // no request can name it
		return whole, false, nil
	}
	if err != nil {
		return whole, false, err
	}

	whole = wholeOf(on)
	borrows, err := p.mostlyBorrowed(ctx, whole)
	return whole, err == nil && !borrows, err
}

// writeOrSkip writes the sequences of a group that have no fault. It returns an error if the work must end.
func (p *preparer) writeOrSkip(ctx context.Context, group []assembly.Slice) error {
	err := p.writeGroup(ctx, group)
	if err == nil {
		return nil
	}
	if len(group) == 1 {
		return p.skip(ctx, fmt.Errorf("sequence %s: %w", group[0].On.Name, err))
	}
	if err := p.skip(ctx, nil); err != nil {
		return err
	}

	// One faulty sequence must not cost the others their indexes. No index names the genes that are written already.
	for alone := range slices.Chunk(group, 1) {
		if err := p.writeOrSkip(ctx, alone); err != nil {
			return err
		}
	}
	return nil
}

// writeGroup writes the genes of some sequences, and then their indexes.
func (p *preparer) writeGroup(ctx context.Context, group []assembly.Slice) error {
	indexes, err := p.queryIndexes(ctx, group)
	if err != nil {
		return err
	}

	var rows []*geneRow
	for _, ix := range indexes {
		ix.firstRow = p.rows + int64(len(rows)) + 1
		rows = append(rows, ix.rows...)
	}

	batches := slices.Collect(slices.Chunk(rows, prepareBatch))
	if err := workahead.Each(ctx, batches, p.encodeGenes, p.writeGenes); err != nil {
		return err
	}

	for _, ix := range indexes {
		if err := p.write(IndexTable, ix.At.On.ID, encodeIndex(ix)); err != nil {
			return err
		}
	}
	return nil
}

func (p *preparer) mostlyBorrowed(ctx context.Context, whole assembly.Slice) (bool, error) {
	segments, err := p.Assembly.Resolve(ctx, whole)

	own := int64(0)
	for _, s := range segments {
		if s.To.On.ID == whole.On.ID {
			own += s.To.Length()
		}
	}
	return 2*own < whole.Length(), err
}

// encodeGenes returns a record for each row. Several calls may run at once.
func (p *preparer) encodeGenes(ctx context.Context, rows []*geneRow) ([][]byte, error) {
	genes, err := p.queryGenes(ctx, rows, Details{References: true, Domains: true})
	if err != nil {
		return nil, err
	}

	var e geneEncoder
	records := make([][]byte, len(genes))
	for i, g := range genes {
		records[i] = e.encode(g)
	}
	return records, nil
}

func (p *preparer) writeGenes(records [][]byte) error {
	for _, record := range records {
		p.rows++
		if err := p.write(GeneTable, p.rows, record); err != nil {
			return err
		}
	}
	return nil
}
