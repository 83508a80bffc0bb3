package load

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"slices"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/generate"
)

// generate writes a table whose rows come from Go code. The rows enter the database's fingerprint.
func (l *loader) generate(ctx context.Context, database string, t generate.Table) (err error) {
	content := l.partial.contentOf(database)
	fmt.Fprintln(content, createTable(database, t.Definition))
	if t.Fill == nil && l.leavesOut(l.partial.kind, t.Definition.Name) {
		return nil
	}

	state := tableState{Database: database, Table: t.Definition.Name, Start: l.partial.file.Pages()}
	b := newBuilder(l, t.Definition, &state, t.Unsorted)
	defer func() { err = errors.Join(err, b.close()) }()

	l.progress.Database = database
	l.progress.Table = state.Table
	l.progress.Rows = 0

	compressed := slices.IndexFunc(t.Definition.Columns, func(c mysqldump.Column) bool { return c.Name == t.Compressed })

	err = t.Each(func(row []mysqldump.Value) error {
		if err := b.add(row); err != nil {
			return err
		}

		switch {
		case t.Local:
		case compressed >= 0 && len(row[compressed].Data) > 0:
			content.Write(recordWithout(row, compressed))
		default:
			content.Write(b.record)
		}

		if state.Rows%rowsPerCheck != 0 {
			return nil
		}
		l.reportProgress(state.Rows, l.done)
		return ctx.Err()
	})
	if err != nil {
		return err
	}

	if err := b.finish(ctx); err != nil {
		return fmt.Errorf("table %s: %w", state.Table, err)
	}

	l.partial.state.Tables = append(l.partial.state.Tables, state)
	return nil
}

// recordWithout encodes a row as if one column were NULL.
func recordWithout(row []mysqldump.Value, column int) []byte {
	rest := slices.Clone(row)
	rest[column] = mysqldump.Value{}

	return sqlitefile.AppendRecord(nil, rest)
}

// contentOf returns the hash of a generated database's rows.
func (p *partial) contentOf(database string) hash.Hash {
	if p.generated == nil {
		p.generated = map[string]hash.Hash{}
	}
	if p.generated[database] == nil {
		p.generated[database] = sha256.New()
	}
	return p.generated[database]
}

// openEarlier opens the data that a genome's load extends. It returns nil if the target is new, or if it cannot be
// served and this load may repair it.
func (g *genomeLoader) openEarlier(ctx context.Context) *genomedb.Registry {
	if g.config.Replace {
		return nil
	}

	earlier, _ := genomedb.Open(ctx, genomedb.Config{SQLite: g.config.DB})
	return earlier
}

// writeDatabase writes a database beside the core database. In a folder, it gets a file of its own.
func (g *genomeLoader) writeDatabase(ctx context.Context, e genomedb.Entry, tables []generate.Table,
	vcfs ...linkedVCF) ([]Loaded, error) {
	return g.buildDatabase(ctx, e, vcfs, func() error { return g.generateAll(ctx, e.Name, tables) })
}

// buildDatabase is like writeDatabase for tables that write adds to g.partial.
func (g *genomeLoader) buildDatabase(ctx context.Context, e genomedb.Entry, vcfs []linkedVCF,
	write func() error) ([]Loaded, error) {
	if !g.compact {
		return []Loaded{{Entry: e}}, write()
	}

	return []Loaded{{Entry: e}}, g.inOwnFile(ctx, e.Kind, e.Kind, func() error {
		if err := write(); err != nil {
			return err
		}
		return g.seal(ctx, g.partial, e, vcfs)
	})
}

// inOwnFile calls write while g.partial is a new file of a folder. dir names its place among the load's work.
func (g *genomeLoader) inOwnFile(ctx context.Context, dir, kind string, write func() error) (err error) {
	core := g.partial
	defer func() {
		err = errors.Join(err, g.partial.closeFile())
		g.partial = core
	}()

	if err := g.startDatabase(ctx, dir, kind); err != nil {
		return err
	}
	return write()
}

func (l *loader) generateAll(ctx context.Context, database string, tables []generate.Table) error {
	for _, table := range tables {
		if err := l.generate(ctx, database, table); err != nil {
			return err
		}
	}
	return nil
}
