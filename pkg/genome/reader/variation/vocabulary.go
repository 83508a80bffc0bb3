package variation

import (
	"context"
	"database/sql"
	"strconv"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

// vocabulary holds the small tables that variants refer to by ID.
type vocabulary struct {
	sources    map[int64]provider
	attributes map[int64]string
}

// provider is a source of variants.
type provider struct {
	name        string
	description sql.NullString
}

func vocabularyOf(ctx context.Context, db *genomedb.Database) (*vocabulary, error) {
	return genomedb.Derived(ctx, db, readVocabulary)
}

func readVocabulary(ctx context.Context, db *genomedb.Database) (*vocabulary, error) {
	v := &vocabulary{sources: map[int64]provider{}, attributes: map[int64]string{}}

	err := db.Each(ctx, "SELECT source_id, COALESCE(name, ''), description FROM {source}", nil,
		func(scan func(...any) error) error {
			var id int64
			var p provider
			err := scan(&id, &p.name, &p.description)
			v.sources[id] = p
			return err
		})
	if err != nil || !db.HasTable("attrib") {
		return v, err
	}

	return v, db.Each(ctx, "SELECT attrib_id, COALESCE(value, '') FROM {attrib}", nil,
		func(scan func(...any) error) error {
			var id int64
			var value string
			err := scan(&id, &value)
			v.attributes[id] = value
			return err
		})
}

// evidence returns the names for a comma-separated list of attribute IDs. An unknown ID has the name "".
func (v *vocabulary) evidence(ids string) []string {
	names := sqltext.Split(ids)
	for i, text := range names {
		id, _ := strconv.ParseInt(text, 10, 64)
		names[i] = v.attributes[id]
	}
	return names
}
