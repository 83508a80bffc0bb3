package variantstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/genomedb"
)

// Store holds the parts of one variation database. A part is nil if the database lacks its table. The caller then
// reads Ensembl's own table.
type Store struct {
	Features    *Features
	Variants    *Variants
	Failed      *IDSet // see FailedTable
	Frequencies *Frequencies
}

// Of returns the store of any variation database.
func Of(ctx context.Context, db *genomedb.Database) (*Store, error) {
	return genomedb.Derived(ctx, db, open)
}

func open(ctx context.Context, db *genomedb.Database) (*Store, error) {
	s := &Store{}
	parts := []struct {
		table   string
		layouts []layout
		use     func([]tree)
	}{
		{FeatureTable, []layout{featureLayout, pairLayout, featureLayout}, func(t []tree) {
			s.Features = &Features{byPosition: t[0], rowsByVariant: t[1], lowest: t[2]}
		}},
		{VariantTable, []layout{variantLayout, pairLayout}, func(t []tree) {
			s.Variants = &Variants{byID: t[0], idsByName: t[1]}
		}},
		{FailedTable, []layout{idLayout}, func(t []tree) { s.Failed = &IDSet{t[0]} }},
		{FrequencyTable, []layout{frequencyLayout}, func(t []tree) { s.Frequencies = &Frequencies{t[0]} }},
	}

	for _, part := range parts {
		if !db.HasTable(part.table) {
			continue
		}

		trees, err := newTable(db, part.table).trees(ctx, part.layouts)
		if err != nil {
			return nil, err
		}
		part.use(trees)
	}
	return s, nil
}

// table reads the stream of one SQL table.
type table struct {
	db          *genomedb.Database
	name, query string
}

func newTable(db *genomedb.Database, name string) table {
	return table{db, name, "SELECT data FROM {" + name + "} WHERE chunk_id BETWEEN ? AND ? ORDER BY chunk_id"}
}

func (t table) explain(err error) error {
	return fmt.Errorf("%s, table %s: %w", t.db.Name, t.name, err)
}

// trees returns the table's trees, which must have the given layouts.
func (t table) trees(ctx context.Context, layouts []layout) ([]tree, error) {
	var data []byte
	err := t.db.QueryRow(ctx, t.query, rootsChunk, rootsChunk).Scan(&data)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return nil, err
	}

	roots, err := parseRoots(data)
	if err != nil {
		return nil, t.explain(err)
	}
	if len(roots) != len(layouts) {
		return nil, t.explain(errDamaged)
	}

	trees := make([]tree, len(roots))
	for i, root := range roots {
		trees[i] = tree{stream: t, layout: layouts[i], root: root, nodes: genomedb.CacheOf[nodeKey](t.db)}
	}
	return trees, nil
}

// maxReserved limits the memory that is reserved for a block before its bytes have been read.
const maxReserved = 1 << 20

// read returns a part of the stream. If chunks are missing, the part is wrong, and its checksum tells.
func (t table) read(ctx context.Context, offset, length int64) ([]byte, error) {
	data := slices.Grow([]byte(nil), int(min(length, maxReserved)))
	skip := offset % chunkBytes

	var chunk sql.RawBytes
	chunks := []any{offset / chunkBytes, (offset + length - 1) / chunkBytes}
	err := t.db.Each(ctx, t.query, chunks, func(scan func(...any) error) error {
		if err := scan(&chunk); err != nil {
			return err
		}

		part := chunk[min(skip, int64(len(chunk))):]
		missing := length - int64(len(data))
		data, skip = append(data, part[:min(missing, int64(len(part)))]...), 0
		return nil
	})
	return data, err
}
