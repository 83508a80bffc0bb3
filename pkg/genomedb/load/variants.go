package load

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/internal/variantstore"
	"mirrornet/pkg/genomedb/load/btree"
	"mirrornet/pkg/genomedb/load/dump"
)

// variantBuilder returns the builder of a table that a folder stores in blocks, or nil for any other table. A table
// whose columns or unique keys are not Ensembl's stays a plain table, which the readers accept too.
func (l *loader) variantBuilder(t *dump.Table, state *tableState, sort bool) tableBuilder {
	if !l.compact {
		return nil
	}

	switch strings.ToLower(t.Name) {
	case "variation":
		return l.newVariationBuilder(t, state)
	case "variation_feature":
		return l.newFeatureBuilder(t, state)
	case "failed_variation":
		return l.newIDSetBuilder(t, state, sort, variantstore.FailedTable)
	case "allele":
		return l.newIDSetBuilder(t, state, sort, variantstore.FrequencyTable, "population_id", "frequency")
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
	table  *dump.Table
	state  *tableState
	name   string // of the table of blocks
	writer blockWriter

	idColumn int
	lastID   int64
	addRow   func(id int64, row []dump.Value) error
}

// sorters returns a source of sorters that each take a share of the loader's memory.
func (l *loader) sorters(shares int) variantstore.NewSorter {
	return func() variantstore.Sorter { return btree.NewSorter(l.partial.dir, l.memory/shares) }
}

func (l *loader) newVariationBuilder(t *dump.Table, state *tableState) tableBuilder {
	c := &columnFinder{table: t}
	id, count := c.primaryKey("variation_id"), c.find("minor_allele_count", dump.Integer)
	details := findDetails(c, "name")

	unique := uniqueKeys(t)
	uniqueNames := len(unique) == 1 && slices.Equal(unique[0].Parts, []dump.KeyPart{{Column: "name"}})
	otherKeys := len(unique) > 0 && !uniqueNames
	if c.missing || otherKeys || t.Columns[details.name].Binary {
		return nil
	}

	w := variantstore.NewVariantWriter(l.sorters(2), uniqueNames)
	state.Rows, state.Ignored, state.Objects = 0, 0, nil

	add := func(id int64, row []dump.Value) error {
		v := variantstore.Variant{ID: id, MinorCount: nullableInt(row[count]), Details: details.read(row)}
		return w.Add(&v, row[details.name].Kind != dump.IsNull)
	}
	return &blockBuilder{l: l, table: t, state: state, name: variantstore.VariantTable, writer: w, idColumn: id,
		addRow: add}
}

func (l *loader) newFeatureBuilder(t *dump.Table, state *tableState) tableBuilder {
	c := &columnFinder{table: t}
	id, columns := c.primaryKey("variation_feature_id"), findFeatureColumns(c)
	if c.missing || len(uniqueKeys(t)) > 0 {
		return nil
	}

	w := variantstore.NewFeatureWriter(l.sorters(2))
	state.Rows, state.Ignored, state.Objects = 0, 0, nil

	add := func(id int64, row []dump.Value) error {
		f := columns.read(id, row)
		return w.Add(&f)
	}
	return &blockBuilder{l: l, table: t, state: state, name: variantstore.FeatureTable, writer: w, idColumn: id,
		addRow: add}
}

// uniqueKeys returns the unique keys other than the primary key.
func uniqueKeys(t *dump.Table) []dump.Key {
	return slices.DeleteFunc(slices.Clone(t.Keys), func(k dump.Key) bool { return k.Kind != dump.Unique })
}

func (b *blockBuilder) add(row []dump.Value) error {
	id := b.lastID + 1 // AUTO_INCREMENT
	if row[b.idColumn].Kind == dump.IsInt {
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

	var repeated *variantstore.RepeatedIDError
	switch {
	case errors.As(err, &repeated):
		primary, _ := b.table.PrimaryKey()
		key := btree.AppendKey(nil, &dump.Value{Kind: dump.IsInt, Int: repeated.ID}, false)
		return &duplicate{primary, key, index{parts: []btree.Part{{Column: b.idColumn}}, unique: true, numbers: true}}
	case errors.Is(err, variantstore.ErrRepeatedName):
		return &duplicate{key: uniqueKeys(b.table)[0]}
	}
	return err
}

func (b *blockBuilder) close() error { return b.writer.Close() }

// writeBlocks writes a table of blocks and lists it in state.
func (l *loader) writeBlocks(ctx context.Context, state *tableState, name string, w blockWriter) error {
	l.doing("sorting variants")
	defer l.doing("")

	tree := l.partial.file.Table()
	var record []byte
	err := w.Finish(ctx, func(chunkID int64, data []byte) error {
		record = btree.AppendRecord(record[:0], []dump.Value{{}, {Kind: dump.IsBlob, Data: data}})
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

// idSetBuilder stores a plain table, and beside it the set of the variants that it has rows for.
type idSetBuilder struct {
	*builder
	name     string // of the set's table
	set      *variantstore.IDSetWriter
	idColumn int
	required []int // a row counts only if these columns are not NULL
}

func (l *loader) newIDSetBuilder(t *dump.Table, state *tableState, sort bool, name string,
	required ...string) tableBuilder {
	c := &columnFinder{table: t}
	b := &idSetBuilder{name: name, idColumn: c.find("variation_id", dump.Integer)}
	for _, column := range required {
		b.required = append(b.required, c.find(column, dump.Integer, dump.Real))
	}
	if c.missing {
		return nil
	}

	b.builder, b.set = newBuilder(l, t, state, sort), variantstore.NewIDSetWriter(l.sorters(8))
	return b
}

func (b *idSetBuilder) add(row []dump.Value) error {
	if err := b.builder.add(row); err != nil {
		return err
	}

	incomplete := slices.ContainsFunc(b.required, func(column int) bool { return row[column].Kind == dump.IsNull })
	if incomplete {
		return nil
	}
	return b.set.Add(row[b.idColumn].Int)
}

func (b *idSetBuilder) finish(ctx context.Context) error {
	if err := b.builder.finish(ctx); err != nil {
		return err
	}
	return b.l.writeBlocks(ctx, b.state, b.name, b.set)
}

func (b *idSetBuilder) close() error { return errors.Join(b.builder.close(), b.set.Close()) }
