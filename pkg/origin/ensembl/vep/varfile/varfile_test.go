package varfile

import (
	"slices"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	for _, c := range []struct {
		declared   bool
		line, want string // with | for tabs; want is empty if the line is not VCF
	}{
		{false, "7|5|.|A|C", "7|5|.|A|C|.|.|."},
		{false, "7  5 x A <DEL> 3 PASS END=9 GT 0/1", "7|5|x|A|<DEL>|3|PASS|END=9|GT|0/1"},
		{false, "7|5|.|A|C|.|.|CSQ=a;DP=3;XCSQ=1;VEP_ERROR=b;CSQ|GT|1", "7|5|.|A|C|.|.|DP=3;XCSQ=1|GT|1"},
		{false, "7|5|.|A|C|.|.|CSQ=a", "7|5|.|A|C|.|.|."},
		{false, "7|5|.|A|C|.|.|", "7|5|.|A|C|.|.|."},
		{false, "7|5|.|acgtn|c|.|.|VEP_WARNING_CODES=a;VEP_WARNINGS=b", "7|5|.|acgtn|c|.|.|."},
		{false, "7|5|5|A/C|+", ""},
		{false, "7 5 5 A - ", ""},
		{false, "7 5 9 DUP 1", ""},
		{false, "7 5 . A C\n7 6 . A C", ""},
		{false, "7|five|.|A|C", ""},
		{true, "7|five|.|A|C", "7|five|.|A|C|.|.|."},
		{true, "a line of five words", ""},
	} {
		got := ""
		if r, ok := (Layout{declared: c.declared}).Parse(strings.ReplaceAll(c.line, "|", "\t")); ok {
			got = strings.ReplaceAll(strings.TrimSpace(string(r.AppendEnd(r.AppendStart(nil), Remarks{}))), "\t", "|")
		}
		if got != c.want {
			t.Errorf("%q is %q, want %q", c.line, got, c.want)
		}
	}
}

func TestEscaping(t *testing.T) {
	if got := string(CSQEscaping(false).Apply([]byte("x|p.A1=;a b,c|d"), 2)); got != "x|p.A1%3D%3Ba_b&c&d" {
		t.Errorf("CSQ has %s", got)
	}

	for _, cell := range []string{"-", "-1", "-0.25", "TP53", "1041-1043", "2 of 8", "A/-", "MARCHF1", "12", "",
		"-/X", "-Inf", "+1", "3-5", "SEPT2"} {
		if got := string(Cells{}.Escape([]byte(cell), 0)); got != cell {
			t.Errorf("the cell %q became %q", cell, got)
		}
	}
	for _, cell := range []string{"=1+1", " =A1", "+A1", "@x", "-1-1"} {
		if got := string(Cells{}.Escape([]byte("x\t"+cell), 2)); got != "x\t'"+cell {
			t.Errorf("the cell %q became %q", cell, got)
		}
	}
}

// Any input gives one line with all columns, and a header that ends with their names.
func FuzzFile(f *testing.F) {
	f.Add("#CHROM\tPOS\tID\tREF\tALT", "7\t5\t.\tA\tC\t.\t.\tCSQ=x\tGT\t0/1")
	f.Add("##contig=<ID=7,length=9>", "7 5 . A C . . . GT 1")
	f.Add("# a list", "rs1\t=2;\r")

	f.Fuzz(func(t *testing.T, comment, line string) {
		if strings.Contains(comment+line, "\n") {
			t.Skip()
		}

		h := ReadHeader([]string{"#" + strings.TrimPrefix(comment, "#")}, line, "")
		header := strings.Split(string(h.AppendVCF(nil, Annotation{Contigs: slices.Collect(h.Contigs())})), "\n")
		if last := header[len(header)-2]; !strings.HasPrefix(last, strings.Join(columnNames, "\t")) {
			t.Errorf("the header ends with %q", last)
		}

		r, ok := h.Parse(line)
		if !ok {
			r = h.Generate(Site{}, line)
		}
		record := string(r.AppendEnd(r.AppendStart(nil), Remarks{Error: line + "x"}))
		columns := strings.Split(record, "\t")
		if strings.Count(record, "\n") != 1 || len(columns) < fixedColumns || !strings.Contains(columns[7], errorKey) {
			t.Errorf("the record is %q", record)
		}

		for _, tsv := range []TSV{{}, {HasFilter: true}, {OmitsSite: true}} {
			row := string(tsv.AppendRowEnd(tsv.AppendRowStart(nil, 1, line, r.Site()), r, Remarks{Error: line}))
			if strings.Count(row, "\t") != strings.Count(string(tsv.AppendHeader(nil, []string{"x"})), "\t") {
				t.Errorf("the row of %+v is %q", tsv, row)
			}
		}
	})
}

func TestContigOfAHeaderLine(t *testing.T) {
	for fields, want := range map[string]Contig{
		"ID=1,assembly=38,length=20>": {"1", 20}, "length=20,ID=1,ID=2,length=30>": {"1", 20}, "ID=1,length=-5>": {"1", 0},
	} {
		if got := contigOf("##contig=<" + fields); got != want {
			t.Errorf("%s is %v, want %v", fields, got, want)
		}
	}
}

func TestRowsThatAreNoRecords(t *testing.T) {
	for _, line := range []string{"7|1|.|A|+", "7|1|.|A|-1", "|1|.|A|C", "7|1|.|A|C\r7|2|.|A|C", "7|1|.|A|C\n7|2|.|A|C"} {
		if r, ok := (Layout{}).Parse(strings.ReplaceAll(line, "|", "\t")); ok {
			t.Errorf("%q is the record %+v", line, r)
		}
	}
}

// A generated record has a cell for each sample, and the header declares each key once.
func TestGeneratedRecordAmongSamples(t *testing.T) {
	h := ReadHeader([]string{"##INFO=<ID=END,Number=1>", "##FORMAT=<ID=GT,Number=1>"},
		"7\t1\t.\tA\tC\t.\t.\t.\tGT\t0/1\t1/1", "")
	header := string(h.AppendVCF(nil, Annotation{}))
	if strings.Count(header, "ID=END,") != 1 || strings.Count(header, "ID=GT,") != 1 {
		t.Errorf("the header is\n%s", header)
	}

	r := h.Generate(Site{Sequence: "7", Position: 5, Ref: "A", Alts: []string{"C", "G"}}, "x")
	got := string(r.AppendEnd(r.AppendStart(nil), Remarks{Codes: []string{"a", "b"}, Warnings: []string{"A", "B"}}))
	const want = "7\t5\t.\tA\tC,G\t.\t.\tVEP_INPUT=x;VEP_WARNING_CODES=a,b;VEP_WARNINGS=A,B\tGT\t.\t.\n"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestColumnsOfTables(t *testing.T) {
	table := &Table{Fields: []string{"A", "B", "C"}, Columns: 1}
	if got, want := string(table.AppendRows(nil, []byte("a\t\n\tb\n"), "")), "a\t-\n-\tB=b\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if !IsOwnColumn("POS") || !IsOwnColumn("ERROR") || IsOwnColumn("SIFT") {
		t.Error("POS and ERROR must be own columns, and SIFT not")
	}
}

func TestEscapesOfEachPlace(t *testing.T) {
	const text = "a b,c|d;e=f%g\th"
	generated := Layout{}.Generate(Site{ID: text}, text)

	for _, c := range [][3]string{
		{"CSQ", string(CSQEscaping(false).Apply([]byte(text), 0)), "a_b&c&d%3Be%3Df%g_h"},
		{"CSQ with =", string(CSQEscaping(true).Apply([]byte(text), 0)), "a_b&c&d%3Be=f%g_h"},
		{"a table", string(TableEscaping(false).Apply([]byte(text), 0)), "a b,c|d%3Be%3Df%g h"},
		{"a table with =", string(TableEscaping(true).Apply([]byte(text), 0)), "a b,c|d%3Be=f%g h"},
		{"a cell", string(Cells{}.Escape([]byte(text), 0)), "a b,c|d;e=f%g h"},
		{"ID", generated.Site()[2], "a_b,c|d_e=f%g_h"},
		{"INFO", generated.fixed[generated.info:], "VEP_INPUT=a_b%2Cc|d%3Be%3Df%25g_h"},
	} {
		if c[1] != c[2] {
			t.Errorf("%s has %q, want %q", c[0], c[1], c[2])
		}
	}
}

func TestHeaderDropsAnEarlierAnnotation(t *testing.T) {
	comments := []string{"##fileformat=VCFv4.4", "##VEP=old", "##VEP-command-line=old", "##VEP-warning=old",
		"##VEPX=kept", "##INFO=<ID=DP,kept>"}
	for key := range strings.FieldsSeq("CSQ VEP_WARNINGS VEP_WARNING_CODES VEP_ERROR VEP_INPUT") {
		comments = append(comments, "##INFO=<ID="+key+",old>")
	}

	header := string(ReadHeader(comments, "7\t1\t.\tA\tC\t.\t.\t.\tGT\t0/1\t1/1", "").AppendVCF(nil, Annotation{}))
	keepsRest := strings.HasPrefix(header, "##fileformat=VCFv4.4\n") && strings.Count(header, "kept") == 2
	namesSamples := strings.HasSuffix(header, "\tINFO\tFORMAT\tSAMPLE1\tSAMPLE2\n")
	if strings.Contains(header, "old") || !keepsRest || !namesSamples {
		t.Errorf("the header is\n%s", header)
	}
}

func TestSplitTitles(t *testing.T) {
	const site = "#CHROM\tPOS\tID\tREF\tALT\t"

	for rest, want := range map[string]string{
		"QUAL FILTER INFO\tFORMAT\tkid":       "QUAL|FILTER|INFO|FORMAT|kid",
		"QUAL\tFILTER\tINFO FORMAT kid":       "QUAL|FILTER|INFO|FORMAT|kid",
		"QUAL\tFILTER\tINFO\tFORMAT\tthe kid": "QUAL|FILTER|INFO|FORMAT|the kid",
		"\tQUAL\tFILTER INFO":                 "|QUAL|FILTER INFO",
		"QUAL of call":                        "QUAL of call",
	} {
		if got := strings.Join(SplitTitles(site + rest)[siteColumns:], "|"); got != want {
			t.Errorf("%q: got %s, want %s", rest, got, want)
		}
	}
}

func TestOnlyTheCallHasTheTitleFILTER(t *testing.T) {
	got := string(TSV{HasFilter: true, OmitsSite: true}.AppendHeader(nil, []string{"FILTER", "AF"}))
	if want := "LINE\tINPUT\tCSQ_FILTER\tAF\tFILTER\tWARNING_CODES\tWARNINGS\tERROR\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRowWithSeveralWarnings(t *testing.T) {
	got := string(TSV{}.AppendRowEnd(nil, Record{}, Remarks{Codes: []string{"a", "b"},
		Warnings: []string{"A, a", "B"}, Error: "E"}))
	if want := "\ta,b\tA, a | B\tE\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
