package search

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/genomedb/sqlwatch"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/info"
	"mirrornet/pkg/origin/ensembl/lookup"
	"mirrornet/pkg/origin/ensembl/overlap"
	"mirrornet/pkg/origin/ensembl/search/geneindex"
	"mirrornet/pkg/origin/ensembl/variation"
	"mirrornet/pkg/origin/ensembl/xrefs"
	"mirrornet/pkg/test/kit/goldentest"
)

const braf, brca2, irak1 = "ENSG00000157764", "ENSG00000139618", "ENSG00000184216"

func modules() []ensembl.Module {
	return []ensembl.Module{
		Module(), lookup.Module(), info.Module(), xrefs.Module(), variation.Module(), overlap.Module(),
	}
}

func serve(t testing.TB, cfg origin.Config) *origin.Handler {
	t.Helper()

	cfg.Modules = modules()
	h, err := origin.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func target(species, text string) string { return "/search/" + species + "?q=" + url.QueryEscape(text) }

func get(t testing.TB, h http.Handler, target string) (response searchResponse) {
	t.Helper()

	w := goldentest.Get(h, target)
	if err := json.Unmarshal(w.Body.Bytes(), &response); err != nil || w.Code != http.StatusOK {
		t.Fatalf("%s: %d %s", target, w.Code, w.Body)
	}
	return response
}

// outline writes each result as "type id matched". A completed name ends in "…", and an unambiguous response in "!".
func outline(response searchResponse) string {
	var lines []string
	for _, r := range response.Results {
		line := fmt.Sprint(r.Type, " ", r.ID, " ", r.Matched)
		if !r.Exact {
			line += "…"
		}
		lines = append(lines, line)
	}

	text := strings.Join(lines, ", ")
	if response.Unambiguous {
		text += "!"
	}
	return text
}

// searchCase is a text with the outline of its response, and a part of its notes.
type searchCase struct{ text, want, note string }

func check(t *testing.T, h http.Handler, species string, cases []searchCase) {
	t.Helper()

	for _, c := range cases {
		response := get(t, h, target(species, c.text))
		notes := strings.Join(response.Notes, " ")

		notesFit := strings.Contains(notes, c.note) && (notes == "") == (c.note == "")
		if outline(response) != c.want || !notesFit {
			t.Errorf("%q:\ngot  %s %q\nwant %s %q", c.text, outline(response), notes, c.want, c.note)
		}
	}
}

// wholeNames have the same results with local data and through an upstream server's lookups.
var wholeNames = []searchCase{
	{"BRAF", "gene " + braf + " symbol!", ""},
	{"\ufeff \"braf\"\u00a0\r\n", "gene " + braf + " symbol!", ""},
	{"ensg00000157764", "gene " + braf + " id!", ""},
	{braf + ".14", "gene " + braf + " id!", ""},
	{braf + ".", "gene " + braf + " id!", ""},
	{braf + ".3", "gene " + braf + " id!", "version 14 of " + braf + ", not version 3"},
	{"ENST00000288602", "transcript ENST00000288602 id!", ""},
	{"ENSP00000288602", "translation ENSP00000288602 id!", ""},
	{"ENSE00001154485", "exon ENSE00001154485 id!", ""},
	{"ENSMUSG00000002413", "", ""},
	{"HGNC:1097", "gene " + braf + " xref!", ""},

	{"rs56116432", "variant rs56116432 id!", ""},
	{"RS 56116432", "variant rs56116432 id!", ""},
	{"rs999999999", "", ""},
	{"7-43810-C-A", "variant 7-43810-C-A notation!", ""},
	{"chr7_43810_C_A", "variant chr7_43810_C_A notation!", ""},
	{"7\t43810\t.\tC\tA", "variant 7 43810 . C A notation!", ""},
	{"NC_000007.14:43809:C:A", "variant NC_000007.14:43809:C:A notation!", ""},
	{"7:g.43810C>A", "variant 7:g.43810C>A notation!", ""},
	{"BRAF V600E", "variant BRAF V600E notation!", ""},
	{"NM_004333.6(BRAF):c.1799T>A", "variant NM_004333.6(BRAF):c.1799T>A notation!", ""},
	{"BRAF:c.1799T", "", "HGVS"},

	{"chr7:1,000-2,000", "interval 7:1000-2000 location!", ""},
	{"Chr7: 1.000 – 2.000", "interval 7:1000-2000 location!", ""},
	{"7:1 000-2 000", "interval 7:1000-2000 location!", ""},
	{"7:1000..2000:-1", "interval 7:1000-2000 location!", ""},
	{"7-1000-2000", "interval 7:1000-2000 location!", ""},
	{"chr7\t0\t2000", "interval 7:1-2000 location!", ""},
	{"chr7\t999\t2000", "interval 7:999-2000 location!", "BED, write 1000"},
	{"x:1.5kb-1M", "interval X:1500-1000000 location!", ""},
	{"7:140-141kb", "interval 7:140000-141000 location!", ""},
	{"x:0.5kb-1M", "interval X:500-1000000 location!", ""},
	{"7:500-2kb", "interval 7:500-2000 location!", ""},
	{"7:1-2kb", "interval 7:1-2000 location!", ""},
	{"7:1000:1", "interval 7:1000-1000 location!", ""},
	{"7:1000", "interval 7:1000-1000 location!", ""},
	{"7:1000-", "interval 7:1000-1000 location!", ""},
	{"chrM", "interval MT:1-16569 location!", ""},
	{"13", "interval 13:1-360000 location!", ""},
	{"7:400000-500000", "interval 7:400000-420000 location!", "420000 bases"},
	{"7:500000", "", "420000 bases"},
	{"7:2000-1000", "", "before its start"},
	{"chr25:1-2", "", "is named 'chr25'"},
	{"7:99999999999999999999", "", ""},

	{"unknown", "", ""},
	{"BR%", "", ""},
	{"..", "", ""},
	{"a/b", "", ""},
	{"遺伝子", "", ""},
}

func TestSample(t *testing.T) {
	h := serve(t, origin.Config{Genome: goldentest.SampleGenome(t)})

	check(t, h, "human", wholeNames)
	check(t, h, "human", []searchCase{
		{"br", "gene " + braf + " symbol…, gene " + brca2 + " symbol…", ""},
		{"fancd1", "gene " + brca2 + " synonym!", ""},
		{"IRAK", "gene " + irak1 + " synonym!", ""},
		{"pel", "gene " + irak1 + " synonym…", ""},
		{"ENSG0000015", "gene " + braf + " id…", ""},
		{"transcript:ENST00000288602", "transcript ENST00000288602 id!", ""},
		{"BRAF-201", "transcript ENST00000646891 xref!", ""},
		{"HGNC:1097.2", "gene " + braf + " xref!", "Version 2"},
		{"NC_000007:5-6", "interval 7:5-6 location!", ""},
		{"BR_F", "", ""},
		{strings.Repeat("A", maxQuery), "", ""},
		{"esv1815690", "variant esv1815690 id!", ""},
		{"CA699", "variant CA699 id!", ""},
		{"kinase", "gene " + irak1 + " description…, gene " + braf + " description…", ""},
		{"Repair, DNA", "gene " + brca2 + " description…", ""},
		{"Source", "", ""},
	})

	for _, text := range []string{"ENST00000288602", "ENSP00000288602"} {
		r := get(t, h, target("human", text)).Results[0]
		if r.GeneID != braf || r.GeneName != "BRAF" || r.TranscriptID != "ENST00000288602" {
			t.Errorf("%s has the wrong parents: %+v", text, r)
		}
	}

	tags := goldentest.Get(h, target("9606", "br")).Header().Get("Cache-Tag")
	for _, tag := range []string{"search", "species:homo_sapiens", "id:" + braf, "id:" + brca2} {
		if !slices.Contains(strings.Split(tags, ", "), tag) {
			t.Errorf("the tags %q lack %s", tags, tag)
		}
	}

	for target, want := range map[string]string{
		"/search/human":                            "'q'",
		"/search/human?q=+":                        "is blank",
		"/search/human?q=a;limit=0":                "from 1 to 100",
		"/search/human?q=a;limit=101":              "from 1 to 100",
		"/search/human?q=a;limit=ten":              "from 1 to 100",
		"/search/unicorn?q=a":                      "unicorn",
		target("human", strings.Repeat("A", 1001)): "the limit is 1000",
	} {
		w := goldentest.Get(h, target)
		if w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%.50s: %d %s; want 400 with %q", target, w.Code, w.Body, want)
		}
	}
}

// editedSample opens the sample genome after SQL statements. They name human core tables in braces.
func editedSample(t *testing.T, statements string) *genomedb.Registry {
	private := goldentest.SampleGenome(t)
	human, _ := private.Resolve("human")

	var original string
	const query = "SELECT file FROM pragma_database_list WHERE name = 'main'"
	if err := human.Core().QueryRow(t.Context(), query).Scan(&original); err != nil {
		t.Fatal(err)
	}

	content, err := os.ReadFile(original)
	if err != nil {
		t.Fatal(err)
	}

	file := filepath.Join(t.TempDir(), "genome.sqlite")
	if err := os.WriteFile(file, content, 0o644); err != nil {
		t.Fatal(err)
	}

	db, err := sql.Open("sqlite", file+"?_pragma=synchronous(OFF)")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	tables := strings.NewReplacer("{", fmt.Sprintf(`"homo_sapiens_core_%d_38.`, sample.Release), "}", `"`)
	if _, err := db.Exec(tables.Replace(statements)); err != nil {
		t.Fatal(err)
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })
	return genome
}

func TestAwkwardNames(t *testing.T) {
	statements := `
		INSERT INTO {seq_region} (seq_region_id, name, coord_system_id, length)
			SELECT 900, 'patch-1', coord_system_id, 5000 FROM {seq_region} WHERE name = 'X' LIMIT 1;
		INSERT INTO {attrib_type} (attrib_type_id, code) VALUES (900, 'non_ref') ON CONFLICT DO NOTHING;
		INSERT INTO {seq_region_attrib} SELECT 900, attrib_type_id, 1 FROM {attrib_type} WHERE code = 'non_ref';
		UPDATE {transcript} SET stable_id = 'G1.1' WHERE stable_id = 'ENST00000288602';
		UPDATE {translation} SET stable_id = 'G1.1' WHERE stable_id = 'ENSP00000288602';
		DELETE FROM "` + genomedb.CatalogueTable + `" WHERE kind = 'variation';`

	for i, g := range []struct{ symbol, biotype, sequence string }{
		{"CA2", "protein_coding", "X"}, {"RS1", "protein_coding", "X"}, {"Dl", "protein_coding", "X"},
		{"dl", "protein_coding", "X"}, {"BRAF", "protein_coding", "patch-1"}, {"BRA-AS1", "lncRNA", "X"},
		{"FACD", "lncRNA", "X"}, {"si:dkey-1", "protein_coding", "X"}, {"XIST", "lncRNA", "X"},
		{"patch-1.g1", "protein_coding", "patch-1"},
	} {
		statements += fmt.Sprintf(`
			INSERT INTO {xref} (xref_id, external_db_id, dbprimary_acc, display_label)
			VALUES (9000%[1]d, 1, 'A%[1]d', '%[2]s');
			INSERT INTO {gene} (gene_id, stable_id, display_xref_id, biotype, seq_region_id, seq_region_start, seq_region_end,
				seq_region_strand, analysis_id, source, canonical_transcript_id, is_current)
			SELECT 9000%[1]d, 'G%[1]d', 9000%[1]d, '%[3]s', MIN(seq_region_id), 1, 9, 1, 1, '', 0, 1 FROM {seq_region}
			WHERE name = '%[4]s';`, i+1, g.symbol, g.biotype, g.sequence)
	}
	h := serve(t, origin.Config{Genome: editedSample(t, statements)})

	check(t, h, "human", []searchCase{
		{"CA2", "gene G1 symbol!", ""},
		{"RS1", "gene G2 symbol!", ""},
		{"rs1", "gene G2 symbol!", "variants of homo_sapiens are not loaded"},
		{"rs699", "", "variants of homo_sapiens are not loaded"},
		{"dl", "gene G4 symbol, gene G3 symbol!", ""},
		{"DL", "gene G3 symbol, gene G4 symbol", ""},
		{"BRAF", "gene " + braf + " symbol, gene G5 symbol!", ""},
		{"BRA", "gene " + braf + " symbol…, gene G6 symbol…, gene G5 symbol…", ""},
		{"FACD", "gene G7 symbol, gene " + brca2 + " synonym!", ""},
		{"si:dkey-1", "gene G8 symbol!", ""},
		{"X", "interval X:1-1050000 location, gene G9 symbol…!", ""},
		{"G1.1", "transcript G1.1 id!", ""},
		{"patch-1", "interval patch-1:1-5000 location, gene G10 symbol…!", ""},
		{"patch-1:10-20", "interval patch-1:10-20 location!", ""},
	})

	if got := outline(get(t, h, "/search/human?q=DL;limit=1")); got != "gene G3 symbol" {
		t.Errorf("a limit hides that a name is ambiguous: %s", got)
	}
}

// Each beginning of a name finds the genes that SQL finds, and a limit only shortens the list.
func TestBeginningsAgreeWithSQL(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	h := serve(t, origin.Config{Genome: genome})
	human, _ := genome.Resolve("human")

	const query = `SELECT stable_id, stable_id FROM {gene}
		UNION SELECT g.stable_id, x.display_label FROM {gene} g JOIN {xref} x ON x.xref_id = g.display_xref_id
		UNION SELECT g.stable_id, y.synonym FROM {gene} g JOIN {external_synonym} y ON y.xref_id = g.display_xref_id`

	genesByBeginning := map[string][]string{}
	err := human.Core().Each(t.Context(), query, nil, func(scan func(...any) error) error {
		var id, name string
		err := scan(&id, &name)

		for n := range len(name) {
			beginning := strings.ToLower(name[:n+1])
			genesByBeginning[beginning] = append(genesByBeginning[beginning], id)
		}
		return err
	})
	if err != nil || len(genesByBeginning) < 100 {
		t.Fatalf("%d beginnings, %v", len(genesByBeginning), err)
	}

	for beginning, genes := range genesByBeginning {
		all := get(t, h, target("human", beginning)+";limit=100").Results

		var found []string
		for _, r := range all {
			if r.Type == geneType && r.Matched != byDescription {
				found = append(found, r.ID)
			}
		}

		slices.Sort(found)
		slices.Sort(genes)
		if !slices.Equal(found, slices.Compact(genes)) {
			t.Errorf("%s finds %q", beginning, found)
		}

		few := get(t, h, target("human", beginning)+";limit=3").Results
		if !slices.Equal(few, all[:min(3, len(all))]) {
			t.Errorf("%s: the first three results differ with a limit: %+v", beginning, few)
		}
	}
}

// countGeneReads returns a function that tells how often all genes have been read since this call.
func countGeneReads(t *testing.T) func() int32 {
	var reads atomic.Int32
	t.Cleanup(sqlwatch.Start(func(s sqlwatch.Statement) {
		if strings.Contains(s.Query, "g.stable_id IS NOT NULL ORDER BY g.gene_id") {
			reads.Add(1)
		}
	}))
	return reads.Load
}

// The genes are read at the first search and not at the start.
func TestGenesAreReadOnce(t *testing.T) {
	genome, reads := goldentest.SampleGenome(t), countGeneReads(t)

	h := serve(t, origin.Config{Genome: genome})
	if reads() != 0 {
		t.Errorf("the start read all genes")
	}

	for _, text := range []string{"b", "br", "bra", "braf"} {
		get(t, h, target("human", text))
	}
	if reads() != 1 {
		t.Errorf("four searches read all genes %d times", reads())
	}
}

// This test sends no request, whose other cached values might rightly evict the genes from so small a budget.
func TestGenesAboveTheBudgetAreKept(t *testing.T) {
	finder := feature.Finder{Genome: goldentest.SampleGenome(t)}
	reader, err := finder.Reader(t.Context(), "human", "core")
	if err != nil {
		t.Fatal(err)
	}

	defer memory.SetBudget(memory.SetBudget(3000))
	reads := countGeneReads(t)

	for range 4 {
		if _, err := geneindex.Of(t.Context(), reader.DB, reader.Assembly); err != nil {
			t.Fatal(err)
		}
	}
	if reads() != 1 {
		t.Errorf("four uses of the index read all genes %d times", reads())
	}
}

func TestBackendsGiveTheSameBytes(t *testing.T) {
	texts := strings.Fields(`f FOX foxc1 r RP11- e ENSG00000176515.1 ENST00000314040 ensp00000320396 ENSE00001271861
		FKHL7 Q12948 NM_001453 FOXC1-001 GO:0005515 rs2299222 esv93078 CA1 6 chr6:1,000-2,000 X AL359852.20
		unknown1 é fóx forkhead protein fxoc1`)

	file := serve(t, origin.Config{Genome: goldentest.Genome(t)})
	for name, open := range map[string]func(testing.TB) *genomedb.Registry{
		"folder": goldentest.GenomeInFolder, "MariaDB": goldentest.GenomeOnMariaDB,
	} {
		t.Run(name, func(t *testing.T) {
			other := serve(t, origin.Config{Genome: open(t)})

			types := map[resultType]bool{}
			for _, text := range texts {
				target := target("homo_sapiens", text) + ";limit=100"
				for _, r := range get(t, other, target).Results {
					types[r.Type] = true
				}

				got, want := goldentest.Get(other, target).Body.String(), goldentest.Get(file, target).Body.String()
				if got != want {
					t.Errorf("%s:\ngot  %.500s\nwant %.500s", text, got, want)
				}
			}

			if len(types) != 6 {
				t.Errorf("only these types were found: %v", types)
			}
		})
	}
}

func FuzzSearch(f *testing.F) {
	for _, c := range wholeNames {
		f.Add(c.text)
	}
	h := serve(f, origin.Config{Genome: goldentest.SampleGenome(f)})

	f.Fuzz(func(t *testing.T, text string) {
		if goldentest.Get(h, target("human", text)).Code == http.StatusBadRequest {
			return
		}

		for _, r := range get(t, h, target("human", text)).Results {
			again := get(t, h, target("human", r.ID)).Results
			if r.Type != variantType && (len(again) == 0 || again[0].ID != r.ID) {
				t.Errorf("%q gives %s, which does not find itself", text, r.ID)
			}
		}
	})
}
