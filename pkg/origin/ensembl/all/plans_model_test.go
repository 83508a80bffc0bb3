package all_test

import (
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb/sqlwatch"
)

// The test databases are so small that a scan is often the best plan. So the statements are planned on empty copies
// that have the statistics of a release.
const (
	growingRows = 10_000_000
	boundedRows = 4 // the fewer, the more a join is tempted to start there
	// These are the rows for one value, as the loader's ANALYZE reports them. It samples 400 rows of an index, and
	// corrects only its first column, unless that is seq_region_id.
	selectiveRows     = 4
	coarseRows        = 400
	coarseRowsIfFirst = growingRows / 64
)

// releaseModels holds an empty database with a release's statistics for each table definition.
type releaseModels struct {
	t        *testing.T
	bySchema map[string]*sql.DB
}

// of returns the model of a statement's database.
func (m releaseModels) of(s statement) *sql.DB {
	if m.bySchema[s.schema] == nil {
		m.bySchema[s.schema] = newModel(m.t, s.schema)
	}
	return m.bySchema[s.schema]
}

// statement is a statement with the definitions of its database's tables and indexes.
type statement struct {
	sqlwatch.Statement
	schema string
}

// withSchema reads the schema at once, because the database may be closed later. Any goroutine may call it.
func withSchema(t *testing.T, s sqlwatch.Statement) statement {
	s.Args = slices.Clone(s.Args)
	found := statement{Statement: s}

	const query = `SELECT group_concat(sql, ';') FROM sqlite_schema WHERE instr(name, ?) = 1`
	rows, err := s.Run(t.Context(), query, []any{s.Database + "."})
	if err == nil {
		rows.Next()
		err = errors.Join(rows.Scan(&found.schema), rows.Close())
	}

	if err != nil {
		t.Errorf("the schema of %s: %v", s.Database, err)
	}
	return found
}

func newModel(t *testing.T, schema string) *sql.DB {
	db, err := sql.Open("sqlite", ":memory:")
	if err != nil {
		t.Fatal(err)
	}
	db.SetMaxOpenConns(1) // each connection would have its own database
	t.Cleanup(func() { db.Close() })

	exec := func(text string, args ...any) {
		if _, err := db.Exec(text, args...); err != nil {
			t.Fatal(err)
		}
	}
	exec("BEGIN;" + schema + "; ANALYZE sqlite_schema")

	rows, err := db.Query(`SELECT t.name, COALESCE(i.name, ''), COALESCE(i."unique", 0), COALESCE(i.partial, 0),
		COALESCE((SELECT group_concat(COALESCE(name, 'expression'), ' ') FROM pragma_index_info(i.name)), '')
		FROM sqlite_schema t LEFT JOIN pragma_index_list(t.name) i WHERE t.type = 'table' AND instr(t.name, '.')`)
	for _, row := range textRows(t, rows, err) {
		_, table, _ := strings.Cut(row[0], ".")
		stat := statistics(table, strings.Fields(row[4]), row[2] == "1", row[3] == "1")
		exec("INSERT INTO sqlite_stat1 VALUES (?, NULLIF(?, ''), ?)", row[0], row[1], stat)
	}

	exec("COMMIT; ANALYZE sqlite_schema")
	return db
}

// statistics returns the rows of an index, and then the rows for one value of each prefix of its columns.
func statistics(table string, columns []string, unique, partial bool) string {
	rows := growingRows
	switch {
	case !grows(table):
		rows = boundedRows
	case partial:
		rows /= 50
	}

	stat := fmt.Sprint(rows)
	selective := !grows(table)
	for i, column := range columns {
		selective = selective || !coarse(table, column)

		switch {
		case unique && i == len(columns)-1:
			stat += " 1"
		case selective:
			stat += fmt.Sprint(" ", selectiveRows)
		case i == 0 && column != "seq_region_id":
			stat += fmt.Sprint(" ", coarseRowsIfFirst)
		default:
			stat += fmt.Sprint(" ", coarseRows)
		}
	}
	return stat
}

func textRows(t *testing.T, rows *sql.Rows, err error) (all [][]string) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()

	columns, _ := rows.Columns()
	for rows.Next() {
		row := make([]string, len(columns))
		var into []any
		for i := range row {
			into = append(into, &row[i])
		}

		if err := rows.Scan(into...); err != nil {
			t.Fatal(err)
		}
		all = append(all, row)
	}

	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	return all
}

var (
	valueList  = regexp.MustCompile(`IN \(\?(?:,\?)*\)`)
	tableName  = regexp.MustCompile(`\{(\w+)\}(?:\s+(\w+))?`)
	planStep   = regexp.MustCompile(`^(SCAN|SEARCH) (\S+)(.*)`)
	constraint = regexp.MustCompile(`(\w+)([=<>])\?`)
)

// scansOf returns the steps of a statement's plan that scan a growing table. If the statement ends with a list of
// values, it is also planned for the longest list.
func scansOf(t *testing.T, model *sql.DB, s statement) (scans []string) {
	plan := func(text string, args []any) {
		rows, err := model.Query("EXPLAIN QUERY PLAN "+text, args...)
		if err != nil {
			t.Fatalf("%v in %s", err, text)
		}

		for _, row := range textRows(t, rows, nil) {
			if s.isScan(row[3]) {
				scans = append(scans, row[3])
			}
		}
	}
	plan(s.Text, s.Args)

	end := strings.LastIndexByte(s.Text, '?') + 1
	endsWithList := strings.HasSuffix(s.Text[:end], "IN (?")
	if endsWithList {
		const more = 511
		plan(s.Text[:end]+strings.Repeat(",?", more)+s.Text[end:],
			slices.Concat(s.Args, slices.Repeat(s.Args[len(s.Args)-1:], more)))
	}
	return scans
}

// isScan reports whether a step of a plan reads a number of rows that grows with the data.
func (s statement) isScan(step string) bool {
	m := planStep.FindStringSubmatch(step)
	if m == nil {
		return false
	}
	verb, name, access := m[1], m[2], m[3]

	for _, table := range tablesCalled(s.Query, name) {
		readsAll := verb == "SCAN" || strings.Contains(access, "AUTOMATIC")
		if grows(table) && !s.alwaysEmpty(table) && (readsAll || !narrows(table, access)) {
			return true
		}
	}
	return false
}

// alwaysEmpty reports whether annotation files never fill a table. The loader gives such tables no indexes.
func (s statement) alwaysEmpty(table string) bool {
	fromAnnotation := strings.Contains(s.schema, `.stable_id_alias"`)
	return fromAnnotation && slices.Contains(notInAnnotations, table)
}

// tablesCalled returns the tables that a plan's name stands for. It returns none for a subquery.
func tablesCalled(query, name string) (tables []string) {
	if _, table, isTable := strings.Cut(name, "."); isTable {
		return []string{table}
	}

	for _, m := range tableName.FindAllStringSubmatch(query, -1) {
		if m[2] == name {
			tables = append(tables, m[1])
		}
	}
	return tables
}

// narrows reports whether a search gives a value or both bounds for a selective column.
func narrows(table, access string) bool {
	bounds := map[string]int{}
	for _, m := range constraint.FindAllStringSubmatch(access, -1) {
		column, operator := m[1], m[2]
		bounds[column]++

		bounded := operator == "=" || bounds[column] == 2
		if bounded && !coarse(table, column) {
			return true
		}
	}
	return false
}
