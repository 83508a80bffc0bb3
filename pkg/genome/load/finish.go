package load

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/fingerprint"
	"mirrornet/pkg/genome/genomedb/schema/chainschema"
)

// finish adds the tables to SQLite's schema and renames the file to the target. It calls note for each replaced
// database.
func (p *partial) finish(ctx context.Context, loaded []Loaded, note func(format string, args ...any)) error {
	if !p.adopted {
		p.state.Finishing = true
		if err := p.save(); err != nil {
			return err
		}
		if err := errors.Join(p.file.Count(), p.closeFile()); err != nil {
			return err
		}
	}

	if err := p.registerTables(ctx, loaded, note); err != nil {
		return err
	}
	if err := p.recordFingerprints(ctx, loaded); err != nil {
		return err
	}
	if !p.onlyAdds {
		if err := p.keepVariants(ctx, loaded, note); err != nil {
			return err
		}
		p.noteReplacement(ctx, loaded, note)
	}

	if err := replace(p.path(fileName), p.target); err != nil {
		return err
	}
	p.state = state{} // nothing is left to keep
	return os.RemoveAll(p.path(fetchDir))
}

// noteReplacement notes what the finished file drops or changes of the target.
func (p *partial) noteReplacement(ctx context.Context, loaded []Loaded, note func(format string, args ...any)) {
	target, err := openReadOnly(ctx, p.target)
	if err != nil {
		return // the target is new
	}
	defer target.close()

	r := replacement{target: p.target, discards: p.state.Base == "", note: note}
	r.before, _ = genomedb.Catalogue(ctx, target.conn) // --replace also overwrites a file without one

	for _, d := range loaded {
		r.added = append(r.added, newDatabase{d.Entry, p.path(fileName), p.generated[d.Name] != nil})
	}
	r.report(ctx)
}

// compact reports whether the file belongs to a folder.
func (p *partial) compact() bool { return p.empty != nil }

// withSQLite calls use with a new connection to the file.
func (p *partial) withSQLite(ctx context.Context, use func(*sqlite) error) error {
	pragmas := []string{"journal_mode(DELETE)", "synchronous(FULL)", "cache_size(-8192)"}
	if p.compact() {
		pragmas = unjournaled
	}

	db, err := openSQLite(ctx, p.path(fileName), pragmas...)
	if err != nil {
		return err
	}
	return errors.Join(use(db), db.close(), ctx.Err())
}

// registerTables makes the finished tables known to SQLite, checks them, and computes their statistics.
func (p *partial) registerTables(ctx context.Context, loaded []Loaded, note func(format string, args ...any)) error {
	return p.withSQLite(ctx, func(db *sqlite) error {
		if !p.adopted {
			if err := db.register(ctx, p, loaded, note); err != nil {
				return err
			}
		}

		if err := db.recordLacks(ctx, p.lacks); err != nil {
			return err
		}
		if err := db.exec(ctx, fingerprint.DropSQL); err != nil {
			return err
		}
		for _, d := range p.dumps {
			if err := db.checkReferences(ctx, d, note); err != nil {
				return err
			}
		}
		return db.analyze(ctx)
	})
}

// register adds the tables to the schema and the entries to the table of databases, in one transaction.
func (s *sqlite) register(ctx context.Context, p *partial, loaded []Loaded,
	note func(format string, args ...any)) (err error) {
	if err := s.exec(ctx, "BEGIN IMMEDIATE"); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.exec(context.WithoutCancel(ctx), "ROLLBACK"))
		}
	}()
	if err := s.dropReplaced(ctx, loaded, p.onlyAdds, note); err != nil {
		return err
	}
	for _, d := range loaded {
		if err := s.recordLoad(ctx, d.Name, p.sourcesOf(d.Name)); err != nil {
			return err
		}
	}

	if err := s.exec(ctx, "PRAGMA writable_schema = ON"); err != nil {
		return err
	}
	for _, t := range p.state.Tables {
		table := ""
		for _, o := range t.Objects {
			if o.Kind == "table" {
				table = o.Name
			}
			if err := s.exec(ctx, "INSERT INTO sqlite_schema (type, name, tbl_name, rootpage, sql) VALUES (?, ?, ?, ?, ?)",
				o.Kind, o.Name, table, o.Root, o.SQL); err != nil {
				return err
			}
		}
	}
	for _, d := range loaded {
		query, args := d.Entry.InsertSQL()
		if p.compact() {
			query, args = d.Entry.InsertCompactSQL()
		}
		if err := s.exec(ctx, query, args...); err != nil {
			return err
		}
	}
	if err := s.checkUnmixed(ctx); err != nil {
		return err
	}

	var cookie int
	if err := s.conn.QueryRowContext(ctx, "PRAGMA schema_version").Scan(&cookie); err != nil {
		return err
	}
	if err := s.exec(ctx, fmt.Sprintf("PRAGMA schema_version = %d", cookie+1)); err != nil {
		return err
	}
	if err := s.exec(ctx, "COMMIT"); err != nil {
		return err
	}
	return s.exec(ctx, "PRAGMA writable_schema = RESET") // reloads the schema
}

// checkUnmixed refuses a species with a core database from an annotation, which alone has stable_id_alias, and another
// database from a dump.
func (s *sqlite) checkUnmixed(ctx context.Context) error {
	const databases = `"` + genomedb.CatalogueTable + `"`
	mixed, err := s.texts(ctx, `SELECT other.name FROM `+databases+` core JOIN `+databases+` other USING (owner)
		WHERE other.name <> core.name AND core.name || '.stable_id_alias' IN (SELECT name FROM sqlite_schema)
		AND other.name || '.vcf_file' NOT IN (SELECT name FROM sqlite_schema) AND other.kind <> ?`, chainschema.Kind)
	if err != nil || len(mixed) == 0 {
		return err
	}

	return mixedError(mixed[0])
}

// dropReplaced drops existing databases that have the name, or the owner and kind, of a loaded one. If keepDNA is true,
// the loaded one takes over their sequences.
func (s *sqlite) dropReplaced(ctx context.Context, loaded []Loaded, keepDNA bool,
	note func(format string, args ...any)) error {
	var kept []string
	if keepDNA {
		kept = []string{"dna"}
	}

	entries, err := genomedb.Catalogue(ctx, s.conn)
	if err != nil {
		return err
	}
	for _, e := range entries {
		for _, d := range loaded {
			if d.Name == e.Name {
				err = s.drop(ctx, e.Name, kept...)
				break
			}
			if d.Conflicts(e) {
				note(replacesNote, d.Name, e.Name)
				err = s.drop(ctx, e.Name)
				break
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// drop removes a database, but leaves the kept tables in the file.
func (s *sqlite) drop(ctx context.Context, database string, kept ...string) error {
	tables, err := s.texts(ctx, `SELECT name FROM sqlite_schema WHERE type = 'table' AND substr(name, 1, ?) = ?`,
		len(database)+1, database+".")
	if err != nil {
		return err
	}
	for _, t := range tables {
		table := strings.TrimPrefix(t, database+".")
		if slices.Contains(kept, table) {
			continue
		}

		if err := s.exec(ctx, "DROP TABLE "+genomedb.Physical(database, table)); err != nil {
			return err
		}
	}
	return s.exec(ctx, `DELETE FROM "`+genomedb.CatalogueTable+`" WHERE name = ?`, database)
}
