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

// prepareBatch is the number of genes that Prepare reads at once.
const prepareBatch = 64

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

	for _, id := range sequences {
		if err := p.skip(ctx, p.sequence(ctx, id)); err != nil {
			return err
		}
	}
	return nil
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

func (p *preparer) sequencesWithGenes(ctx context.Context) (ids []int64, err error) {
	if !p.DB.HasColumn("gene", "seq_region_id") {
		return nil, nil
	}

	err = p.DB.Each(ctx, `SELECT DISTINCT seq_region_id FROM {gene} ORDER BY seq_region_id`, nil,
		func(scan func(...any) error) error {
			var id int64
			err := scan(&id)
			ids = append(ids, id)
			return err
		})
	return ids, err
}

// sequence writes the genes of a sequence, and then its index.
func (p *preparer) sequence(ctx context.Context, id int64) error {
	on, err := p.Assembly.Sequence(ctx, id)
	if errors.Is(err, assembly.ErrNoSequence) { // no request can name it
		return nil
	}
	if err != nil {
		return err
	}

	whole := assembly.Slice{On: on, Start: 1, End: on.Length, Strand: 1}
	borrows, err := p.mostlyBorrowed(ctx, whole)
	if borrows || err != nil {
		return err
	}

	// The intervals are those of QueryIndex, so that both find the same genes.
	found := map[int64]*geneRow{}
	for position := int64(1); position <= on.Length; position += 1 << indexBits {
		if err := p.findGenes(ctx, IndexInterval(on, position), found); err != nil {
			return fmt.Errorf("sequence %s: %w", on.Name, err)
		}
	}

	ix := indexOf(whole, found)
	ix.firstRow = p.rows + 1

	batches := slices.Collect(slices.Chunk(ix.rows, prepareBatch))
	if err := workahead.Each(ctx, batches, p.encodeGenes, p.writeGenes); err != nil {
		return fmt.Errorf("sequence %s: %w", on.Name, err)
	}
	return p.write(IndexTable, on.ID, encodeIndex(ix))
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

	records := make([][]byte, len(genes))
	for i, g := range genes {
		records[i] = encodeGene(g)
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
