package genomedb

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

// lateTable is a table that an import in the order of names fills after others that need its rows.
type lateTable struct {
	name     string
	neededBy []string
}

// lateTables has the signs of an unfinished import, by kind of database. A sign must never match a whole database,
// whose fingerprint would change. Such a database may lack translations, cross-references, or all genes.
var lateTables = map[string][]lateTable{
	"core": {
		{name: "transcript", neededBy: []string{"gene"}},
		{name: "xref", neededBy: []string{"object_xref"}},
	},
	"variation": {
		{name: "variation_feature", neededBy: []string{"allele", "variation"}},
	},
}

// findUnfilled returns a late table that is empty although an earlier one needs its rows, or "".
func (s *server) findUnfilled(ctx context.Context, d *Database) (string, error) {
	for _, late := range lateTables[d.Kind] {
		state, err := s.probe(ctx, d, late.name)
		if err != nil {
			return "", err
		}
		if state != tableEmpty {
			continue
		}

		for _, earlier := range late.neededBy {
			state, err := s.probe(ctx, d, earlier)
			if err != nil {
				return "", err
			}
			if state == tableFilled {
				return late.name, nil
			}
		}
	}
	return "", nil
}

// tableState tells whether a table has rows.
type tableState int

const (
	tableUnreadable tableState = iota // locked, missing or not granted
	tableEmpty
	tableFilled
)

const (
	// shortLockWait makes MariaDB give up on a locked table. If the client gave up instead, the query would go on
	// waiting there, and count against the limit of connections.
	shortLockWait = "/*M!100102 SET STATEMENT lock_wait_timeout = 1 FOR */ "
	// probeTimeout ends that wait on MySQL.
	probeTimeout = 2 * time.Second
)

// probe looks for one row of a table.
func (s *server) probe(ctx context.Context, d *Database, table string) (tableState, error) {
	limited, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()

	query := shortLockWait + "SELECT 1 FROM " + serverTable(d.Name, table) + " LIMIT 1"
	err := s.db.QueryRowContext(limited, query).Scan(new(int))

	switch {
	case err == nil:
		return tableFilled, nil
	case errors.Is(err, sql.ErrNoRows):
		return tableEmpty, nil

	// A refused connection must not make an unfinished database pass as whole, because no SIGHUP would heal it then.
	case errors.Is(err, ErrUnavailable):
		return tableUnreadable, err
	}

	// A whole database may have such a table too, and its other tables can be served.
	return tableUnreadable, nil
}
