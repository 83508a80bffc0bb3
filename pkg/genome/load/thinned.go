package load

import (
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
)

// thinnedTables have a row for each alignment or failed mapping of an outside sequence. Endpoints ask only whether they
// have rows, and which external databases those refer to. A data folder therefore keeps one row for each external
// database.
var thinnedTables = []string{"dna_align_feature", "protein_align_feature", "unmapped_object"}

// distinctColumn returns the column by whose values the load keeps one row each, or -1 if it keeps all rows.
func (l *loader) distinctColumn(t *mysqldump.Table) int {
	if !l.compact || !slices.Contains(thinnedTables, strings.ToLower(t.Name)) {
		return -1
	}

	return slices.IndexFunc(t.Columns, func(c mysqldump.Column) bool {
		return strings.EqualFold(c.Name, "external_db_id") && c.Affinity() == mysqldump.Integer
	})
}

// distinctBuilder passes on the first row with each value of an integer column.
type distinctBuilder struct {
	tableBuilder
	column int
	seen   map[optionalID]bool
}

type optionalID struct {
	null bool
	id   int64
}

func (b *distinctBuilder) add(values []mysqldump.Value) error {
	key := optionalID{null: values[b.column].Kind == mysqldump.IsNull}
	if !key.null {
		key.id = values[b.column].Int
	}

	if b.seen[key] {
		return nil
	}
	b.seen[key] = true
	return b.tableBuilder.add(values)
}
