package genomedb

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb/dbserver"
)

// Config locates the databases. Set either SQLite or DSN.
type Config struct {
	// SQLite is the path of the file that package load or sample wrote. It is
	// opened read-only and must exist.
	SQLite string
	// DSN is a MySQL or MariaDB server, user@tcp(host:3306)/ or
	// mysql://user@host:3306/. Its databases are found by their names.
	DSN string
	// Password is the password of the DSN's user. Prefer it to a password in the DSN.
	Password string
	// Release selects one of a server's releases. The default is the highest release with a core database.
	Release int
	// Connections limits the connections to the server. The default is 16.
	Connections int
	// Logger logs the databases found. It may be nil.
	Logger *slog.Logger
}

// Registry holds the species and databases of one file or server. It is immutable and
// safe for concurrent use until Close.
type Registry struct {
	engine    engine
	species   []*Species
	byName    map[string]*Species
	databases []*Database

	searchOrder []*Species
	main        *Database // has the main release; nil without databases
}

// Open opens the databases. The caller closes the Registry.
func Open(ctx context.Context, c Config) (*Registry, error) {
	logger := c.Logger
	if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}
	r := &Registry{}
	var err error
	place := c.SQLite
	switch {
	case c.SQLite != "" && c.DSN != "":
		err = errors.New("genomedb: both a file and a server are given; give one")
	case c.DSN != "":
		place = dbserver.Address(c.DSN)
		r.engine, err = openServer(c)
	case c.SQLite != "":
		r.engine, err = openFile(c.SQLite)
	default:
		err = errors.New("genomedb: SQLite is empty: give the path of a file made by origin load")
	}
	if err != nil {
		return nil, err
	}
	if err := r.read(ctx, logger); err != nil {
		return nil, errors.Join(fmt.Errorf("genomedb: %s: %w", place, err), r.Close())
	}

	for _, d := range r.databases {
		if err := d.openVariantFile(ctx, c.SQLite); err != nil {
			return nil, errors.Join(fmt.Errorf("genomedb: %s: %w", place, err), r.Close())
		}
	}
	return r, nil
}

// Close ends all queries and closes the file or the connections.
func (r *Registry) Close() error {
	err := r.engine.close()
	for _, d := range r.databases {
		d.derived.clear()
		if d.vcf != nil {
			err = errors.Join(err, d.vcf.Close())
		}
	}
	return err
}

// Ping checks that the databases can be queried.
func (r *Registry) Ping(ctx context.Context) error { return r.engine.ping(ctx) }

// Species returns all species with a core database, sorted by production name.
func (r *Registry) Species() []*Species { return slices.Clone(r.species) }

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

// Edition distinguishes this data from other data of the same release. Copies of a file have the same edition if they
// keep its modification time.
func (r *Registry) Edition() string { return r.engine.edition() }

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
	for _, d := range r.databases {
		if _, ofSpecies := r.byName[fold(d.Owner)]; !ofSpecies && strings.EqualFold(d.Kind, kind) {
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
	for _, d := range r.databases {
		if strings.EqualFold(d.Owner, owner) && strings.EqualFold(d.Kind, kind) {
			return d, true
		}
	}
	return nil, false
}

// read fills the registry.
func (r *Registry) read(ctx context.Context, logger *slog.Logger) error {
	list, err := r.engine.list(ctx, logger)
	if err != nil {
		return err
	}
	for _, d := range list {
		d.registry = r
	}
	if err := forEachDatabase(ctx, r.engine.parallel(), list, (*Database).readMeta); err != nil {
		return err
	}
	for _, d := range applyMeta(list, logger) {
		if other, ok := r.Owned(d.Owner, d.Kind); ok && ancestralDivision(other.Name) == ancestralDivision(d.Name) {
			return fmt.Errorf("%s and %s are both the %s database of %s: load them again", other.Name, d.Name, d.Kind, d.Owner)
		}
		r.databases = append(r.databases, d)
	}
	if err := r.readSpecies(ctx, logger); err != nil {
		return err
	}
	logger.Debug("genome databases open", "species", len(r.species), "databases", len(r.databases),
		"release", r.ReleaseName())
	return nil
}
