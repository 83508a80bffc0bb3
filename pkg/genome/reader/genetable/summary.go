package genetable

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

// Summary tells what a core database holds. A field that it denies would be empty for every gene. It denies
// nothing that a deferred table may hold.
type Summary struct {
	Databases []ExternalDatabase // those that a gene, transcript or protein refers to, sorted by name
	Analyses  []Analysis         // those that have protein features, sorted by name

	// Attributes has those of this package's codes that any transcript has. The value is false if all their values are
	// empty, as those of MANESelect may be in a genome from an annotation file.
	Attributes map[string]bool

	Descriptions, Names, TranscriptNames, Synonyms    bool
	GeneVersions, TranscriptVersions, ProteinVersions bool
	Bands, Proteins, InterPro                         bool
	Evidence                                          bool // codes of ontology terms
	DNA                                               bool
	GC                                                bool // stored, or to be counted in the DNA

	gcKey int64 // the attrib_type_id of the stored GC content, or 0
}

// ExternalDatabase is a source of cross-references.
type ExternalDatabase struct {
	Name, DisplayName string
	// Level is GeneXrefs, TranscriptXrefs or ProteinXrefs: the highest feature that its first records are attached to.
	Level Details

	keys        map[int64]string // its releases, by external_db_id
	firstOwners Details          // the kinds of features that its first records are attached to
	awaits      []string         // the groups without which Level and firstOwners are guesses
}

// Analysis is a source of protein features.
type Analysis struct {
	Name        string // logic name in lower case
	DisplayName string

	key int64
}

// Database finds an external database by its name in any case.
func (s *Summary) Database(name string) (ExternalDatabase, bool) {
	for _, d := range s.Databases {
		if strings.EqualFold(d.Name, name) {
			return d, true
		}
	}
	return ExternalDatabase{}, false
}

// SummaryOf returns the cached summary of a core database. The caller must not modify it.
func SummaryOf(ctx context.Context, db *genomedb.Database) (*Summary, error) {
	return genomedb.Derived(ctx, db, func(ctx context.Context, db *genomedb.Database) (*Summary, error) {
		s := &Summary{Attributes: map[string]bool{}}

		steps := []func(context.Context, *genomedb.Database) error{
			s.readFields, s.readAttributes, s.readAnalyses, s.readDatabases,
		}
		for _, step := range steps {
			if err := step(ctx, db); err != nil {
				return nil, err
			}
		}

		s.GC = s.DNA || s.gcKey != 0
		return s, nil
	})
}

func (s *Summary) readFields(ctx context.Context, db *genomedb.Database) error {
	// A transcript of each gene stands for the others, because their table is many times as long.
	const canonical = " g CROSS JOIN {transcript} t ON t.transcript_id = g.canonical_transcript_id"

	for _, field := range []struct {
		has         *bool
		table, rest string
	}{
		{&s.Descriptions, "gene", " WHERE description <> ''"},
		{&s.Names, "gene", " WHERE display_xref_id > 0"},
		{&s.TranscriptNames, "transcript", " WHERE display_xref_id > 0"},
		{&s.GeneVersions, "gene", " g WHERE g.version > 0"},
		{&s.TranscriptVersions, "gene", canonical + " WHERE t.version > 0"},
		{&s.ProteinVersions, "translation", " p WHERE p.version > 0"},
		{&s.Synonyms, "external_synonym", ""},
		{&s.Bands, "karyotype", ""},
		{&s.Proteins, "translation", ""},
		{&s.InterPro, "interpro", ""},
		{&s.Evidence, "ontology_xref", ""},
		{&s.DNA, "dna", ""},
	} {
		*field.has = db.Defers(field.table)
		if *field.has || !db.HasTable(field.table) {
			continue
		}

		query := "SELECT EXISTS (SELECT 1 FROM {" + field.table + "}" + field.rest + ")"
		if err := db.QueryRow(ctx, query).Scan(field.has); err != nil {
			return err
		}
	}
	return nil
}

func (s *Summary) readAttributes(ctx context.Context, db *genomedb.Database) error {
	if db.HasTable("gene_attrib") {
		const query = `SELECT COALESCE(MAX(y.attrib_type_id), 0) FROM {attrib_type} y
			WHERE y.code = ? AND EXISTS (SELECT 1 FROM {gene_attrib} a WHERE a.attrib_type_id = y.attrib_type_id)`
		if err := db.QueryRow(ctx, query, gcCode).Scan(&s.gcKey); err != nil {
			return err
		}
	}
	if !db.HasTable("transcript_attrib") {
		return nil
	}

	// MariaDB would turn EXISTS into a join that reads the whole table. A subquery with LIMIT stays a seek.
	// A genome from annotation files lacks the index, but lists only the codes that it uses.
	const query = `SELECT y.code,
		(SELECT 1 FROM {transcript_attrib} a WHERE a.attrib_type_id = y.attrib_type_id LIMIT 1),
		(SELECT 1 FROM {transcript_attrib} a WHERE a.attrib_type_id = y.attrib_type_id AND a.value <> '' LIMIT 1)
		FROM {attrib_type} y WHERE y.code IN (%s)`
	codes := []string{MANESelect, MANEPlusClinical, SupportLevel, APPRIS, GencodeBasic, GencodePrimary, IsCanonical}

	if db.Defers("transcript_attrib") {
		for _, code := range codes {
			s.Attributes[code] = true
		}
		return nil
	}

	return genomedb.EachOf(ctx, db, query, nil, codes, func(scan scanFunc) error {
		var code string
		var first, firstWithValue *int64
		err := scan(&code, &first, &firstWithValue)

		if first != nil {
			s.Attributes[code] = firstWithValue != nil
		}
		return err
	})
}

func (s *Summary) readAnalyses(ctx context.Context, db *genomedb.Database) error {
	if db.HasTable("protein_feature") {
		const query = `SELECT a.analysis_id, a.logic_name, COALESCE(NULLIF(a.db, ''), a.logic_name) FROM {analysis} a`
		condition := "(SELECT 1 FROM {protein_feature} f WHERE f.analysis_id = a.analysis_id LIMIT 1) IS NOT NULL"
		if db.Defers("protein_feature") {
			condition = mayHaveDomains
		}

		err := db.Each(ctx, query+" WHERE "+condition, nil, func(scan scanFunc) error {
			var a Analysis
			err := scan(&a.key, &a.Name, &a.DisplayName)

			a.Name = strings.ToLower(a.Name)
			s.Analyses = append(s.Analyses, a)
			return err
		})
		if err != nil {
			return err
		}
	}

	slices.SortFunc(s.Analyses, func(a, b Analysis) int { return cmp.Compare(a.Name, b.Name) })
	s.InterPro = s.InterPro && len(s.Analyses) > 0
	return nil
}

func (s *Summary) readDatabases(ctx context.Context, db *genomedb.Database) error {
	all, err := externalDatabases(ctx, db)
	if err != nil {
		return err
	}

	for _, d := range all {
		owners, err := d.owners(ctx, db, firstOwners)
		if err != nil {
			return err
		}

		highest := slices.IndexFunc(xrefOwners, func(o xrefOwner) bool { return owners&o.detail != 0 })
		if highest >= 0 {
			d.Level, d.firstOwners = xrefOwners[highest].detail, owners
			s.Databases = append(s.Databases, *d)
		}
	}
	return nil
}

// externalDatabases returns all that a core database declares, sorted by name. Most have no records.
func externalDatabases(ctx context.Context, db *genomedb.Database) (all []*ExternalDatabase, err error) {
	if !hasXrefs(db) {
		return nil, nil
	}

	byName := map[string]*ExternalDatabase{}
	const query = `SELECT external_db_id, db_name, COALESCE(NULLIF(db_display_name, ''), db_name) FROM {external_db}
		ORDER BY external_db_id`
	err = db.Each(ctx, query, nil, func(scan scanFunc) error {
		var key int64
		d := &ExternalDatabase{keys: map[int64]string{}}
		err := scan(&key, &d.Name, &d.DisplayName)

		d = cmp.Or(byName[sqltext.FoldASCII(d.Name)], d)
		byName[sqltext.FoldASCII(d.Name)], d.keys[key] = d, d.Name
		return err
	})

	for _, name := range slices.Sorted(maps.Keys(byName)) {
		all = append(all, byName[name])
	}
	return all, err
}

// ownersOf returns the kinds of features that have records of an external database.
//
// Ensembl checks that a database is attached to one kind, so its first records tell. An annotation file may attach any
// record to any feature. All records of the database are then read once, which is too slow for a summary.
func ownersOf(ctx context.Context, db *genomedb.Database, name string) (Details, error) {
	summary, err := SummaryOf(ctx, db)
	if err != nil {
		return 0, err
	}
	d, known := summary.Database(name)
	if !known || !db.FromAnnotation() {
		return d.firstOwners, db.CheckGroups(ctx, d.awaits...)
	}

	type ownersKey string
	return genomedb.Cached(ctx, db, ownersKey(d.Name), func(ctx context.Context) (Details, int64, error) {
		owners, err := d.owners(ctx, db, allOwners)
		return owners, 0, err
	})
}

// HasDescriptions reports whether any record of an external database has a description.
func HasDescriptions(ctx context.Context, db *genomedb.Database, d ExternalDatabase) (bool, error) {
	return d.hasRecord(ctx, db, "description <> ''")
}

// HasLabels reports whether any record of an external database has a label other than its accession.
func HasLabels(ctx context.Context, db *genomedb.Database, d ExternalDatabase) (bool, error) {
	return d.hasRecord(ctx, db, "display_label <> dbprimary_acc")
}

func (d *ExternalDatabase) hasRecord(ctx context.Context, db *genomedb.Database, condition string) (bool, error) {
	type recordKey struct{ database, condition string }

	read := func(ctx context.Context) (found bool, _ int64, err error) {
		query := "SELECT EXISTS (SELECT 1 FROM {xref} WHERE external_db_id = ? AND " + condition + ")"

		for key := range d.keys {
			err = db.QueryRow(ctx, query, key).Scan(&found)
			if found || err != nil {
				break
			}
		}
		return found, 0, err
	}
	return genomedb.Cached(ctx, db, recordKey{d.Name, condition}, read)
}

// These queries return the types of the objects that the records of one external database are attached to.
const (
	firstOwners = `SELECT o.ensembl_object_type FROM {xref} x CROSS JOIN {object_xref} o ON o.xref_id = x.xref_id
		WHERE x.external_db_id = ? LIMIT 100`

	allOwners = `SELECT k.kind FROM (SELECT 'Gene' AS kind UNION ALL SELECT 'Transcript' UNION ALL SELECT 'Translation') k
		WHERE EXISTS (SELECT 1 FROM {xref} x
			CROSS JOIN {object_xref} o ON o.xref_id = x.xref_id AND o.ensembl_object_type = k.kind
			WHERE x.external_db_id = ?)`
)

// hasDatabaseIndex reports whether xref has an index by database. A server and the files of earlier versions lack it.
func hasDatabaseIndex(ctx context.Context, db *genomedb.Database) (bool, error) {
	indexes, err := db.Indexes(ctx, "xref")
	leads := func(columns []string) bool { return columns[0] == "external_db_id" }
	return slices.ContainsFunc(slices.Collect(maps.Values(indexes)), leads), err
}

func (d *ExternalDatabase) owners(ctx context.Context, db *genomedb.Database, query string) (Details, error) {
	if db.Defers("object_xref") {
		return d.guessOwners(ctx, db)
	}
	var owners Details

	indexed, err := hasDatabaseIndex(ctx, db)
	if err != nil {
		return 0, err
	}

	if !indexed { // one scan then serves all databases
		all, err := scanOwners(ctx, db)
		for key := range d.keys {
			owners |= all[key]
		}
		return owners, err
	}

	for key := range d.keys {
		err := db.Each(ctx, query, []any{key}, func(scan scanFunc) error {
			var objectType string
			err := scan(&objectType)

			owners |= ownerNamed(objectType)
			return err
		})
		if err != nil {
			return 0, err
		}
	}
	return owners, nil
}

// ownersByDatabase has the kinds of features that refer to each external_db_id.
type ownersByDatabase map[int64]Details

func scanOwners(ctx context.Context, db *genomedb.Database) (ownersByDatabase, error) {
	return genomedb.Derived(ctx, db, func(ctx context.Context, db *genomedb.Database) (ownersByDatabase, error) {
		const query = `SELECT DISTINCT x.external_db_id, o.ensembl_object_type FROM {xref} x
			CROSS JOIN {object_xref} o ON o.xref_id = x.xref_id`

		all := ownersByDatabase{}
		return all, db.Each(ctx, query, nil, func(scan scanFunc) error {
			var key int64
			var objectType string
			err := scan(&key, &objectType)

			all[key] |= ownerNamed(objectType)
			return err
		})
	})
}

// ownerNamed returns 0 for an object such as a marker.
func ownerNamed(objectType string) Details {
	for _, owner := range xrefOwners {
		if owner.objectType == objectType {
			return owner.detail
		}
	}
	return 0
}
