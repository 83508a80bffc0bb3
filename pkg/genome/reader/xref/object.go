package xref

import (
	"context"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/typedcase"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/idalias"
)

// Object is a row that can have entries.
type Object struct {
	Kind string // as in object_xref: Gene, Transcript …
	ID   int64
}

// kinds lists the object types that can have entries, by lower-case name. stored is the type in object_xref, and
// query resolves a stable ID.
var kinds = map[string]struct{ stored, table, query string }{
	"gene": {"Gene", "gene",
		`SELECT gene_id, stable_id, version FROM {gene} WHERE stable_id IN (?, ?) AND is_current = 1 ORDER BY gene_id`},
	"transcript": {"Transcript", "transcript",
		`SELECT transcript_id, stable_id, version FROM {transcript} WHERE stable_id IN (?, ?) AND is_current = 1
			ORDER BY transcript_id`},
	"translation": {"Translation", "translation", `SELECT c.translation_id, l.stable_id, l.version FROM {translation} l
		JOIN {transcript} t ON t.transcript_id = l.transcript_id
		JOIN {translation} c ON c.translation_id = t.canonical_translation_id
		WHERE l.stable_id IN (?, ?) AND t.is_current = 1 ORDER BY l.translation_id`},
	"operon": {"Operon", "operon",
		`SELECT operon_id, stable_id, version FROM {operon} WHERE stable_id IN (?, ?) ORDER BY operon_id`},
	// An operon transcript uses the entries of its operon.
	"operontranscript": {"Operon", "operon_transcript",
		`SELECT operon_id, stable_id, version FROM {operon_transcript} WHERE stable_id IN (?, ?)
			ORDER BY operon_transcript_id`},
	"rnaproduct": {"RNAProduct", "rnaproduct",
		`SELECT rnaproduct_id, stable_id, version FROM {rnaproduct} WHERE stable_id IN (?, ?) ORDER BY rnaproduct_id`},
}

// Has reports whether objects of a kind can have entries.
func Has(kind string) bool {
	_, ok := kinds[strings.ToLower(kind)]
	return ok
}

// Find finds a current object by stable ID, with or without version.
func (r Reader) Find(ctx context.Context, kind, id string) (o Object, ok bool, err error) {
	o, ok, err = r.findByStableID(ctx, kind, id)
	if ok || err != nil {
		return o, ok, err
	}

	stableIDs, err := idalias.Resolve(ctx, r.DB, kinds[strings.ToLower(kind)].stored, []string{id})
	if len(stableIDs) == 0 {
		return o, false, err
	}
	return r.findByStableID(ctx, kind, stableIDs[id])
}

func (r Reader) findByStableID(ctx context.Context, kind, id string) (o Object, ok bool, err error) {
	k := kinds[strings.ToLower(kind)]
	if !r.DB.HasColumn(k.table, "stable_id") || !r.DB.HasTable("object_xref") {
		return Object{}, false, genomedb.Refuse("The %s database of species '%s' has no %s", r.DB.Kind, r.DB.Owner, kind)
	}
	id = trim(id)
	stem, version := id, int64(-1)
	if before, suffix, _ := strings.CutLast(id, "."); before != "" {
		if v, err := strconv.ParseUint(suffix, 10, 31); err == nil {
			stem, version = before, int64(v)
		}
	}

	type candidate struct {
		row    int64
		stable string
	}
	var whole, versioned []candidate

	err = r.DB.Each(ctx, k.query, []any{id, stem}, func(scan func(...any) error) error {
		var c candidate
		var have *int64
		if err := scan(&c.row, &c.stable, &have); err != nil {
			return err
		}
		switch {
		case strings.EqualFold(trim(c.stable), id):
			whole = append(whole, c)
		case have != nil && *have == version:
			versioned = append(versioned, c)
		}
		return nil
	})

	name := func(c candidate) string { return c.stable }
	found := append(typedcase.Prefer(whole, id, name), typedcase.Prefer(versioned, stem, name)...)
	if len(found) == 0 {
		return Object{}, false, err
	}
	return Object{k.stored, found[0].row}, true, err
}

// Below returns the IDs of a gene's transcripts, or of the transcript itself. Each is paired with the ID of its
// canonical translation, or 0.
func (r Reader) Below(ctx context.Context, o Object) (out [][2]int64, err error) {
	column := "gene_id"
	if o.Kind == "Transcript" {
		column = "transcript_id"
	}
	err = r.DB.Each(ctx, `SELECT transcript_id, coalesce(canonical_translation_id, 0) FROM {transcript} WHERE `+column+
		` = ? ORDER BY transcript_id`,
		[]any{o.ID}, func(scan func(...any) error) error {
			var row [2]int64
			err := scan(&row[0], &row[1])
			out = append(out, row)
			return err
		})
	return out, err
}

// Knows reports whether a table has a stable ID.
func (r Reader) Knows(ctx context.Context, table, id string) (found bool, err error) {
	if !r.DB.HasColumn(table, "stable_id") {
		return false, nil
	}
	err = r.DB.Each(ctx, "SELECT 1 FROM {"+table+"} WHERE stable_id = ?", []any{trim(id)}, func(func(...any) error) error {
		found = true
		return nil
	})
	return found, err
}
