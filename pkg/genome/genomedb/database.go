package genomedb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb/linkedfile"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/genomedb/sqlwatch"
)

// Database is one Ensembl database. It is immutable and safe for concurrent
// use until its Registry is closed.
type Database struct {
	Name          string // homo_sapiens_core_115_38
	Kind          string // core, variation, compara …
	Owner         string // production name of its species, or multi, homology …
	SchemaVersion int    // schema_version from the meta table, or 0

	engine     engine
	inFolder   *folderFile  // nil outside a folder
	absent     *AbsentError // nil unless a replica lacks the database
	registries atomic.Int32 // the open ones that hold the database
	schema     schema
	derived    derived
	meta       map[string][]string // in a folder, only the summaryKeys
	content    string              // fingerprint of the rows; empty on a database server
	unfilled   []string            // on a server, the required tables that an import may have yet to fill
	assembly   string              // version of the default coordinate system; core databases only
	release    int                 // the number under ReleaseKey, or 0
	position   int                 // in the order of first loads; 0 if unknown
	dumpFiles  string              // a JSON list of SourceFile; empty if unknown
	skipped    []string            // the tables that the load left out, although some requests need them
	deferred   []string            // the tables of the groups that are not loaded yet
	missing    []string            // the tables that are empty because the dump had no file for them
	vcfs       []linkedfile.Source
	segments   []*Database // see [Database.Segment]

	ensemblLacks []string // the kinds that Ensembl lacks for a core database's species, unless their dumps are loaded

	recordedSite atomic.Pointer[string] // the site that the source files name, once they are read
}

// OnServer reports whether the database is on a database server. Otherwise it is in an SQLite file.
func (d *Database) OnServer() bool {
	_, onServer := d.engine.(*server)
	return onServer
}

// Query runs a query. Table names are written in braces, as in {gene}. Values are int64, float64, string, []byte (BLOB
// columns) or nil. The caller closes the rows.
func (d *Database) Query(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	if err := d.CheckHeld(ctx); err != nil {
		return nil, err
	}

	schema, err := d.schema.get(ctx)
	if err != nil {
		return nil, fmt.Errorf("genomedb: %s: reading table names: %w", d.Name, err)
	}

	text, ok := schema.expansions.get(query)
	if !ok {
		var deferred []string
		text, err = expand(query, func(name string) (string, error) {
			if err := d.CheckFilled(name); err != nil {
				return "", err
			}
			if d.Defers(name) {
				deferred = append(deferred, coregroup.Of(name)...)
				return name, nil
			}

			t := schema.tables[strings.ToLower(name)]
			if t == nil && d.skips(name) {
				return "", d.CheckLoaded(name)
			}
			if t == nil {
				return "", fmt.Errorf("genomedb: database %s has no table %q: %w", d.Name, name, ErrNoTable)
			}
			return t.physical, nil
		})
		if err == nil {
			err = d.CheckGroups(ctx, deferred...)
		}
		if err != nil {
			return nil, err
		}
		schema.expansions.put(query, text)
	}
	return d.run(ctx, query, text, args)
}

func (d *Database) run(ctx context.Context, query, text string, args []any) (*sql.Rows, error) {
	if watch := sqlwatch.Watcher(); watch != nil {
		watch(sqlwatch.Statement{Database: d.Name, Query: query, Text: text, Args: args, Run: d.engine.query})
	}

	rows, err := d.engine.query(ctx, text, args)
	if err != nil {
		return nil, fmt.Errorf("genomedb: %s: %w in %s", d.Name, err, abbreviate(query))
	}
	return rows, nil
}

// Row is the result of QueryRow.
type Row struct {
	rows *sql.Rows
	err  error
}

// QueryRow is Query for at most one row.
func (d *Database) QueryRow(ctx context.Context, query string, args ...any) *Row {
	rows, err := d.Query(ctx, query, args...)
	return &Row{rows, err}
}

// Err returns the query's error without reading the row.
func (r *Row) Err() error { return r.err }

// Scan reads the first row and closes the result. If there is no row, it returns sql.ErrNoRows. Scan may be called only
// once.
func (r *Row) Scan(dest ...any) error {
	if r.err != nil {
		return r.err
	}
	defer r.rows.Close()
	for _, d := range dest {
		if _, ok := d.(*sql.RawBytes); ok {
			return errors.New("genomedb: sql.RawBytes cannot outlive QueryRow: scan into []byte")
		}
	}
	if !r.rows.Next() {
		if err := r.rows.Err(); err != nil {
			return err
		}
		return sql.ErrNoRows
	}
	if err := r.rows.Scan(dest...); err != nil {
		return err
	}
	return r.rows.Close()
}

// HasTable reports whether the database has the table, ignoring case. If the schema cannot be read, or the load left
// the table out, or it is unfilled, it returns true, so that the next query fails and the client gets no empty result.
func (d *Database) HasTable(name string) bool {
	schema, err := d.readDetails()
	return err != nil || schema.tables[strings.ToLower(name)] != nil || d.refuses(name)
}

// refuses reports whether the queries on a table fail, because its rows are not there.
func (d *Database) refuses(table string) bool {
	return d.skips(table) || d.Defers(table) || d.CheckFilled(table) != nil
}

// HasColumn is like HasTable for a column.
func (d *Database) HasColumn(table, column string) bool {
	schema, err := d.readDetails()
	if err != nil || d.refuses(table) {
		return true
	}
	t := schema.tables[strings.ToLower(table)]
	return t != nil && t.columns[strings.ToLower(column)]
}

// Meta returns the values of a meta key, sorted by meta_id. The caller must not modify the slice. In a folder, a key
// that does not describe the species or its assembly opens the database. If that fails, the next query fails too.
func (d *Database) Meta(key string) []string {
	if d.inFolder == nil || summaryKeys[key] {
		return d.meta[key]
	}

	stored, err := d.readDetails()
	if err != nil {
		return nil
	}
	return stored.meta[key]
}

// MetaFirst returns the first value of a meta key, or "".
func (d *Database) MetaFirst(key string) string {
	values := d.Meta(key)
	if len(values) == 0 {
		return ""
	}
	return values[0]
}

func (d *Database) entry() Entry {
	return Entry{Name: d.Name, Owner: d.Owner, Kind: d.Kind, SchemaVersion: d.SchemaVersion}
}

// close frees what the database alone holds. It runs when no Registry has the database any more.
func (d *Database) close() (err error) {
	d.derived.clear()

	if d.inFolder != nil {
		err = d.inFolder.Close()
	}
	for _, segment := range d.segments {
		err = errors.Join(err, segment.close())
	}
	for _, vcf := range d.vcfs {
		if vcf.File != nil {
			err = errors.Join(err, vcf.File.Close())
		}
	}
	return err
}
