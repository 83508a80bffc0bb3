package genetable

import (
	"context"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// A Forecast tells what the deferrable tables of a core database probably hold. It reads only the tables that are always
// loaded, so it stays the same while groups of tables are added.
type Forecast struct {
	Codes     []string           // the declared types of attributes
	Analyses  []Analysis         // all that are declared
	OfDomains []string           // the names of those that are declared to annotate proteins
	Databases []ExternalDatabase // those with records; their Level is a guess
	InterPro  bool               // it has InterPro's entries
}

// ForecastOf returns the cached forecast of a core database. The caller must not modify it.
func ForecastOf(ctx context.Context, db *genomedb.Database) (*Forecast, error) {
	return genomedb.Derived(ctx, db, func(ctx context.Context, db *genomedb.Database) (*Forecast, error) {
		f := &Forecast{}
		return f, errors.Join(f.readCodes(ctx, db), f.readAnalyses(ctx, db), f.readDatabases(ctx, db))
	})
}

func (f *Forecast) readCodes(ctx context.Context, db *genomedb.Database) error {
	if !db.HasTable("transcript_attrib") {
		return nil
	}

	return db.Each(ctx, "SELECT code FROM {attrib_type}", nil, func(scan scanFunc) error {
		var code string
		err := scan(&code)

		f.Codes = append(f.Codes, code)
		return err
	})
}

// marksOfDomains are the ways in which the table analysis says that an analysis annotates proteins.
var marksOfDomains = []struct{ column, pattern string }{
	{"program", "InterProScan%"},
	{"module", "ProteinAnnotation%"},
	{"gff_feature", "domain"},
}

func (f *Forecast) readAnalyses(ctx context.Context, db *genomedb.Database) error {
	if !db.HasTable("protein_feature") {
		return nil
	}

	if db.HasTable("interpro") {
		if err := db.QueryRow(ctx, "SELECT EXISTS (SELECT 1 FROM {interpro})").Scan(&f.InterPro); err != nil {
			return err
		}
	}

	isMarked := "0"
	for _, mark := range marksOfDomains {
		if db.HasColumn("analysis", mark.column) {
			isMarked += " OR a." + mark.column + " LIKE '" + mark.pattern + "'"
		}
	}

	query := "SELECT a.logic_name, COALESCE(NULLIF(a.db, ''), a.logic_name), COALESCE(" + isMarked + ", 0) FROM {analysis} a"
	return db.Each(ctx, query, nil, func(scan scanFunc) error {
		var a Analysis
		var isOfDomains bool
		err := scan(&a.Name, &a.DisplayName, &isOfDomains)

		a.Name = strings.ToLower(a.Name)
		f.Analyses = append(f.Analyses, a)
		if isOfDomains {
			f.OfDomains = append(f.OfDomains, a.Name)
		}
		return err
	})
}

func (f *Forecast) readDatabases(ctx context.Context, db *genomedb.Database) error {
	all, err := externalDatabases(ctx, db)
	if err != nil || len(all) == 0 {
		return err
	}

	hasRecords, err := databasesWithRecords(ctx, db)
	if err != nil {
		return err
	}

	for _, d := range all {
		// These records describe the table interpro, and need not belong to any feature.
		if strings.EqualFold(d.Name, "Interpro") {
			continue
		}

		if slices.ContainsFunc(hasRecords, func(key int64) bool { return d.keys[key] != "" }) {
			d.Level = GeneXrefs
			f.Databases = append(f.Databases, *d)
		}
	}
	return nil
}

// databasesWithRecords returns each external_db_id of the table xref.
func databasesWithRecords(ctx context.Context, db *genomedb.Database) (keys []int64, err error) {
	isIndexed, err := hasDatabaseIndex(ctx, db)
	if err != nil {
		return nil, err
	}

	query := `SELECT d.external_db_id FROM {external_db} d
		WHERE (SELECT 1 FROM {xref} x WHERE x.external_db_id = d.external_db_id LIMIT 1) IS NOT NULL`
	if !isIndexed { // one scan then serves all databases
		query = "SELECT DISTINCT external_db_id FROM {xref} WHERE external_db_id IS NOT NULL"
	}

	err = db.Each(ctx, query, nil, func(scan scanFunc) error {
		var key int64
		err := scan(&key)

		keys = append(keys, key)
		return err
	})
	return keys, err
}
