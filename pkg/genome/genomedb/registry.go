package genomedb

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/genome/genomedb/dbserver"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/genomedb/sqlitepool"
)

// Config locates the databases. Set either SQLite or DSN.
type Config struct {
	// SQLite is the path of the folder or the single file that package load or sample wrote. It is opened read-only
	// and must exist.
	SQLite string
	// Publication leaves out the loads into a folder since its publication; see [folder.OpenPublication].
	Publication bool
	// ForLoad accepts a missing segment or VCF file, because a load may replace it. Queries that need it fail.
	ForLoad bool
	// DSN is a MySQL or MariaDB server, user@tcp(host:3306)/ or
	// mysql://user@host:3306/. Its databases are found by their names.
	DSN string
	// Password is the password of the DSN's user. Prefer it to a password in the DSN.
	Password string
	// Release selects one of a server's releases. The default is the highest release with a core database,
	// unless its import is evidently unfinished.
	Release int
	// Connections limits the connections to the server. The default is 16.
	Connections int
	// Logger logs the databases found. It may be nil.
	Logger *slog.Logger
}

// Registry holds the species and databases of one folder, file or server. It is immutable and safe for concurrent use
// until Close.
type Registry struct {
	storage  storage
	snapshot *folder.Snapshot // nil unless the source is a folder
	keyID    string           // of the manifest's signature when it was opened, or ""
	pool     *sqlitepool.Pool // nil if a Follower owns it
	closing  sync.Once
	part     part

	species   []*Species
	byName    map[string]*Species
	databases []*Database
	owned     map[ownerAndKind]*Database
	shared    []*Database // those whose owner is no species' name

	searchOrder []*Species
	incomplete  []*Database
	ids         idSearch
	main        *Database // has the main release; may be nil without databases
}

// ownerAndKind is in lower case.
type ownerAndKind struct{ owner, kind string }

// newPool returns the connections for all files of a folder. A connection holds a schema, prepared statements and a
// page cache, so their number follows the memory budget.
func newPool() *sqlitepool.Pool {
	const (
		fewest        = 16
		most          = 512
		budgetForEach = 4 << 20
	)

	_, budget := memory.Usage()
	return sqlitepool.New(int(min(max(budget/budgetForEach, fewest), most)))
}

// Open opens the databases. Those of a folder are opened on demand. The caller closes the Registry.
func Open(ctx context.Context, c Config) (*Registry, error) {
	pool := newPool()

	r, err := openAfter(ctx, c, pool, nil)
	if err != nil {
		return nil, errors.Join(err, pool.Close())
	}

	r.pool = pool
	return r, nil
}

// part selects some databases of a folder or single file. If it is nil, it has them all.
type part func(owner, kind string) bool

func (p part) has(owner, kind string) bool { return p == nil || p(owner, kind) }

// OpenPart is like [Open] for some databases of a folder or single file. It succeeds even if the files of the others,
// or the index of stable IDs, are missing. It implies [Config.ForLoad].
func OpenPart(ctx context.Context, path string, isWanted func(owner, kind string) bool) (*Registry, error) {
	r := &Registry{pool: newPool(), part: isWanted}
	if err := r.openStorage(Config{SQLite: path, ForLoad: true}, r.pool); err != nil {
		return nil, errors.Join(err, r.pool.Close())
	}

	if err := r.read(ctx, nil, slog.New(slog.DiscardHandler)); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// openAfter opens a Registry that shares its unchanged databases with previous. That is nil, or open and of the same
// pool.
func openAfter(ctx context.Context, c Config, pool *sqlitepool.Pool, previous *Registry) (*Registry, error) {
	logger := c.Logger
	if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}

	r := &Registry{}
	if err := r.openStorage(c, pool); err != nil {
		return nil, err
	}

	if err := r.read(ctx, previous, logger); err != nil {
		place := c.SQLite
		if c.DSN != "" {
			place = dbserver.Address(c.DSN)
		}
		return nil, errors.Join(fmt.Errorf("genomedb: %s: %w", place, err), r.Close())
	}
	return r, nil
}

func (r *Registry) openStorage(c Config, pool *sqlitepool.Pool) (err error) {
	switch {
	case c.SQLite != "" && c.DSN != "":
		return errors.New("genomedb: both a file and a server are given; give one")

	case c.DSN != "":
		r.storage, err = openServer(c)
		return err

	case c.SQLite == "" || strings.Contains(c.SQLite, ":memory:"):
		return fmt.Errorf("genomedb: SQLite is %q: give the path of a folder or file made by origin load", c.SQLite)

	case folder.Is(c.SQLite):
		open := folder.Open
		if c.Publication {
			open = folder.OpenPublication
		}

		r.snapshot, err = open(c.SQLite)
		if err != nil {
			return fmt.Errorf("genomedb: %w", err)
		}
		r.keyID = r.snapshot.KeyID()
		r.storage = &dataFolder{snapshot: r.snapshot, pool: pool, part: r.part, isForLoad: c.ForLoad}
		return nil
	}

	single, err := openFile(pool, c.SQLite, reservedConnections())
	if err != nil {
		return err
	}

	single.part, single.isForLoad = r.part, c.ForLoad
	r.storage = single
	return nil
}

// Close refuses further queries and closes the files or the connections.
func (r *Registry) Close() (err error) {
	r.closing.Do(func() { err = r.close() })
	return err
}

func (r *Registry) close() error {
	var errs []error
	for _, d := range r.databases {
		if d.registries.Add(-1) == 0 {
			errs = append(errs, d.close())
		}
	}

	errs = append(errs, r.ids.close(), r.storage.close())
	if r.pool != nil {
		errs = append(errs, r.pool.Close())
	}
	return errors.Join(errs...)
}

// Ping checks that the databases can be queried.
func (r *Registry) Ping(ctx context.Context) error { return r.storage.ping(ctx, r) }

// Serial returns the serial number of a folder's manifest, which grows with each change. For a single file or a server
// it returns 0.
func (r *Registry) Serial() int64 {
	if r.snapshot == nil {
		return 0
	}
	return r.snapshot.Manifest.Serial
}

// Species returns all species with a core database, sorted by production name.
func (r *Registry) Species() []*Species { return slices.Clone(r.species) }

// HasSpecies reports whether any species has a core database.
func (r *Registry) HasSpecies() bool { return len(r.species) > 0 }

// Resolve finds a species by production name, alias, scientific name or taxonomy ID. As on the Perl server, the match
// is exact except for case.
func (r *Registry) Resolve(alias string) (*Species, bool) {
	s, ok := r.byName[fold(alias)]
	return s, ok
}

// DataKey is the meta key that marks a database whose content is not
// Ensembl's. The sample genome has it with the value "sample".
const DataKey = "mirrornet.data"

// Data returns the first value of [DataKey] in any database, or "" if all content is Ensembl's.
func (r *Registry) Data() string {
	for _, d := range r.databases {
		if v := d.MetaFirst(DataKey); v != "" {
			return v
		}
	}
	return ""
}

// Edition distinguishes this data from other data of the same release. Copies of a folder or file have the same
// edition.
func (r *Registry) Edition() string { return r.storage.edition(r) }

// Databases returns all databases, sorted by owner and kind.
func (r *Registry) Databases() []*Database { return slices.Clone(r.databases) }

// Database finds a multi-species database by kind: compara, ontology, stable_ids or ancestral (the core database of
// ancestral sequences). If there are several, it prefers the owner "multi".
func (r *Registry) Database(kind string) (*Database, bool) {
	if strings.EqualFold(kind, "ancestral") {
		return r.Owned(ancestral, "core")
	}
	if d, ok := r.Owned("multi", kind); ok {
		return d, true
	}
	for _, d := range r.shared {
		if strings.EqualFold(d.Kind, kind) {
			return d, true
		}
	}
	return nil, false
}

// Ancestors finds the ancestral sequences of a compara database's alignments. If its division has no such database,
// Ancestors returns the one whose name has no division.
func (r *Registry) Ancestors(compara *Database) (*Database, bool) {
	for _, division := range []string{compara.Owner, ""} {
		for _, d := range r.databases {
			if d.Owner == ancestral && ancestralDivision(d.Name) == division {
				return d, true
			}
		}
	}
	return nil, false
}

// Owned finds a database by owner and kind, such as ("homology", "compara"), ignoring case.
func (r *Registry) Owned(owner, kind string) (*Database, bool) {
	d, ok := r.owned[ownerAndKind{fold(owner), fold(kind)}]
	return d, ok
}

// read fills the registry.
func (r *Registry) read(ctx context.Context, previous *Registry, logger *slog.Logger) error {
	list, err := r.storage.list(ctx, logger)
	if err != nil {
		return err
	}

	r.databases = applyMeta(list, logger)
	if previous != nil {
		keepUnchanged(r.databases, previous)
	}
	for _, d := range r.databases {
		d.registries.Add(1)
	}

	if err := r.indexOwners(); err != nil {
		return err
	}
	if err := r.readSpecies(ctx, logger); err != nil {
		return err
	}
	if err := r.openIDSearch(); err != nil {
		return err
	}

	for _, d := range r.databases {
		if len(d.deferred) > 0 {
			r.incomplete = append(r.incomplete, d)
		}
		if r.byName[fold(d.Owner)] == nil {
			r.shared = append(r.shared, d)
		}
	}

	logger.Debug("genome databases open", "species", len(r.species), "databases", len(r.databases),
		"release", r.ReleaseName())
	return nil
}

// indexOwners fills r.owned. It fails if two databases conflict.
func (r *Registry) indexOwners() error {
	r.owned = make(map[ownerAndKind]*Database, len(r.databases))

	for _, d := range r.databases {
		key := ownerAndKind{fold(d.Owner), fold(d.Kind)}

		other := r.owned[key]
		if other == nil {
			r.owned[key] = d
		} else if ancestralDivision(other.Name) == ancestralDivision(d.Name) {
			return fmt.Errorf("%s and %s are both the %s database of %s: load them again",
				other.Name, d.Name, d.Kind, d.Owner)
		}
	}
	return nil
}
