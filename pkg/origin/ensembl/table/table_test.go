package table

import (
	"encoding/csv"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/origin/ensembl/lookup"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
)

var update = flag.Bool("update", false, "rewrite testdata/responses.txt")

func newRequest(target, body string) *http.Request {
	if body == "" {
		return httptest.NewRequest(http.MethodGet, target, nil)
	}

	r := httptest.NewRequest(http.MethodPost, target, strings.NewReader(body))
	r.Header.Set("Content-Type", apispec.JSON)
	return r
}

// ask sends a POST, or a GET if body is empty.
func ask(h http.Handler, target, body string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, newRequest(target, body))
	return w
}

// lines returns the rows of a successful response, without the header.
func lines(t *testing.T, h http.Handler, target, body string) []string {
	t.Helper()

	w := ask(h, target, body)
	if w.Code != http.StatusOK {
		t.Fatalf("%s: %d %s", target, w.Code, w.Body)
	}
	return strings.Split(strings.TrimSuffix(w.Body.String(), "\n"), "\n")[1:]
}

func idList(ids []string) string {
	body, _ := json.Marshal(map[string][]string{"ids": ids})
	return string(body)
}

func readFile(t *testing.T, name string) string {
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// onAwkwardGenome runs a test on each kind of database. The genome has a patch, a circular sequence, a retired gene,
// shared names, and text that trips up readers of tables.
func onAwkwardGenome(t *testing.T, test func(*testing.T, http.Handler)) {
	goldentest.OnTables(t, Module(), map[string]string{"homo_sapiens_core_115_1": readFile(t, "testdata/core.txt")}, test)
}

// Each line of the golden file that starts with ">" is a request, with the body of a POST. Its response follows.
func TestResponses(t *testing.T) {
	const golden = "testdata/responses.txt"

	onAwkwardGenome(t, func(t *testing.T, h http.Handler) {
		want := readFile(t, golden)

		var got strings.Builder
		for line := range strings.Lines(want) {
			request, isRequest := strings.CutPrefix(strings.TrimSpace(line), "> ")
			if !isRequest {
				continue
			}

			target, body, _ := strings.Cut(request, " ")
			w := ask(h, "/table/human/"+target, body)
			fmt.Fprintf(&got, "> %s\n%d %s\n%s\n", request, w.Code, w.Header().Get("Content-Type"), w.Body)
		}

		if *update && strings.HasSuffix(t.Name(), "SQLite") {
			if err := os.WriteFile(golden, []byte(got.String()), 0o644); err != nil {
				t.Fatal(err)
			}
			return
		}
		if diff := cmp.Diff(want, got.String()); diff != "" {
			t.Errorf("(-want +got)\n%s", diff)
		}
	})
}

// NCBI Gene has 100 and 101 for G3, and OMIM has 100 for G2. A third database has labels that are numbers.
func TestNumbersAreReadInOneDatabase(t *testing.T) {
	const header, ofOMIM = "10|5|100|SEPTIN|0|\\N\n", "10|2|Gene|10\n"
	core := strings.NewReplacer(header, header+"11|5|600|SEPTIN|0|\\N\n12|5|601|SEPTIN|0|\\N\n"+
		"13|6|L1|7001|0|\\N\n14|6|L2|7002|0|\\N\n",
		ofOMIM, ofOMIM+"11|2|Gene|11\n12|2|Gene|12\n13|2|Gene|13\n14|3|Gene|14\n").Replace(readFile(t, "testdata/core.txt"))

	goldentest.OnTables(t, Module(), map[string]string{"homo_sapiens_core_115_1": core}, func(t *testing.T, h http.Handler) {
		for ids, want := range map[string]string{
			"100 101 600":     "G3 G3 not_found(600)",
			"100 600 601 101": "G2 G2 G2 not_found(101)",
			"7001 7002 101":   "G2 G3 not_found(101)",
			"100":             "G3",
			"600 HGNC:2 999":  "G2 G2 not_found(999)",
		} {
			w := ask(h, "/table/human/genes?columns=gene_id", idList(strings.Fields(ids)))
			if got := outcomes(t, w); got != want {
				t.Errorf("%s gives %s, want %s", ids, got, want)
			}
		}
	})
}

func TestSampleGenome(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	h := goldentest.Serve(t, Module(), genome)

	t.Run("a column does not depend on the others", func(t *testing.T) { checkColumnsAlone(t, h) })
	t.Run("the rows agree with lookup", func(t *testing.T) {
		checkAgainstLookup(t, h, goldentest.Serve(t, lookup.Module(), genome))
	})
	t.Run("a list of all IDs gives the whole table", func(t *testing.T) { checkListsOfAll(t, h) })
	t.Run("a long list gives the rows of its elements", func(t *testing.T) { checkLongLists(t, h) })
	t.Run("headings", func(t *testing.T) { checkHeadings(t, h) })
	t.Run("one position", func(t *testing.T) { checkOnePosition(t, h) })
	t.Run("limits", func(t *testing.T) { checkLimits(t, h) })
}

func checkOnePosition(t *testing.T, h http.Handler) {
	genesIn := func(interval string) string {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/table/human/genes?columns=gene_name&region="+interval, nil))
		return w.Body.String()
	}

	for position, want := range map[string]string{"7:1": "gene_name\n", "chr7:43,810": "gene_name\nBRAF\n"} {
		if got := genesIn(position); got != want {
			t.Errorf("region=%s gives %q, want %q", position, got, want)
		}
	}
}

func checkHeadings(t *testing.T, h http.Handler) {
	for body, want := range map[string]string{
		"\ufeff\"Gene name\"\r\nBRAF\r\n":            "symbol",
		"Hits of May\n\nensembl_gene_id,n\nBRAF,1\n": "symbol",
		"Targets of TP53\nsymbol\nBRAF\nsymbol":      "symbol not_found",
		"BRAF\nNOSUCH1":                              "symbol not_found",
		"NOSUCH1\nBRAF":                              "not_found symbol",
	} {
		r := httptest.NewRequest(http.MethodPost, "/table/human/genes?columns=gene_id", strings.NewReader(body))
		r.Header.Set("Content-Type", "text/plain")
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)

		var got []string
		for line := range strings.Lines(w.Body.String()) {
			_, cells, _ := strings.Cut(line, "\t")
			match, _, _ := strings.Cut(cells, "\t")
			got = append(got, match)
		}
		if strings.Join(got, " ") != "match "+want {
			t.Errorf("%q gives %q, want %s", body, w.Body, want)
		}
	}
}

func checkColumnsAlone(t *testing.T, h http.Handler) {
	for _, table := range tables {
		if table.isFASTA {
			continue
		}

		target := "/table/human/" + table.name + "?region=7:1-100000;columns="
		all := lines(t, h, target+strings.ReplaceAll(table.columnNames(), " ", ""), "")
		if len(all) == 0 {
			t.Fatalf("%s has no rows", table.name)
		}

		for i, c := range table.columns {
			var want []string
			for _, row := range all {
				want = append(want, strings.Split(row, "\t")[i])
			}

			got := lines(t, h, target+c.name, "")
			for j := range got {
				got[j] = strings.TrimPrefix(got[j], `""`)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s: %s alone is %.80q, and with the others %.80q", table.name, c.name, got, want)
			}
		}
	}
}

// lookedUp is a gene, transcript, protein or exon of /lookup.
type lookedUp struct {
	ID                 string
	Name               string `json:"display_name"`
	Sequence           string `json:"seq_region_name"`
	Biotype            string
	Start, End, Strand int
	Canonical          int `json:"is_canonical"`
	Transcript, Exon   []lookedUp
	Translation        struct{ ID string }
}

func checkAgainstLookup(t *testing.T, h, reference http.Handler) {
	ids := lines(t, h, "/table/human/genes?columns=gene_id", "")

	var genes map[string]lookedUp
	if err := json.Unmarshal(ask(reference, "/lookup/id?expand=1", idList(ids)).Body.Bytes(), &genes); err != nil {
		t.Fatal(err)
	}

	var want []string
	for _, id := range ids {
		for _, tr := range genes[id].Transcript {
			for i, e := range tr.Exon {
				want = append(want, fmt.Sprintf("%s\t%s\t%s\t%s\t%s\t%d\t%s\t%s\t%d\t%s\t%d\t%d\t%d", id, genes[id].Name, tr.ID,
					tr.Name, tr.Biotype, tr.Canonical, tr.Translation.ID, e.ID, i+1, e.Sequence, e.Start, e.End, e.Strand))
			}
		}
	}

	got := lines(t, h, "/table/human/exons?columns=gene_id,gene_name,transcript_id,transcript_name,transcript_biotype,"+
		"canonical,protein_id,exon_id,exon_rank,chromosome,start,end,strand", "")
	if diff := cmp.Diff(want, got); diff != "" || len(ids) < 33 {
		t.Errorf("%d genes, which must fill more than one page (-lookup +table)\n%s", len(ids), diff)
	}
}

func checkListsOfAll(t *testing.T, h http.Handler) {
	const repeats = 8 // the list fills several pages and groups of inputs

	for table, inputs := range map[string]string{
		"genes":       "genes?columns=gene_name",
		"transcripts": "transcripts?columns=transcript_id",
		"exons":       "transcripts?columns=transcript_name",
		"xrefs":       "genes?columns=gene_id",
	} {
		ids := slices.Repeat(lines(t, h, "/table/human/"+inputs, ""), repeats)
		want := slices.Repeat(lines(t, h, "/table/human/"+table, ""), repeats)

		got := lines(t, h, "/table/human/"+table, idList(ids))
		for i := range got {
			got[i] = strings.SplitN(got[i], "\t", 3)[2]
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: the list gives %d rows that differ from the table's %d", table, len(got), len(want))
		}
	}
}

// A long list is read in batches and in another order. That must not show in its rows.
func checkLongLists(t *testing.T, h http.Handler) {
	transcripts := lines(t, h, "/table/human/transcripts?columns=transcript_id", "")
	others := []string{"NOSUCH1", "", "BRAF", "FANCD1", "ENSG00000157764", "enst00000288602", "ENST00000288602.99",
		"ENSP00000288602", "BRAF, NOSUCH2", "673"}
	for n := range 40 {
		others = append(others, fmt.Sprint("ENSX", n), fmt.Sprint("ENST", n))
	}

	random := rand.New(rand.NewPCG(1, 2))
	var ids []string
	for i := range 2500 {
		from := transcripts
		if i%200 < 20 {
			from = others
		}
		ids = append(ids, from[random.IntN(len(from))])
	}

	for _, query := range []string{"transcripts?", "transcripts?canonical=1", "genes?columns=gene_id,hgnc_id",
		"genes?mane=1", "transcripts?columns=exon_count"} {
		target := "/table/human/" + query

		alone := map[string][]string{"": nil}
		var want []string
		for _, id := range ids {
			if _, wasAsked := alone[id]; !wasAsked {
				alone[id] = lines(t, h, target, idList([]string{id}))
			}
			want = append(want, alone[id]...)
		}

		for limit, rows := range map[string]int{"": len(want), "300": 300, "7": 7} {
			got := lines(t, h, target+"&limit="+limit, idList(ids))
			if !slices.Equal(got, want[:rows]) {
				t.Errorf("%s, limit %q (-alone +in the list)\n%.1000s", query, limit, cmp.Diff(want[:rows], got))
			}
		}
	}
}

// The long runs of one prefix are sought only in the tables that have it, in any case and on each kind of database.
func TestListOfOnePrefix(t *testing.T) {
	core := readFile(t, "testdata/core.txt")

	for name, genome := range map[string]string{
		"distinct IDs":                 core,
		"two transcripts share an ID":  strings.Replace(core, "\n2|2|T2|", "\n2|2|T1|", 1),
		"a transcript has a gene's ID": strings.Replace(core, "\n2|2|T2|", "\n2|2|G1|", 1),
	} {
		t.Run(name, func(t *testing.T) {
			goldentest.OnTables(t, Module(), map[string]string{"homo_sapiens_core_115_1": genome}, checkListOfOnePrefix)
		})
	}
}

func checkListOfOnePrefix(t *testing.T, h http.Handler) {
	for _, target := range []string{"/table/human/genes?columns=gene_id", "/table/human/transcripts"} {
		for _, prefix := range []string{"G", "g", "T", "t", "Z"} {
			var ids, want []string
			for n := range 50 {
				id := fmt.Sprint(prefix, n)
				ids = append(ids, id)
				want = append(want, lines(t, h, target, idList([]string{id}))...)
			}

			if diff := cmp.Diff(want, lines(t, h, target, idList(ids))); diff != "" {
				t.Errorf("%s, %s (-alone +in the list)\n%s", target, prefix, diff)
			}
		}
	}
}

func checkLimits(t *testing.T, h http.Handler) {
	lines(t, h, "/table/human/genes?"+strings.Repeat("region=7:1-2;", maxIntervals), "")

	for want, w := range map[string]*httptest.ResponseRecorder{
		"limit of 100000": ask(h, "/table/human/genes", idList(make([]string, maxIDs+1))),
		"at most 100":     ask(h, "/table/human/genes?"+strings.Repeat("region=7;", maxIntervals+1), ""),
		"No MANE":         ask(h, "/table/mouse/genes?mane=1", ""),
		"unicorn":         ask(h, "/table/unicorn/genes", ""),
	} {
		if w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), want) {
			t.Errorf("got %d %.200s, want a refusal with %q", w.Code, w.Body, want)
		}
	}
}

func TestInputWithTooManyFeatures(t *testing.T) {
	const header = "ensembl_object_type varchar(20), xref_id int)\n"
	core := strings.Replace(readFile(t, "testdata/core.txt"), header, header+strings.Repeat("0|3|Gene|6\n", 5000), 1)

	databases := map[string]string{"homo_sapiens_core_115_1": core}
	goldentest.OnTables(t, Module(), databases, func(t *testing.T, h http.Handler) {
		got := lines(t, h, "/table/human/genes?columns=gene_id", idList([]string{"101", "G2"}))
		if !slices.Equal(got, []string{"101\ttoo_many\t", "G2\tstable_id\tG2"}) {
			t.Errorf("got %q", got)
		}
	})
}

// In yeast, IMP2 is the symbol of YMR035W, and also the name of the transcript of YIL154C.
func TestSymbolWinsOverATranscriptsName(t *testing.T) {
	const unnamed, named = "2|2|T2|1|3|2000|2100|1|lncRNA|lab|\\N|", "2|2|T2|1|3|2000|2100|1|lncRNA|lab|1|"

	genome := readFile(t, "testdata/core.txt")
	if !strings.Contains(genome, unnamed) {
		t.Fatalf("the genome lacks the row %s", unnamed)
	}
	databases := map[string]string{"homo_sapiens_core_115_1": strings.Replace(genome, unnamed, named, 1)}

	goldentest.OnTables(t, Module(), databases, func(t *testing.T, h http.Handler) {
		got := lines(t, h, "/table/human/genes?columns=gene_id", idList([]string{"ALPHA", "ALPHA-201"}))
		want := []string{"ALPHA\tsymbol\tG3", "ALPHA\tsymbol\tG1", "ALPHA-201\tsymbol\tG3"}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("(-want +got)\n%s", diff)
		}
	})
}

func TestDocumentationListsTheColumns(t *testing.T) {
	page := readFile(t, "../../../../docs/tables.md")

	for _, table := range tables {
		for _, c := range slices.Concat(inputColumns, table.forLists().columns) {
			if !strings.Contains(page, "`"+c.name+"`") {
				t.Errorf("docs/tables.md lacks the column %s", c.name)
			}
		}
	}
}

// A request is refused, or gives a table whose rows all have the header's width.
func FuzzRequests(f *testing.F) {
	f.Add(uint8(0), "columns=GENE_ID,+synonyms;biotype=protein_coding;region=chr7:1,000-90,000;limit=3", "")
	f.Add(uint8(1), "canonical=yes;mane=0;external_db=HGNC", "")
	f.Add(uint8(0), "", `{"ids":["'BRAF'","ENSG00000157764.99","673",null],"columns":["gene_name"],"limit":5}`)
	f.Add(uint8(1), "input_db=HGNC", `{"ids":["\ufeffHGNC:1097"],"region":"7"}`)

	h := goldentest.Sample(f, Module())
	subjects := []string{"genes", "transcripts", "xrefs"}

	f.Fuzz(func(t *testing.T, subject uint8, query, body string) {
		r := newRequest("/table/human/"+subjects[int(subject)%len(subjects)], body)
		r.URL.RawQuery = query
		r.Header.Set("Accept", "text/csv")

		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code >= http.StatusInternalServerError || w.Code == http.StatusNotFound {
			t.Fatalf("%d %s", w.Code, w.Body)
		}

		if w.Code == http.StatusOK && strings.HasPrefix(w.Header().Get("Content-Type"), "text/csv") {
			if _, err := csv.NewReader(w.Body).ReadAll(); err != nil {
				t.Error(err)
			}
		}
	})
}
