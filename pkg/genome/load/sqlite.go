package load

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb"
)

func quote(name string) string {
	return `"` + strings.ReplaceAll(name, `"`, `""`) + `"`
}

// createTable returns the CREATE TABLE statement for SQLite. A primary key of one integer column becomes the rowid.
// Other keys become indexes.
func createTable(database string, t *mysqldump.Table) string {
	rowid := rowidColumn(t)
	var b strings.Builder
	fmt.Fprintf(&b, "CREATE TABLE %s (", genomedb.Physical(database, t.Name))
	for i := range t.Columns {
		c := &t.Columns[i]
		if i > 0 {
			b.WriteString(", ")
		}
		fmt.Fprintf(&b, "%s %s", quote(c.Name), c.Affinity())
		if c.Name == rowid {
			b.WriteString(" PRIMARY KEY")
		} else if c.Affinity() == mysqldump.Text && !c.Binary {
			b.WriteString(" COLLATE NOCASE")
		}
	}
	b.WriteString(")")
	return b.String()
}

// rowidColumn returns the column that becomes the rowid, or "". SQLite stores rows in rowid order. Small tables that
// the API lists in storage order have no such column, so they keep the dump's order, as on the Perl server.
func rowidColumn(t *mysqldump.Table) string {
	k, ok := t.PrimaryKey()
	if !ok || len(k.Parts) != 1 || t.Name == "source" || t.Name == "population" { // info/variation
		return ""
	}
	if c, _ := t.Column(k.Parts[0].Column); c.Affinity() == mysqldump.Integer {
		return c.Name
	}
	return ""
}

// index is an SQLite index for a key.
type index struct {
	key     mysqldump.Key
	name    string
	sql     string
	parts   []sqlitefile.Part
	unique  bool
	numbers bool      // all columns are numeric
	filter  rowFilter // nil if the index holds all rows
	entries *sqlitefile.Entries
}

func (idx *index) newEntries(dir string, memory int) *sqlitefile.Entries {
	return sqlitefile.NewEntries(dir, memory, idx.parts, idx.unique, idx.numbers)
}

// indexesOf returns the table's indexes, unique ones first. A prefix key becomes an index on the full columns, which
// queries can use. If it is unique, it also gets a unique index on the prefixes.
func indexesOf(database string, t *mysqldump.Table) []index {
	rowid := rowidColumn(t)
	var unique, plain []index
	for _, k := range keysOf(t) {
		if k.Kind == mysqldump.Primary && rowid != "" {
			continue
		}

		full := index{key: k, name: database + "." + t.Name + "." + k.Name, numbers: true}
		var columns, expressions []string
		short := index{key: k, name: full.name + ".prefix", unique: true}

		for _, p := range k.Parts {
			c, _ := t.Column(p.Column)
			part := sqlitefile.Part{Column: slices.IndexFunc(t.Columns,
				func(o mysqldump.Column) bool { return o.Name == c.Name }),
				Fold: c.Affinity() == mysqldump.Text && !c.Binary}
			columns = append(columns, quote(c.Name))
			full.parts = append(full.parts, part)
			full.numbers = full.numbers && (c.Affinity() == mysqldump.Integer || c.Affinity() == mysqldump.Real)
			expression := quote(c.Name)
			if p.Prefix > 0 && (c.Size == 0 || p.Prefix < c.Size) {
				part.Prefix = p.Prefix
				expression = fmt.Sprintf("substr(%s, 1, %d)", expression, p.Prefix)
				if part.Fold {
					expression += " COLLATE NOCASE"
				}
			}
			short.parts = append(short.parts, part)
			expressions = append(expressions, expression)
		}

		prefixed := slices.ContainsFunc(short.parts, func(p sqlitefile.Part) bool { return p.Prefix > 0 })
		if k.Kind != mysqldump.Index && prefixed {
			short.sql = createIndex(short, database, t, expressions)
			unique = append(unique, short)
		}

		full.unique = k.Kind != mysqldump.Index && !prefixed
		full.sql = createIndex(full, database, t, columns)
		if full.unique {
			unique = append(unique, full)
		} else {
			plain = append(plain, full)
		}
	}

	return slices.Concat(unique, plain, partialIndexes(database, t))
}

// createIndexes returns the CREATE INDEX statements for SQLite.
func createIndexes(database string, t *mysqldump.Table) []string {
	var all []string
	for _, idx := range indexesOf(database, t) {
		all = append(all, idx.sql)
	}
	return all
}

func createIndex(idx index, database string, t *mysqldump.Table, parts []string) string {
	what := "INDEX"
	if idx.unique {
		what = "UNIQUE INDEX"
	}
	return fmt.Sprintf("CREATE %s %s ON %s (%s)", what, quote(idx.name), genomedb.Physical(database, t.Name),
		strings.Join(parts, ", "))
}
