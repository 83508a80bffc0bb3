package idindex

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	_ "modernc.org/sqlite" // the driver "sqlite"
)

// idColumns are the columns that a search by stable ID reads.
var idColumns = []struct{ table, column string }{
	{"gene", "stable_id"},
	{"transcript", "stable_id"},
	{"translation", "stable_id"},
	{"exon", "stable_id"},
	{"operon", "stable_id"},
	{"operon_transcript", "stable_id"},
	{"stable_id_alias", "alias"},
}

// collect returns the distinct hashes of a database's IDs.
func collect(ctx context.Context, s Source) (hashes []entry, err error) {
	path, err := filepath.Abs(s.Path)
	if err != nil {
		return nil, err
	}

	address := url.URL{Scheme: "file", Path: filepath.ToSlash(path), RawQuery: "mode=ro&immutable=1"}
	db, err := sql.Open("sqlite", address.String())
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	for _, c := range idColumns {
		hashes, err = appendColumn(ctx, hashes, db, s.Name+"."+c.table, c.column)
		if err != nil {
			return nil, fmt.Errorf("%s: reading the IDs of table %s: %w", s.Path, c.table, err)
		}
	}

	slices.Sort(hashes)
	return slices.Compact(hashes), nil
}

// appendColumn appends the hashes of a column's IDs, if the column exists.
func appendColumn(ctx context.Context, hashes []entry, db *sql.DB, table, column string) ([]entry, error) {
	var exists bool
	const probe = "SELECT COUNT(*) > 0 FROM pragma_table_info(?) WHERE name = ? COLLATE NOCASE"
	err := db.QueryRowContext(ctx, probe, table, column).Scan(&exists)
	if err != nil || !exists {
		return hashes, err
	}

	query := fmt.Sprintf(`SELECT %[1]s FROM "%[2]s" WHERE %[1]s IS NOT NULL`, column, strings.ReplaceAll(table, `"`, `""`))
	rows, err := db.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	// SQLite reads the column's index, in which the IDs of a family are mostly adjacent.
	var id, previous string
	for first := true; rows.Next(); first = false {
		if err := rows.Scan(&id); err != nil {
			return nil, err
		}

		name := family(id)
		if first || name != previous {
			hashes, previous = append(hashes, hashOf(name)), name
		}
	}
	return hashes, rows.Err()
}
