package phenotype

import (
	"context"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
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
	tables, err := genomedb.Cached(ctx, db, factsKey{}, func(ctx context.Context) (*lookupTables, int64, error) {
		tables, err := readLookupTables(ctx, db)
		if err != nil {
			return nil, 0, err
		}
		return tables, tables.size(), nil
	})
	if err != nil {
		return nil, err
	}
	return &Reader{db, a, tables}, nil
}

// lookupTables holds a database's lookup tables.
type lookupTables struct {
	codes      map[int64]string // attribute type codes by ID
	classes    map[string]int64 // phenotype class IDs by name
	sources    map[int64]string
	submitters map[string]string
}

// size returns the approximate bytes that the tables take in memory.
func (tables *lookupTables) size() int64 {
	const rowSize = 128
	return rowSize * int64(len(tables.codes)+len(tables.classes)+len(tables.sources)+len(tables.submitters))
}

func readLookupTables(ctx context.Context, db *genomedb.Database) (*lookupTables, error) {
	tables := &lookupTables{submitters: map[string]string{}}
	var err error
	if tables.codes, err = names(ctx, db, "SELECT attrib_type_id, code FROM {attrib_type}"); err != nil {
		return nil, err
	}
	if tables.sources, err = names(ctx, db, "SELECT source_id, name FROM {source}"); err != nil {
		return nil, err
	}
	classes, err := names(ctx, db,
		"SELECT a.attrib_id, a.value FROM {attrib_type} t JOIN {attrib} a ON a.attrib_type_id = t.attrib_type_id "+
			"WHERE t.code = 'phenotype_type'")
	if err != nil {
		return nil, err
	}
	tables.classes = map[string]int64{}
	for id, name := range classes {
		tables.classes[name] = id
	}
	if !db.HasTable("submitter") {
		return tables, nil
	}
	submitters, err := names(ctx, db, "SELECT submitter_id, COALESCE(description, '') FROM {submitter}")
	for id, name := range submitters {
		tables.submitters[strconv.FormatInt(id, 10)] = name
	}
	return tables, err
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
func (tables *lookupTables) submitterNames(list string) (names []string) {
	for id := range strings.SplitSeq(list, ",") {
		names = append(names, tables.submitters[id])
	}
	return names
}

// classFilter returns the SQL condition that selects the classes. Early releases have no classes.
func (tables *lookupTables) classFilter(c Classes) (condition string, args []any) {
	if len(tables.classes) == 0 {
		return "", nil
	}
	for name, wanted := range map[string]bool{"trait": c.Trait, "tumour": c.Tumour, "non_specified": c.NonSpecified} {
		if id, ok := tables.classes[name]; wanted && ok {
			args = append(args, id)
		}
	}
	for len(args) < 3 { // pad, so that the statement text never varies
		args = append(args, -1)
	}
	return " AND p.class_attrib_id IN (?,?,?)", args
}
