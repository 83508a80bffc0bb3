package variation

import (
	"context"
	"database/sql"
	"errors"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// Reader reads one variation database. It is safe for concurrent use.
type Reader struct {
	DB       *genomedb.Database
	Assembly *assembly.Assembly // of the species' core database
	// Transcripts gives consequences to the variants of a VCF file. If it is nil, they have none.
	Transcripts Transcripts
	// Rules are the rules for those consequences.
	Rules effect.Rules
}

// Set finds a variant set by short name and reports whether it exists.
func (r *Reader) Set(ctx context.Context, short string) (s Set, ok bool, err error) {
	// The reference server's comparison is case-sensitive, but the database's is not.
	err = r.DB.Each(ctx, `SELECT a.value, v.variation_set_id, COALESCE(v.name, '') FROM {attrib_type} t
		JOIN {attrib} a ON a.attrib_type_id = t.attrib_type_id
		JOIN {variation_set} v ON v.short_name_attrib_id = a.attrib_id
		WHERE t.code = 'short_name' AND a.value = ? ORDER BY v.variation_set_id DESC`, []any{short},
		func(scan func(...any) error) error {
			var value string
			var found Set
			if err := scan(&value, &found.ID, &found.Name); err != nil {
				return err
			}
			if value == short {
				s, ok = found, true
			}
			return nil
		})
	return s, ok, err
}

// Set is a named group of variants, such as the variants of one project.
type Set struct {
	ID   int64
	Name string
}

// attribute returns the ID of an attribute value, or 0.
func (r *Reader) attribute(ctx context.Context, code, value string) (id int64, err error) {
	err = r.DB.QueryRow(ctx, `SELECT MAX(a.attrib_id) FROM {attrib_type} t
		JOIN {attrib} a ON a.attrib_type_id = t.attrib_type_id
		WHERE t.code = ? AND a.value = ?`, code, value).Scan(&nullable{&id})
	if errors.Is(err, sql.ErrNoRows) {
		err = nil
	}
	return id, err
}

// nullable scans a number where NULL is 0.
type nullable struct{ to *int64 }

func (n *nullable) Scan(v any) error {
	var x sql.NullInt64
	err := x.Scan(v)
	*n.to = x.Int64
	return err
}
