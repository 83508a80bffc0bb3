package genomedb

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// readMeta reads the meta table and the default assembly version.
func (d *Database) readMeta(ctx context.Context) (err error) {
	d.meta, err = d.readMetaTable(ctx)
	if err == nil {
		err = d.readRelease()
	}
	if err != nil || d.Kind != "core" || d.Owner == ancestral {
		return err
	}
	return d.scan(ctx, "coord_system", "attrib", `SELECT c.version FROM {coord_system} c
		WHERE c.version <> '' AND c.attrib LIKE '%default_version%' ORDER BY c.rank LIMIT 1`,
		func(scan func(...any) error) error {
			return scan(&d.assembly)
		})
}

func (d *Database) readMetaTable(ctx context.Context) (map[string][]string, error) {
	meta := map[string][]string{}
	err := d.scan(ctx, "meta", "meta_value",
		`SELECT meta_key, meta_value FROM {meta} WHERE meta_value IS NOT NULL ORDER BY meta_id`,
		func(scan func(...any) error) error {
			var key, value string
			err := scan(&key, &value)
			meta[key] = append(meta[key], value)
			return err
		})
	return meta, err
}

// scan reads an optional table without reading the schema.
func (d *Database) scan(ctx context.Context, table, column, query string,
	row func(scan func(...any) error) error) error {
	rows, err := d.engine.open(ctx, d, table, column, query)
	if errors.Is(err, ErrNoTable) {
		return nil
	}
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		if err := row(rows.Scan); err != nil {
			return fmt.Errorf("%s.%s: %w", d.Name, table, err)
		}
	}
	return rows.Err()
}

// forEachDatabase calls f for each database, n at a time, and stops at the first error.
func forEachDatabase(ctx context.Context, n int, list []*Database, f func(*Database, context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	slots := make(chan struct{}, n)
	var wg sync.WaitGroup
	for _, d := range list {
		slots <- struct{}{}
		if ctx.Err() != nil {
			break
		}
		wg.Go(func() {
			defer func() { <-slots }()
			if err := f(d, ctx); err != nil {
				cancel(err)
			}
		})
	}
	wg.Wait()
	return context.Cause(ctx)
}

// applySchemaVersion takes the schema version from the meta table if it is not known yet.
func (d *Database) applySchemaVersion() {
	version, err := strconv.Atoi(strings.TrimSpace(d.MetaFirst("schema_version")))
	if err == nil && d.SchemaVersion == 0 {
		d.SchemaVersion = version
	}
}

// productionNames returns the distinct names of the species in a database.
func (d *Database) productionNames() []string {
	return slices.Compact(slices.Sorted(slices.Values(d.Meta("species.production_name"))))
}

// applyMeta sets each database's schema version and production name from the meta tables. It drops databases that hold
// several species.
func applyMeta(list []*Database, logger *slog.Logger) []*Database {
	owner := map[string]string{}
	skip := map[string]bool{}
	for _, d := range list {
		d.applySchemaVersion()
		if d.Kind != "core" || d.Owner == ancestral {
			continue
		}
		names := d.productionNames()
		switch {
		case len(names) > 1:
			logger.Warn("skipped a database that holds several species", "database", d.Name, "species", len(names))
			skip[d.Owner] = true
		case len(names) == 1:
			owner[d.Owner] = names[0]
		}
	}
	var kept []*Database
	for _, d := range list {
		if skip[d.Owner] {
			continue
		}
		if name, ok := owner[d.Owner]; ok {
			d.Owner = name
		}
		kept = append(kept, d)
	}
	return kept
}
