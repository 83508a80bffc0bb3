package load

import (
	"context"
	"database/sql"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/genestore"
)

var modelTables = []string{genestore.IndexTable, genestore.GeneTable}

// addGeneModels adds the gene models to the complete file of a core database. The file must not change while it is
// read, so the models go to a scratch file first.
func (l *loader) addGeneModels(ctx context.Context, path string) (err error) {
	scratch := path + ".models"
	removeScratch := func() error {
		if err := os.Remove(scratch); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	if err := removeScratch(); err != nil { // of a load that was killed
		return err
	}
	defer func() { err = errors.Join(err, removeScratch()) }()

	registry, err := genomedb.Open(ctx, genomedb.Config{SQLite: path})
	if err != nil {
		return err
	}
	databases := registry.Databases()
	if len(databases) != 1 || databases[0].HasTable(genestore.IndexTable) {
		return registry.Close()
	}

	core := databases[0]
	rows, err := l.writeGeneModels(ctx, core, scratch)
	if err := errors.Join(err, registry.Close()); err != nil || rows == 0 {
		return err
	}
	return copyGeneModels(ctx, scratch, path, core.Name)
}

// writeGeneModels writes the tables of the models into a new file, and returns the number of their rows.
func (l *loader) writeGeneModels(ctx context.Context, core *genomedb.Database, path string) (rows int, err error) {
	db, err := openSQLite(ctx, path, "journal_mode(OFF)", "synchronous(OFF)")
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, db.close()) }()

	if err := db.exec(ctx, "BEGIN"); err != nil {
		return 0, err
	}

	inserts := map[string]*sql.Stmt{}
	for _, table := range modelTables {
		if err := db.exec(ctx, "CREATE TABLE "+table+genestore.Columns); err != nil {
			return 0, err
		}
		if inserts[table], err = db.conn.PrepareContext(ctx, "INSERT INTO "+table+" VALUES (?, ?)"); err != nil {
			return 0, err
		}
		defer inserts[table].Close()
	}

	var genes float64
	_ = core.QueryRow(ctx, "SELECT COUNT(*) FROM {gene}").Scan(&genes) // only the progress needs it

	var faults []error
	err = genestore.Prepare(ctx, core, genestore.Output{
		Row: func(table string, id int64, record []byte) error {
			rows++
			l.effort.share = min(float64(rows)/genes, 1)
			l.reportProgress(0, l.done)

			// Prepare watches the context. The driver would start a goroutine for each row to do so.
			_, err := inserts[table].Exec(id, record)
			return err
		},
		Skipped: func(err error) { faults = append(faults, err) },
	})
	if err != nil {
		return 0, err
	}

	if len(faults) > 0 {
		l.note("%s: some genes cannot be read, so /vep is slower on their sequences and fails near them: %v", core.Name,
			faults[0])
	}
	return rows, db.exec(ctx, "COMMIT")
}

// copyGeneModels adds the tables of the scratch file to a database, in one transaction.
func copyGeneModels(ctx context.Context, scratch, path, database string) (err error) {
	db, err := openSQLite(ctx, path, "journal_mode(DELETE)", "synchronous(FULL)")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.close()) }() // this rolls an unfinished transaction back

	absolute, err := filepath.Abs(scratch) // SQLite would read a path that begins with file: as a URI
	if err != nil {
		return err
	}
	if err := db.exec(ctx, "ATTACH ? AS scratch", absolute); err != nil {
		return err
	}

	statements := []string{"BEGIN"}
	for _, table := range modelTables {
		physical := genomedb.Physical(database, table)
		statements = append(statements, "CREATE TABLE "+physical+genestore.Columns,
			"INSERT INTO "+physical+" SELECT * FROM scratch."+table)
	}

	for _, statement := range append(statements, "COMMIT") {
		if err := db.exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}
