package load

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"

	"mirrornet/pkg/genomedb/load/dump"
	"mirrornet/pkg/genomedb/load/internal/generate"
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

	l.progress.Database, l.progress.Table, l.progress.Rows = database, state.Table, 0
	err = t.Each(func(row []dump.Value) error {
		if err := b.add(row); err != nil {
			return err
		}
		if !t.Local {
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
