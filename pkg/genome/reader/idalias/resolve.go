// Package idalias resolves the further IDs of features, which a core database may list in the table stable_id_alias.
// Ensembl's own databases have no such table.
package idalias

import (
	"cmp"
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// typePrefixes may precede any stable ID, so the table needs no rows for IDs such as gene:ENSG00000157764.
// Package idindex must ignore the same prefixes.
var typePrefixes = map[string]string{"Gene": "gene:", "Transcript": "transcript:", "Translation": "cds:"}

// Resolve maps each alias among ids to a stable ID, which the caller must still look up. objectType is Gene, Transcript
// or Translation.
func Resolve(ctx context.Context, db *genomedb.Database, objectType string, ids []string) (map[string]string, error) {
	resolved, err := Listed(ctx, db, objectType, ids)
	if resolved == nil {
		return nil, err
	}

	prefix := typePrefixes[objectType]
	for _, id := range ids {
		switch {
		case resolved[id] != "":
			continue
		case strings.HasPrefix(strings.ToLower(id), prefix):
			resolved[id] = id[len(prefix):]
		case strings.HasSuffix(id, "."): // the Perl server writes a canonical transcript without a version so
			resolved[id] = strings.TrimSuffix(id, ".")
		}
	}
	return resolved, nil
}

// Listed is like [Resolve], but knows only the table's rows. Of several features with one alias, the typed case counts,
// and then the first stable ID. The result is nil if the database or the type can have no aliases.
func Listed(ctx context.Context, db *genomedb.Database, objectType string, ids []string) (map[string]string, error) {
	_, hasAliases := typePrefixes[objectType]
	if !hasAliases || len(ids) == 0 || !db.HasTable("stable_id_alias") {
		return nil, nil
	}

	listed, typed := map[string]string{}, map[string]string{} // by the alias in lower case, and as it is
	const query = `SELECT alias, stable_id FROM {stable_id_alias} WHERE object_type = ? AND alias IN (%s)
		ORDER BY stable_id DESC`
	err := genomedb.EachOf(ctx, db, query, []any{objectType}, ids, func(scan func(...any) error) error {
		var alias, stable string
		err := scan(&alias, &stable)
		listed[strings.ToLower(alias)], typed[alias] = stable, stable
		return err
	})
	if err != nil {
		return nil, err
	}

	resolved := map[string]string{}
	for _, id := range ids {
		if stable := cmp.Or(typed[id], listed[strings.ToLower(id)]); stable != "" {
			resolved[id] = stable
		}
	}
	return resolved, nil
}
