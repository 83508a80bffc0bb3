package genomedb

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"mirrornet/pkg/protocol/manifest"
)

// Totals returns the facts that lists of genomes state about a core or funcgen database. A missing table leaves its
// fact at zero. In a folder, the manifest has them. If the load left tables out, the error is an [ErrSkipped].
func (d *Database) Totals(ctx context.Context) (manifest.Totals, error) {
	if len(d.skipped) > 0 { // HasAlignments is unknown
		return manifest.Totals{}, d.CheckLoaded(d.skipped[0])
	}
	if d.inFolder != nil {
		return d.inFolder.summary.Totals, nil
	}

	type key struct{}
	return Cached(ctx, d, key{}, func(ctx context.Context) (manifest.Totals, int64, error) {
		const size = 64
		totals, err := d.readTotals(ctx)
		return totals, size, err
	})
}

func (d *Database) readTotals(ctx context.Context) (t manifest.Totals, err error) {
	read := func(field any, query string) {
		if err == nil {
			err = d.eachOptional(ctx, query, func(scan func(...any) error) error { return scan(field) })
		}
	}

	switch d.Kind {
	case "core":
		read(&t.AssemblyLevel, `SELECT c.name FROM {coord_system} c ORDER BY c.rank LIMIT 1`)
		read(&t.Bases, `SELECT COALESCE(SUM(s.length), 0) FROM {attrib_type} t
			JOIN {seq_region_attrib} a ON a.attrib_type_id = t.attrib_type_id
			JOIN {seq_region} s ON s.seq_region_id = a.seq_region_id WHERE t.code = 'toplevel'`)
		read(&t.HasAlignments, `SELECT 1 FROM {dna_align_feature} LIMIT 1`)
		read(&t.HasAlignments, `SELECT 1 FROM {protein_align_feature} LIMIT 1`)
	case "funcgen":
		read(&t.HasArrays, `SELECT 1 FROM {array} LIMIT 1`)
	}
	return t, err
}

// eachOptional is like Each, but a missing or skipped table has no rows.
func (d *Database) eachOptional(ctx context.Context, query string, row func(scan func(...any) error) error) error {
	err := d.Each(ctx, query, nil, row)
	if errors.Is(err, ErrNoTable) || errors.Is(err, ErrSkipped) {
		return nil
	}
	return err
}

// MayHaveSequence reports whether a core database may have a sequence whose name or synonym is between from and to,
// ignoring case. It runs no query, so a search of all species need not open them all.
func (d *Database) MayHaveSequence(from, to string) bool {
	if d.inFolder == nil || d.inFolder.summary.SequenceNames == nil {
		return true
	}

	from, to = lowerASCII(from), lowerASCII(to)
	return slices.ContainsFunc(d.inFolder.summary.SequenceNames, func(r manifest.NameRange) bool {
		return r[0] <= to && from <= r[1]
	})
}

// lowerASCII folds case as SQLite's NOCASE does.
func lowerASCII(name string) string {
	folded := []byte(name)
	for i, c := range folded {
		if 'A' <= c && c <= 'Z' {
			folded[i] = c + ('a' - 'A')
		}
	}
	return string(folded)
}

const (
	// maxNameRanges limits the ranges of sequence names that a manifest holds for one database.
	maxNameRanges = 16
	// maxNamePrefix limits the letters by which names are grouped. Accessions have up to six.
	maxNamePrefix = 6
)

// nameRanges holds a range for each prefix of the added names. A prefix ends at the first digit. If there are too many
// prefixes, they get shorter.
type nameRanges struct {
	letters  int // of a prefix, at most
	byPrefix map[string]manifest.NameRange
}

func newNameRanges(letters int) *nameRanges {
	return &nameRanges{letters: letters, byPrefix: map[string]manifest.NameRange{}}
}

func (n *nameRanges) add(r manifest.NameRange) {
	prefix := r[0][:min(n.letters, len(r[0]))]
	digit := strings.IndexAny(prefix, "0123456789")
	if digit >= 0 {
		prefix = prefix[:digit]
	}

	known, ok := n.byPrefix[prefix]
	if ok {
		r = manifest.NameRange{min(r[0], known[0]), max(r[1], known[1])}
	}
	n.byPrefix[prefix] = r

	if len(n.byPrefix) > maxNameRanges {
		coarser := newNameRanges(n.letters - 1)
		for _, r := range n.sorted() {
			coarser.add(r)
		}
		*n = *coarser
	}
}

func (n *nameRanges) sorted() []manifest.NameRange {
	return slices.SortedFunc(maps.Values(n.byPrefix), func(a, b manifest.NameRange) int {
		return slices.Compare(a[:], b[:])
	})
}

// readSequenceNames returns ranges that cover the names and synonyms of all sequences, or nil if it cannot.
func (d *Database) readSequenceNames(ctx context.Context) ([]manifest.NameRange, error) {
	ranges := newNameRanges(maxNamePrefix)
	allText := true // JSON holds only UTF-8

	for _, query := range []string{
		`SELECT name FROM {seq_region} WHERE name IS NOT NULL`,
		`SELECT synonym FROM {seq_region_synonym} WHERE synonym IS NOT NULL`,
	} {
		err := d.eachOptional(ctx, query, func(scan func(...any) error) error {
			var name string
			err := scan(&name)

			name = lowerASCII(name)
			allText = allText && utf8.ValidString(name)
			ranges.add(manifest.NameRange{name, name})
			return err
		})
		if err != nil {
			return nil, err
		}
	}

	if !allText {
		return nil, nil
	}
	return ranges.sorted(), nil
}
