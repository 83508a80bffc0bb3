package track

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

// Words holds the lookup tables of a database.
type Words struct {
	analyses map[int64]Analysis
	byLogic  map[string]int64
	terms    map[string]string // of biotypes, by type of object and name

	codes      map[int64]string   // of types of attributes
	attributes map[string][]int64 // types of attributes by code
	mane       []string           // codes that mark MANE transcripts
	names      map[int64]string   // of external databases
	external   map[string][]int64 // external databases by name
}

// Analysis identifies the method that produced a feature.
type Analysis struct {
	Logic string // logic_name
	GFF   string // gff_source
}

// wordsOf returns the lookup tables of db.
func wordsOf(ctx context.Context, db *genomedb.Database) (*Words, error) {
	type wordsKey struct{}
	return genomedb.Cached(ctx, db, wordsKey{}, func(ctx context.Context) (*Words, int64, error) {
		w, err := readWords(ctx, db)
		if err != nil {
			return nil, 0, err
		}

		const rowSize = 160 // most rows are in two maps
		return w, rowSize * int64(len(w.analyses)+len(w.terms)+len(w.codes)+len(w.names)), nil
	})
}

func readWords(ctx context.Context, db *genomedb.Database) (*Words, error) {
	w := &Words{analyses: map[int64]Analysis{}, byLogic: map[string]int64{}, terms: map[string]string{},
		codes: map[int64]string{}, attributes: map[string][]int64{}, names: map[int64]string{},
		external: map[string][]int64{}}

	if db.HasTable("analysis") {
		err := db.Each(ctx, "SELECT analysis_id, COALESCE(logic_name, ''), COALESCE(gff_source, '') FROM {analysis}", nil,
			func(scan func(...any) error) error {
				var id int64
				var a Analysis
				err := scan(&id, &a.Logic, &a.GFF)
				w.analyses[id] = a
				w.byLogic[sqltext.Fold(a.Logic)] = id
				return err
			})
		if err != nil {
			return nil, err
		}
	}

	if db.HasColumn("biotype", "so_term") {
		err := db.Each(ctx, "SELECT object_type, name, COALESCE(so_term, '') FROM {biotype}", nil,
			func(scan func(...any) error) error {
				var kind, name, term string
				err := scan(&kind, &name, &term)
				w.terms[kind+" "+sqltext.Fold(name)] = term
				return err
			})
		if err != nil {
			return nil, err
		}
	}

	if err := w.readNames(ctx, db, "attrib_type",
		"SELECT attrib_type_id, code FROM {attrib_type} ORDER BY attrib_type_id", func(id int64, code string) {
			w.codes[id] = code
			w.attributes[code] = append(w.attributes[code], id)
			if strings.Contains(code, "MANE") {
				w.mane = append(w.mane, code)
			}
		}); err != nil {
		return nil, err
	}

	return w, w.readNames(ctx, db, "external_db",
		"SELECT external_db_id, db_name FROM {external_db} ORDER BY external_db_id", func(id int64, name string) {
			w.names[id] = name
			w.external[sqltext.Fold(name)] = append(w.external[sqltext.Fold(name)], id)
		})
}

func (w *Words) readNames(ctx context.Context, db *genomedb.Database, table, text string,
	row func(id int64, name string)) error {
	if !db.HasTable(table) {
		return nil
	}
	return db.Each(ctx, text, nil, func(scan func(...any) error) error {
		var id int64
		var name string
		err := scan(&id, &name)
		row(id, name)
		return err
	})
}

// Analysis returns the analysis with an ID, or the zero value.
func (w *Words) Analysis(id int64) Analysis { return w.analyses[id] }

// AnalysisID finds an analysis by its logic_name.
func (w *Words) AnalysisID(logic string) (id int64, ok bool) {
	id, ok = w.byLogic[sqltext.Fold(logic)]
	return id, ok
}

// Term is the Sequence Ontology's term for a gene's or transcript's biotype,
// or "".
func (w *Words) Term(object, biotype string) string { return w.terms[object+" "+sqltext.Fold(biotype)] }
