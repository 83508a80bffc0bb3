package scores

import (
	"log/slog"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
)

func TestTablesAsProgramsSaveThem(t *testing.T) {
	var logged strings.Builder
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&logged, nil)))

	for _, c := range []struct{ name, table, want, warning string }{
		{"plain", "gene\tscore\nABC\t0.25\n", "0.25", ""},
		{"row names", "gene\tscore\n1\tABC\t0.25\n2\tXYZ\t1\n", "0.25", ""},
		{"genes as row names", "gene\tscore\nABC\tABC\t0.25\n", "0.25", ""},
		{"write.table", "\"gene\" \"a note\" \"score\"\n\"x\" \"ABC\" \"a \\\"b\\\" c\" 0.25\n", "0.25", ""},
		{"write.csv", "\"\",\"gene\",\"score\"\n\"1\",\"ABC\",0.25\n", "0.25", ""},
		{"write.csv2", "\"\";\"gene\";\"score\"\n\"1\";\"ABC\";12,5\n", "12.5", ""},
		{"decimal commas", "gene\tscore\nABC\t1,250\nXYZ\t0,5\nUVW\tNA\n", "1.250", ""},
		{"a quoted decimal comma", "\ufeffsep=,\r\ngene,score\r\nABC,\"0,25\"\r\n,\r\n", "0.25", ""},
		{"a title and carriage returns", "Table S1, scores\r\rgene\tscore\t\rABC\t0.25\t\r", "0.25", ""},
		{"another encoding in an unread column", "gene\tscore\tnot\xe9\nABC\t0.25\t\xe9\n", "0.25", ""},
		{"error values", "gene\tscore\n#N/A\t1\nABC\t#DIV/0!\n", "", ""},
		{"thousands or decimals", "gene\tscore\nABC\t1,250\n", "1,250", "column=score"},
		{"no genes", "gene\tscore\n\t1\n", "", "no row"},
		{"a list", "gene\tscore\nABC\t1,2\n", "1,2", "column=score"},
		{"an untitled remark", "gene\tname\tscore\nABC\tx\t0.25\tcheck this\n", "0.25", "line=2"},
		{"an untitled number", "gene\tscore\nABC\t0.25\t2019\n", "0.25", "line=2"},
		{"a last ditto mark", "gene\tscore\tnote\nABC\t0.25\t\"\n", "0.25", ""},
		{"an inner ditto mark", "gene,note,score\nABC,\",0.25\n", "0.25", ""},
		{"a line break in a last note", "gene\tscore\tnote\nABC\t0.25\t\"a\nb\"\n", "0.25", ""},
		{"a line break in a first note", "note\tgene\tscore\n\"a\nb\"\tABC\t0.25\n", "0.25", ""},
	} {
		logged.Reset()
		s, err := openOne(t, "My:\n  match: name\n  gene: gene\n  values: {my: score}", c.table, unindexed)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}

		got, on := "", Target{Transcript: "T", Genes: []string{"ABC"}}
		for _, v := range s.Values(s.tables[0].rowsOf(on), on, "1") {
			got = v.Text
		}

		log := logged.String()
		if got != c.want || !strings.Contains(log, c.warning) || (log == "") != (c.warning == "") {
			t.Errorf("%s gives %q and logs %q, want %q and %q", c.name, got, log, c.want, c.warning)
		}
	}
}

func TestTableThatWouldBeMisreadIsRefused(t *testing.T) {
	const (
		byGene   = "My:\n  match: name\n  gene: gene\n  values: {my: {column: score, type: number}}"
		numbered = "My:\n  match: name\n  gene: 1\n  values: {my: 2}"
		byAllele = "My:\n  ref: ref\n  alt: alt\n  values: {my: {column: score, type: number}}"
		mean     = "My:\n  match: overlap\n  rows: mean\n  values: {my: score}"
		titles   = "#chr pos ref alt score\n"
	)
	indexed := tabix.Columns{Sequence: 1, Start: 2, End: 2, Comment: '#'}

	for _, c := range []struct {
		name, settings, table string
		columns               tabix.Columns
		want                  string // in the error, or "" for none
	}{
		{"a shifted row", byGene, "gene\tnote\tscore\nABC\tx\t7\t0.25\n", unindexed, "line 2 has 4 cells"},
		{"empty cells at the end", byGene, "gene\tscore\nABC\t0.25\t\t\n", unindexed, ""},
		{"a longer row without titles", numbered, "ABC\t1\nXYZ\t2\tnote\n", unindexed, ""},
		{"a line break in a cell", byGene, "gene\tnote\tscore\nABC\t\"a\nb\"\t0.25\n", unindexed, "line 2 has a quote"},
		{"a quote within a cell", byGene, "gene\tnote\tscore\nABC\t5\" end\t0.25\n", unindexed, ""},
		{"thousands or decimals", byGene, "gene\tscore\nABC\t1,250\n", unindexed, `"1,250"`},
		{"commas and points", byGene, "gene\tscore\nABC\t0,25\nXYZ\t0.5\n", unindexed, `"0,25"`},
		{"only decimal commas", byGene, "gene\tscore\nABC\t0,25\n", unindexed, ""},
		{"an indexed number", byAllele, titles + "7 5 A C 0,25\n", indexed, `"0,25"`},
		{"an indexed mean", mean, titles + "7 5 A C 0,25\n", indexed, `"0,25"`},
		{"an indexed list", byAllele, titles + "7 5 A C 12\n7 6 A C 12,15\n", indexed, ""},
		{"commas in most rows", byAllele, titles + "7 5 A C 3,5\n7 6 A C 12,15\n", indexed, `"12,15"`},
		{"a ditto mark as the value", byGene, "gene\tscore\nABC\t\"\n", unindexed, "line 2 has a quote"},
		{"a comma in a broken cell", byGene, "gene,note,score\nABC,\"a, 7\nb\",0.25\n", unindexed, "line 2 has a quote"},
		{"a text in place of the value", byGene, "gene\tscore\nABC\tx\t0.25\n", unindexed, "line 2 has 3 cells"},
		{"a number for each allele", byAllele, titles + "7 5 A C,G 1,25\n", indexed, ""},
	} {
		_, err := openOne(t, c.settings, c.table, c.columns)
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s gives %v, want %q", c.name, err, c.want)
		}
	}
}

func TestOtherEncodingOfAValueIsRefused(t *testing.T) {
	for table, want := range map[string]string{
		"gene\tnote\nABC\tM\xfcller\n": "line 2, column 2: the text is not UTF-8",
		"gene\tnot\xe9\nABC\tx\n":      "encoding of line 1",
		"g\x00e\x00":                   "line 1: the text has a NUL byte",
	} {
		_, err := openOne(t, "My:\n  match: name\n  gene: gene\n  values: {my: note}", table, unindexed)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %v, want %q", table, err, want)
		}
	}
}

// In a table without titles, a value of the first row is no title.
func TestNumberedColumnsIgnoreTheFirstValues(t *testing.T) {
	for _, value := range []string{"1", "3", "0.5"} {
		table := "T1\t" + value + "\t7\nT2\t0\t8\n"
		s, err := openOne(t, "S:\n  match: name\n  transcript: 1\n  values: {v: 2, w: 3}", table, unindexed)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := lookUp(t, s, Query{}, Target{Transcript: "T1"}), "v="+value+" w=7"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
