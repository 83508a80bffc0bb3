package genomedb

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/sqlitepool"
)

// file is the engine for an SQLite file.
type file struct{ *sqlitepool.File }

func (f file) query(ctx context.Context, text string, args []any) (*sql.Rows, error) {
	return f.QueryContext(ctx, text, args...)
}

func (f file) open(ctx context.Context, d *Database, table, column, query string) (*sql.Rows, error) {
	found, err := f.hasColumn(ctx, d.Name, table, column)
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, ErrNoTable
	}

	text, err := expand(query, func(name string) (string, error) { return Physical(d.Name, name), nil })
	if err != nil {
		return nil, err
	}
	return d.run(ctx, query, text, nil)
}

func (f file) hasColumn(ctx context.Context, database, table, column string) (found bool, err error) {
	const query = `SELECT EXISTS (SELECT 1 FROM pragma_table_info(?) WHERE name = ? COLLATE NOCASE)`
	err = f.QueryRowContext(ctx, query, database+"."+table, column).Scan(&found)
	return found, err
}

// tableNames lists the tables of each database. In the file, a table is named database.table.
func (f file) tableNames(ctx context.Context) (map[string][]string, error) {
	rows, err := f.QueryContext(ctx, `SELECT name FROM sqlite_schema WHERE type = 'table'`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	names := map[string][]string{}
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			return nil, err
		}

		database, table, ok := strings.Cut(name, ".")
		if ok {
			names[database] = append(names[database], table)
		}
	}
	return names, rows.Err()
}

// tables reads the columns of a database's tables.
func (f file) tables(ctx context.Context, database string, names []string) (map[string]*table, error) {
	list, err := json.Marshal(names)
	if err != nil {
		return nil, err
	}

	rows, err := f.QueryContext(ctx, `SELECT ?1, t.value, c.name
		FROM json_each(?2) t, pragma_table_info(?1 || '.' || t.value) c`, database, string(list))
	if err != nil {
		return nil, err
	}

	all, err := readTables(rows, Physical)
	return all[database], err
}

func (f file) readFirstEntry(ctx context.Context) error {
	var one int
	return f.QueryRowContext(ctx, `SELECT 1 FROM "`+CatalogueTable+`" LIMIT 1`).Scan(&one)
}

// singleFile is the source for one file that holds all databases.
type singleFile struct {
	file
	path string
	info os.FileInfo
	part part

	isForLoad bool // see [Config.ForLoad]
}

// reservedConnections returns how many connections a single file keeps. A replaced file cannot be opened again, and a
// handler with nested queries needs several.
func reservedConnections() int { return min(8+12*runtime.GOMAXPROCS(0), 128) }

func openFile(pool *sqlitepool.Pool, path string, reserve int) (*singleFile, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("genomedb: %w", err)
	}
	absolute, err := filepath.Abs(path)
	if err != nil {
		return nil, fmt.Errorf("genomedb: %w", err)
	}

	pinned, err := pool.Pin(absolute, info, reserve)
	if err != nil {
		return nil, fmt.Errorf("genomedb: %w", err)
	}
	return &singleFile{file: file{pinned}, path: path, info: info}, nil
}

func (f *singleFile) list(ctx context.Context, logger *slog.Logger) ([]*Database, error) {
	list, err := f.readDatabases(ctx, logger)
	if err != nil {
		return nil, err
	}

	for _, d := range list {
		if err := d.openVariantFiles(ctx, f.path, !f.isForLoad); err != nil {
			for _, opened := range list {
				opened.close()
			}
			return nil, err
		}
	}
	return list, nil
}

// readDatabases is like list, but does not open VCF files.
func (f *singleFile) readDatabases(ctx context.Context, logger *slog.Logger) ([]*Database, error) {
	entries, err := Catalogue(ctx, f)
	if err != nil {
		return nil, err
	}
	entries = slices.DeleteFunc(entries, func(e Entry) bool { return !f.part.has(e.Owner, e.Kind) })

	names, err := f.tableNames(ctx)
	if err != nil {
		return nil, err
	}
	loads, err := f.readLoads(ctx)
	if err != nil {
		return nil, err
	}

	var list []*Database
	for _, e := range entries {
		d := &Database{Name: e.Name, Kind: e.Kind, Owner: e.Owner, SchemaVersion: e.SchemaVersion, engine: f.file,
			position: loads[e.Name].position, dumpFiles: loads[e.Name].sources}
		d.schema.read = func(ctx context.Context) (*details, error) {
			tables, err := f.tables(ctx, e.Name, names[e.Name])
			return &details{tables: tables}, err
		}

		if err := d.readMeta(ctx); err != nil {
			return nil, err
		}
		if err := f.readLacks(ctx, d, names); err != nil {
			return nil, err
		}
		list = append(list, d)
	}
	return list, f.identify(ctx, list, logger)
}

func (f *singleFile) ping(ctx context.Context, _ *Registry) error { return f.readFirstEntry(ctx) }

func (f *singleFile) edition(r *Registry) string { return r.contentEdition() }

func (f *singleFile) close() error { return f.Close() }
