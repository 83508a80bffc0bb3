package load

import (
	"bytes"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb/schema/partialindex"
	"mirrornet/pkg/genome/reader/longfeature"
)

// rowFilter returns the values of a row's index entry, and reports whether a partial index holds the row. The values
// are valid until the next call.
type rowFilter func(row []mysqldump.Value) ([]mysqldump.Value, bool)

// add adds a row's entry, if the index has one.
func (idx *index) add(row []mysqldump.Value, rowid int64) error {
	if idx.filter == nil {
		return idx.entries.Add(row, rowid)
	}

	values, held := idx.filter(row)
	if !held {
		return nil
	}
	return idx.entries.Add(values, rowid)
}

// partialIndexes returns the indexes that hold only a few rows of a large table. MySQL has no such indexes.
func partialIndexes(database string, t *mysqldump.Table) []index {
	name := strings.ToLower(t.Name)
	switch {
	case slices.Contains(longfeature.IndexedTables, name):
		return lengthIndex(database, t)
	case name == "transcript_variation":
		return codingIndex(database, t)
	case name == "phenotype_feature_attrib":
		return listIndex(database, t)
	}
	return nil
}

// lengthIndex returns [partialindex.Lengths], if the table has its columns.
func lengthIndex(database string, t *mysqldump.Table) []index {
	at, ok := columnsOf(t, mysqldump.Integer, "seq_region_id", "seq_region_start", "seq_region_end")
	if !ok {
		return nil
	}

	idx := newPartialIndex(database, t, partialindex.Lengths)
	idx.parts = []sqlitefile.Part{{Column: 0}, {Column: 1}, {Column: 2}, {Column: 3}}
	idx.numbers = true

	values := make([]mysqldump.Value, len(idx.parts))
	idx.filter = func(row []mysqldump.Value) ([]mysqldump.Value, bool) {
		sequence := row[at[0]]
		start, end := row[at[1]], row[at[2]]
		if start.Kind != mysqldump.IsInt || end.Kind != mysqldump.IsInt {
			return nil, false
		}

		class, long := longfeature.Class(start.Int, end.Int)
		return append(values[:0], sequence, mysqldump.Value{Kind: mysqldump.IsInt, Int: class}, start, end), long
	}
	return []index{idx}
}

// codingIndex returns [partialindex.Coding], if the table has its columns.
func codingIndex(database string, t *mysqldump.Table) []index {
	transcript, hasTranscript := columnsOf(t, mysqldump.Text, "feature_stable_id")
	cds, hasCDS := columnsOf(t, mysqldump.Integer, "cds_start", "cds_end")
	if !hasTranscript || !hasCDS {
		return nil
	}

	idx := newPartialIndex(database, t, partialindex.Coding)
	idx.parts = []sqlitefile.Part{{Column: transcript[0], Fold: !t.Columns[transcript[0]].Binary}}
	idx.filter = func(row []mysqldump.Value) ([]mysqldump.Value, bool) {
		return row, row[cds[0]].Int > 0 || row[cds[1]].Int > 0
	}
	return []index{idx}
}

// listIndex returns [partialindex.Lists], if the table has its columns.
func listIndex(database string, t *mysqldump.Table) []index {
	kind, hasKind := columnsOf(t, mysqldump.Integer, "attrib_type_id")
	value, hasValue := columnsOf(t, mysqldump.Text, "value")
	if !hasKind || !hasValue {
		return nil
	}

	idx := newPartialIndex(database, t, partialindex.Lists)
	idx.parts = []sqlitefile.Part{{Column: kind[0]}, {Column: value[0], Fold: !t.Columns[value[0]].Binary}}
	idx.filter = func(row []mysqldump.Value) ([]mysqldump.Value, bool) {
		text, _, _ := bytes.Cut(row[value[0]].Data, []byte{0}) // LIKE stops there
		return row, bytes.Contains(text, []byte(","))
	}
	return []index{idx}
}

func newPartialIndex(database string, t *mysqldump.Table, p partialindex.Index) index {
	idx := index{key: mysqldump.Key{Kind: mysqldump.Index, Name: p.Name}, name: database + "." + t.Name + "." + p.Name}
	idx.sql = createIndex(idx, database, t, []string{p.Columns}) + " WHERE " + p.Where
	return idx
}

// columnsOf returns the places of columns in a row, and reports whether all exist with the affinity.
func columnsOf(t *mysqldump.Table, affinity mysqldump.Affinity, names ...string) (places []int, ok bool) {
	for _, name := range names {
		place := slices.IndexFunc(t.Columns, func(c mysqldump.Column) bool { return strings.EqualFold(c.Name, name) })
		if place < 0 || t.Columns[place].Affinity() != affinity {
			return nil, false
		}
		places = append(places, place)
	}
	return places, true
}
