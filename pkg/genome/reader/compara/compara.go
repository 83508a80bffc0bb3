// Package compara reads the parts of Ensembl's comparative genomics databases that homologies, gene trees and
// alignments share: genomes, their taxa and species trees.
package compara

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// DB is a compara database with its genomes. It is safe for concurrent use. Callers must not modify the values that it
// returns.
type DB struct {
	*genomedb.Database
	*genomes
	registry *genomedb.Registry
}

// Choose opens the database that a request's compara parameter names. If name is empty, it opens the database of the
// species' division. If species is empty too, it opens that of the vertebrates.
func Choose(ctx context.Context, r *genomedb.Registry, species, name string) (*DB, error) {
	if _, ok := r.Database("compara"); !ok {
		return nil, r.RefuseWithout("compara")
	}
	if name == "0" { // false in Perl
		name = ""
	}
	if s, ok := r.Resolve(species); ok && name == "" {
		name = strings.TrimPrefix(s.Division, "Ensembl")
	}
	if strings.EqualFold(name, "vertebrates") {
		name = ""
	}
	d, ok := r.Owned(cmp.Or(name, "multi"), "compara")
	if !ok {
		return nil, genomedb.Refuse(
			"Cannot find a suitable compara database for the species %s. Try specifying a compara parameter", species)
	}
	return Open(ctx, r, d)
}

// Open returns the reader of d, which is a compara database of r. The first call reads the genomes.
func Open(ctx context.Context, r *genomedb.Registry, d *genomedb.Database) (db *DB, err error) {
	db = &DB{Database: d, registry: r}

	// Cached trees point to the genomes, so the genomes are never evicted.
	db.genomes, err = genomedb.Derived(ctx, d, func(ctx context.Context, _ *genomedb.Database) (*genomes, error) {
		return db.readGenomes(ctx)
	})
	return db, err
}

// Cached is [genomedb.Cached] for a compara database. The value must not refer to db, which belongs to one registry.
func Cached[K comparable, V any](ctx context.Context, db *DB, key K,
	read func(context.Context) (V, int64, error)) (V, error) {
	const overhead = 64 // for the text of a key, and the value's header
	return genomedb.Cached(ctx, db.Database, key, func(ctx context.Context) (V, int64, error) {
		v, size, err := read(ctx)
		return v, size + overhead, err
	})
}

// Require returns a [genomedb.Refusal] that lists the missing tables, if there are any.
func (db *DB) Require(tables ...string) error {
	if missing := slices.DeleteFunc(slices.Clone(tables), db.HasTable); len(missing) > 0 {
		return genomedb.RefuseFor(db.registry.Advice(db.Owner).NoDumps(db.Owner, "compara"),
			"The database %s lacks the tables %s.", db.Name, strings.Join(missing, ", "))
	}
	return nil
}
