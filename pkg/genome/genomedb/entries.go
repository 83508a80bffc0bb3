package genomedb

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
)

// CatalogueTable is the SQLite table that lists a file's databases.
const CatalogueTable = "mirrornet.databases"

// CatalogueSQL creates the table of databases. Every writer of a genome file runs it.
const CatalogueSQL = `CREATE TABLE IF NOT EXISTS "` + CatalogueTable + `" (
	name           TEXT PRIMARY KEY,
	owner          TEXT NOT NULL,
	kind           TEXT NOT NULL,
	schema_version INTEGER NOT NULL,
	format         INTEGER NOT NULL
) WITHOUT ROWID`

// Format is the version of the file layout that this package reads and package load writes. A file with another version
// must be loaded again.
const Format = 1

// CompactFormat is the layout of a database's file in a folder. It extends [Format] with tables that replace some of
// Ensembl's. Each of them carries its own version.
const CompactFormat = 2

// Entry is one row of the table of databases.
type Entry struct {
	Name          string // prefix of its tables, such as homo_sapiens_core_115_38
	Owner         string // the species' production name, or multi, homology …
	Kind          string // core, otherfeatures, variation, funcgen, compara, ontology, stable_ids
	SchemaVersion int    // schema_version from the meta table, or 0
}

// InsertSQL returns the statement and arguments that add or replace the entry in the table of databases.
func (e Entry) InsertSQL() (string, []any) { return e.insertSQL(Format) }

// InsertCompactSQL is like InsertSQL for a file in a folder.
func (e Entry) InsertCompactSQL() (string, []any) { return e.insertSQL(CompactFormat) }

func (e Entry) insertSQL(format int) (string, []any) {
	const query = `INSERT OR REPLACE INTO "` + CatalogueTable +
		`" (name, owner, kind, schema_version, format) VALUES (?,?,?,?,?)`
	return query, []any{e.Name, e.Owner, e.Kind, e.SchemaVersion, format}
}

// compareEntries orders databases by owner, kind and name.
func compareEntries(a, b Entry) int {
	return cmp.Or(cmp.Compare(a.Owner, b.Owner), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
}

// Physical returns the quoted SQLite name of a database's table.
func Physical(database, table string) string {
	return quote(database + "." + table)
}

func quote(name string) string {
	return `"` + strings.ReplaceAll(name, `"`, `""`) + `"`
}

// Querier is a *sql.DB, *sql.Conn or *sql.Tx.
type Querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// Catalogue returns the entries of an open file, sorted by owner and kind. It fails without the table of databases.
func Catalogue(ctx context.Context, db Querier) ([]Entry, error) {
	rows, err := db.QueryContext(ctx, `SELECT name, owner, kind, schema_version, format FROM "`+CatalogueTable+`"`)
	if err != nil {
		return nil, fmt.Errorf("no catalogue of Ensembl databases in the file (origin load writes one): %w",
			err)
	}
	defer rows.Close()
	var entries []Entry
	for rows.Next() {
		var e Entry
		var format int
		if err := rows.Scan(&e.Name, &e.Owner, &e.Kind, &e.SchemaVersion, &format); err != nil {
			return nil, fmt.Errorf("catalogue: %w", err)
		}
		if format != Format && format != CompactFormat {
			return nil, fmt.Errorf("database %s has layout %d, this program reads %d and %d: upgrade this program, or "+
				"load it again", e.Name, format, Format, CompactFormat)
		}
		entries = append(entries, e)
	}
	slices.SortFunc(entries, compareEntries)
	return entries, rows.Err()
}
