package load

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/variantstore"
)

// variantBuilder returns the builder of a table that a folder stores in blocks, or nil for any other table. A table
// whose columns or unique keys are not Ensembl's stays a plain table, which the readers accept too.
func (l *loader) variantBuilder(t *mysqldump.Table, state *tableState, sort bool) tableBuilder {
	if !l.compact {
		return nil
	}

	switch strings.ToLower(t.Name) {
	case "variation":
		return l.newVariationBuilder(t, state)
	case "variation_feature":
		return l.newFeatureBuilder(t, state)
	case "failed_variation":
		return l.newFailedBuilder(t, state, sort)
	case "allele":
		return l.newAlleleBuilder(t, state, sort)
	}
	return nil
}

// blockWriter is a writer of package variantstore.
type blockWriter interface {
	Finish(context.Context, variantstore.Output) error
	Close() error
}

// blockBuilder stores a table as blocks.
type blockBuilder struct {
	l      *loader
	table  *mysqldump.Table
	state  *tableState
	name   string // of the table of blocks
	writer blockWriter

	idColumn int
	lastID   int64
	addRow   func(id int64, row []mysqldump.Value) error
}

// sorters returns a source of sorters that each take a share of the loader's memory.
func (l *loader) sorters(shares int) variantstore.NewSorter {
	return func() variantstore.Sorter { return sqlitefile.NewSorter(l.partial.dir, l.memory/shares) }
}

func (l *loader) newVariationBuilder(t *mysqldump.Table, state *tableState) tableBuilder {
	c := &columnFinder{table: t}
	id, count := c.primaryKey("variation_id"), c.find("minor_allele_count", mysqldump.Integer)
	details := findDetails(c, "name")

	unique := uniqueKeys(t)
	uniqueNames := len(unique) == 1 && slices.Equal(unique[0].Parts, []mysqldump.KeyPart{{Column: "name"}})
	otherKeys := len(unique) > 0 && !uniqueNames
	if c.missing || otherKeys || t.Columns[details.name].Binary {
		return nil
	}

	w := variantstore.NewVariantWriter(l.sorters(2), uniqueNames)
	state.clearContent()

	add := func(id int64, row []mysqldump.Value) error {
		v := variantstore.Variant{ID: id, MinorCount: nullableInt(row[count]), Details: details.read(row)}
		return w.Add(&v, row[details.name].Kind != mysqldump.IsNull)
	}
	return &blockBuilder{l: l, table: t, state: state, name: variantstore.VariantTable, writer: w, idColumn: id,
		addRow: add}
}

func (l *loader) newFeatureBuilder(t *mysqldump.Table, state *tableState) tableBuilder {
	c := &columnFinder{table: t}
	id, columns := c.primaryKey("variation_feature_id"), findFeatureColumns(c)
	if c.missing || len(uniqueKeys(t)) > 0 {
		return nil
	}

	w := variantstore.NewFeatureWriter(l.sorters(2))
	state.clearContent()

	add := func(id int64, row []mysqldump.Value) error {
		f := columns.read(id, row)
		return w.Add(&f)
	}
	return &blockBuilder{l: l, table: t, state: state, name: variantstore.FeatureTable, writer: w, idColumn: id,
		addRow: add}
}

// uniqueKeys returns the unique keys other than the primary key.
func uniqueKeys(t *mysqldump.Table) []mysqldump.Key {
	return slices.DeleteFunc(slices.Clone(t.Keys), func(k mysqldump.Key) bool { return k.Kind != mysqldump.Unique })
}

func (b *blockBuilder) add(row []mysqldump.Value) error {
	id := b.lastID + 1 // AUTO_INCREMENT
	if row[b.idColumn].Kind == mysqldump.IsInt {
		id = row[b.idColumn].Int
	}
	b.lastID = max(b.lastID, id)
	b.state.Rows++

	if err := b.addRow(id, row); err != nil {
		return fmt.Errorf("%s, table %s: %w", b.state.Database, b.table.Name, err)
	}
	return nil
}

func (b *blockBuilder) finish(ctx context.Context) error {
	err := b.l.writeBlocks(ctx, b.state, b.name, b.writer)

	if repeated, ok := errors.AsType[*variantstore.RepeatedIDError](err); ok {
		primary, _ := b.table.PrimaryKey()
		key := sqlitefile.AppendKey(nil, &mysqldump.Value{Kind: mysqldump.IsInt, Int: repeated.ID}, false)
		return &duplicate{primary, key, index{parts: []sqlitefile.Part{{Column: b.idColumn}}, unique: true, numbers: true}}
	}

	if errors.Is(err, variantstore.ErrRepeatedName) {
		return &duplicate{key: uniqueKeys(b.table)[0]}
	}
	return err
}

func (b *blockBuilder) close() error { return b.writer.Close() }

// writeBlocks writes a table of blocks and lists it in state.
func (l *loader) writeBlocks(ctx context.Context, state *tableState, name string, w blockWriter) error {
	l.reportStep("sorting variants")
	defer l.reportStep("")

	tree := l.partial.file.Table()
	var record []byte
	err := w.Finish(ctx, func(chunkID int64, data []byte) error {
		record = sqlitefile.AppendRecord(record[:0], []mysqldump.Value{{}, {Kind: mysqldump.IsBlob, Data: data}})
		return tree.Add(chunkID, record)
	})
	if err := errors.Join(err, ctx.Err()); err != nil {
		return err
	}

	root, err := tree.Finish()
	if err != nil {
		return err
	}

	create := fmt.Sprintf("CREATE TABLE %s (%s)", genomedb.Physical(state.Database, name), variantstore.Columns)
	state.Objects = append(state.Objects, object{"table", state.Database + "." + name, root, create})
	return nil
}

// copyingBuilder stores a plain table, and beside it a table of blocks with some of its values.
type copyingBuilder struct {
	*builder
	name    string // of the table of blocks
	writer  blockWriter
	copyRow func(row []mysqldump.Value) error
}

// copyShares divides the loader's memory for a copy's sorter, which runs beside those of the table's indexes.
const copyShares = 4

func (l *loader) newFailedBuilder(t *mysqldump.Table, state *tableState, sort bool) tableBuilder {
	c := &columnFinder{table: t}
	variant := c.find("variation_id", mysqldump.Integer)
	if c.missing {
		return nil
	}

	w := variantstore.NewIDSetWriter(l.sorters(copyShares))
	copyRow := func(row []mysqldump.Value) error { return w.Add(row[variant].Int) }
	return &copyingBuilder{newBuilder(l, t, state, sort), variantstore.FailedTable, w, copyRow}
}

func (l *loader) newAlleleBuilder(t *mysqldump.Table, state *tableState, sort bool) tableBuilder {
	c := &columnFinder{table: t}
	id, variant := c.primaryKey("allele_id"), c.find("variation_id", mysqldump.Integer)
	code, population := c.find("allele_code_id", mysqldump.Integer), c.find("population_id", mysqldump.Integer)
	frequency := c.find("frequency", mysqldump.Real)
	if c.missing {
		return nil
	}

	w := variantstore.NewFrequencyWriter(l.sorters(copyShares))
	copyRow := func(row []mysqldump.Value) error {
		value := nullableFloat(row[frequency])
		if !value.Valid || row[population].Kind == mysqldump.IsNull {
			return nil
		}

		return w.Add(row[id].Int, row[variant].Int,
			variantstore.Frequency{Population: row[population].Int, AlleleCode: row[code].Int, Value: value.Float64})
	}
	return &copyingBuilder{newBuilder(l, t, state, sort), variantstore.FrequencyTable, w, copyRow}
}

func (b *copyingBuilder) add(row []mysqldump.Value) error {
	if err := b.builder.add(row); err != nil { // it numbers a row without an ID
		return err
	}
	return b.copyRow(row)
}

func (b *copyingBuilder) finish(ctx context.Context) error {
	if err := b.builder.finish(ctx); err != nil {
		return err
	}
	return b.l.writeBlocks(ctx, b.state, b.name, b.writer)
}

func (b *copyingBuilder) close() error { return errors.Join(b.builder.close(), b.writer.Close()) }
