package genomedb

import "context"

// Indexes returns the columns of a table's SQLite indexes, by index name. An expression has the name "". For a
// database server the result is empty. The caller must not modify it.
//
// Files of earlier versions and servers lack the indexes that the loader adds. A query that is slow without one must
// look for it first.
func (d *Database) Indexes(ctx context.Context, table string) (map[string][]string, error) {
	if _, isFile := d.engine.(file); !isFile {
		return nil, nil
	}

	type indexesKey string
	return Cached(ctx, d, indexesKey(table), func(ctx context.Context) (map[string][]string, int64, error) {
		const query = `SELECT i.name, COALESCE(c.name, '') FROM pragma_index_list(?) i, pragma_index_info(i.name) c
			ORDER BY i.seq, c.seqno`
		const indexSize = 256

		indexes := map[string][]string{}
		err := d.Each(ctx, query, []any{d.Name + "." + table}, func(scan func(...any) error) error {
			var index, column string
			err := scan(&index, &column)
			indexes[index] = append(indexes[index], column)
			return err
		})
		return indexes, indexSize * int64(len(indexes)), err
	})
}
