package load

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
	"mirrornet/pkg/util/words"
)

// table loads a table. It first assumes that the rows are in primary key order. MyISAM dumps rows in insertion order,
// so it may have to start again with a sorter. If a unique key repeats, it starts again with deduplicate.
func (l *loader) table(ctx context.Context, database string, t plannedTable) (tableState, error) {
	state := tableState{Database: database, Table: t.Name, Fingerprint: t.fingerprint, Start: l.partial.file.Pages()}
	if t.has && t.file.from != nil {
		var err error
		if t.file, err = l.awaitFile(ctx); err != nil {
			return state, err
		}
		if t.file.isStale && l.partial.dumps[0].earlier != nil {
			return state, errOtherDump
		}
	}

	if t.has && t.stored == nil {
		source, err := describeTableFile(ctx, database, t.file)
		if err != nil {
			return state, err
		}
		state.Source = source
	}

	if t.geneFilter != nil {
		state.Database = loadlog.Prefix // for the names of its objects
	}

	doneBefore := l.done
	notesBefore := len(l.notes)
	textBefore := l.text
	resetProgress := func() {
		l.done = doneBefore
		l.notes = l.notes[:notesBefore]
		l.text = textBefore
	}

	err := l.build(ctx, &state, t, false)
	if errors.Is(err, errUnsorted) {
		if err = l.rewind(state); err == nil {
			resetProgress()
			err = l.build(ctx, &state, t, true)
		}
	}
	if d, ok := errors.AsType[*duplicate](err); ok {
		if d.key.Kind == mysqldump.Primary {
			return state, l.explain(t, d)
		}
		if err = l.rewind(state); err == nil {
			resetProgress()
			err = l.deduplicate(ctx, &state, t)
		}
	}
	if err == nil && t.geneFilter != nil {
		state.Database = database
		err = t.geneFilter.finish(l.partial.file, &state)
	}
	if err != nil {
		return state, errors.Join(err, l.rewind(state))
	}
	if state.Ignored > 0 {
		l.note("%s: ignored %s a unique key", t.file.place(),
			words.Count(state.Ignored, "row that repeats", "rows that repeat"))
	}
	l.noteStale(t.file)
	state.Notes = slices.Clone(l.notes[notesBefore:])
	if t.has && t.file.from != nil && t.geneFilter == nil {
		l.partial.spent = append(l.partial.spent, t.file.path)
	}
	return state, nil
}

// rewind discards a table's pages.
func (l *loader) rewind(t tableState) error { return l.partial.file.Truncate(t.Start) }

// errUnsorted means that the rows are not sorted by primary key.
var errUnsorted = errors.New("rows are not in the order of the primary key")

// duplicate is the error for a repeated key.
type duplicate struct {
	key   mysqldump.Key
	bytes []byte // the encoded key
	index index
}

func (d *duplicate) Error() string { return "rows repeat the key " + d.key.Name }

// build loads a table from its file. If sort is true, the rows may be in any order.
func (l *loader) build(ctx context.Context, state *tableState, t plannedTable, sort bool) (err error) {
	b := l.newTableBuilder(t.Table, state, sort)
	defer func() { err = errors.Join(err, b.close()) }()
	if t.has {
		if err := l.rows(ctx, t, b.add); err != nil {
			return err
		}
	}
	return b.finish(ctx)
}

// tableBuilder stores the rows of one table.
type tableBuilder interface {
	// add takes a row, which is valid during the call. It may return errUnsorted.
	add(values []mysqldump.Value) error
	// finish writes the trees and lists them in the table's state.
	finish(ctx context.Context) error
	close() error
}

// newTableBuilder chooses how a table is stored. If sort is true, the rows may be in any order.
func (l *loader) newTableBuilder(t *mysqldump.Table, state *tableState, sort bool) tableBuilder {
	if l.partial.converted.fromVCF {
		return newBuilder(l, t, state, sort)
	}

	blocks := l.variantBuilder(t, state, sort)
	if blocks != nil {
		return blocks
	}

	column := l.distinctColumn(t)
	if column >= 0 {
		return &distinctBuilder{newBuilder(l, t, state, sort), column, map[optionalID]bool{}}
	}
	return newBuilder(l, t, state, sort)
}

// builder builds a table and its indexes from rows.
type builder struct {
	l       *loader
	table   *mysqldump.Table
	state   *tableState
	rowid   int         // the rowid column, or -1
	dna     *dnaEncoder // nil for other tables
	tree    *sqlitefile.Table
	last    int64
	sorter  *sqlitefile.Sorter // nil if the rows arrive sorted
	indexes []index
	record  []byte
	key     []byte
	meta    *metaReader
}

func newBuilder(l *loader, t *mysqldump.Table, state *tableState, sort bool) *builder {
	b := &builder{l: l, table: t, state: state, tree: l.partial.file.Table(), rowid: -1, meta: newMetaReader(t)}
	if isDNA(t) {
		b.dna = &dnaEncoder{packed: l.compact}
	}
	if name := rowidColumn(t); name != "" {
		b.rowid = slices.IndexFunc(t.Columns, func(c mysqldump.Column) bool { return c.Name == name })
	}
	b.indexes = indexesOf(state.Database, t)
	shares := len(b.indexes)
	dir := l.partial.dir
	if sort {
		shares += 2
		b.sorter = sqlitefile.NewSorter(dir, 2*l.memory/shares)
	}
	for i := range b.indexes {
		b.indexes[i].entries = b.indexes[i].newEntries(dir, l.memory/shares)
	}
	state.clearContent()
	return b
}

func (b *builder) add(values []mysqldump.Value) error {
	if b.dna != nil {
		return b.addDNA(values)
	}

	rowid := b.last + 1
	if b.rowid >= 0 {
		if v := values[b.rowid]; v.Kind == mysqldump.IsInt {
			rowid = v.Int
		}
		if rowid <= b.last && b.state.Rows > 0 && b.sorter == nil {
			return errUnsorted // or a duplicate, which sorting finds
		}
		values[b.rowid] = mysqldump.Value{} // SQLite stores the rowid column as NULL
	}

	b.record = sqlitefile.AppendRecord(b.record[:0], values)
	if b.rowid >= 0 {
		values[b.rowid] = mysqldump.Value{Kind: mysqldump.IsInt, Int: rowid}
	}

	for i := range b.indexes {
		if err := b.indexes[i].add(values, rowid); err != nil {
			return err
		}
	}

	b.meta.read(values)
	b.last = max(b.last, rowid)
	if b.state.Rows == 0 {
		b.last = rowid
	}
	b.state.Rows++

	if b.sorter != nil {
		b.key = sqlitefile.AppendRowid(b.key[:0], rowid)
		return b.sorter.Add(b.key, b.record)
	}
	return b.tree.Add(rowid, b.record)
}

func (b *builder) finish(ctx context.Context) error {
	if b.sorter != nil {
		b.l.reportStep("sorting rows")
		var last []byte
		err := b.sorter.Each(func(key, record []byte) error {
			if bytes.Equal(key, last) {
				primary, _ := b.table.PrimaryKey()
				idx := index{parts: []sqlitefile.Part{{Column: b.rowid}}, unique: true, numbers: true}
				id := mysqldump.Value{Kind: mysqldump.IsInt, Int: sqlitefile.Rowid(key)}
				if b.dna != nil {
					id.Int = genomedb.DNAOwner(id.Int)
				}
				return &duplicate{primary, sqlitefile.AppendKey(nil, &id, false), idx}
			}
			last = append(last[:0], key...)
			return b.tree.Add(sqlitefile.Rowid(key), record)
		})
		if err := errors.Join(err, b.sorter.Close(), ctx.Err()); err != nil {
			return err
		}
	}

	root, err := b.tree.Finish()
	if err != nil {
		return err
	}
	create := createTable(b.state.Database, b.table)
	if b.dna != nil {
		create = b.dna.create(b.state.Database)
	}
	b.state.Objects = append(b.state.Objects, object{"table", b.state.Database + "." + b.table.Name, root, create})

	for i := range b.indexes {
		idx := &b.indexes[i]
		b.l.reportStep("indexing")
		root, err := idx.entries.Build(b.l.partial.file)
		if d, ok := errors.AsType[*sqlitefile.Duplicate](err); ok {
			return &duplicate{idx.key, d.Key, *idx}
		}
		if err := errors.Join(err, idx.entries.Close(), ctx.Err()); err != nil {
			return err
		}
		b.state.Objects = append(b.state.Objects, object{"index", idx.name, root, idx.sql})
	}

	b.l.reportStep("")
	b.state.Meta = b.meta.found
	return nil
}

func (b *builder) close() error {
	var errs []error
	if b.sorter != nil {
		errs = append(errs, b.sorter.Close())
	}
	for _, idx := range b.indexes {
		errs = append(errs, idx.entries.Close())
	}
	return errors.Join(errs...)
}

// reportStep reports a slow step that reads no rows.
func (l *loader) reportStep(what string) {
	l.progress.Doing = what
	if what != "" && l.progress.Rows > rowsPerCheck {
		l.notify(l.progress)
	}
}

// explain returns the error for a repeated primary key. It rereads the file to find the line numbers.
func (l *loader) explain(t plannedTable, d *duplicate) error {
	e := d.index.newEntries(l.partial.dir, 0)
	defer e.Close()
	columns := make([]string, len(d.index.parts))
	for i, p := range d.index.parts {
		columns[i] = t.Columns[p.Column].Name
	}
	cause := fmt.Errorf("rows repeat the primary key (%s)", strings.Join(columns, ", "))
	if t.stored != nil {
		return fmt.Errorf("%s: %w, so the file is damaged", t.file.place(), cause)
	}

	r, err := openFile(t.file)
	if err != nil {
		return err
	}
	defer r.Close()
	reader := newRowReader(t, r, l.maxRow)
	first := 0
	for reader.next() {
		if reader.isDropped || reader.rows.Offset() > 0 {
			continue
		}
		if key, _ := e.Key(reader.values); !bytes.Equal(key, d.bytes) {
			continue
		}
		if first == 0 {
			first = reader.rows.Line()
			continue
		}
		var values []string
		for _, p := range d.index.parts {
			values = append(values, fmt.Sprint(reader.values[p.Column].Any()))
		}
		return reader.rows.Errorf("%w %s of line %d: the file is damaged or was concatenated from several files", cause,
			strings.Join(values, ", "), first)
	}
	return &mysqldump.Error{File: t.file.place(), Line: 1, Err: cause}
}

// metaReader collects the meta values that the loader needs.
type metaReader struct {
	key, value int
	found      map[string][]string
}

func newMetaReader(t *mysqldump.Table) *metaReader {
	m := &metaReader{key: -1, value: -1}
	if !strings.EqualFold(t.Name, "meta") {
		return m
	}
	for i, c := range t.Columns {
		switch {
		case strings.EqualFold(c.Name, "meta_key"):
			m.key = i
		case strings.EqualFold(c.Name, "meta_value"):
			m.value = i
		}
	}
	return m
}

// maxMeta bounds the values of one key.
const maxMeta = 1000

func (m *metaReader) read(values []mysqldump.Value) {
	if m.key < 0 || m.value < 0 || values[m.value].Kind != mysqldump.IsText {
		return
	}
	key := strings.ToLower(string(values[m.key].Data))
	if key != metaVersion && key != metaProduction {
		return
	}
	if m.found == nil {
		m.found = map[string][]string{}
	}
	if value := string(values[m.value].Data); !slices.Contains(m.found[key], value) && len(m.found[key]) < maxMeta {
		m.found[key] = append(m.found[key], value)
	}
}
