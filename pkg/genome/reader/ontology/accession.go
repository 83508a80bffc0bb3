package ontology

import "context"

// Accession returns the accession of the term with a name, and the data version of its ontology. Each is nil
// if unknown.
func (r *Reader) Accession(ctx context.Context, ontology, name string) (accession, version *string, err error) {
	err = r.DB.Each(ctx, `SELECT t.accession, `+r.DB.ColumnOrNull("ontology", "data_version")+` FROM {term} t
		JOIN {ontology} o ON o.ontology_id = t.ontology_id WHERE t.name = ? AND o.name = ? AND t.is_obsolete = 0`,
		[]any{name, ontology}, func(scan func(...any) error) error { return scan(&accession, &version) })
	return accession, version, err
}
