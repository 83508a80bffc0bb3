package coredb

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coreschema"
	"mirrornet/pkg/genome/load/generate"
)

// StoredTable is a table of a loaded core database.
type StoredTable struct {
	Definition *mysqldump.Table
	// Each calls its argument with every row. The callee may change the row.
	Each func(func([]mysqldump.Value) error) error
}

func (t StoredTable) columns() (names []string) {
	for _, c := range t.Definition.Columns {
		names = append(names, c.Name)
	}
	return names
}

// Extend is like [Database.Tables] for a core database that was loaded from an annotation, and that gets the rows of
// d.XrefTables. Its cross-references take the place of the annotation's. stored are its tables, without its DNA.
// describe may change the descriptions of its genes.
//
// Of d, only Sources and XrefTables count. The annotation's file is not needed.
func (d *Database) Extend(ctx context.Context, core *genomedb.Database, stored []StoredTable,
	describe func([]*gff.Gene) error) (tables []generate.Table, meta generate.Table, err error) {
	schema, err := mysqldump.ParseSchema("core.sql", strings.NewReader(coreschema.SQL))
	if err != nil {
		return nil, meta, err
	}
	if err := d.readStored(ctx, core); err != nil {
		return nil, meta, err
	}
	if err := d.describeStored(describe); err != nil {
		return nil, meta, err
	}

	rewritten := map[string]bool{}
	define := func(c content) generate.Table {
		rewritten[c.table] = true

		i := slices.IndexFunc(schema.Tables, func(t mysqldump.Table) bool { return t.Name == c.table })
		return c.in(&schema.Tables[i])
	}

	for _, c := range d.xrefTables() {
		tables = append(tables, define(c))
	}
	databases := define(d.databaseList())
	meta = define(content{"meta", metaColumns, func(rows *generate.Rows) error { return d.copyMeta(ctx, core, rows) }})

	for _, t := range d.withPairs(ctx, core, stored, func(transcript int32) int64 { return int64(transcript) }) {
		if !rewritten[t.Definition.Name] {
			tables = append(tables, d.copyOf(t))
		}
	}
	return append(tables, databases), meta, nil
}

// copyOf returns a stored table with the new row numbers of xref and external_db, and the new descriptions.
func (d *Database) copyOf(t StoredTable) generate.Table {
	columns := t.columns()
	display := slices.Index(columns, "display_xref_id")
	description := slices.Index(columns, "description")
	database := slices.Index(columns, "external_db_id")

	fill := func(rows *generate.Rows) error {
		position := 0

		return t.Each(func(row []mysqldump.Value) error {
			switch {
			case t.Definition.Name == "gene":
				row[display] = generate.IntOrNull(d.genes[position].display)
				row[description] = generate.TextOrNull(d.genes[position].description())
			case t.Definition.Name == "transcript":
				row[display] = generate.IntOrNull(d.transcripts[position].display)
			case database >= 0 && row[database].Kind == mysqldump.IsInt:
				row[database] = number(d.references.databases.id(d.stored.databases[row[database].Int]))
			}

			position++
			rows.Add(row...)
			return rows.Err()
		})
	}
	return generate.Table{Definition: t.Definition, Columns: columns, Fill: fill}
}

// copyMeta adds the stored rows of meta, with d.Sources as the sources.
func (d *Database) copyMeta(ctx context.Context, core *genomedb.Database, rows *generate.Rows) error {
	const query = `SELECT species_id, meta_key, meta_value FROM {meta} WHERE meta_key <> ? ORDER BY meta_id`

	err := core.Each(ctx, query, []any{genomedb.SourceKey}, func(scan func(...any) error) error {
		var species sql.NullInt64
		var key, value string
		if err := scan(&species, &key, &value); err != nil {
			return err
		}

		rows.Add(generate.IntOrNull(species.Int64), text(key), text(value))
		return nil
	})
	if err != nil {
		return err
	}
	return d.addSources(rows)
}
