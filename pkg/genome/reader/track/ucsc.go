package track

import (
	"context"
	"database/sql"
	"errors"

	"mirrornet/pkg/genome/genomedb"
)

// UCSC returns the UCSC name of the slice's sequence. A genome from an annotation file keeps its FASTA's names.
func (t *Track) UCSC(ctx context.Context) (string, error) {
	on := t.Slice.On
	if t.DB.FromAnnotation() {
		return on.Name, nil
	}

	dbs := t.Words.external["ucsc"]
	if len(dbs) == 0 {
		return "", genomedb.Refuse("This database has no UCSC sequence names")
	}
	if t.DB.HasTable("seq_region_synonym") {
		var name string
		err := t.DB.QueryRow(ctx, `SELECT synonym FROM {seq_region_synonym} WHERE seq_region_id = ? AND external_db_id = ?
			ORDER BY seq_region_synonym_id`, on.ID, dbs[0]).Scan(&name)
		if !errors.Is(err, sql.ErrNoRows) {
			return name, err
		}
	}
	chromosome, err := t.Assembly.Karyotype(ctx, on)
	switch {
	case err != nil || !chromosome:
		return on.Name, err
	case on.Name == "MT":
		return "chrM", nil
	case t.Assembly.Reference(on):
		return "chr" + on.Name, nil
	}
	return on.Name, nil
}
