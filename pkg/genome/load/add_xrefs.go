package load

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/format/packeddna"
	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/coredb"
)

// extendsCore reports whether the core database gets cross-references or descriptions.
func (a *addition) extendsCore() bool {
	return len(a.config.xrefFiles()) > 0 || a.config.Descriptions != ""
}

// extendCore writes the core database of a loaded species again, if it gets a file.
func (a *addition) extendCore(ctx context.Context) (loaded []Loaded, err error) {
	if !a.extendsCore() {
		return nil, nil
	}
	core := a.species.Core()

	file, err := openReadOnly(ctx, a.fileOf(core))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.close()) }()

	a.step("reading the loaded genome")
	stored, err := a.storedTables(ctx, file, core.Name)
	if err != nil {
		return nil, err
	}

	earlierSources, err := core.Sources()
	if err != nil {
		return nil, err
	}
	a.core.Sources = slices.Clone(earlierSources)

	entry := genomedb.Entry{Name: core.Name, Owner: core.Owner, Kind: core.Kind, SchemaVersion: core.SchemaVersion}
	loaded, err = a.buildDatabase(ctx, entry, nil, func() error {
		if a.compact && core.HasTable("dna") { // in a single file, the table stays where it is
			if err := a.copyDNA(ctx, file, core.Name); err != nil {
				return err
			}
		}

		a.step("")
		return a.writeExtended(ctx, core, stored)
	})
	if err != nil {
		return nil, err
	}

	a.noteChangedTables(earlierSources)
	return loaded, nil
}

// writeExtended writes the stored tables with the further cross-references and descriptions.
func (a *addition) writeExtended(ctx context.Context, core *genomedb.Database, stored []coredb.StoredTable) error {
	if core.FromAnnotation() {
		describe := func(genes []*gff.Gene) error { return a.readDescriptions(ctx, genes) }
		tables, meta, err := a.core.Extend(ctx, core, stored, describe)
		if err != nil {
			return err
		}

		return a.writeCoreTables(ctx, core.Name, tables, meta)
	}

	// Through the earlier fingerprint, the DNA enters the new one.
	a.partial.contentOf(core.Name).Write([]byte(core.Fingerprint()))

	tables := a.core.ExtendDump(ctx, core, stored)
	err := a.withXrefTables(ctx, func() error { return a.generateAll(ctx, core.Name, tables) })

	a.partial.extendedDumps = map[string][]genomedb.SourceFile{core.Name: a.core.Sources}
	return err
}

// storedTables returns the tables of a core database, without its DNA and the gene models that are derived from them.
func (a *addition) storedTables(ctx context.Context, file *sqlite, database string) ([]coredb.StoredTable, error) {
	schema, err := readStoredSchema(ctx, file, database+".", a.note)
	if err != nil {
		return nil, err
	}

	var tables []coredb.StoredTable
	for _, t := range schema[database] {
		name := t.definition.Name
		if name == "dna" || slices.Contains(modelTables, name) {
			continue
		}

		each := func(use func([]mysqldump.Value) error) error { return t.each(ctx, use) }
		tables = append(tables, coredb.StoredTable{Definition: t.definition, Each: each})
	}
	return tables, nil
}

// copyDNA copies the packed pieces of a folder's core database into the new file.
func (a *addition) copyDNA(ctx context.Context, file *sqlite, database string) error {
	a.step("copying the sequences")

	tree := a.partial.file.Table()
	var record []byte

	query := "SELECT " + quote(genomedb.DNAPlace) + ", " + quote(packeddna.Column) + " FROM " +
		genomedb.Physical(database, "dna") + " ORDER BY rowid"

	err := file.each(ctx, func(rows *sql.Rows) error {
		var place int64
		var piece sql.RawBytes
		if err := rows.Scan(&place, &piece); err != nil {
			return err
		}

		record = sqlitefile.AppendRecord(record[:0], []mysqldump.Value{{}, {Kind: mysqldump.IsBlob, Data: piece}})
		return tree.Add(place, record)
	}, query)
	if err != nil {
		return err
	}

	dna := storedDNA{encoder: dnaEncoder{packed: true}}
	if dna.root, err = tree.Finish(); err != nil {
		return err
	}

	a.partial.state.Tables = append(a.partial.state.Tables, dna.table(database))
	return nil
}

// noteChangedTables tells that a corrected table does not take back the rows of its earlier version.
func (a *addition) noteChangedTables(earlier []genomedb.SourceFile) {
	for _, added := range a.core.Sources[len(earlier):] {
		isEarlierVersion := func(s genomedb.SourceFile) bool { return s.Name == added.Name && s.SHA256 != added.SHA256 }

		if slices.ContainsFunc(withRole(earlier, "xrefs"), isEarlierVersion) {
			a.note("%s: the rows of the earlier table of this name stay, until the genome is loaded again", added.Name)
		}
	}
}
