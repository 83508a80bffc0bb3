package genomedb

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/genome/genomedb/dbserver"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
	"mirrornet/pkg/util/words"
)

const (
	// schemaTimeout limits the time to read one database's schema.
	schemaTimeout = 10 * time.Second
	// metaReaders is the most meta tables that Open reads concurrently.
	metaReaders = 12
)

// server is the source and the engine for a MySQL or MariaDB server.
type server struct {
	db      *sql.DB
	release int // the requested release, or 0 for the highest
	readers int // how many databases list reads concurrently
	opened  time.Time

	isEnsembl bool
}

func openServer(c Config) (*server, error) {
	db, err := dbserver.Open(dbserver.Config{DSN: c.DSN, Password: c.Password, Connections: c.Connections})
	if err != nil {
		return nil, fmt.Errorf("genomedb: %w", err)
	}

	// A reader without a connection would spend its probeTimeout in the queue, and overlook an unfinished import.
	readers := metaReaders
	if c.Connections != 0 {
		readers = min(max(c.Connections, 2), metaReaders)
	}

	return &server{
		db: db, release: c.Release, readers: readers, opened: time.Now(),
		isEnsembl: isEnsemblServer(dbserver.Address(c.DSN)),
	}, nil
}

// list returns the server's databases of one release.
func (s *server) list(ctx context.Context, logger *slog.Logger) ([]*Database, error) {
	rows, err := s.db.QueryContext(ctx, `SHOW DATABASES`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	var names []string
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	if err := rows.Err(); err != nil {
		return nil, err
	}

	return s.listUsable(ctx, names, logger)
}

// listUsable describes the chosen release among some databases. It passes over one whose import is evidently unfinished,
// if an earlier release can stand in. So the abandoned import of a further species holds no release back.
func (s *server) listUsable(ctx context.Context, names []string, logger *slog.Logger) ([]*Database, error) {
	latest, err := s.listRelease(ctx, names, logger)
	if err != nil {
		return nil, err
	}

	// The operator has asked for this very release.
	if s.release != 0 || !slices.ContainsFunc(latest, (*Database).lacksGeneModels) {
		return latest, nil
	}

	release := latest[0].SchemaVersion
	hasEarlierCore := false
	var earlierNames []string
	for _, name := range names {
		e, own, ok := ParseName(name)
		if ok && own < release {
			earlierNames = append(earlierNames, name)
			hasEarlierCore = hasEarlierCore || e.Kind == "core"
		}
	}
	if !hasEarlierCore {
		return latest, nil
	}

	earlier, err := s.listUsable(ctx, earlierNames, logger)
	if err != nil {
		return nil, err
	}

	for _, d := range latest {
		if d.lacksGeneModels() && hasStandIn(earlier, d) {
			logger.Warn("passed over a release whose import is unfinished; send SIGHUP after the import",
				"release", release, "database", d.Name)
			return earlier, nil
		}
	}
	return latest, nil
}

// hasStandIn reports whether another release serves the gene models of a database's species and kind.
func hasStandIn(release []*Database, d *Database) bool {
	return slices.ContainsFunc(release, func(other *Database) bool {
		isServed := len(other.productionNames()) <= 1
		return other.Owner == d.Owner && other.Kind == d.Kind && isServed && !other.lacksGeneModels()
	})
}

// listRelease describes the requested or the highest release among some databases.
func (s *server) listRelease(ctx context.Context, names []string, logger *slog.Logger) ([]*Database, error) {
	entries, release, err := chooseRelease(names, s.release, logger)
	if err != nil {
		return nil, err
	}

	list := make([]*Database, len(entries))
	for i, e := range entries {
		d := &Database{Name: e.Name, Kind: e.Kind, Owner: e.Owner, SchemaVersion: release, engine: s}
		d.schema.read = func(ctx context.Context) (*details, error) { return s.readDetails(ctx, e.Name) }
		if s.isEnsembl {
			d.ensemblLacks = loadlog.OptionalKinds
		}
		list[i] = d
	}

	return list, forEachDatabase(ctx, s.readers, list, func(d *Database, ctx context.Context) error {
		return s.describe(ctx, d, logger)
	})
}

// describe reads what a database's fingerprint covers. It looks for an unfinished import first, so that a database
// never passes as whole with a meta table that was read before the import's end.
func (s *server) describe(ctx context.Context, d *Database, logger *slog.Logger) (err error) {
	d.unfilled, err = s.findUnfilled(ctx, d)
	if err != nil {
		return err
	}

	for _, table := range d.unfilled {
		// The other tables are empty in many whole databases, such as a funcgen database with only probes.
		if neededBy[table] != nil || d.CheckFilled(table) != nil {
			logger.Warn("a table is empty although others refer to it; if an import is running, send SIGHUP after it",
				"database", d.Name, "table", table)
		}
	}
	return d.readMeta(ctx)
}

// chooseRelease selects the databases of release want. If want is 0, it selects the highest release with a core
// database. If no name contains a release, it selects the names without one. If a species has several assemblies in the
// release, the last one wins.
func chooseRelease(names []string, want int, logger *slog.Logger) ([]Entry, int, error) {
	by := map[int][]Entry{}
	cores := map[int]int{}
	genomes := map[int]int{} // Ensembl Genomes release → Ensembl release
	for _, name := range names {
		if e, release, ok := ParseName(name); ok {
			by[release] = append(by[release], e)
			if e.Kind == "core" {
				cores[release]++
			}
			if n := genomesRelease(name); n != 0 {
				genomes[n] = release
			}
		}
	}

	if ensembl := genomes[want]; cores[want] == 0 && ensembl != 0 {
		want = ensembl
	}

	releases := slices.Sorted(maps.Keys(cores))
	release := want
	switch {
	case len(releases) == 0:
		return nil, 0, fmt.Errorf("this user sees %s, and no core database with a name like "+
			"homo_sapiens_core_115_38", words.Count(len(names), "database"))
	case want == 0 || releases[len(releases)-1] == 0: // the highest is 0 only if no name has a release
		release = releases[len(releases)-1]
	case cores[want] == 0:
		if releases[0] == 0 {
			releases = releases[1:]
		}
		return nil, 0, fmt.Errorf("no core database of release %d; the server has release %s", want,
			strings.Trim(fmt.Sprint(releases), "[]"))
	}

	slices.SortFunc(by[release], func(a, b Entry) int {
		return cmp.Or(cmp.Compare(a.Owner, b.Owner), cmp.Compare(a.Kind, b.Kind), cmp.Compare(len(a.Name), len(b.Name)),
			cmp.Compare(a.Name, b.Name))
	})

	var chosen []Entry
	for _, e := range by[release] {
		if last := len(chosen) - 1; last >= 0 && chosen[last].Conflicts(e) {
			logger.Warn("found two databases of the same species and kind, using the later one", "unused",
				chosen[last].Name, "used", e.Name)
			chosen[last] = e
			continue
		}
		chosen = append(chosen, e)
	}

	return chosen, release, nil
}

func (s *server) readDetails(ctx context.Context, database string) (*details, error) {
	ctx, cancel := context.WithTimeout(ctx, schemaTimeout)
	defer cancel()

	rows, err := s.db.QueryContext(ctx,
		`SELECT table_schema, table_name, column_name FROM information_schema.columns WHERE table_schema = ?`, database)
	if err != nil {
		return nil, err
	}
	all, err := readTables(rows, serverTable)
	if err == nil && len(all[database]) == 0 {
		err = errors.New("the database has no tables visible to this user")
	}
	return &details{tables: all[database]}, err
}

func serverTable(database, table string) string {
	return backquote(database) + "." + backquote(table)
}

func backquote(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// open relies on the server's error for a missing table, to avoid reading the schema for one query.
func (s *server) open(ctx context.Context, d *Database, table, _, query string) (*sql.Rows, error) {
	text, err := expand(query, func(string) (string, error) { return serverTable(d.Name, table), nil })
	if err != nil {
		return nil, err
	}
	return d.run(ctx, query, text, nil)
}

func (s *server) query(ctx context.Context, text string, args []any) (*sql.Rows, error) {
	return s.db.QueryContext(ctx, text, args...)
}

func (s *server) ping(ctx context.Context, _ *Registry) error { return s.db.PingContext(ctx) }

// edition returns the time of Open, because a server does not report when its data changed.
func (s *server) edition(*Registry) string { return fmt.Sprint(s.opened.UnixNano()) }

func (s *server) close() error { return s.db.Close() }
