package load

import (
	"context"
	"errors"

	"mirrornet/pkg/genome/genomedb"
)

// CountGenes returns the number of genes of a core database in the file at path.
func CountGenes(ctx context.Context, path, database string) (genes int64, err error) {
	db, err := openReadOnly(ctx, path)
	if err != nil {
		return 0, err
	}

	err = db.conn.QueryRowContext(ctx, "SELECT COUNT(*) FROM "+genomedb.Physical(database, "gene")).Scan(&genes)
	return genes, errors.Join(err, db.close())
}
