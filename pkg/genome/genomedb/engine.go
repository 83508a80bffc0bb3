package genomedb

import (
	"context"
	"database/sql"
	"log/slog"
)

// storage holds the databases of a Registry: a folder, a single file or a database server.
type storage interface {
	// list returns the databases with their meta values, sorted by owner and kind. It reads no schemas.
	list(ctx context.Context, logger *slog.Logger) ([]*Database, error)
	ping(ctx context.Context, r *Registry) error
	// edition distinguishes this data from other data of the same release.
	edition(r *Registry) string
	close() error
}

// engine runs the queries of a Database: an SQLite file or a database server.
type engine interface {
	// open queries an optional table without reading the schema. If the table or column is missing, it returns
	// ErrNoTable.
	open(ctx context.Context, d *Database, table, column, query string) (*sql.Rows, error)
	query(ctx context.Context, text string, args []any) (*sql.Rows, error)
}
