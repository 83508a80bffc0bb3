package table

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/search"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// awkwardNames are the names of the genes G0, G1 and so on. G0 also has the synonyms CYCB1 and NA.
var awkwardNames = []string{"CYCB1;1", "CYCB1;2", "CDKA;1", "FLC", "FT", "ARG5,6", "na", "nan", "SEPT2", "IMP2'",
	"'tis", "heat shock", "kinase, putative", "a;b", "FLC FT", `5" end`, "#1", "=1+1", "l(2)gl", "α–tub",
	"two  spaces", "gene", "2"}

func TestLists(t *testing.T) {
	gff := "##gff-version 3\n"
	for i, name := range awkwardNames {
		at := fmt.Sprintf("%d\t%d\t.\t+\t.", 10*i+1, 10*i+9)
		attributes := fmt.Sprintf("ID=G%d;Name=%s", i, strings.ReplaceAll(url.QueryEscape(name), "+", "%20"))
		if i == 0 {
			attributes += ";gene_synonym=CYCB1,NA"
		}

		gff += fmt.Sprintf("1\tx\tgene\t%s\t%s\n", at, attributes)
		gff += fmt.Sprintf("1\tx\tncRNA\t%[1]s\tID=T%[2]d;Parent=G%[2]d\n1\tx\texon\t%[1]s\tParent=T%[2]d\n", at, i)
	}
	h := serveAnnotation(t, gff)

	t.Run("each name that a table has finds its gene", func(t *testing.T) { checkRoundTrip(t, h) })
	t.Run("items are split if they name nothing", func(t *testing.T) { checkSplitting(t, h) })
	t.Run("the response names the column", func(t *testing.T) { checkColumnOfTable(t, h) })
	t.Run("rows that begin with # keep their place", func(t *testing.T) { checkMarkedRows(t, h) })
	t.Run("item numbers the elements", func(t *testing.T) { checkItems(t, h) })
	t.Run("a missing format is refused", func(t *testing.T) { checkFormats(t, h) })
}

func serveAnnotation(t *testing.T, gff string) http.Handler {
	dir := t.TempDir()
	config := load.GenomeConfig{DB: dir + "/data/", Species: "planta_ficta", Assembly: "v1",
		Annotation: dir + "/genes.gff3", FASTA: dir + "/genome.fa"}

	fasta := ">1\n" + strings.Repeat("ACGT", 100)
	for name, text := range map[string]string{config.Annotation: gff, config.FASTA: fasta} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: config.DB})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })

	return newOrigin(t, origin.Config{Modules: []ensembl.Module{Module(), search.Module()}, Genome: genome})
}

func postText(h http.Handler, query, body string) *httptest.ResponseRecorder {
	target := "/table/planta_ficta/genes?columns=gene_id" + query
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, target, strings.NewReader(body)))
	return w
}

// cellsOf returns the rows of a table in TSV, without its header.
func cellsOf(t *testing.T, w *httptest.ResponseRecorder) [][]string {
	t.Helper()
	text := w.Body.String()

	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = '\t'
	rows, err := reader.ReadAll()
	if err != nil || w.Code != http.StatusOK {
		t.Fatalf("got %d %s (%v), want a table", w.Code, text, err)
	}
	return rows[1:]
}

// outcomes returns the gene of each row, or else its match and its input.
func outcomes(t *testing.T, w *httptest.ResponseRecorder) string {
	t.Helper()

	var list []string
	for _, row := range cellsOf(t, w) {
		list = append(list, cmp.Or(row[2], row[1]+"("+row[0]+")"))
	}
	return strings.Join(list, " ")
}

func checkRoundTrip(t *testing.T, h http.Handler) {
	var all []string
	for i := range awkwardNames {
		all = append(all, fmt.Sprint("G", i))
	}

	for _, query := range []string{"", "&raw=1", "&content-type=text/csv"} {
		written := lines(t, h, "/table/planta_ficta/genes?columns=gene_name"+query, "")
		if got := outcomes(t, postText(h, "", strings.Join(written, "\n"))); got != strings.Join(all, " ") {
			t.Errorf("the list %q finds %s, want each gene once", written, got)
		}

		for i, line := range written {
			if got := outcomes(t, postText(h, "", line)); got != all[i] {
				t.Errorf("%s alone finds %s, want %s", line, got, all[i])
			}
		}
	}

	for i, row := range cellsOf(t, ask(h, "/table/planta_ficta/genes?columns=gene_name", "")) {
		escaped := url.QueryEscape(row[0])
		for _, q := range slices.Compact([]string{escaped, strings.ReplaceAll(escaped, "%3B", ";")}) {
			w := ask(h, "/search/planta_ficta?q="+q+";limit=1", "")

			var found struct{ Results []struct{ ID string } }
			if json.Unmarshal(w.Body.Bytes(), &found) != nil || len(found.Results) != 1 || found.Results[0].ID != all[i] {
				t.Errorf("the search for %s gives %s, want %s", q, w.Body, all[i])
			}
		}
	}
}

func checkSplitting(t *testing.T, h http.Handler) {
	for body, want := range map[string]string{
		"FLC, FT,\nSEPT2, NOSUCH1,\nCDKA;1\n": "G3 G4 G8 not_found(NOSUCH1) G2",
		"FT FLC\tSEPT2":                       "G4 G3 G8",
		"CYCB1;2;CDKA;1,ARG5,6 FLC":           "G1 G2 G5 G3",
		"heat shock; a;b":                     "G11 G13",
		"FLC" + strings.Repeat(",", 900):      "G3",
		"['FLC', 'FT']":                       "G3 G4",
		"Genes, FLC, FT":                      "G3 G4",
		"Targets of FLC\nsymbol\nFT":          "G4",
		"no such thing\n'NOSUCH1":             "not_found(no such thing) not_found(NOSUCH1)",
		"CYCB1;9\nCYCB1":                      "not_found(CYCB1;9) G0",
		"FLC;2\nFT;2":                         "G3 not_found(2) G4 not_found(2)",
		"\"x\"\n\"FLC\"\nNA\nNaN\nna":         "G3 not_found(NA) not_found(NaN) G6",
		strings.Repeat("FLC, CDKA;1, ", 300):  strings.TrimSpace(strings.Repeat("G3 G2 ", 300)),
	} {
		if got := outcomes(t, postText(h, "", body)); got != want {
			t.Errorf("%.60q gives %.100s, want %.100s", body, got, want)
		}
	}

	w := postText(h, "", strings.Repeat("A,", maxIDs+1))
	if w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), "more than 100000") {
		t.Errorf("a line of too many IDs gives %d %.100s, want a refusal", w.Code, w.Body)
	}
}

func checkItems(t *testing.T, h http.Handler) {
	const target = "/table/planta_ficta/genes?columns=gene_id,ITEM"
	manyEmpty := strings.Repeat(`"", `, 1000)

	for ids, want := range map[string]string{
		`"FLC", "", null, " , ", "FT"`:                     "G3:1 G4:5",
		`"", "symbol", "FLC, NOSUCH1; FT", "CDKA;1"`:       "G3:3 :3 G4:3 G2:4",
		`"FT", "FLC;2", "FT"`:                              "G4:1 G3:2 :2 G4:3",
		manyEmpty + `"FT"`:                                 "G4:1001",
		`"` + strings.Repeat("FLC, ", 300) + `", "NOSUCH"`: strings.Repeat("G3:1 ", 300) + ":2",
	} {
		var got []string
		for _, row := range cellsOf(t, ask(h, target, `{"ids": [`+ids+`]}`)) {
			got = append(got, row[2]+":"+row[3])
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%.60s gives %.100s, want %.100s", ids, strings.Join(got, " "), want)
		}
	}

	for name, w := range map[string]*httptest.ResponseRecorder{
		"a text":              postText(h, ",item", "FLC\n\nFT\n"),
		"the whole table":     ask(h, target, ""),
		"only empty elements": ask(h, target, `{"ids": ["", " "]}`),
	} {
		if w.Code != http.StatusBadRequest {
			t.Errorf("%s gives %d %.100s, want a refusal", name, w.Code, w.Body)
		}
	}
}

func checkTitles(t *testing.T, h http.Handler) {
	w := postText(h, "", "symbol\nFLC\n")
	if got, note := outcomes(t, w), w.Header().Get(header.Input); got != "G3" || note != `title="symbol"` {
		t.Errorf("a list with a title gives %s (%s), want G3 and the title in the header", got, note)
	}
	if w := postText(h, "", "symbol\n"); w.Code != http.StatusBadRequest {
		t.Errorf("a title alone gives %d %s, want a refusal", w.Code, w.Body)
	}
}

func checkColumnOfTable(t *testing.T, h http.Handler) {
	checkTitles(t, h)

	const table = "symbol\tpartner\n1\tFLC\tFT\n2\tCDKA;1\t\n"

	for _, c := range []struct{ query, want, note string }{
		{"", "G3 G2", `column=2, title="symbol"`},
		{"&input_column=partner", "G4", `column=3, title="partner", empty-cells=1`},
	} {
		w := postText(h, c.query, table)
		got, note := outcomes(t, w), w.Header().Get(header.Input)
		if got != c.want || note != c.note {
			t.Errorf("%q gives %s (%s), want %s (%s)", c.query, got, note, c.want, c.note)
		}
	}
}

func checkMarkedRows(t *testing.T, h http.Handler) {
	for table, want := range map[string]string{
		"symbol,lfc\nFLC,1.5\n# FT,2.5\n# see FT\nSEPT2,0.5\n": "G3 not_found(# FT) G8",
		"n,symbol,lfc\n#1,FLC,1.5\n#2b,FT,2.5\n":               "G3 G4",
	} {
		if got := outcomes(t, postText(h, "&input_column=symbol", table)); got != want {
			t.Errorf("%q gives %s, want %s", table, got, want)
		}
	}
}

func checkFormats(t *testing.T, h http.Handler) {
	for _, c := range []struct{ target, accept, body, want string }{
		{"genes?content-type=application/json", "", "", "no format 'application/json'"},
		{"genes?content-type=text/x-bed", apispec.CSV, "", "text/tab-separated-values, text/csv, application/x-ndjson"},
		{"genes?content-type=text/x-gff3", "", "FLC", "no format 'text/x-gff3'"},
		{"exons.bed", "", "", "no format 'text/x-bed'"},
		{"transcripts", apispec.FASTA, "", "The table sequences sends FASTA"},
		{"sequences?content-type=text/csv", "", "FLC", "one of: text/x-fasta"},
		{"sequences?type=cdna&content-type=text/x-fasta", "", "FLC", ">T3"},
		{"genes", apispec.JSON, "", "G3\tFLC"},
		{"genes.txt", "text/html,*/*", "", "G3\tFLC"},
	} {
		r := newRequest("/table/planta_ficta/"+c.target, c.body)
		r.Header.Del("Content-Type")
		r.Header.Set("Accept", c.accept)

		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if !strings.Contains(w.Body.String(), c.want) {
			t.Errorf("%s, accepting %q: got %d %.200s, want %q", c.target, c.accept, w.Code, w.Body, c.want)
		}
	}
}
