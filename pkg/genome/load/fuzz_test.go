package load

import (
	"errors"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/format/xreftable"
	"mirrornet/pkg/genome/genomedb"
)

// Each row has what the loader needs, an error names its line, and Windows line ends change nothing.
func FuzzXrefTable(f *testing.F) {
	f.Add("gene_stable_id\txref_id\tdb_name\txref_identity\ng\t1\tHGNC\t99.5\n#\n\ng\t\\N\tGO\n")
	f.Add("gene_stable_id\txref\tdb_name\tsource_identity\tlinkage_type\ng\tP1\tUniprot/SPTREMBL\t100\t-\n")
	f.Add("# note\n\"Gene stable ID\";xref_id;db_name;description\ng;\"1;2\";GO;5' \"end\";;\n")

	read := func(text string) (rows []xreftable.Row, err error) {
		_, err = xreftable.Read(strings.NewReader(text), "xref.tsv", func(r xreftable.Row) error {
			rows = append(rows, r)
			return nil
		})
		return rows, err
	}
	placed := regexp.MustCompile(`^xref\.tsv:\d+: `)

	f.Fuzz(func(t *testing.T, text string) {
		rows, err := read(text)
		if err != nil && !placed.MatchString(err.Error()) {
			t.Errorf("the error names no line: %v", err)
		}

		for _, r := range rows {
			complete := r.Database != "" && r.Accession != "" && r.Gene+r.Transcript+r.Protein != ""
			inRange := min(r.XrefIdentity, r.EnsemblIdentity) >= 0 && max(r.XrefIdentity, r.EnsemblIdentity) <= 100
			if !complete || !inRange || !utf8.ValidString(r.Description) {
				t.Errorf("accepted %+v", r)
			}
		}

		if strings.Contains(text, "\r") {
			return
		}
		again, againErr := read(strings.ReplaceAll(text, "\n", "\r\n"))
		if !reflect.DeepEqual(again, rows) || fmt.Sprint(againErr) != fmt.Sprint(err) {
			t.Errorf("with CRLF: got %+v, %v; want %+v, %v", again, againErr, rows, err)
		}
	})
}

// A load resumes only from pages that exist, whatever state.json says.
func FuzzSavedState(f *testing.F) {
	dir := f.TempDir()
	first := &partial{dir: dir}
	if err := errors.Join(first.beginWithoutResume(f.Context(), ""), first.closeFile()); err != nil {
		f.Fatal(err)
	}

	empty, err := os.ReadFile(first.path(fileName))
	if err != nil {
		f.Fatal(err)
	}

	for _, fields := range []string{`"Pages":1`, `"Pages":4000000000`, `"Finishing":true,"Tables":[{}]`,
		`"Finishing":true,"Tables":[{"Table":"t","Objects":[{"Kind":"table","Name":"a.t","Root":9}]}]`} {
		f.Add(fmt.Appendf(nil, `{"Layout":%d,"Format":%d,%s}`, layout, genomedb.Format, fields))
	}

	f.Fuzz(func(t *testing.T, text []byte) {
		p := &partial{dir: dir}
		err := errors.Join(os.WriteFile(p.path(fileName), empty, 0o644), os.WriteFile(p.path("state.json"), text, 0o644))
		if err != nil {
			t.Fatal(err)
		}

		p.holdsDumps()
		_, err = p.resume(t.Context(), "", 1, func(tableState) bool { return true })
		defer p.closeFile()

		if err == nil && p.file != nil && int(p.file.Pages()) > len(empty)/pageSize {
			t.Errorf("the load resumes after page %d of %d", p.file.Pages(), len(empty)/pageSize)
		}
	})
}

// parseIndex reads what createIndex writes, and accepts only columns of the table.
func FuzzStoredIndex(f *testing.F) {
	f.Add("name", uint8(0), `"id", "name")`)
	f.Add(`a", "b)`, uint8(10), `substr("id", 1, 99999999999999999999) COLLATE NOCASE)`)

	f.Fuzz(func(t *testing.T, column string, prefix uint8, foreign string) {
		if column == "" || !utf8.ValidString(column) || strings.EqualFold(column, "id") {
			return
		}

		key := mysqldump.Key{Kind: mysqldump.Unique, Name: "k",
			Parts: []mysqldump.KeyPart{{Column: column, Prefix: int(prefix)}}}
		table := &mysqldump.Table{Name: "t", Keys: []mysqldump.Key{key},
			Columns: []mysqldump.Column{{Name: "id", Type: "bigint"}, {Name: column, Type: "longtext"}}}
		stored := &storedTable{name: "d.t", definition: table}

		written := indexesOf("d", table)[0].sql
		got, ok := stored.parseIndex("k", written)
		if !ok || !reflect.DeepEqual(got, key) {
			t.Errorf("%s: got %+v, want %+v", written, got, key)
		}

		got, _ = stored.parseIndex("k", `CREATE INDEX "d.t.k" ON "d.t" (`+foreign)
		for _, part := range got.Parts {
			_, exists := table.Column(part.Column)
			if !exists || part.Prefix < 0 {
				t.Errorf("accepted %+v", part)
			}
		}
	})
}
