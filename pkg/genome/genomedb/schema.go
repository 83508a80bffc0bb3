package genomedb

import (
	"context"
	"database/sql"
	"strings"
	"sync"
	"sync/atomic"
)

// table is a table of one database.
type table struct {
	physical string // quoted
	columns  map[string]bool
}

// details is what a database reads on first use.
type details struct {
	tables     map[string]*table // by lower-case name
	expansions expansions

	// Outside a folder, the Database holds these from the start.
	meta      map[string][]string
	dumpFiles string
}

// size estimates the bytes of the details, without their expansions.
func (d *details) size() int64 {
	const (
		perTable  = 200
		perColumn = 60
		perValue  = 80
	)

	size := len(d.dumpFiles)
	for _, t := range d.tables {
		size += perTable + perColumn*len(t.columns)
	}

	for _, values := range d.meta {
		for _, value := range values {
			size += perValue + len(value)
		}
	}
	return int64(size)
}

// readDetails returns the details to a caller that runs no query. If they are cached, a closed file stays closed.
func (d *Database) readDetails() (*details, error) {
	if d.inFolder != nil && d.schema.loaded.Load() == nil {
		cached, ok := CacheOf[detailsKey](d).Lookup(detailsKey{})
		if ok {
			return cached.(*details), nil
		}
	}
	return d.schema.get(context.Background())
}

// schema loads a database's details. A source may have tens of thousands of tables, so nothing is read in advance.
type schema struct {
	loaded atomic.Pointer[details]
	read   func(context.Context) (*details, error)
	mu     sync.Mutex // serializes calls of read
}

func (s *schema) get(ctx context.Context) (*details, error) {
	found := s.loaded.Load()
	if found != nil {
		return found, nil
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	found = s.loaded.Load()
	if found != nil {
		return found, nil
	}

	found, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	s.loaded.Store(found)
	return found, nil
}

// readTables collects rows of (database, table, column).
func readTables(rows *sql.Rows, physical func(database, table string) string) (map[string]map[string]*table, error) {
	defer rows.Close()
	all := map[string]map[string]*table{}
	for rows.Next() {
		var database, name, column string
		if err := rows.Scan(&database, &name, &column); err != nil {
			return nil, err
		}
		tables := all[database]
		if tables == nil {
			tables = map[string]*table{}
			all[database] = tables
		}
		key := strings.ToLower(name)
		t := tables[key]
		if t == nil {
			t = &table{physical: physical(database, name), columns: map[string]bool{}}
			tables[key] = t
		}
		t.columns[strings.ToLower(column)] = true
	}
	return all, rows.Err()
}
