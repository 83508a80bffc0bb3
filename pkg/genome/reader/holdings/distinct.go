package holdings

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// column is a column with few distinct values in a large table.
type column struct {
	table, name string
	placed      bool // only rows on a known sequence count
}

// Sources returns who annotated the genes or the transcripts. object is "gene" or "transcript".
func Sources(ctx context.Context, db *genomedb.Database, object string) ([]string, error) {
	return valuesOf(ctx, db, column{table: object, name: "source"})
}

// EvidenceCodes returns the codes, such as IEA, with which features are given the terms of ontologies.
// onDemand means that the database is loaded when a request needs it.
func EvidenceCodes(ctx context.Context, db *genomedb.Database, onDemand bool) ([]string, error) {
	// Any code of the Gene Ontology may occur in a deferred table. A download must not change the list.
	if db.Defers("ontology_xref") || onDemand {
		const all = "EXP HDA HEP HGI HMP HTP IBA IBD IC IDA IEA IEP IGC IGI IKR IMP IPI IRD ISA ISM ISO ISS NAS ND RCA TAS"
		return strings.Fields(all), nil
	}
	return valuesOf(ctx, db, column{table: "ontology_xref", name: "linkage_type"})
}

// valuesOf returns the sorted values of a column that the database may lack, without the empty one.
func valuesOf(ctx context.Context, db *genomedb.Database, c column) ([]string, error) {
	if !db.HasColumn(c.table, c.name) {
		return nil, nil
	}

	values, err := distinct(ctx, db, c)
	return slices.DeleteFunc(slices.Sorted(slices.Values(values)), func(v string) bool { return v == "" }), err
}

// distinct returns a column's values other than NULL. The caller must not modify them.
func distinct(ctx context.Context, db *genomedb.Database, c column) ([]string, error) {
	return genomedb.Cached(ctx, db, c, func(ctx context.Context) (values []string, size int64, err error) {
		query, err := c.query(ctx, db)
		if err != nil {
			return nil, 0, err
		}

		const valueOverhead = 32
		err = db.Each(ctx, query, nil, func(scan func(...any) error) error {
			var value string
			err := scan(&value)
			values = append(values, value)
			size += int64(len(value)) + valueOverhead
			return err
		})
		return values, size, err
	})
}

// query returns the SQL for the distinct values. If the column has an index, it takes one seek for each value.
func (c column) query(ctx context.Context, db *genomedb.Database) (string, error) {
	from := "{" + c.table + "} o"
	if c.placed {
		from += " CROSS JOIN {seq_region} s ON s.seq_region_id = o.seq_region_id"
	}

	indexes, err := db.Indexes(ctx, c.table)
	for _, columns := range indexes {
		if columns[0] != c.name {
			continue
		}

		const least = "SELECT (SELECT o.%[1]s FROM %[2]s WHERE o.%[1]s %[3]s ORDER BY o.%[1]s LIMIT 1)"
		first := fmt.Sprintf(least, c.name, from, "IS NOT NULL")
		next := fmt.Sprintf(least, c.name, from, "> seen.value")
		return "WITH RECURSIVE seen(value) AS (" + first + " UNION ALL " + next + ` FROM seen WHERE value IS NOT NULL)
			SELECT value FROM seen WHERE value IS NOT NULL`, nil
	}

	return fmt.Sprintf("SELECT DISTINCT o.%[1]s FROM %[2]s WHERE o.%[1]s IS NOT NULL", c.name, from), err
}
