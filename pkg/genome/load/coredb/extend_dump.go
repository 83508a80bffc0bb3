package coredb

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/generate"
)

// dumpExtension finds the rows that tables of cross-references add to a dump. It holds those tables in memory, and of
// the dump's cross-references only the ones that they repeat.
type dumpExtension struct {
	*Database
	reader *storedReader

	featureIDs  map[object]int64 // the dump's ID of each feature
	entries     []reference      // of the tables; the object xrefs of d.references have their numbers
	databaseIDs map[string]int64 // by the name in lower case
	xrefs       map[entryKey][]dumpXref
	objectXrefs map[dumpObjectXref]int64
	codes       map[dumpCode]bool

	lastID map[string]int64               // by table
	added  map[string][][]mysqldump.Value // by table, with the values of addedColumns
}

// entryKey has the name of a database and an accession, in lower case.
type entryKey struct{ database, accession string }

func keyOf(database, accession string) entryKey {
	return entryKey{strings.ToLower(database), strings.ToLower(accession)}
}

type dumpXref struct {
	id    int64
	label string
}

type dumpObjectXref struct {
	kind          string
	feature, xref int64
}

type dumpCode struct {
	objectXref int64
	code       string
}

// addedColumns names the values of the new rows of each table. Their other columns are NULL.
var addedColumns = map[string]string{
	"external_db":   "external_db_id db_name db_display_name status type priority",
	"xref":          "xref_id external_db_id dbprimary_acc display_label description info_type info_text",
	"object_xref":   "object_xref_id ensembl_object_type ensembl_id xref_id",
	"identity_xref": "object_xref_id ensembl_identity xref_identity",
	"ontology_xref": "object_xref_id linkage_type",
}

// ExtendDump is like [Database.Extend] for a core database from a dump. Every stored row stays as it is, and the tables'
// rows follow unless the dump has them.
func (d *Database) ExtendDump(ctx context.Context, core *genomedb.Database,
	stored []StoredTable) (tables []generate.Table) {
	e := &dumpExtension{Database: d, reader: &storedReader{ctx: ctx, core: core}, featureIDs: map[object]int64{},
		databaseIDs: map[string]int64{}, xrefs: map[entryKey][]dumpXref{}, objectXrefs: map[dumpObjectXref]int64{},
		codes: map[dumpCode]bool{}, lastID: map[string]int64{}, added: map[string][][]mysqldump.Value{}}
	findRows := sync.OnceValue(e.findRows) // d.XrefTables is set only while the tables are written

	idOf := func(transcript int32) int64 { return e.featureIDs[object{transcriptKind, transcript}] }
	for _, t := range d.withPairs(ctx, core, stored, idOf) {
		fill := func(rows *generate.Rows) error {
			if err := findRows(); err != nil {
				return err
			}
			return e.fill(t, rows)
		}
		tables = append(tables, generate.Table{Definition: t.Definition, Columns: t.columns(), Fill: fill})
	}
	return tables
}

func (e *dumpExtension) fill(t StoredTable, rows *generate.Rows) error {
	err := t.Each(func(row []mysqldump.Value) error {
		rows.Add(row...)
		return rows.Err()
	})
	if err != nil {
		return err
	}

	columns := t.columns()
	given := strings.Fields(addedColumns[t.Definition.Name])
	row := make([]mysqldump.Value, len(columns))

	for _, values := range e.added[t.Definition.Name] {
		for i, name := range given {
			row[slices.Index(columns, name)] = values[i]
		}
		rows.Add(row...)
	}
	return nil
}

func (e *dumpExtension) findRows() error {
	core := e.reader.core
	for table, columns := range addedColumns {
		for column := range strings.FieldsSeq(columns) {
			if !core.HasColumn(table, column) {
				return fmt.Errorf("%s lacks the column %s.%s, which --xrefs needs: load a complete dump of a later release",
					core.Name, table, column)
			}
		}
	}

	e.readFeatures()
	if e.reader.err != nil || len(e.genes) == 0 {
		return cmp.Or(e.reader.err, fmt.Errorf("%s has no genes: load a complete dump", core.Name))
	}
	if err := e.readEntries(); err != nil {
		return err
	}

	e.readRepeatedObjectXrefs(e.readRepeatedXrefs())
	for _, o := range e.references.objectXrefs {
		e.addObjectXref(o)
	}
	return e.reader.err
}

// readFeatures numbers the features from 1, as those of an annotation are.
func (e *dumpExtension) readFeatures() {
	var id, parent int64
	var name, label string
	var version int32
	genes, transcripts := map[int64]int32{}, map[int64]int32{}

	e.reader.each("gene", "gene_id, COALESCE(stable_id, '')", []any{&id, &name}, func() bool {
		genes[id] = int32(len(e.genes) + 1)
		e.genes = append(e.genes, gene{Gene: &gff.Gene{ID: gff.ID{Name: name}}, id: genes[id]})
		e.featureIDs[object{geneKind, genes[id]}] = id
		return true
	})

	const ofTranscript = `transcript_id, COALESCE(gene_id, 0), COALESCE(stable_id, ''), COALESCE(version, 0),
		COALESCE((SELECT x.display_label FROM {xref} x WHERE x.xref_id = display_xref_id), '')`

	e.reader.each("transcript", ofTranscript, []any{&id, &parent, &name, &version, &label}, func() bool {
		if genes[parent] == 0 {
			return true
		}

		t := &gff.Transcript{ID: gff.ID{Name: name, Version: version}, Name: label}
		g := &e.genes[genes[parent]-1]
		g.Transcripts = append(g.Transcripts, t)

		transcripts[id] = int32(len(e.transcripts) + 1)
		e.transcripts = append(e.transcripts, transcript{Transcript: t, gene: g, id: transcripts[id]})
		e.featureIDs[object{transcriptKind, transcripts[id]}] = id
		return true
	})

	const ofTranslation = "translation_id, transcript_id, COALESCE(stable_id, '')"

	e.reader.each("translation", ofTranslation, []any{&id, &parent, &name}, func() bool {
		if transcripts[parent] != 0 {
			t := &e.transcripts[transcripts[parent]-1]
			t.CDS, t.translation = &gff.CDS{ID: gff.ID{Name: name}}, t.id
			e.featureIDs[object{translationKind, t.id}] = id
		}
		return true
	})
}

// readEntries reads the tables into e.entries and the object xrefs of e.references.
func (e *dumpExtension) readEntries() error {
	r := &e.references
	r.start(func(x reference) int32 {
		e.entries = append(e.entries, x)
		return int32(len(e.entries))
	})

	if err := e.readXrefTables(); err != nil {
		return err
	}
	r.attachUnlabelled()
	return nil
}

// readRepeatedXrefs finds the dump's entries with an accession of the tables, and returns their IDs.
func (e *dumpExtension) readRepeatedXrefs() map[int64]bool {
	var database int64
	var name string

	names := map[int64]string{}
	e.reader.each("external_db", "external_db_id, db_name", []any{&database, &name}, func() bool {
		names[database] = strings.ToLower(name)
		e.databaseIDs[names[database]] = database
		e.lastID["external_db"] = max(e.lastID["external_db"], database)
		return true
	})

	for _, x := range e.entries {
		e.xrefs[keyOf(x.database, x.accession)] = nil
	}

	const columns = "xref_id, COALESCE(external_db_id, 0), dbprimary_acc, display_label"

	var x dumpXref
	repeated := map[int64]bool{}
	e.reader.each("xref", columns, []any{&x.id, &database, &name, &x.label}, func() bool {
		e.lastID["xref"] = max(e.lastID["xref"], x.id)
		e.lastID["external_db"] = max(e.lastID["external_db"], database)

		key := keyOf(names[database], name)
		if same, isWanted := e.xrefs[key]; isWanted {
			e.xrefs[key] = append(same, x)
			repeated[x.id] = true
		}
		return true
	})
	return repeated
}

// referringColumns have the IDs of a table. A dump may refer to rows that it lacks, and no new row may get such an ID.
var referringColumns = []struct{ table, column, target string }{
	{"gene", "display_xref_id", "xref"},
	{"transcript", "display_xref_id", "xref"},
	{"external_synonym", "xref_id", "xref"},
	{"object_xref", "xref_id", "xref"},
	{"object_xref", "object_xref_id", "object_xref"},
	{"identity_xref", "object_xref_id", "object_xref"},
	{"ontology_xref", "object_xref_id", "object_xref"},
}

// readRepeatedObjectXrefs reads the dump's object xrefs to some entries, with their evidence codes.
func (e *dumpExtension) readRepeatedObjectXrefs(xrefs map[int64]bool) {
	var id int64
	for _, c := range referringColumns {
		e.reader.each(c.table, "COALESCE(MAX("+c.column+"), 0)", []any{&id}, func() bool {
			e.lastID[c.target] = max(e.lastID[c.target], id)
			return true
		})
	}

	const columns = "object_xref_id, ensembl_object_type, ensembl_id, xref_id"

	var o dumpObjectXref
	repeated := map[int64]bool{}
	e.reader.each("object_xref", columns, []any{&id, &o.kind, &o.feature, &o.xref}, func() bool {
		if xrefs[o.xref] {
			e.objectXrefs[o], repeated[id] = id, true
		}
		return true
	})

	var c dumpCode
	const evidenceColumns = "object_xref_id, COALESCE(linkage_type, '')"
	e.reader.each("ontology_xref", evidenceColumns, []any{&c.objectXref, &c.code}, func() bool {
		if repeated[c.objectXref] {
			e.codes[c] = true
		}
		return true
	})
}

func (e *dumpExtension) addObjectXref(o objectXref) {
	to := dumpObjectXref{kind: o.kind.String(), feature: e.featureIDs[o.object]}
	to.xref = e.xrefFor(e.entries[o.xref-1], to)

	if e.objectXrefs[to] == 0 {
		e.objectXrefs[to] = e.addNumbered("object_xref", text(to.kind), generate.Int(to.feature), generate.Int(to.xref))

		if o.ensemblIdentity != 0 || o.xrefIdentity != 0 {
			e.add("identity_xref", e.objectXrefs[to], number(o.ensemblIdentity), number(o.xrefIdentity))
		}
	}
	if o.evidence == 0 {
		return
	}

	c := dumpCode{e.objectXrefs[to], e.references.codes.names[o.evidence-1]}
	if !e.codes[c] {
		e.codes[c] = true
		e.add("ontology_xref", c.objectXref, text(c.code))
	}
}

// xrefFor returns the row of an entry that a feature has, else any row of it, else a new one. An entry without a label
// of its own matches every label.
func (e *dumpExtension) xrefFor(x reference, to dumpObjectXref) (id int64) {
	key := keyOf(x.database, x.accession)

	for _, candidate := range e.xrefs[key] {
		if x.label != x.accession && x.label != candidate.label {
			continue
		}

		to.xref = candidate.id
		if e.objectXrefs[to] != 0 {
			return candidate.id
		}
		id = cmp.Or(id, candidate.id)
	}
	if id != 0 {
		return id
	}

	if e.databaseIDs[key.database] == 0 {
		e.databaseIDs[key.database] = e.addNumbered("external_db", text(x.database), text(displayName(x.database)),
			text("XREF"), text("MISC"), number(0))
	}

	id = e.addNumbered("xref", generate.Int(e.databaseIDs[key.database]), text(x.accession), text(x.label),
		generate.TextOrNull(x.description), text(cmp.Or(x.infoType, "DIRECT")), text(""))
	e.xrefs[key] = append(e.xrefs[key], dumpXref{id, x.label})
	return id
}

// addNumbered adds a row with the table's next ID, and returns that.
func (e *dumpExtension) addNumbered(table string, values ...mysqldump.Value) int64 {
	e.lastID[table]++
	e.add(table, e.lastID[table], values...)
	return e.lastID[table]
}

func (e *dumpExtension) add(table string, id int64, values ...mysqldump.Value) {
	e.added[table] = append(e.added[table], append([]mysqldump.Value{generate.Int(id)}, values...))
}
