package phenotype

import (
	"context"
	"strconv"
	"strings"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/assembly"
)

// Reader reads one variation database. It is safe for concurrent use.
type Reader struct {
	DB       *genomedb.Database
	Assembly *assembly.Assembly // of the species' core database
	lookups  *lookupTables
}

// Open returns a reader for a variation database. a is the assembly of the species' core database.
func Open(ctx context.Context, db *genomedb.Database, a *assembly.Assembly) (*Reader, error) {
	type factsKey struct{}
	f, err := genomedb.Cached(ctx, db, factsKey{}, func(ctx context.Context) (*lookupTables, int64, error) {
		f, err := readLookupTables(ctx, db)
		if err != nil {
			return nil, 0, err
		}
		return f, f.size(), nil
	})
	if err != nil {
		return nil, err
	}
	return &Reader{db, a, f}, nil
}

// Cache holds nothing, because each database keeps its own lookup tables.
//
// Deprecated: Call [Open].
type Cache struct{}

// Reader calls [Open].
//
// Deprecated: Call [Open].
func (*Cache) Reader(ctx context.Context, _ *genomedb.Registry, db *genomedb.Database,
	a *assembly.Assembly) (*Reader, error) {
	return Open(ctx, db, a)
}

// lookupTables holds a database's lookup tables.
type lookupTables struct {
	codes      map[int64]string // attribute type codes by ID
	classes    map[string]int64 // phenotype class IDs by name
	sources    map[int64]string
	submitters map[string]string
}

// size returns the approximate bytes that f takes in memory.
func (f *lookupTables) size() int64 {
	const rowSize = 128
	return rowSize * int64(len(f.codes)+len(f.classes)+len(f.sources)+len(f.submitters))
}

func readLookupTables(ctx context.Context, db *genomedb.Database) (*lookupTables, error) {
	f := &lookupTables{submitters: map[string]string{}}
	var err error
	if f.codes, err = names(ctx, db, "SELECT attrib_type_id, code FROM {attrib_type}"); err != nil {
		return nil, err
	}
	if f.sources, err = names(ctx, db, "SELECT source_id, name FROM {source}"); err != nil {
		return nil, err
	}
	classes, err := names(ctx, db,
		"SELECT a.attrib_id, a.value FROM {attrib_type} t JOIN {attrib} a ON a.attrib_type_id = t.attrib_type_id "+
			"WHERE t.code = 'phenotype_type'")
	if err != nil {
		return nil, err
	}
	f.classes = map[string]int64{}
	for id, name := range classes {
		f.classes[name] = id
	}
	if !db.HasTable("submitter") {
		return f, nil
	}
	submitters, err := names(ctx, db, "SELECT submitter_id, COALESCE(description, '') FROM {submitter}")
	for id, name := range submitters {
		f.submitters[strconv.FormatInt(id, 10)] = name
	}
	return f, err
}

// names reads a lookup table into a map from ID to name.
func names(ctx context.Context, db *genomedb.Database, query string) (map[int64]string, error) {
	all := map[int64]string{}
	return all, db.Each(ctx, query, nil, func(scan func(...any) error) error {
		var id int64
		var name string
		err := scan(&id, &name)
		all[id] = name
		return err
	})
}

// submitterNames resolves a comma-separated list of submitter IDs to names.
func (f *lookupTables) submitterNames(list string) (names []string) {
	for id := range strings.SplitSeq(list, ",") {
		names = append(names, f.submitters[id])
	}
	return names
}

// classFilter returns the SQL condition that selects the classes. Early releases have no classes.
func (f *lookupTables) classFilter(c Classes) (condition string, args []any) {
	if len(f.classes) == 0 {
		return "", nil
	}
	for name, wanted := range map[string]bool{"trait": c.Trait, "tumour": c.Tumour, "non_specified": c.NonSpecified} {
		if id, ok := f.classes[name]; wanted && ok {
			args = append(args, id)
		}
	}
	for len(args) < 3 { // pad, so that the statement text never varies
		args = append(args, -1)
	}
	return " AND p.class_attrib_id IN (?,?,?)", args
}
